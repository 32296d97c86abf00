// Agents in JavaScript for AkkaAgentNet. Copy this file beside your own: it needs only Node.js 20. See docs/agents/workers.md.
import { AsyncLocalStorage } from "node:async_hooks";
import { setTimeout as pause } from "node:timers/promises";

/** @typedef {Record<string, any>} Json */
/** @typedef {(input: any, task: Task) => unknown} Handler */

const RENEW_INTERVAL_MS = 5000;
const RETRY_DELAY_MS = 500;
const POLL_INTERVAL_MS = 1000;
const REPLAY_TIMEOUT_MS = 3000;
const REPLAY_INTERVAL_MS = 20;
const MAX_REQUEST_BYTES = 30_000_000;
const MAX_MESSAGE_LENGTH = 2000;

/** @type {AsyncLocalStorage<string>} */
const runningStep = new AsyncLocalStorage();

/** The failure of a step or call. Throw it yourself to give a task's failure a code, or to prevent retries with `permanent`. */
export class TaskError extends Error {
  name = "TaskError";

  /** @type {string | undefined} The sub-task that has failed. */
  taskId;

  /** @type {number | undefined} Its number in the history. */
  operation;

  /**
   * @param {string} message
   * @param {{ code?: string, permanent?: boolean, cause?: unknown }} [options]
   */
  constructor(message, { code = "agent-error", permanent = false, cause } = {}) {
    super(message, cause === undefined ? undefined : { cause });
    this.code = code;
    this.permanent = permanent;
  }
}

/**
 * A sub-task as a contender for `task.first`.
 * @param {string} capability
 * @param {unknown} [input]
 * @param {Json} [options]
 */
export const call = (capability, input, options) => ({ call: { capability, input: input ?? null, ...options } });

/**
 * A signal as a contender for `task.first`.
 * @param {string} name
 * @param {string} key
 */
export const signal = (name, key) => ({ signal: `${name}/${key}` });

/**
 * A delay as a contender for `task.first`.
 * @param {number | string} length Milliseconds, or a text such as "3d".
 */
export const delay = (length) => ({ delay: typeof length === "string" ? length : `${Math.max(0, Math.round(length))}ms` });

/** One attempt at a task. When it ends because the task sleeps or is cancelled, its open steps, calls and waits never settle. */
export class Task {
  #network;
  #path;
  #end = new AbortController();

  /** @type {Map<string, number>} */
  #counts = new Map();

  /** @type {Set<number>} */
  #seen = new Set();

  /** @type {number[]} */
  #lastFailures = [];

  /** @type {Map<Json, number>} The open operations by their requests, with the number of each that lets the task sleep, or else 0. */
  #open = new Map();

  /**
   * @param {Network} network
   * @param {Json} work
   */
  constructor(network, work) {
    this.#network = network;
    this.#path = `/v1/work/${work.token}`;
    this.id = /** @type {string} */ (work.taskId);
    this.attempt = /** @type {number} */ (work.attempt);
    this.tenant = /** @type {string | undefined} */ (work.tenant);
    this.labels = /** @type {string[]} */ (work.labels ?? []);

    /** Aborted when the task sleeps, and within 5 s of a cancellation. Pass it to `fetch` and the like. */
    this.ended = this.#end.signal;
  }

  /**
   * Runs `work` and stores its result as JSON. When the task runs again, it gets that result instead. Each step needs its own name.
   * @template T
   * @param {string} name
   * @param {() => T} work
   * @returns {Promise<Awaited<T>>}
   */
  step(name, work) {
    return this.#track({ step: name }, ["step", name], async (request) => {
      const known = await this.#send(request);
      if (known.state !== "run") return this.#read(known);

      let result;
      try {
        result = (await runningStep.run(name, work)) ?? null;
        encode({ ...request, result });
      } catch (error) {
        return this.#read(await this.#send({ ...request, failure: describe(error) }), error);
      }
      return this.#read(await this.#send({ ...request, result }));
    });
  }

  /**
   * Runs a sub-task and returns its result.
   * @param {string} capability
   * @param {unknown} [input]
   * @param {Json & { key?: string }} [options] A key that identifies the call, and fields of POST /v1/tasks, such as agent or budget.
   * @returns {Promise<any>}
   */
  call(capability, input, { key, ...options } = {}) {
    const identity = ["call", capability, key ?? [input, options.agent]];
    return this.#track({ ...call(capability, input, options), key }, identity, async (request) => {
      let answer = await this.#send(request);
      if (answer.state === "compare") {
        request.missing = await this.#findMissing(answer.earlier);
        answer = await this.#send(request);
      }
      return this.#read(await this.#wait(request, answer));
    });
  }

  /**
   * Asks a person, and returns the answer. The task sleeps meanwhile.
   * @param {string} question
   * @param {string[]} [choices]
   * @returns {Promise<string>}
   */
  ask(question, choices) {
    return tolerate(this.call("ask-person", { text: question, choices }).then((answer) => answer.text));
  }

  /**
   * Returns the signal, or null after the timeout. The task sleeps meanwhile.
   * @param {string} name
   * @param {string} key
   * @param {number | string} [timeout] Milliseconds, or a text such as "3d".
   * @returns {Promise<{ id: string, sentAt: string, content: any } | null>}
   */
  waitFor(name, key, timeout) {
    const wait = { ...signal(name, key), for: timeout === undefined ? undefined : delay(timeout).delay };
    return this.#track(wait, ["signal", wait.signal], async (request) => this.#read(await this.#wait(request)));
  }

  /**
   * Waits for any time, also over restarts. For more than 10 s, the task sleeps.
   * @param {number | string} length Milliseconds, or a text such as "3d".
   * @param {string} [name] Tells apart the delays of parallel branches.
   * @returns {Promise<void>}
   */
  sleep(length, name) {
    return this.#track({ ...delay(length), key: name }, ["delay", name], async (request) => void this.#read(await this.#wait(request)));
  }

  /**
   * Returns the index and result of the `call`, `signal` or `delay` that ends first. Other sub-tasks are cancelled, other signals not taken.
   * @param {string} name
   * @param {Json[]} contenders
   * @returns {Promise<[number, any]>}
   */
  first(name, ...contenders) {
    return this.#track({ first: name, of: contenders }, ["race", name], async (request) => {
      const answer = await this.#wait(request);
      return [answer.winner, this.#read(answer)];
    });
  }

  /**
   * Reports the progress of the task, from 0 to 1.
   * @param {number} fraction
   */
  async progress(fraction, message = "") {
    await this.#report("progress", { fraction, message });
  }

  /**
   * Does a task that a worker has fetched.
   * @param {Network} network
   * @param {Json} work
   * @param {Handler} handler
   */
  static async run(network, work, handler) {
    const task = new Task(network, work);
    const renewing = setInterval(() => task.#report("renew", {}, RENEW_INTERVAL_MS), RENEW_INTERVAL_MS);
    task.ended.addEventListener("abort", () => clearInterval(renewing));
    try {
      const result = await handler(work.input, task);
      task.#stop((await task.#report("complete", result ?? null)) ?? "done");
    } catch (error) {
      console.error(`${task.id} has failed:`, error);
      task.#stop((await task.#fail(error)) ?? "failed");
    }
  }

  /**
   * Numbers equal operations, so that each finds its own outcome when the task runs again, and keeps the operation among the open ones.
   * @template T
   * @param {Json} operation
   * @param {unknown[]} identity Its kind, its name, and what else it is recognized by.
   * @param {(request: Json) => Promise<T>} run
   * @returns {Promise<T>}
   */
  #track(operation, identity, run) {
    const [kind, name] = identity;
    const outer = runningStep.getStore();
    if (outer !== undefined) throw mistake(`The step '${outer}' contains a step, call or wait. Move that out of the step.`, "invalid-request");

    const equal = encode(identity);
    const count = (this.#counts.get(equal) ?? 0) + 1;
    if (count > 1 && (kind === "step" || kind === "race")) {
      throw mistake(`The ${kind} '${name}' is used twice. In a loop, add the item or its number to the name.`, "step-name-reused");
    }

    // The caller may change the input meanwhile.
    const request = JSON.parse(encode({ ...operation, count }));
    this.#counts.set(equal, count);
    this.#lastFailures = [];
    this.#open.set(request, 0);
    return tolerate(run(request).finally(() => this.#open.delete(request)));
  }

  /**
   * Returns the earlier calls that this run has not repeated. Parallel branches may still do so, as long as the run gets on.
   * @param {number[]} earlier
   */
  async #findMissing(earlier) {
    const missing = () => earlier.filter((number) => !this.#seen.has(number));
    for (let quiet = 0, seen = 0; missing().length > 0 && quiet < REPLAY_TIMEOUT_MS; await pause(REPLAY_INTERVAL_MS)) {
      quiet = this.#seen.size > seen ? 0 : quiet + REPLAY_INTERVAL_MS;
      seen = this.#seen.size;
    }
    return missing();
  }

  /**
   * @param {Json} request
   * @returns {Promise<Json>}
   */
  async #send(request) {
    if (this.ended.aborted) return never();

    const [status, answer] = await this.#network.send("POST", `${this.#path}/operations`, request, this.ended);
    if (status === 404 || answer.code === "update-unfinished") {
      return this.#sleep({ for: "30s", reason: "Steps, calls and waits of workers need an update of all nodes." });
    }
    if (answer.code === "attempt-lost") this.#stop(answer.detail);
    if (this.ended.aborted) return never();
    if (status >= 400) throw mistake(answer.detail, answer.code ?? "invalid-request");

    this.#seen.add(answer.number ?? 0);
    return answer;
  }

  /**
   * @param {Json} request
   * @param {Json} [answer]
   */
  async #wait(request, answer) {
    while (answer === undefined || answer.state === "open") {
      this.#open.set(request, 0);
      answer = await this.#send({ ...request, wait: true });
      if (!answer.canSleep) continue;

      // The task sleeps only when all its branches wait, and no request is on its way that may take a signal.
      this.#open.set(request, answer.number);
      const operations = [...this.#open.values()];
      if (!operations.includes(0)) return this.#sleep({ operations });
      await pause(POLL_INTERVAL_MS);
    }
    return answer;
  }

  /**
   * @param {Json} answer
   * @param {unknown} [cause]
   */
  #read(answer, cause) {
    if (answer.state === "completed") return answer.result;

    const error = new TaskError(answer.failure.message, { ...answer.failure, cause });
    error.taskId = answer.taskId;
    error.operation = answer.number;
    this.#lastFailures.push(answer.number);
    throw error;
  }

  /** @param {Json} body */
  async #sleep(body) {
    if (this.ended.aborted) return never();

    // No other branch may go on while the report is on its way.
    this.#end.abort();
    const [status, answer] = await this.#network.send("POST", `${this.#path}/sleep`, body);
    console.log(this.id, status < 400 ? "sleeps" : answer.detail);
    return never();
  }

  /** @param {string} reason */
  #stop(reason) {
    console.log(this.id, reason);
    this.#end.abort();
  }

  /**
   * The failures that end the attempt are tried again by the next one. Those that the code has caught stay.
   * @param {unknown} error
   */
  #fail(error) {
    const causes = new Set(this.#lastFailures);
    const errors = new Set([error]);
    for (const one of errors) {
      if (one instanceof TaskError && one.operation !== undefined) causes.add(one.operation);
      if (one instanceof AggregateError) one.errors.forEach((inner) => errors.add(inner));
      if (one instanceof Error) errors.add(one.cause);
    }
    return this.#report("fail", { ...describe(error), operations: causes.size > 0 ? [...causes] : undefined });
  }

  /**
   * Returns why the node has refused the report, or undefined.
   * @param {string} verb
   * @param {unknown} body
   * @param {number} [timeoutMs]
   * @returns {Promise<string | undefined>}
   */
  async #report(verb, body, timeoutMs) {
    const [, answer] = await this.#network.send("POST", `${this.#path}/${verb}`, body, this.ended, timeoutMs);
    if (answer.code === "attempt-lost") this.#end.abort();
    return answer.detail;
  }
}

/** An agent that fetches its tasks from the nodes. Workers with the same name share their tasks. */
export class Worker {
  #network;
  #description;

  /** @type {Record<string, Handler>} */
  #handlers = {};

  /**
   * @param {string} name
   * @param {string[]} [nodes] Without any, AGENTNET_URL names them.
   * @param {Json} [description] Fields of POST /v1/agents, such as maxConcurrency or tags.
   */
  constructor(name, nodes = [], description = {}) {
    this.#network = new Network(nodes.length > 0 ? nodes : (process.env.AGENTNET_URL ?? "http://localhost:8080").split(","));
    this.#description = { id: `${name}-${crypto.randomUUID().slice(0, 8)}`, capabilities: /** @type {Json[]} */ ([]), ...description };
  }

  /**
   * Offers a function of the input and the task.
   * @param {string} name
   * @param {{ description?: string, inputSchema?: Json, outputSchema?: Json, needs?: string[] }} description
   * @param {Handler} handler
   */
  capability(name, description, handler) {
    this.#handlers[name] = handler;
    this.#description.capabilities.push({ name, ...description });
  }

  /** Does tasks until the process ends or a node refuses the worker. */
  async run() {
    for (;;) {
      // The network sends no more tasks than maxConcurrency. Those that wait for sub-tasks do not count, so a worker can call itself.
      let [status, work] = await this.#network.send("GET", `/v1/work?agent=${this.#description.id}&wait=10`);
      if (status === 404) [status, work] = await this.#network.send("POST", "/v1/agents", this.#description);
      if (status === 401) throw new Error(`${work.detail} Set AGENTNET_KEY to the key of a client with the role worker or full.`);
      if (status >= 400) throw new Error(work.detail);
      if (work.token) void Task.run(this.#network, work, this.#handlers[work.capability]);
    }
  }
}

/** Sends each request to one node after the other, until one answers. All requests of workers can be repeated safely. */
class Network {
  #nodes;
  #current = 0;
  #headers = { "Content-Type": "application/json", Authorization: `Bearer ${process.env.AGENTNET_KEY ?? ""}` };

  /** @type {Set<number>} */
  #unreachable = new Set();

  /** @param {string[]} nodes */
  constructor(nodes) {
    this.#nodes = nodes.map((node) => new URL(node).href.replace(/\/$/, ""));
  }

  /**
   * Returns the status and the JSON of the answer. The status is 0 if no node has answered before `stop` was aborted.
   * @param {string} method
   * @param {string} path
   * @param {unknown} [body]
   * @param {AbortSignal} [stop]
   * @returns {Promise<[number, Json]>}
   */
  async send(method, path, body, stop, timeoutMs = 60_000) {
    const content = method === "POST" ? encode(body) : undefined;
    for (; ; await pause(RETRY_DELAY_MS)) {
      const current = this.#current;
      const url = this.#nodes[current] + path;
      const { status, text } = await fetch(url, { method, headers: this.#headers, body: content, signal: AbortSignal.timeout(timeoutMs) })
        .then(async (answer) => {
          this.#unreachable.delete(current);
          return { status: answer.status, text: await answer.text() };
        })
        .catch((error) => {
          if (!this.#unreachable.has(current)) console.error(`Cannot reach the node ${this.#nodes[current]}, and will keep trying: ${error.cause ?? error}`);
          this.#unreachable.add(current);
          return { status: 503, text: "" };
        });
      if (status < 400) return [status, JSON.parse(text || "{}")];
      if (status < 500 && status !== 429) return [status, { detail: `${url} answers with the status ${status}.`, ...(text[0] === "{" && JSON.parse(text)) }];
      if (stop?.aborted) return [0, { detail: "stopped" }];
      this.#current = (current + 1) % this.#nodes.length;
    }
  }
}

/** @param {unknown} value */
function encode(value) {
  let content;
  try {
    content = JSON.stringify(value);
  } catch (wrong) {
    throw mistake(`The value cannot be written as JSON: ${wrong}`, "invalid-json");
  }
  if (content === undefined) throw mistake(`The value cannot be written as JSON: its type is ${typeof value}.`, "invalid-json");

  // A node may close the connection instead of answering, and the request would be repeated for ever.
  if (Buffer.byteLength(content) > MAX_REQUEST_BYTES) {
    throw mistake(`The value has more than ${MAX_REQUEST_BYTES} bytes. Pass a reference to the data instead.`, "payload-too-large");
  }
  return content;
}

/** @param {unknown} error */
function describe(error) {
  const known = error instanceof TaskError ? error : new TaskError(String(error));

  // The cut may split a character. Buffer replaces such a half.
  const message = Buffer.from(known.message.slice(0, MAX_MESSAGE_LENGTH)).toString();
  return { message, code: known.taskId === undefined ? known.code : "sub-task-failed", permanent: known.permanent };
}

/**
 * @param {string} message
 * @param {string} code
 */
function mistake(message, code) {
  return new TaskError(message, { code, permanent: true });
}

/**
 * A call may fail before the code awaits it, and Node.js would then end the process with all its tasks.
 * @template T
 * @param {Promise<T>} promise
 */
function tolerate(promise) {
  promise.catch(() => {});
  return promise;
}

/** @returns {Promise<never>} */
function never() {
  return new Promise(() => {});
}
