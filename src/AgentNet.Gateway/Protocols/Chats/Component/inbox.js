import { delay, maxWait, Refusal, retryDelay } from "./api.js";

/** @import { ChatApi, Message, Question } from "./api.js" */
/**
 * @typedef {Question & { askedAt: string, person?: string, personName?: string, agent?: string }} Item
 * @typedef {{ question: Item, call?: { name: string, arguments: object, approvers?: string[] },
 *   exchanges: { message?: Message, answers: string[] }[] }} Details
 * @typedef {{ at: string, outcome: "approved" | "denied" | "expired", questionId: string, by?: string, tool?: string, text?: string, reason?: string,
 *   arguments?: Record<string, unknown>, edited?: string[] }} Decision
 */

// However many questions arrive, the list is read at most once in this time.
const minInterval = 500;

// How long an answer waits to learn whether its task is held, in seconds.
const holdWait = 2;

/** @type {(id: string) => string} */
const pathOf = id => `questions/${encodeURIComponent(id)}`;

/** Keeps one page of the inbox up to date. */
export class Inbox {
  /** @type {{ questions: Item[], version: string, nextPageToken?: string } | undefined} */
  page;

  /** The token of the page. It is empty for the oldest questions. */
  pageToken = "";

  /** Why the page is not up to date. @type {Refusal | undefined} */
  problem;

  #closed = new AbortController();
  #poll = new AbortController();
  #api;
  #onChange;

  /** @param {ChatApi} api @param {() => void} onChange */
  constructor(api, onChange) {
    this.#api = api;
    this.#onChange = onChange;
    document.addEventListener("visibilitychange", () => this.#poll.abort(), { signal: this.#closed.signal });
    addEventListener("online", () => this.#poll.abort(), { signal: this.#closed.signal });
    this.#watch();
  }

  close() {
    this.#closed.abort();
    this.#poll.abort();
  }

  /** @param {string} pageToken */
  turnTo(pageToken) {
    this.pageToken = pageToken;
    this.#poll.abort();
  }

  /** @param {string} id @returns {Promise<Details>} */
  read(id) {
    return this.#api.get(pathOf(id), AbortSignal.any([this.#closed.signal, AbortSignal.timeout(maxWait)]));
  }

  /** @param {string} pageToken @returns {Promise<{ decisions: Decision[], nextPageToken?: string }>} */
  readDecisions(pageToken) {
    return this.#api.get(`decisions?pageToken=${pageToken}`, AbortSignal.any([this.#closed.signal, AbortSignal.timeout(maxWait)]));
  }

  /** Returns whether the task that has asked is held. @param {string} id @param {object} answer @returns {Promise<boolean>} */
  async answer(id, answer) {
    const response = await this.#api.request(`${pathOf(id)}?wait=${holdWait}`, { body: answer });

    // The list would offer this question until its next read. A read that is under way may still have it.
    if (this.page) this.page = { ...this.page, questions: this.page.questions.filter(question => question.id !== id) };
    this.#poll.abort();
    this.#onChange();
    return !!(await response.json().catch(() => ({}))).isHeld;
  }

  async #watch() {
    for (let failures = 0, version = ""; !this.#closed.signal.aborted;) {
      const poll = this.#poll = new AbortController();
      const { signal } = poll;
      const timeout = setTimeout(() => poll.abort(), maxWait);
      try {
        const page = await this.#api.get(`questions?pageToken=${this.pageToken}${version && `&wait=true&version=${version}`}`, signal);
        if (!signal.aborted) this.page = page;
        if (this.pageToken && page.questions.length === 0) this.turnTo("");
        this.problem = undefined;
        version = page.version;
        failures = 0;
      } catch (error) {
        version = "";
        if (!signal.aborted) {
          this.problem = error instanceof Refusal ? error : new Refusal("unreachable", `${error}`);
          if (!this.problem.isTransient) this.page = undefined;
          failures++;
        }
      }

      clearTimeout(timeout);
      if (!this.#closed.signal.aborted) this.#onChange();
      await delay(document.hidden ? Infinity : failures > 0 ? retryDelay(failures) : minInterval, signal);
      if (signal.aborted) version = "";
    }
  }
}
