// The requests of a chat and of an inbox. docs/ai/chat.md and docs/ai/inbox.md describe them.
import { parse, stringify } from "./json.js";

/**
 * @typedef {{ url: string, mediaType: string, name?: string }} ChatFile
 * @typedef {{ id: string, text: string, files: ChatFile[] }} Message
 * @typedef {{ id: string, name: string, arguments?: unknown, result?: unknown, state?: CallState, isExpired?: boolean, files?: ChatFile[] }} Call
 * @typedef {"pending" | "completed" | "failed" | "denied" | "undone" | "interrupted"} CallState
 * @typedef {{ url?: string, title?: string, snippet?: string }} Source
 * @typedef {{ member?: string, reasoning: string, text: string, files: ChatFile[], calls: Call[], sources?: Source[] }} Step
 * @typedef {{ type?: string | string[], title?: string, description?: string, format?: string, enum?: unknown[], minimum?: number, maximum?: number,
 *   maxLength?: number, properties?: Record<string, Schema>, required?: string[] }} Schema
 * @typedef {{ id: string, text: string, choices?: string[], isApproval: boolean, answerUntil?: string, link?: string, schema?: Schema,
 *   edit?: { arguments: Record<string, unknown>, schema: Schema } }} Question
 * @typedef {{ id: string, state: "running" | "paused" | "completed" | "stopped" | "failed", message?: Message, steps: Step[], questions: Question[],
 *   error?: { code: string, message: string }, isCutOff?: boolean, replacedBy?: string, isDelayed?: boolean, isHeld?: boolean,
 *   waitsForRoles?: string[] }} Exchange
 * @typedef {() => string | Promise<string>} TokenSource
 */

// A node sends a comment every 15 s. A connection that is silent for longer is dead, which a browser may not notice.
const maxSilence = 45_000;

// A waiting request whose connection has died would never end.
export const maxWait = 90_000;

/** @type {(failures: number) => number} */
export const retryDelay = failures => Math.min(1000 * 2 ** Math.max(0, failures - 1), 10_000);

/** @type {(milliseconds: number, signal: AbortSignal) => Promise<unknown>} */
export const delay = (milliseconds, signal) => new Promise(resolve => {
  if (signal.aborted) return resolve(undefined);
  signal.addEventListener("abort", resolve, { once: true });
  if (milliseconds < Infinity) setTimeout(resolve, milliseconds);
});

/** A request that has failed. Its status is 0 if no answer has arrived. */
export class Refusal extends Error {
  /** @param {string} code @param {string} message @param {number} [status] */
  constructor(code, message, status = 0) {
    super(message);
    this.code = code;
    this.status = status;
  }

  /** Whether the same request may succeed later. */
  get isTransient() {
    return this.status === 0 || this.status === 429 || this.status >= 500;
  }
}

/** Returns an id for a thread or a message. Pages without HTTPS have no crypto.randomUUID. */
export const newId = () => Array.from(crypto.getRandomValues(new Uint8Array(12)), byte => byte.toString(16).padStart(2, "0")).join("");

/** @param {Response} response */
async function readRefusal(response) {
  const text = await response.text().catch(() => "");
  const code = response.headers.get("AgentNet-Error");
  const isDetails = response.headers.get("Content-Type")?.includes("json");
  if (code) return new Refusal(code, isDetails && text ? JSON.parse(text).detail : text, response.status);

  // The application or a proxy has answered, perhaps with a whole page.
  const known = { 401: "person-required", 403: "person-required", 413: "too-large", 429: "too-many" }[response.status];
  return new Refusal(known ?? "unreachable", response.statusText, response.status);
}

export class ChatApi {
  #root;
  #token;

  /** @param {URL} root The prefix of MapAgentChat or MapAgentInbox, with a slash at its end. @param {TokenSource} [token] */
  constructor(root, token) {
    this.#root = root;
    this.#token = token;
  }

  /** @param {string} path @param {{ method?: string, body?: object, signal?: AbortSignal }} [options] */
  async request(path, { body, method = body ? "POST" : "GET", signal } = {}) {
    let response;
    try {
      const headers = { ...body && { "Content-Type": "application/json" }, ...this.#token && { Authorization: `Bearer ${await this.#token()}` } };
      response = await fetch(new URL(path, this.#root), { method, headers, body: body && stringify(body), signal });
    } catch (error) {
      throw new Refusal("unreachable", `${error}`);
    }

    if (!response.ok) throw await readRefusal(response);
    return response;
  }

  /** @param {string} path @param {AbortSignal} [signal] */
  async get(path, signal) {
    return (await this.request(path, { signal })).text().then(parse).catch(error => Promise.reject(new Refusal("unreachable", `${error}`)));
  }

  /**
   * Reads a stream in the format of the AI SDK. EventSource cannot send a token.
   * @param {string} path
   * @param {AbortSignal} signal
   * @param {(event: any) => void} handle
   */
  async stream(path, signal, handle) {
    const response = await this.request(path, { signal });
    const reader = /** @type {ReadableStream} */ (response.body).pipeThrough(new TextDecoderStream()).getReader();
    const close = () => reader.cancel().catch(() => {});
    try {
      for (let rest = ""; ;) {
        const silence = setTimeout(close, maxSilence);
        const { value, done } = await reader.read().finally(() => clearTimeout(silence));
        if (done) return;

        const lines = (rest + value).split("\n");
        rest = lines.pop() ?? "";
        for (const line of lines) if (line.startsWith("data: {")) handle(parse(line.slice("data: ".length)));
      }
    } finally {
      close();
    }
  }

  /** Returns an address from which the browser can load a file. It sends a cookie by itself, but no token. @param {ChatFile} file */
  async addressOf(file) {
    return this.#token ? URL.createObjectURL(await (await this.request(file.url)).blob()) : new URL(file.url, this.#root).href;
  }
}
