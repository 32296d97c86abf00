import { ChatApi } from "./api.js";
import { create } from "./dom.js";
import { defaultTexts } from "./texts.js";

/** @import { TokenSource } from "./api.js" */
/** @import { Texts } from "./texts.js" */
/** @typedef {{ element: Element, close: () => void }} View */

/** What <agent-chat> and <agent-inbox> share: the styles, the attribute "api", and the properties "texts" and "token". */
export class AgentElement extends HTMLElement {
  #texts = defaultTexts;
  #frame = create("div", { class: "frame", hidden: true });
  #isStarting = false;
  #createView;

  /** @type {TokenSource | undefined} */
  #token;

  /** @type {View | undefined} */
  #view;

  /** @param {(api: ChatApi, root: URL) => View} createView */
  constructor(createView) {
    super();
    this.#createView = createView;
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
    const errors = { ...defaultTexts.errors, ...texts.errors };
    this.#texts = { ...defaultTexts, ...texts, callStates, errors };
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
    this.#view = this.#createView(new ChatApi(root, this.#token), root);
    this.#frame.replaceChildren(this.#view.element);
  }
}
