// Shows one message with its answer.
import { button, create, link, patch } from "./dom.js";
import { stringify } from "./json.js";
import { showMarkdown } from "./markdown.js";
import { createQuestion } from "./question.js";
import { explain, fill, lookUp } from "./texts.js";
import { createVotes } from "./votes.js";

/** @import { Call, ChatApi, ChatFile, Exchange, Message, Source, Step } from "./api.js" */
/** @import { Part } from "./dom.js" */
/** @import { Texts } from "./texts.js" */
/** @import { Thread } from "./thread.js" */

/**
 * @typedef {object} Chat What an exchange needs of the chat around it.
 * @property {Texts} texts
 * @property {ChatApi} api
 * @property {Thread} thread
 * @property {(action: () => Promise<unknown>) => void} attempt Runs an action, and shows why it is refused.
 * @property {(text: string) => void} say
 * @property {(message: Message) => void} edit
 */

// The node serves only these for display. SVG, HTML and PDF are downloads.
const pictureTypes = ["image/png", "image/jpeg", "image/gif", "image/webp"];

/** @type {WeakMap<Element, string>} */
const shownTexts = new WeakMap();

/** @type {(value: unknown) => string} */
export const format = value => typeof value === "string" ? value : stringify(value, 2);

/** @param {Pick<Chat, "api" | "texts" | "attempt">} chat @param {ChatFile} file */
function createFile({ api, texts, attempt }, file) {
  const name = file.name || texts.file;
  const download = button(name, () => attempt(async () => create("a", { href: await api.addressOf(file), download: name }).click()), "file");
  if (!pictureTypes.includes(file.mediaType)) return download;

  const picture = create("img", { alt: name, loading: "lazy" });
  picture.addEventListener("error", () => picture.replaceWith(name));
  download.replaceChildren(picture);
  api.addressOf(file).then(address => picture.src = address, () => picture.replaceWith(name));
  return download;
}

/** @type {(chat: Pick<Chat, "api" | "texts" | "attempt">, files: ChatFile[]) => Element} */
export const createFiles = (chat, files) => create("div", { class: "row" }, ...files.map(file => createFile(chat, file)));

/** @type {(chat: Chat, message: Pick<Message, "text" | "files">) => Element} */
export const createMessage = (chat, { text, files }) => create("div", { class: "message", part: "message" },
  create("span", { class: "unseen" }, chat.texts.you), text && create("p", { class: "plain" }, text), files.length > 0 && createFiles(chat, files));

/** @type {(texts: Texts, sources: Source[]) => Element} */
const createSources = (texts, sources) => create("ol", { class: "sources", "aria-label": texts.sources }, ...sources.map(source => {
  const host = source.url && URL.canParse(source.url) ? new URL(source.url).host : "";
  return create("li", { title: source.snippet }, link(source.url, source.title || host), source.title && host && ` · ${host}`);
}));

/** Returns the words for a tool. People need not know the names of the tools that the framework adds. @param {Texts} texts @param {string} name */
export function nameOfTool(texts, name) {
  const memory = /^file_memory_(read|ls|grep)$/.test(name) ? texts.readMemory : texts.changeMemory;
  return lookUp(texts.tools, name) ?? (name.startsWith("handoff_to_") ? texts.handoff : name.startsWith("file_memory_") ? memory : name);
}

/** The element stays when the call ends, so that it stays open. @param {Chat} chat @param {Call} call @returns {(Part | undefined)[]} */
function partsOfCall(chat, call) {
  // During an update, a node of the last release may answer. Its calls have no state.
  const state = call.isExpired ? "expired" : call.state ?? (call.result === undefined ? "pending" : "completed");
  const title = fill(chat.texts.call, { name: nameOfTool(chat.texts, call.name), state: chat.texts.callStates[state] });
  const values = [call.arguments, call.result].filter(value => value !== undefined && value !== null).map(format).filter(text => text !== "{}");
  const update = (/** @type {Element} */ details) => {
    details.className = `call ${state}`;
    patch(details, [
      ["summary", () => create("summary"), summary => summary.textContent = title],
      ...values.map(text => /** @type {Part} */ ([text, () => create("pre", { tabindex: 0 }, text)])),
    ]);
  };
  const { files } = call;
  return [[["call", call.id], () => create("details"), update], files && [["files", call.id, files], () => createFiles(chat, files)]];
}

/** @param {Chat} chat @param {Step} step @param {number} index @returns {(Part | false | "" | undefined)[]} */
function partsOfStep(chat, { member, reasoning, text, files, sources = [], calls }, index) {
  const createReasoning = () => create("details", {}, create("summary", {}, chat.texts.reasoning), create("p", { class: "plain" }));
  const createAnswer = () => create("div", { class: "answer", part: "answer" });
  const showText = (/** @type {Element} */ answer) => {
    if (shownTexts.get(answer) !== text) showMarkdown(answer, text);
    shownTexts.set(answer, text);
  };
  return [
    reasoning && [["reasoning", index], createReasoning, details => details.children[1].textContent = reasoning],
    member && text && [["member", index, member], () => create("small", {}, member)],
    text.trim() && [["text", index], createAnswer, showText],
    files.length > 0 && [["files", index, files], () => createFiles(chat, files)],
    sources.length > 0 && [["sources", index, sources], () => createSources(chat.texts, sources)],
    ...calls.flatMap(call => partsOfCall(chat, call)),
  ];
}

/** @param {Texts} texts @param {Exchange} exchange */
function explainPause(texts, { waitsForRoles }) {
  return waitsForRoles ? fill(texts.waitingForRole, { role: waitsForRoles.map(role => lookUp(texts.roles, role) ?? role).join(", ") }) : texts.paused;
}

/** Says what has become of an answer. It is empty if the answer speaks for itself. @param {Texts} texts @param {Exchange} exchange */
export function statusOf(texts, exchange) {
  switch (exchange.state) {
    case "running": return exchange.isDelayed ? texts.waitingForModel : texts.writing;
    case "paused": return exchange.questions.length > 0 ? "" : exchange.isHeld ? texts.held : explainPause(texts, exchange);
    case "stopped": return texts.stopped;
    case "failed": return exchange.error ? explain(texts, exchange.error) : texts.failed;
    default: return exchange.isCutOff ? texts.cutOff : "";
  }
}

/** @param {Chat} chat @param {Exchange} exchange @param {boolean} isLast @returns {(Part | false | undefined)[]} */
function actionsOf({ texts, thread, attempt, say, edit }, exchange, isLast) {
  const { state, message } = exchange;
  const isOpen = state === "running" || state === "paused";

  /** @type {(text: string, onclick: () => void) => Part} */
  const action = (text, onclick) => [text, () => button(text, onclick)];
  const changeable = isLast && !isOpen ? message : undefined;
  return [
    isOpen && action(texts.stop, () => attempt(() => thread.stop(exchange))),
    isLast && exchange.isCutOff && action(texts.continue, () => say(texts.continueMessage)),
    changeable && action(state === "completed" ? texts.regenerate : texts.retry, () => attempt(() => thread.regenerate(exchange))),
    changeable && action(texts.edit, () => edit(changeable)),
    isLast && state === "completed" && ["votes", () => createVotes(texts, thread, exchange, attempt)],
  ];
}

/** @param {Element} article @param {Chat} chat @param {Exchange} exchange @param {boolean} isLast */
export function showExchange(article, chat, exchange, isLast) {
  const { texts, thread } = chat;
  const { message } = exchange;
  article.setAttribute("data-state", exchange.replacedBy ? "replaced" : exchange.state);
  if (exchange.replacedBy) {
    const effects = exchange.steps.flatMap(step => step.calls).filter(call => call.state === "completed");
    return patch(article, [effects.length > 0 && ["replaced", () => create("small", {}, texts.replaced)], ...effects.flatMap(call => partsOfCall(chat, call))]);
  }

  const status = statusOf(texts, exchange);
  const createStatus = () => create("p", { class: exchange.state === "failed" ? "status error" : "status" }, status);
  patch(article, [
    message && [message, () => createMessage(chat, message)],
    ["agent", () => create("span", { class: "unseen" }, texts.agent)],
    ...exchange.steps.flatMap((step, index) => partsOfStep(chat, step, index)),
    ...exchange.questions.map(question =>
      /** @type {Part} */ ([question.id, () => createQuestion(texts, question, answer => thread.answer(exchange, question, answer))])),
    ["end", () => create("div", { class: "row end" }), row => patch(row, [status && [[status], createStatus], ...actionsOf(chat, exchange, isLast)])],
  ]);
}
