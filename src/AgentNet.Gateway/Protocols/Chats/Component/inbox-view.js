import { button, create, patch } from "./dom.js";
import { createFiles, format, nameOfTool } from "./exchange.js";
import { Inbox } from "./inbox.js";
import { createQuestion, toWords } from "./question.js";
import { explain, fill, formatTime, lookUp, markInvisible } from "./texts.js";

/** @import { ChatApi } from "./api.js" */
/** @import { Part } from "./dom.js" */
/** @import { Decision, Details, Item } from "./inbox.js" */
/** @import { Texts } from "./texts.js" */
/** @typedef {{ id?: string, isAnswering?: boolean }} Opened A question, or without an id the past decisions. */

/** @type {(facts: [string, string | undefined][]) => Element} */
const createFacts = facts => create("dl", {}, ...facts.flatMap(([name, value]) =>
  value ? [create("dt", {}, markInvisible(name)), create("dd", {}, markInvisible(value))] : []));

/** @type {(title: string, ...content: Element[]) => Element} */
const createPart = (title, ...content) =>
  create("div", { class: "part", role: "group", "aria-label": title }, create("strong", { "aria-hidden": "true" }, title), ...content);

/**
 * The whole inbox: the list, or one question. Only an opened question has buttons, since the rows of a live list move, and a click on Approve could
 * hit another question. Nothing is shown as Markdown: the requester may have told the model which links to write.
 */
export class InboxView {
  /** @type {Opened | undefined} */
  #opened;

  /** @type {string | undefined} */
  #version;

  #count = create("p", { role: "status" });
  #result = create("p", { class: "status", role: "status" });
  #alert = create("p", { class: "error", role: "alert" });
  #connection = create("p", { class: "status", role: "status" });
  #back;
  #past;
  #list;
  #details;
  #inbox;
  #api;
  #texts;

  /** @param {ChatApi} api @param {Texts} texts @param {string | null} first The id of a question to open at once. */
  constructor(api, texts, first) {
    this.#api = api;
    this.#texts = texts;
    this.#back = button(texts.allQuestions, () => this.#showList(""));
    this.#past = button(texts.decisions, () => this.#showDecisions(""));
    this.#list = create("div", { class: "threads", part: "list", role: "group", "aria-label": texts.inbox, tabindex: 0 });
    this.#details = create("div", { class: "opened", part: "details", role: "group", "aria-label": texts.question, tabindex: 0 });
    const bar = create("div", { class: "bar row", part: "bar" }, this.#count, this.#back, this.#past);
    const notices = create("div", { class: "notices" }, this.#connection, this.#result, this.#alert);
    this.element = create("div", { class: "chat inbox" }, bar, notices, this.#list, this.#details);
    this.#inbox = new Inbox(api, () => this.#update());
    this.#switchTo(undefined, "");
    this.#update();
    if (first) this.#open(first);
  }

  close() {
    this.#inbox.close();
  }

  /** @param {Opened | undefined} opened @param {string} result */
  #switchTo(opened, result) {
    this.#opened = opened;
    this.#list.hidden = this.#past.hidden = !!opened;
    this.#details.hidden = this.#back.hidden = !opened;
    this.#details.replaceChildren(create("p", { class: "empty" }, this.#texts.loading));
    this.#result.textContent = result;
    this.#alert.textContent = "";
  }

  /** @param {string} result */
  #showList(result) {
    this.#switchTo(undefined, result);
    this.#list.focus();
  }

  /** @param {string} id */
  async #open(id) {
    const opened = { id };
    this.#switchTo(opened, "");
    this.#details.focus();
    try {
      const details = await this.#inbox.read(id);
      if (this.#opened === opened) this.#details.replaceChildren(...this.#createDetails(opened, details));
    } catch (refusal) {
      this.#showRefusal(opened, refusal);
    }
  }

  /** @param {string} pageToken */
  async #showDecisions(pageToken) {
    const [opened, texts] = [{}, this.#texts];
    this.#switchTo(opened, "");
    this.#details.focus();
    try {
      const { decisions, nextPageToken } = await this.#inbox.readDecisions(pageToken);
      const older = nextPageToken ? [button(texts.olderDecisions, () => this.#showDecisions(nextPageToken))] : [];
      const shown = decisions.length ? decisions.map(decision => this.#createDecision(decision)) : [create("p", { class: "empty" }, texts.noDecisions)];
      if (this.#opened === opened) this.#details.replaceChildren(...shown, ...older);
    } catch (refusal) {
      this.#showRefusal(opened, refusal);
    }
  }

  /** @param {Decision} decision */
  #createDecision({ at, outcome, questionId, by, tool, text, reason, arguments: values, edited }) {
    const names = edited?.map(name => values ? `${toWords(name)} ${format(values[name])}` : toWords(name)).join(", ");
    const lines = [text ?? tool ?? questionId, names && fill(this.#texts.edited, { names }), reason].filter(line => !!line);
    const title = [this.#texts.outcomes[outcome], by, formatTime(at)].filter(Boolean).join(" · ");
    return createPart(title, ...lines.map(line => create("p", { class: "plain" }, markInvisible(`${line}`))));
  }

  /** @param {Opened} opened @param {any} refusal */
  #showRefusal(opened, refusal) {
    if (this.#opened !== opened) return;

    const text = refusal.code === "unknown-task" ? this.#texts.questionClosed : explain(this.#texts, refusal);
    if (this.#details.querySelector(":focus")) this.#details.focus();
    this.#details.replaceChildren(create("p", { class: "empty", role: "alert" }, text));
  }

  /** @param {Opened} opened @param {string} id @param {object} answer */
  async #answer(opened, id, answer) {
    opened.isAnswering = true;
    const isHeld = await this.#inbox.answer(id, answer).finally(() => opened.isAnswering = false);
    const result = isHeld ? this.#texts.answerHeld : this.#texts.answerSent;
    if (this.#opened === opened) this.#showList(result);
    else this.#result.textContent = result;
  }

  #update() {
    const [{ page, pageToken, problem }, texts, opened] = [this.#inbox, this.#texts, this.#opened];
    const { questions = [], nextPageToken, version } = page ?? {};
    const rows = questions.map(question => /** @type {Part} */ ([question, () => this.#createRow(question)]));
    const empty = page ? texts.inboxEmpty : problem ? "" : texts.loading;
    const focused = this.#list.querySelector(":focus");
    patch(this.#list, [
      pageToken && ["first", () => button(texts.firstQuestions, () => this.#inbox.turnTo(""))],
      rows.length > 0 ? ["rows", () => create("ul"), list => patch(list, rows)] : [[empty], () => create("p", { class: "empty" }, empty)],
      nextPageToken && [["next", nextPageToken], () => button(texts.laterQuestions, () => this.#inbox.turnTo(nextPageToken))],
    ]);
    if (focused && !focused.isConnected) this.#list.focus({ preventScroll: true });

    // A screen reader would repeat a text that is set again.
    const count = page ? fill(pageToken ? texts.laterCount : texts.inboxCount, { count: `${questions.length}${nextPageToken ? "+" : ""}` }) : "";
    const connection = !problem ? "" : problem.isTransient ? texts.reconnecting : explain(texts, problem);
    if (this.#count.textContent !== count) this.#count.textContent = count;
    if (this.#connection.textContent !== connection) this.#connection.textContent = connection;

    // A question that the list lacks may be on another page, so the node decides whether it is closed.
    if (opened?.id && page && version !== this.#version && !opened.isAnswering && !questions.some(({ id }) => id === opened.id))
      this.#inbox.read(opened.id).catch(refusal => refusal.code === "unknown-task" && !opened.isAnswering && this.#showRefusal(opened, refusal));
    this.#version = version;
  }

  /** @param {Item} question */
  #createRow({ id, text, person, personName, agent, askedAt }) {
    const about = create("small", {}, [personName ?? person ?? agent, formatTime(askedAt)].filter(Boolean).join(" · "));
    const excerpt = create("span", { class: "excerpt" }, markInvisible(text));
    const open = create("button", { type: "button", class: "thread", onclick: () => this.#open(id) }, excerpt, about);
    return create("li", {}, open);
  }

  /** @param {Opened} opened @param {Details} details */
  #createDetails(opened, { question, call, exchanges }) {
    const texts = this.#texts;
    const requester = question.personName ?? question.person;
    const attempt = (/** @type {() => Promise<unknown>} */ action) => action().catch(refusal => this.#alert.textContent = explain(texts, refusal));

    /** @type {(style: string, speaker: string, text: string, files?: Element | false) => Element} */
    const createWords = (style, speaker, text, files) => create("div", { class: style, part: style },
      create("span", { class: "unseen" }, speaker), text && create("p", { class: "plain" }, markInvisible(text)), files);
    const chat = { api: this.#api, texts, attempt };
    const speaker = fill(texts.speaker, { name: requester ?? texts.unknownRequester });
    const words = exchanges.flatMap(({ message, answers }) => [
      ...message ? [createWords("message", speaker, message.text, message.files.length > 0 && createFiles(chat, message.files))] : [],
      ...answers.map(text => createWords("answer", texts.agent, text)),
    ]);

    const values = createFacts(Object.entries(call?.arguments ?? {}).map(([name, value]) => [toWords(name), format(value) || '""']));
    const approvers = (call?.approvers ?? []).map(name => name.replace(/^role:/, "")).map(role => lookUp(texts.roles, role) ?? role);
    return [
      createFacts([
        [texts.requester, requester], [texts.askingAgent, question.agent], [texts.askedAt, formatTime(question.askedAt)],
        [texts.approvers, approvers.length > 1 ? approvers.join(", ") : undefined],
      ]),
      words.length > 0 && createPart(texts.background, ...words),
      call && createPart(fill(texts.waitingCall, { name: nameOfTool(texts, call.name) }), ...values.hasChildNodes() ? [values] : []),
      createQuestion(texts, question, answer => this.#answer(opened, question.id, answer)),
    ].filter(part => !!part);
  }
}
