import { newId, Refusal } from "./api.js";
import { button, create } from "./dom.js";
import { fill } from "./texts.js";

/** @import { ChatFile, Message } from "./api.js" */
/** @import { Texts } from "./texts.js" */
/** @typedef {{ id: string, text: string, files: (File | ChatFile)[], isEdit?: boolean }} Draft */

/** Reads a file that was attached. A file of an edited message is stored already. @type {(file: File | ChatFile) => Promise<ChatFile>} */
export const readFile = file => new Promise((resolve, reject) => {
  if (!(file instanceof File)) return resolve(file);

  const reader = new FileReader();
  reader.onload = () => resolve({ url: `${reader.result}`, mediaType: file.type || "application/octet-stream", name: file.name });
  reader.onerror = () => reject(new Refusal("unreadable-file", `${reader.error}`));
  reader.readAsDataURL(file);
});

/** The field in which a person writes, with its files. */
export class Composer {
  /** @type {Draft["files"]} */
  #files = [];

  /** The message that is being edited, or one that was not sent. @type {Draft | undefined} */
  #restored;

  #texts;
  #text;
  #editing;
  #chips = create("div", { class: "row" });

  /** @param {Texts} texts @param {(draft: Draft) => void} onSend */
  constructor(texts, onSend) {
    this.#texts = texts;
    this.#text = create("textarea", {
      rows: 1,
      "aria-label": texts.message,
      placeholder: texts.placeholder,
      onkeydown: event => this.#handleKey(event),
      onpaste: event => event.clipboardData.types.includes("text/plain") || this.attach(event.clipboardData.files),
    });
    this.#editing = create("div", { class: "row", hidden: true }, create("p", { class: "status" }, texts.editing), button(texts.cancel, () => this.clear()));

    const picker = create("input", { type: "file", multiple: true, hidden: true });
    picker.addEventListener("change", () => {
      this.attach(picker.files ?? []);
      picker.value = "";
    });
    const attach = create("button", { type: "button", class: "attach", part: "button", "aria-label": texts.attach, title: texts.attach }, "+");
    attach.addEventListener("click", () => picker.click());
    const line = create("div", { class: "line" }, picker, attach, this.#text, create("button", { class: "primary", part: "button" }, texts.send));
    this.element = create("form", { class: "composer", part: "composer" }, this.#editing, this.#chips, line);
    this.element.addEventListener("submit", event => {
      event.preventDefault();
      const draft = this.#take();
      if (draft) onSend(draft);
    });
  }

  focus() {
    this.#text.focus();
  }

  /** @param {FileList | File[]} files */
  attach(files) {
    this.#showFiles([...this.#files, ...Array.from(files)]);
  }

  clear() {
    this.#restored = undefined;
    this.#text.value = "";
    this.#editing.hidden = true;
    this.#showFiles([]);
  }

  /** @param {Message} message */
  edit(message) {
    this.restore({ ...message, isEdit: true });
    this.focus();
  }

  /** Puts a message back, before what was written meanwhile. @param {Draft} draft */
  restore(draft) {
    if (this.#restored?.isEdit) this.clear();
    this.#restored = draft;
    this.#text.value = [draft.text, this.#text.value].filter(Boolean).join("\n");
    this.#editing.hidden = !draft.isEdit;
    this.#showFiles([...draft.files, ...this.#files]);
  }

  /** @returns {Draft | undefined} */
  #take() {
    const [text, files, earlier] = [this.#text.value.trim(), this.#files, this.#restored];
    if (!text && files.length === 0) return undefined;

    // A message whose response was lost may have arrived. With the same id, it is not answered twice.
    const isRepeated = earlier?.text === text && earlier.files.length === files.length && earlier.files.every(file => files.includes(file));
    this.clear();
    return { id: earlier && (earlier.isEdit || isRepeated) ? earlier.id : newId(), text, files, isEdit: earlier?.isEdit };
  }

  /** @param {KeyboardEvent} event */
  #handleKey(event) {
    if (event.key === "Escape" && this.#restored?.isEdit) this.clear();

    // Enter also confirms a word of an input method, and the keyboard of a phone has no other key for a new line.
    if (event.key !== "Enter" || event.shiftKey || event.isComposing || event.keyCode === 229 || matchMedia("(pointer: coarse)").matches) return;
    event.preventDefault();
    this.element.requestSubmit();
  }

  /** @param {Draft["files"]} files */
  #showFiles(files) {
    this.#files = files;
    this.#chips.replaceChildren(...files.map(file => {
      const name = file.name || this.#texts.file;
      const onclick = () => {
        this.#showFiles(files.filter(other => other !== file));
        this.focus();
      };
      return create("button", { type: "button", class: "file", "aria-label": fill(this.#texts.removeFile, { name }), onclick }, `${name} ×`);
    }));
  }
}
