// The element <agent-chat>. See docs/ai/chat-page.md.
import { ChatApi } from "./api.js";
import { ChatView } from "./chat-view.js";
import { create } from "./dom.js";
import { defaultTexts } from "./texts.js";

/** @import { TokenSource } from "./api.js" */
/** @import { Texts } from "./texts.js" */

/** Returns the storage of this tab. A browser may forbid it, and a reload then opens the newest thread. */
function findStorage() {
  try {
    return sessionStorage;
  } catch {
    return undefined;
  }
}

export class AgentChat extends HTMLElement {
  static observedAttributes = ["api", "thread"];

  #texts = defaultTexts;
  #frame = create("div", { class: "frame", hidden: true });
  #isStarting = false;

  /** @type {TokenSource | undefined} */
  #token;

  /** @type {ChatView | undefined} */
  #view;

  constructor() {
    super();
    const show = () => this.#frame.hidden = false;
    const styles = create("link", { rel: "stylesheet", href: new URL("agent-chat.css", import.meta.url).href, onload: show, onerror: show });
    this.attachShadow({ mode: "open" }).append(styles, this.#frame);

    // A property that was set before this module has loaded hides the setter.
    for (const name of ["texts", "token"].filter(name => Object.hasOwn(this, name))) {
      const value = Reflect.get(this, name);
      Reflect.deleteProperty(this, name);
      Reflect.set(this, name, value);
    }
  }

  /** @returns {Texts} */
  get texts() {
    return this.#texts;
  }

  /** Replaces some of the words in texts.js. @param {Partial<Texts>} texts */
  set texts(texts) {
    const callStates = { ...defaultTexts.callStates, ...texts.callStates };
    this.#texts = { ...defaultTexts, ...texts, callStates, errors: { ...defaultTexts.errors, ...texts.errors } };
    this.#restart();
  }

  /** Returns the short token for each request. Without it, the browser sends its cookie. */
  get token() {
    return this.#token;
  }

  set token(token) {
    this.#token = token;
    this.#restart();
  }

  connectedCallback() {
    this.#restart();
  }

  disconnectedCallback() {
    this.#view?.close();
  }

  attributeChangedCallback() {
    this.#restart();
  }

  /** Starts after the current script, which may still set a token. */
  #restart() {
    if (this.#isStarting) return;

    this.#isStarting = true;
    queueMicrotask(() => {
      this.#isStarting = false;
      this.#view?.close();
      if (this.isConnected) this.#start();
    });
  }

  #start() {
    const api = this.getAttribute("api");
    const root = api === null ? new URL("..", import.meta.url) : new URL(api.replace(/\/?$/, "/"), document.baseURI);
    const only = this.getAttribute("thread") ?? undefined;
    const [storage, key] = [only ? undefined : findStorage(), `agent-chat ${root}`];
    const threads = { only, last: storage?.getItem(key) ?? undefined, onOpen: (/** @type {string} */ id) => storage?.setItem(key, id) };
    this.#view = new ChatView(new ChatApi(root, this.#token), this.#texts, threads);
    this.#frame.replaceChildren(this.#view.element);
  }
}

// Each chat of an application serves this module.
if (!customElements.get("agent-chat")) customElements.define("agent-chat", AgentChat);
