// The form of a question: an approval, a link to connect an account, a choice, a text, or the fields of a JSON Schema.
import { button, create, link } from "./dom.js";
import { parse, stringify } from "./json.js";
import { explain, fill, formatTime, markInvisible } from "./texts.js";

/** @import { Question, Schema } from "./api.js" */
/** @import { Texts } from "./texts.js" */
/** @typedef {{ name: string, label: Element, control: Control, isTouched: () => boolean, read: () => unknown }} Field */
/** @typedef {HTMLInputElement | HTMLSelectElement | HTMLTextAreaElement} Control */

/** @type {(name: string) => string} */
export const toWords = name => name.replace(/_|(?<=[a-z])(?=[A-Z])/g, " ").toLowerCase().replace(/^./, first => first.toUpperCase());

/**
 * Returns a control for a value, and a function that reads it. The value of an empty control is undefined.
 * @param {Texts} texts @param {Schema} schema @param {boolean} required @param {unknown} value
 * @returns {[Control, () => unknown]}
 */
function createControl(texts, schema, required, value) {
  const types = [schema.type].flat();
  const choices = schema.enum?.filter(choice => choice !== null) ?? (types.includes("boolean") ? [true, false] : undefined);
  if (choices) {
    const textOf = (/** @type {unknown} */ choice) => typeof choice !== "boolean" ? `${choice}` : choice ? texts.yes : texts.no;
    const options = choices.map(choice => create("option", { selected: choice === value }, textOf(choice)));
    const select = create("select", { required }, create("option", { value: "" }), ...options);
    return [select, () => choices[select.selectedIndex - 1]];
  }

  if (types.includes("integer") || types.includes("number")) {
    const limits = { min: schema.minimum?.toString(), max: schema.maximum?.toString(), step: types.includes("integer") ? 1 : "any" };
    const input = create("input", { type: "number", required, value: `${value ?? ""}`, ...limits });
    return [input, () => !input.value ? undefined : /^-?(0|[1-9]\d*)(\.\d+)?$/.test(input.value) ? parse(input.value) : input.valueAsNumber];
  }

  if (types.includes("string") && typeof value === "string" && schema.format !== "date") {
    const area = create("textarea", { rows: Math.min(value.split("\n").length, 12), maxlength: schema.maxLength }, value);

    // A text area ends all lines with a line feed.
    return [area, () => value.includes("\r\n") && !/(^|[^\r])\n/.test(value) ? area.value.replaceAll("\n", "\r\n") : area.value];
  }

  if (types.includes("string")) {
    const input = create("input", { type: schema.format === "date" ? "date" : "text", required, value: `${value ?? ""}`, maxlength: schema.maxLength });
    return [input, () => input.value || (value ? "" : undefined)];
  }

  const area = create("textarea", { required }, stringify(value));
  area.addEventListener("input", () => area.setCustomValidity(""));
  return [area, () => {
    try {
      return area.value.trim() ? parse(area.value) : undefined;
    } catch {
      return area.setCustomValidity(texts.invalidJson);
    }
  }];
}

/** @type {(texts: Texts, name: string, schema: Schema, required: boolean, value?: unknown) => Field} */
function createField(texts, name, schema, required, value) {
  const [control, read] = createControl(texts, schema, required, value);
  const hint = schema.description && create("small", {}, schema.description);
  const shown = control.value;
  const marked = markInvisible(shown);
  const warning = marked !== shown && create("small", { class: "plain" }, fill(texts.hasInvisible, { text: marked }));
  return { name, read, control, isTouched: () => control.value !== shown, label: create("label", {}, schema.title ?? toWords(name), hint, control, warning) };
}

/** @type {(texts: Texts, schema?: Schema, values?: Record<string, unknown>) => Field[]} */
const createFields = (texts, schema, values = {}) => Object.entries(schema?.properties ?? {}).map(([name, field]) =>
  createField(texts, name, field, !!schema?.required?.includes(name) || typeof values[name] === "number", values[name]));

/**
 * @param {Texts} texts
 * @param {Question} question
 * @param {(answer: object) => Promise<void>} answer Sends the answer. If that is refused, the form keeps what was typed.
 */
export function createQuestion(texts, question, answer) {
  const error = create("p", { class: "error", role: "alert" });
  const until = question.answerUntil && formatTime(question.answerUntil);
  const form = create("form", { class: "question", part: "question", onsubmit: event => event.preventDefault() });
  const text = question.link ? question.text.replace(`: ${question.link}`, ".") : question.text;
  const content = question.link ? consent() : question.isApproval ? approval() : question.choices?.length ? choice(question.choices) : fields();
  const deadline = until && create("small", {}, fill(texts.answerUntil, { time: until }));
  form.append(create("fieldset", {}, create("legend", {}, markInvisible(text)), ...content, deadline, error));
  return form;

  /** @param {object} body @param {boolean} [isChecked] */
  async function send(body, isChecked) {
    if (form.ariaBusy || (isChecked && !form.reportValidity())) return;

    form.ariaBusy = "true";
    error.textContent = "";
    await answer(body).catch(refusal => error.textContent = explain(texts, refusal));
    form.ariaBusy = null;

    // The button may be the last thing that a small screen shows.
    if (error.textContent) error.scrollIntoView({ block: "nearest" });
  }

  // Neither button submits the form, so Enter in a field approves nothing.
  function approval() {
    const proposed = question.edit?.arguments ?? {};
    const edits = createFields(texts, question.edit?.schema, proposed);
    const reason = create("input", { maxlength: 2000 });
    const approve = () => {
      // A control cannot hold every value exactly, so only touched fields are checked and sent.
      const touched = edits.filter(field => field.isTouched());
      const changed = touched.map(field => [field.name, field.read() ?? null]);
      if (edits.some(field => (touched.includes(field) || field.control.validity.badInput) && !field.control.reportValidity())) return;
      return send({ answer: "yes", reason: reason.value || undefined, arguments: changed.length ? Object.fromEntries(changed) : undefined });
    };
    const decline = () => send({ answer: "no", reason: reason.value || undefined });
    const buttons = create("div", { class: "row" }, button(texts.approve, approve, "primary"), button(texts.decline, decline));
    return [...edits.map(field => field.label), create("label", {}, texts.reason, reason), buttons];
  }

  // The return from the provider answers the question.
  function consent() {
    return [create("div", { class: "row" }, link(question.link, texts.connect), button(texts.decline, () => send({ answer: "cancel" })))];
  }

  /** @param {string[]} choices */
  function choice(choices) {
    return [create("div", { class: "row" }, ...choices.map(text => button(text, () => send({ answer: text }))))];
  }

  function fields() {
    const record = createFields(texts, question.schema);
    const all = record.length ? record : [createField(texts, "", { type: "string", ...question.schema, title: texts.answer }, true)];
    form.addEventListener("submit", () => {
      const value = record.length ? Object.fromEntries(record.map(field => [field.name, field.read()])) : all[0].read();
      send(question.schema ? { value } : { answer: value }, true);
    });
    return [...all.map(field => field.label), create("div", { class: "row" }, create("button", { class: "primary", part: "button" }, texts.sendAnswer))];
  }
}
