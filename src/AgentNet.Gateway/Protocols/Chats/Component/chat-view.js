import { newId } from "./api.js";
import { Composer, readFile } from "./composer.js";
import { button, create, patch } from "./dom.js";
import { createMessage, showExchange, statusOf } from "./exchange.js";
import { explain } from "./texts.js";
import { ThreadList } from "./thread-list.js";
import { Thread } from "./thread.js";

/** @import { ChatApi, Exchange } from "./api.js" */
/** @import { Draft } from "./composer.js" */
/** @import { Part } from "./dom.js" */
/** @import { Chat } from "./exchange.js" */
/** @import { Texts } from "./texts.js" */

/** The whole chat: the list of threads, the open one, and the field for a message. */
export class ChatView {
  /** @type {Chat | undefined} */
  #chat;

  /** The messages that are on their way. @type {Set<Draft>} */
  #drafts = new Set();

  /** What a screen reader has been told about each exchange. It is missing until the thread is loaded. @type {Map<string, string> | undefined} */
  #announced;

  #sending = Promise.resolve();
  #isBusy = false;
  #isClosed = false;
  #frame = 0;

  #articles = create("div");
  #alert = create("p", { class: "error", role: "alert" });
  #connection = create("p", { class: "status", role: "status" });
  #speech = create("div", { class: "unseen", "aria-live": "polite" });
  #log;
  #toggle;
  #list;
  #composer;
  #api;
  #texts;
  #onOpen;

  /**
   * @param {ChatApi} api
   * @param {Texts} texts
   * @param {{ only?: string, last?: string, onOpen: (id: string) => void }} threads The only thread, or else the one that was open last.
   */
  constructor(api, texts, { only, last, onOpen }) {
    this.#api = api;
    this.#texts = texts;
    this.#onOpen = onOpen;

    // A live log would read each token aloud.
    this.#log = create("div", { class: "log", part: "log", role: "log", "aria-live": "off", "aria-label": texts.log, tabindex: 0 }, this.#articles);
    this.#composer = new Composer(texts, draft => this.#send(draft));
    this.#toggle = button(texts.threads, () => this.#showList(Boolean(this.#list.element.hidden)));
    this.#list = new ThreadList(api, texts, {
      open: id => this.#switchTo(id),
      attempt: action => this.#attempt(action),
      deleted: id => {
        if (id && id === this.#chat?.thread.id) this.#open(newId());
        this.#toggle.focus();
      },
    });

    const bar = !only && create("div", { class: "bar row", part: "bar" }, this.#toggle, button(texts.newThread, () => this.#switchTo(newId())));
    const notices = create("div", { class: "notices" }, this.#connection, this.#alert);
    this.element = create("div", { class: "chat" }, bar, this.#list.element, this.#log, notices, this.#composer.element, this.#speech);
    this.element.addEventListener("dragover", event => event.dataTransfer?.types.includes("Files") && event.preventDefault());
    this.element.addEventListener("drop", event => {
      if (!event.dataTransfer?.files.length) return;
      event.preventDefault();
      this.#composer.attach(event.dataTransfer.files);
    });

    this.#showList(false);
    this.#render();
    const known = only || last;
    if (known) this.#open(known);
    else this.#sending = this.#openNewest();
  }

  close() {
    this.#isClosed = true;
    this.#chat?.thread.close();
  }

  async #openNewest() {
    // A new thread shows the reason if the chat cannot be reached.
    await this.#list.load().catch(() => {});
    if (!this.#chat) this.#open(this.#list.threads[0]?.id ?? newId());
  }

  /** @param {string} id */
  #open(id) {
    if (this.#isClosed) return;

    if (this.#chat) this.#composer.clear();
    this.#chat?.thread.close();
    this.#chat = {
      api: this.#api,
      texts: this.#texts,
      thread: new Thread(this.#api, id, () => this.#renderSoon()),
      attempt: action => this.#attempt(action),
      say: text => this.#send({ id: newId(), text, files: [] }),
      edit: message => this.#composer.edit(message),
    };
    this.#announced = undefined;
    this.#alert.textContent = "";
    this.#articles.replaceChildren();
    this.#render();
    this.#onOpen(id);
  }

  /** @param {string} id */
  #switchTo(id) {
    if (id !== this.#chat?.thread.id) this.#open(id);
    this.#showList(false);
    this.#composer.focus();
  }

  /** @param {boolean} isShown */
  #showList(isShown) {
    this.#list.element.hidden = !isShown;
    this.#log.hidden = this.#composer.element.hidden = isShown;
    this.#toggle.ariaExpanded = `${isShown}`;
    if (isShown) Promise.all([this.#list.load(), this.#list.notes.load()]).catch(refusal => this.#refuse(refusal));
  }

  /** @param {any} refusal */
  #refuse(refusal) {
    this.#alert.textContent = explain(this.#texts, refusal);
  }

  /** Runs one action at a time, so that a double click does it once. @param {() => Promise<unknown>} action */
  async #attempt(action) {
    if (this.#isBusy) return;

    this.#isBusy = true;
    this.#alert.textContent = "";
    await action().catch(refusal => this.#refuse(refusal));
    this.#isBusy = false;
  }

  /** Sends messages in the order in which they were written. One that is refused returns to the field. @param {Draft} draft */
  #send(draft) {
    const thread = this.#chat?.thread;
    this.#alert.textContent = "";
    this.#drafts.add(draft);
    this.#render();
    this.#log.scrollTop = 0;
    this.#sending = this.#sending.then(async () => {
      try {
        await (thread ?? this.#chat?.thread)?.send({ ...draft, files: await Promise.all(draft.files.map(readFile)) });
      } catch (refusal) {
        this.#refuse(refusal);
        this.#composer.restore(draft);
      }

      this.#drafts.delete(draft);
      this.#renderSoon();
    });
  }

  #renderSoon() {
    this.#frame ||= requestAnimationFrame(() => this.#render());
  }

  #render() {
    cancelAnimationFrame(this.#frame);
    this.#frame = 0;
    const [chat, texts] = [this.#chat, this.#texts];
    if (!chat) return patch(this.#articles, [[texts.loading, () => create("p", { class: "empty" }, texts.loading)]]);

    const { exchanges, isLoaded, problem, earlier } = chat.thread;
    const drafts = [...this.#drafts].filter(draft => !exchanges.some(({ message }) => message?.id === draft.id && message.text === draft.text));
    const greeting = isLoaded ? texts.empty : problem ? "" : texts.loading;
    const focused = this.#articles.querySelector(":focus");
    const around = focused?.closest("article");
    patch(this.#articles, [
      exchanges.length + drafts.length === 0 && [greeting, () => create("p", { class: "empty" }, greeting)],
      earlier && ["earlier", () => button(texts.earlier, () => this.#attempt(() => chat.thread.loadEarlier()))],
      ...exchanges.map((exchange, index) => /** @type {Part} */ ([
        exchange.id,
        () => create("article", { id: exchange.id, tabindex: -1 }),
        article => showExchange(article, chat, exchange, index === exchanges.length - 1 && drafts.length === 0),
      ])),
      ...drafts.map(({ id, text }) => /** @type {Part} */ ([
        ["draft", id],
        () => create("article", {}, text && createMessage(chat, { text, files: [] }), create("p", { class: "status" }, texts.sending)),
      ])),
    ]);

    // The button that was pressed may be gone. Without this, the next Tab would begin at the top of the page.
    if (focused && !focused.isConnected) (around?.isConnected && around.childElementCount > 0 ? around : this.#log).focus({ preventScroll: true });

    const connection = !problem ? "" : problem.isTransient ? texts.reconnecting : explain(texts, problem);
    if (this.#connection.textContent !== connection) this.#connection.textContent = connection;
    if (isLoaded) this.#announce(exchanges);
  }

  /** Tells a screen reader each answer once, when it ends or waits. The history is not read aloud. @param {Exchange[]} exchanges */
  #announce(exchanges) {
    const earlier = this.#announced;
    this.#announced = new Map(exchanges.map(({ id, state, questions, isDelayed, isHeld }) => [id, `${state} ${questions.length} ${!!(isDelayed || isHeld)}`]));
    const firstKnown = exchanges.findIndex(exchange => earlier?.has(exchange.id));
    for (const exchange of earlier ? exchanges.slice(Math.max(0, firstKnown)) : []) {
      if (earlier?.get(exchange.id) === this.#announced.get(exchange.id) || exchange.replacedBy) continue;

      const answers = exchange.state === "running" ? [] : this.#articles.querySelectorAll(`#${CSS.escape(exchange.id)} :is(.answer, legend)`);
      const words = [...Array.from(answers, answer => /** @type {HTMLElement} */ (answer).innerText), statusOf(this.#texts, exchange)];
      this.#speech.replaceChildren(create("p", {}, words.join(" ")));
    }
  }
}
