import { delay, maxWait, Refusal, retryDelay } from "./api.js";

/** @import { ChatApi, CallState, Exchange, Message, Question, Step } from "./api.js" */
/** @typedef {{ steps: Step[], callStates: Map<string, CallState>, isDelayed: boolean }} LiveAnswer */

const pageSize = 20;

// With HTTP/1.1, a browser opens six connections to a server, for all its tabs.
const maxStreams = 2;

/** @type {Record<string, CallState>} */
const callEndings = { "tool-output-available": "completed", "tool-output-error": "failed" };

/** Adds an event of the stream to an answer. @param {LiveAnswer} live @param {any} event */
function apply(live, event) {
  /** @type {() => Step} */
  const newStep = () => ({ reasoning: "", text: "", files: [], calls: [] });
  const step = live.steps[live.steps.length - 1];
  if (event.messageMetadata) live.isDelayed = !!event.messageMetadata.isDelayed;
  if (event.type === "start-step") live.steps.push(newStep());
  else if (event.type === "text-delta") step.text += event.delta;
  else if (event.type === "reasoning-delta") step.reasoning += event.delta;
  else if (event.type === "text-start" || event.type === "reasoning-start") step.member = event.providerMetadata?.agentnet?.member;
  else if (event.type === "tool-input-available") step.calls.push({ id: event.toolCallId, name: event.toolName, arguments: event.input, state: "pending" });
  else if (event.type in callEndings) live.callStates.set(event.toolCallId, callEndings[event.type]);

  // The agent's node has died, and another one writes this step again.
  else if (event.type === "reset-step") live.steps[live.steps.length - 1] = newStep();
}

/**
 * Keeps one thread up to date. The node's list of exchanges is the only truth, and streams add the step that is being written. So a reload, a lost
 * node, another tab and a message of the agent all take the same path.
 */
export class Thread {
  /** The stored exchanges, oldest first. @type {Exchange[]} */
  #exchanges = [];

  /** @type {Map<string, LiveAnswer>} */
  #live = new Map();

  /** @type {Set<string>} */
  #streams = new Set();

  /** Those who wait for the next list. @type {(() => void)[]} */
  #readers = [];

  #closed = new AbortController();
  #poll = new AbortController();
  #api;
  #path;
  #onChange;

  isLoaded = false;

  /** Why the thread is not up to date. @type {Refusal | undefined} */
  problem;

  /** The token of the page before the first exchange. @type {string | undefined} */
  earlier;

  /** @param {ChatApi} api @param {string} id @param {() => void} onChange */
  constructor(api, id, onChange) {
    this.id = id;
    this.#api = api;
    this.#path = `threads/${encodeURIComponent(id)}`;
    this.#onChange = onChange;
    document.addEventListener("visibilitychange", () => this.refresh(), { signal: this.#closed.signal });
    addEventListener("online", () => this.refresh(), { signal: this.#closed.signal });
    this.#watch();
  }

  /** The exchanges with what has been streamed of them. @returns {Exchange[]} */
  get exchanges() {
    return this.#exchanges.map(exchange => {
      const live = this.#live.get(exchange.id);
      if (!live) return exchange;

      const stored = new Set(exchange.steps.flatMap(step => step.calls.map(call => call.id)));
      const unstored = live.steps.slice(exchange.steps.length).map(step => ({ ...step, calls: step.calls.filter(call => !stored.has(call.id)) }));
      const steps = [...exchange.steps, ...unstored].map(step => ({
        ...step,
        calls: step.calls.map(call => call.state === "pending" ? { ...call, state: live.callStates.get(call.id) ?? call.state } : call),
      }));
      return { ...exchange, steps, isDelayed: live.isDelayed };
    });
  }

  close() {
    this.#closed.abort();
    this.#poll.abort();
  }

  /** Reads the list now, and returns when that has succeeded or failed. @returns {Promise<void>} */
  refresh() {
    this.#poll.abort();
    return new Promise(resolve => this.#closed.signal.aborted ? resolve() : this.#readers.push(resolve));
  }

  async loadEarlier() {
    const token = this.earlier;
    const page = await this.#api.get(`${this.#path}?pageSize=${pageSize}&pageToken=${token}`, this.#closed.signal);
    if (this.earlier !== token) return;

    this.#exchanges.unshift(...page.exchanges);
    this.earlier = page.nextPageToken;
    this.#onChange();
  }

  /** Sends a message. One with the id of the last message replaces that, and a repeated one joins the first. @param {Message} message */
  send({ id, text, files }) {
    const parts = [{ type: "text", text }, ...files.map(file => ({ type: "file", url: file.url, mediaType: file.mediaType, filename: file.name }))];
    return this.#submit({ trigger: "submit-message", message: { id, role: "user", parts } });
  }

  /** @param {Exchange} exchange */
  regenerate({ id, message }) {
    const parts = [{ type: "text", text: message?.text }];
    return this.#submit({ trigger: "regenerate-message", messageId: id, message: { id: message?.id, role: "user", parts } });
  }

  /** @param {Exchange} exchange */
  async stop(exchange) {
    await this.#api.request(`${this.#path}/exchanges/${exchange.id}/stop`, { body: {} });
    await this.#reload(exchange.id);
  }

  /** @param {Exchange} exchange @param {Question} question @param {object} answer */
  async answer(exchange, question, answer) {
    await this.#api.request(`${this.#path}/questions/${encodeURIComponent(question.id)}`, { body: answer });
    await this.#reload(exchange.id);
  }

  /** @param {Exchange} exchange @returns {Promise<string>} */
  async getVote(exchange) {
    return (await this.#api.get(`${this.#path}/exchanges/${exchange.id}/vote`, this.#closed.signal)).vote;
  }

  /** @param {Exchange} exchange @param {string} vote "up", "down" or "none". */
  async vote(exchange, vote) {
    await this.#api.request(`${this.#path}/exchanges/${exchange.id}/vote`, { body: { vote } });
  }

  /** @param {object} body */
  async #submit(body) {
    const response = await this.#api.request("ai-sdk", { body: { id: this.id, ...body } });

    // The answer outlives its response, and is read as after a reload.
    response.body?.cancel().catch(() => {});
    await this.refresh();
  }

  /** The list has only the newest exchanges. An older one may still have waited for an answer. @param {string} id */
  async #reload(id) {
    if (this.#exchanges.slice(0, -pageSize).some(exchange => exchange.id === id)) {
      const changed = await this.#api.get(`${this.#path}/exchanges/${id}`, this.#closed.signal);
      this.#exchanges = this.#exchanges.map(exchange => exchange.id === id ? changed : exchange);
    }

    await this.refresh();
  }

  async #watch() {
    let version;
    for (let failures = 0; !this.#closed.signal.aborted;) {
      const poll = this.#poll = new AbortController();
      const { signal } = poll;
      const timeout = setTimeout(() => poll.abort(), maxWait);
      const readers = this.#readers.splice(0);
      try {
        const wait = version && readers.length === 0 ? `&wait=true&version=${encodeURIComponent(version)}` : "";

        // Only the waiting request gives way to a newer one.
        const page = await this.#api.get(`${this.#path}?pageSize=${pageSize}${wait}`, wait ? signal : AbortSignal.timeout(maxWait));
        version = page.version;
        failures = 0;
        this.problem = undefined;
        if (!this.#closed.signal.aborted) this.#merge(page.exchanges, page.nextPageToken);
      } catch (error) {
        version = undefined;
        if (!signal.aborted) {
          this.problem = error instanceof Refusal ? error : new Refusal("unreachable", `${error}`);
          failures++;
        }
      }

      clearTimeout(timeout);
      this.#onChange();
      for (const resolve of readers) resolve();
      if (document.hidden) await delay(Infinity, signal);
      else if (!version) await delay(retryDelay(failures), signal);
    }

    for (const resolve of this.#readers) resolve();
  }

  /** @param {Exchange[]} newest @param {string | undefined} earlier */
  #merge(newest, earlier) {
    const start = earlier ? this.#exchanges.findIndex(exchange => exchange.id === newest[0]?.id) : -1;
    if (start <= 0) this.earlier = earlier;
    this.#exchanges = [...this.#exchanges.slice(0, Math.max(0, start)), ...newest];
    this.isLoaded = true;

    const running = this.#exchanges.filter(exchange => exchange.state === "running").map(exchange => exchange.id);
    for (const id of this.#live.keys()) if (!running.includes(id)) this.#live.delete(id);
    for (const id of running) if (this.#streams.size < maxStreams && !this.#streams.has(id)) this.#follow(id);
  }

  /** Reads an answer from its beginning, until it ends or pauses. @param {string} id */
  async #follow(id) {
    /** @type {LiveAnswer} */
    const live = { steps: [], callStates: new Map(), isDelayed: false };
    const began = Date.now();
    this.#streams.add(id);
    await this.#api.stream(`${this.#path}/exchanges/${id}/stream?format=ai-sdk`, this.#closed.signal, event => {
      apply(live, event);

      // Only the list says whether an approver has declined the call, or its approval has expired.
      if (event.type === "tool-output-denied") this.refresh();

      // After a lost connection, the text of the earlier stream stays until this one has some.
      if (event.type !== "start" && event.type !== "start-step") this.#live.set(id, live);
      this.#onChange();
    }).catch(() => { /* The list shows whether the node can be reached. */ });

    // If the list says that the answer still runs, it is read again, but at most once a second.
    await this.#reload(id).catch(() => {});
    await new Promise(resolve => setTimeout(resolve, began + 1000 - Date.now()));
    this.#streams.delete(id);
    if (this.#exchanges.some(exchange => exchange.state === "running" && !this.#streams.has(exchange.id))) this.refresh();
  }
}
