// Builds the page without HTML in strings, so no text can become markup, and Trusted Types have nothing to refuse.

/** @typedef {Node | string | false | null | undefined} Child */
/** @typedef {[key: unknown, create: () => Element, update?: (element: Element) => void]} Part */

/** @type {WeakMap<Element, string>} */
const keys = new WeakMap();

/**
 * Creates an element. A function listens to an event, such as "onclick". Attributes and children that are false or missing are left out.
 * @template {keyof HTMLElementTagNameMap} Tag
 * @param {Tag} tag
 * @param {Record<string, string | number | boolean | null | undefined | ((event: any) => unknown)>} [attributes]
 * @param {Child[]} children
 */
export function create(tag, attributes = {}, ...children) {
  const element = document.createElement(tag);
  for (const [name, value] of Object.entries(attributes)) {
    if (typeof value === "function") element.addEventListener(name.slice("on".length), value);
    else if (value !== false && value !== null && value !== undefined) element.setAttribute(name, value === true ? "" : `${value}`);
  }

  for (const child of children) if (child) element.append(child);
  return element;
}

/** @type {(text: string, onclick: () => unknown, style?: string) => HTMLButtonElement} */
export const button = (text, onclick, style) => create("button", { type: "button", class: style, part: "button", onclick }, text);

/**
 * Makes these parts the children of an element. One whose key is unchanged stays, with its focus, its selection and what was typed into it.
 * @param {Element} parent
 * @param {(Part | false | "" | null | undefined)[]} parts
 */
export function patch(parent, parts) {
  const old = new Map([...parent.children].map(child => [keys.get(child), child]));
  const wanted = parts.filter(part => !!part).map(([key, make, update]) => {
    const text = JSON.stringify(key);
    const child = old.get(text) ?? make();
    old.delete(text);
    keys.set(child, text);
    update?.(child);
    return child;
  });

  const kept = new Set(wanted);
  for (const child of [...parent.children]) if (!kept.has(child)) child.remove();
  let next = parent.firstElementChild;
  for (const child of wanted) {
    if (child === next) next = next.nextElementSibling;
    else parent.insertBefore(child, next);
  }
}

/**
 * Returns a link that opens in a new tab, or only its content if the address could run a script.
 * @param {string | undefined} address
 * @param {Child[]} content
 */
export function link(address, ...content) {
  const url = address && URL.canParse(address, document.baseURI) ? new URL(address, document.baseURI) : undefined;
  return url && ["https:", "http:", "mailto:"].includes(url.protocol)
    ? create("a", { href: url.href, title: url.href, target: "_blank", rel: "noopener noreferrer nofollow" }, ...content)
    : create("span", {}, ...content);
}
