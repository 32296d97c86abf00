import { button, create, patch } from "./dom.js";
import { NoteList } from "./note-list.js";
import { fill, formatTime } from "./texts.js";

/** @import { ChatApi } from "./api.js" */
/** @import { Part } from "./dom.js" */
/** @import { Texts } from "./texts.js" */
/** @typedef {{ id: string, lastAt: string, title?: string, isWaiting?: boolean }} ThreadSummary */

const pageSize = 20;

/** The threads of the person, newest first, and their notes. */
export class ThreadList {
  /** @type {ThreadSummary[]} */
  threads = [];

  element = create("div", { class: "threads", part: "threads", hidden: true });

  /** @type {string | undefined} */
  #next;

  #api;
  #texts;
  #actions;

  /**
   * @param {ChatApi} api
   * @param {Texts} texts
   * @param {{ open: (id: string) => void, deleted: (id?: string) => void, attempt: (action: () => Promise<unknown>) => void }} actions
   */
  constructor(api, texts, actions) {
    this.#api = api;
    this.#texts = texts;
    this.#actions = actions;
    this.notes = new NoteList(api, texts, actions);
  }

  /** @param {string} [token] Adds this page. Without it, the list begins anew. */
  async load(token) {
    const page = await this.#api.get(`threads?order=newest&pageSize=${pageSize}${token ? `&pageToken=${encodeURIComponent(token)}` : ""}`);
    this.threads = [...token ? this.threads : [], ...page.threads];
    this.#next = page.nextPageToken;
    this.#show();
  }

  #show() {
    const rows = this.threads.map(thread => /** @type {Part} */ ([thread, () => this.#createRow(thread)]));
    patch(this.element, [
      rows.length > 0 ? ["list", () => create("ul"), list => patch(list, rows)] : ["none", () => create("p", { class: "empty" }, this.#texts.noThreads)],
      this.#next && ["more", () => button(this.#texts.moreThreads, () => this.#actions.attempt(() => this.load(this.#next)))],
      ["notes", () => this.notes.element],
    ]);
  }

  /** @param {ThreadSummary} thread */
  #createRow({ id, lastAt, isWaiting, title = this.#texts.untitled }) {
    const time = create("small", {}, isWaiting && create("strong", { class: "badge" }, this.#texts.threadWaits), formatTime(lastAt));
    const remove = button(this.#texts.delete, () => confirm(this.#texts.confirmDelete) && this.#actions.attempt(() => this.#delete(id)));
    remove.ariaLabel = fill(this.#texts.deleteThread, { title });
    return create("li", {}, create("button", { type: "button", class: "thread", onclick: () => this.#actions.open(id) }, title, time), remove);
  }

  /** @param {string} id */
  async #delete(id) {
    await this.#api.request(`threads/${id}`, { method: "DELETE" });
    this.threads = this.threads.filter(thread => thread.id !== id);
    this.#show();
    this.#actions.deleted(id);
  }
}
