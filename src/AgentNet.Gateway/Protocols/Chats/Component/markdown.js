// Shows the Markdown of a model, which may have read a hostile text. marked only parses it: each element comes from the cases below.
import { create, link, patch } from "./dom.js";
import { Lexer } from "./marked.js";

/** @import { MarkedToken, Token, Tokens } from "./marked.js" */

/** @type {Record<string, string>} */
const entities = { amp: "&", lt: "<", gt: ">", quot: '"', apos: "'", nbsp: "\u00a0", ndash: "–", mdash: "—", hellip: "…", copy: "©", euro: "€" };

// The parser fills each row of a table up to its header, so a short text can describe millions of cells.
const maxCells = 50_000;

/** Returns an upper limit. A table ends at an empty line. @type {(text: string) => number} */
const countCells = text => text.split(/\r?\n\r?\n/).map(block => block.split(/[\r\n]/))
  .reduce((sum, lines) => sum + lines.length * lines.reduce((most, line) => Math.max(most, line.split("|").length - 1), 0), 0);

/** @type {(text: string) => string} */
const decode = text => text.replace(/&(?:#(\d{1,5})|([a-z]+));/g, (whole, number, name) =>
  number ? String.fromCodePoint(Number(number)) : Object.hasOwn(entities, name) ? entities[name] : whole);

/** @type {(tokens: Token[]) => (Node | string)[]} */
const renderAll = tokens => tokens.flatMap(token => render(/** @type {MarkedToken} */ (token)));

/** @type {(cell: Tokens.TableCell) => Element} */
const renderCell = cell => create(cell.header && cell.text ? "th" : "td", { class: cell.align }, ...renderAll(cell.tokens));

/** @type {(cells: Tokens.TableCell[]) => Element} */
const renderRow = cells => create("tr", {}, ...cells.map(renderCell));

/** @param {MarkedToken} token @returns {Node | string | (Node | string)[]} */
function render(token) {
  switch (token.type) {
    case "paragraph": return create("p", {}, ...renderAll(token.tokens));
    case "blockquote": case "strong": case "em": case "del": return create(token.type, {}, ...renderAll(token.tokens));
    case "br": case "hr": return create(token.type);
    case "codespan": return create("code", {}, token.text);
    case "code": return create("pre", { tabindex: 0 }, create("code", {}, token.text));
    case "list": return create(token.ordered ? "ol" : "ul", { start: token.ordered && token.start }, ...renderAll(token.items));
    case "list_item": return create("li", {}, ...renderAll(token.tokens));
    case "checkbox": return token.checked ? "☑ " : "☐ ";
    case "table": return create("table", { tabindex: 0 }, create("thead", {}, renderRow(token.header)), create("tbody", {}, ...token.rows.map(renderRow)));
    case "link": return link(decode(token.href), ...token.text ? renderAll(token.tokens) : [token.href]);
    case "text": return token.tokens ? renderAll(token.tokens) : decode(token.text);
    case "escape": return token.text;
    case "space": case "def": return [];

    // The levels of a model would break the outline of the page around the chat.
    case "heading": return create("p", { class: "heading" }, create("strong", {}, ...renderAll(token.tokens)));

    // Loading a picture would send its address, and any text in that, to another server.
    case "image": return link(decode(token.href), decode(token.text) || token.href);

    // HTML is shown as it is written.
    default: return token.raw;
  }
}

/**
 * Shows a text in an element. While the text grows, only its last blocks are replaced.
 * @param {Element} parent
 * @param {string} text
 */
export function showMarkdown(parent, text) {
  const showPlain = () => patch(parent, [[text, () => create("p", { class: "plain" }, text)]]);
  if (countCells(text) > maxCells) return showPlain();

  try {
    const blocks = Lexer.lex(text, { gfm: true, breaks: true });
    const shown = blocks.filter(block => block.type !== "space" && block.type !== "def");

    // A definition at the end turns earlier brackets into links.
    const definitions = Object.keys(blocks.links).length;
    patch(parent, shown.map((block, index) => [[index, definitions, block.raw], () => create("div", {}, ...renderAll([block]))]));
  } catch {
    // Thousands of nested quotes exhaust the stack.
    showPlain();
  }
}
