// JSON whose numbers keep all their digits. JavaScript would turn the id 1234567890123456789 into 1234567890123456800.

// No text of a model or a user can begin with this.
const marker = `number-${crypto.getRandomValues(new Uint32Array(4)).join("-")}:`;
const textOrNumber = /"[^"\\]*(?:\\.[^"\\]*)*"|-?\d[\d.eE+-]*/g;
const markedNumber = new RegExp(`"${marker}([^"]+)"`, "g");
const manyDigits = /[\d.]{16}/;

/** A number that a double cannot hold. */
class LongNumber {
  #digits;

  /** @param {string} digits */
  constructor(digits) {
    this.#digits = digits;
  }

  toString() {
    return this.#digits;
  }

  toJSON() {
    return marker + this.#digits;
  }
}

/** @param {string} text @returns {any} */
export function parse(text) {
  if (!manyDigits.test(text)) return JSON.parse(text);

  // Marking a number in place of a name would make invalid JSON valid.
  JSON.parse(text);
  const marked = text.replace(textOrNumber, token =>
    token[0] !== '"' && manyDigits.test(token) && `${Number(token)}` !== token ? `"${marker}${token}"` : token);
  return JSON.parse(marked, (_, value) => typeof value === "string" && value.startsWith(marker) ? new LongNumber(value.slice(marker.length)) : value);
}

/** @type {(value: unknown, indent?: number) => string} */
export const stringify = (value, indent) => JSON.stringify(value, null, indent)?.replace(markedNumber, "$1");
