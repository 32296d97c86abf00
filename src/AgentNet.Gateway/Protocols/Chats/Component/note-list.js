import { button, create, patch } from "./dom.js";
import { fill } from "./texts.js";

/** @import { ChatApi } from "./api.js" */
/** @import { Part } from "./dom.js" */
/** @import { Texts } from "./texts.js" */
/** @typedef {{ name: string, description: string, text: string }} Note */

/** What agents have noted about the person. It is hidden while there is nothing. */
export class NoteList {
  #rows = create("ul");
  #api;
  #texts;
  #actions;

  /**
   * @param {ChatApi} api
   * @param {Texts} texts
   * @param {{ deleted: () => void, attempt: (action: () => Promise<unknown>) => void }} actions
   */
  constructor(api, texts, actions) {
    this.#api = api;
    this.#texts = texts;
    this.#actions = actions;
    this.element = create("details", { class: "notes", part: "notes", hidden: true }, create("summary", {}, texts.notes), this.#rows);
  }

  async load() {
    /** @type {{ notes: Note[] }} */
    const { notes } = await this.#api.get("notes");
    this.element.hidden = notes.length === 0;
    patch(this.#rows, notes.map(note => /** @type {Part} */ ([note, () => this.#createRow(note)])));
  }

  /** @param {Note} note */
  #createRow({ name, description, text }) {
    const title = description || name;
    const remove = button(this.#texts.delete, () => confirm(this.#texts.confirmDeleteNote) && this.#actions.attempt(() => this.#delete(name)));
    remove.ariaLabel = fill(this.#texts.deleteNote, { title });
    return create("li", {}, create("div", { class: "note" }, create("small", {}, title), text), remove);
  }

  /** @param {string} name */
  async #delete(name) {
    await this.#api.request(`notes/${encodeURIComponent(name)}`, { method: "DELETE" });
    await this.load();
    this.#actions.deleted();
  }
}
