/** @typedef {{ id: string, state: string, message: { text: string, files: { url: string }[] }, steps: { text: string }[] }} Exchange */
const thread = "/chat/threads/main"; // Each customer has a thread of their own under this name.
const form = document.forms[0];
const notes = new Map([["paused", "Waiting for our staff. You can keep writing."], ["stopped", "Stopped."], ["failed", "Sorry, that failed."]]);

/** @type {(parent: Element | null, tag: string, fields?: object) => HTMLElement} */
const add = (parent, tag, fields) => /** @type {Element} */ (parent).appendChild(Object.assign(document.createElement(tag), fields));

/** @param {string} url @param {object} [body] */
async function request(url, body) {
  const response = await fetch(url, body && { method: "POST", headers: { "Content-Type": "application/json" }, body: JSON.stringify(body) });
  return response.ok ? response : Promise.reject(new Error(await response.text() || response.statusText));
}

/** Reads an answer from its beginning, until it ends or pauses. @type {(url: string, show: (steps: string[]) => void) => Promise<void>} */
const stream = (url, show) => new Promise(resolve => {
  const [events, steps] = [new EventSource(`${url}/stream?format=ai-sdk`), [""]];
  events.onerror = () => setTimeout(resolve, 1000, events.close());
  events.onmessage = ({ data }) => {
    if (data === "[DONE]") return resolve(events.close());
    const event = JSON.parse(data);
    if (event.type === "start-step") steps.push("");
    if (event.type === "text-delta") steps[steps.length - 1] += event.delta;
    if (event.type === "reset-step") steps[steps.length - 1] = ""; // The agent's node has died, and another one writes this step again.
    show(steps);
  };
});

/** Shows a message, and keeps its answer up to date. Both go into textContent, so they never become HTML. @param {Exchange} exchange */
async function follow(exchange) {
  const url = `${thread}/exchanges/${exchange.id}`;
  const item = add(document.querySelector("#log > div"), "article", { id: exchange.id });
  const [message, answer, note] = [add(item, "p", { textContent: exchange.message.text }), add(item, "p"), add(item, "small")];
  for (const file of exchange.message.files) add(message, "img", { src: file.url, alt: "Your photo" });
  const stop = add(item, "button", { textContent: "Stop", onclick: () => request(`${url}/stop`, {}) });
  const show = (/** @type {string[]} */ steps) => answer.textContent = steps.filter(Boolean).join("\n\n");
  while (true) {
    show(exchange.steps.map(step => step.text));
    note.textContent = notes.get(exchange.state) ?? "";
    if (exchange.state !== "running" && exchange.state !== "paused") return stop.remove();
    await (exchange.state === "running" ? stream(url, show) : new Promise(resolve => setTimeout(resolve, 1000)));
    exchange = await request(url).then(response => response.json()).catch(() => exchange);
  }
}

async function load() {
  for (const exchange of (await (await request(thread)).json()).exchanges) if (!document.getElementById(exchange.id)) follow(exchange);
}

form.addEventListener("submit", async event => {
  event.preventDefault();
  const [text, [photo], reader] = [form.text.value, form.photo.files, new FileReader()];
  if (photo) await new Promise(resolve => Object.assign(reader, { onloadend: resolve }).readAsDataURL(photo));
  const parts = [{ type: "text", text }, ...photo ? [{ type: "file", filename: photo.name, url: reader.result }] : []];
  form.reset();
  await request("/chat/ai-sdk", { id: "main", message: { id: crypto.randomUUID(), role: "user", parts } })
    .then(response => Promise.all([response.body?.cancel(), load()])) // The answer outlives its response, and is read as after a reload.
    .catch(refused => [form.text.value, form.error.value] = [text, refused.message]);
});
await load();
