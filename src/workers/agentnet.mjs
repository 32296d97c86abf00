// Agents in JavaScript for AkkaAgentNet. Copy this file beside your own: it needs only Node.js 26. See docs/agents/workers.md.
import { AsyncLocalStorage } from "node:async_hooks";
import { setMaxListeners } from "node:events";
import { setImmediate as nextRound, setTimeout as pause } from "node:timers/promises";

/** @typedef {Record<string, any>} Json */
/** @typedef {(input: any, task: Task) => unknown} Handler */

/**
 * A stretch of a task's code, from one event until all promises that it resolves have run. Outcomes come in the same order in each run, so two
 * turns have a fixed order if they have the same origin. A turn that begins after any other `await` has a new origin.
 * @typedef {{ number: number, origin: number }} Turn
 */

/**
 * One of several equal operations. It is crossed if an operation of another origin has ended while it was open.
 * @typedef {{ count: number, turn: Turn, isCrossed: boolean }} Use
 */

const RENEW_INTERVAL_MS = 5000;
const RETRY_DELAY_MS = 500;
const POLL_INTERVAL_MS = 1000;
const CHECK_INTERVAL_MS = 20;
const REPLAY_TIMEOUT_MS = 3000;
const QUIET_TIME_MS = 2000;
const STOP_TIMEOUT_MS = 15_000;
const REPEATED_SIGNAL_MS = 1000;
const MAX_REQUEST_BYTES = 30_000_000;
const MAX_MESSAGE_LENGTH = 2000;

const HAND_BACK = { for: "0", reason: "Its worker has stopped." };

// How the nodes of 0.2c refuse what they do not know.
const UNKNOWN_OPTION = /^(Only a call or a delay has a 'key'|'\$\.retries' is unknown)/;

/** @type {AsyncLocalStorage<{ rejections: Map<Promise<unknown>, unknown>, step?: string }>} What the code of a task carries along. */
const scope = new AsyncLocalStorage();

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
  #stopping;
  #end = new AbortController();

  /** Aborted when the node knows how the attempt has ended, or cannot be told. */
  #reported = new AbortController();

  /** @type {"running" | "returned" | "failed" | "pausing"} After `running`, the code gets no more outcomes. */
  #phase = "running";

  /** @type {() => number} The milliseconds since the last request that has renewed the lease was sent. */
  #leaseAge;

  /** @type {Promise<unknown> | undefined} */
  #renewal;

  /** @type {Set<Operation>} Those whose outcome the code has not got. */
  #open = new Set();

  /** @type {Operation[]} Those whose failure the code has got. */
  #failed = [];

  /** @type {Operation[]} The failures that nothing has followed. */
  #lastFailures = [];

  /** @type {Map<Promise<unknown>, unknown>} The rejected promises of the code that nothing has awaited. */
  #rejections = new Map();

  /** @type {Map<string, Use>} The last use of each operation. */
  #uses = new Map();

  /** @type {Set<string>} */
  #ambiguous = new Set();

  /** @type {Set<number>} The numbers of the operations that this run has repeated or begun. */
  #seen = new Set();

  /** @type {Set<number>} The positions of the outcomes that the code has got. */
  #delivered = new Set([0]);

  /** The first position that the code has not got. Other branches may have got later ones. */
  #firstMissing = 1;

  /** @type {Turn | undefined} */
  #turn;
  #turnCount = 0;
  #quietUntil = 0;
  #pendingHolds = 0;

  /**
   * @param {Network} network
   * @param {Json} work
   * @param {() => number} leaseAge
   * @param {AbortSignal} stopping
   */
  constructor(network, work, leaseAge, stopping) {
    this.#network = network;
    this.#path = `/v1/work/${work.token}`;
    this.#leaseAge = leaseAge;
    this.#stopping = stopping;
    this.id = /** @type {string} */ (work.taskId);
    this.attempt = /** @type {number} */ (work.attempt);
    this.tenant = /** @type {string | undefined} */ (work.tenant);
    this.labels = /** @type {string[]} */ (work.labels ?? []);

    /** Aborted when the task sleeps, and within 5 s of a cancellation. Pass it to `fetch` and the like. */
    this.ended = this.#end.signal;
    setMaxListeners(0, this.ended);
  }

  /**
   * Runs `work` and stores its result as JSON. When the task runs again, it gets that result instead. Each step needs its own name or key.
   * @template T
   * @param {string} name
   * @param {() => T} work
   * @param {{ key?: string | number, maxRetries?: number, retryDelay?: number | string, maxRetryDelay?: number | string }} [options]
   *   A key for the item of a loop, and retries with backoff. Their delays are milliseconds, or texts such as "1m".
   * @returns {Promise<Awaited<T>>}
   */
  step(name, work, { key, maxRetries, retryDelay, maxRetryDelay } = {}) {
    const retries = { max: maxRetries, delay: timeOf(retryDelay), maxDelay: timeOf(maxRetryDelay) };
    const request = { step: name, key: textOf(key), retries: Object.values(retries).some((value) => value !== undefined) ? retries : undefined };
    return this.#begin("step", name, request.key, request, async (operation) => {
      let answer = await this.#wait(operation, await this.#send(operation));
      while (answer.state === "run") answer = await this.#wait(operation, await this.#runStep(operation, work, answer.try));
      return answer;
    });
  }

  /**
   * Returns a random id that is the same in each run, such as an idempotency key.
   * @param {string | number} key What the id is for.
   * @returns {Promise<string>}
   */
  newId(key) {
    return this.step("new id", () => crypto.randomUUID(), { key });
  }

  /**
   * Runs a sub-task and returns its result.
   * @param {string} capability
   * @param {unknown} [input]
   * @param {Json & { key?: string | number }} [options] A key that identifies the call, and fields of POST /v1/tasks, such as agent or budget.
   * @returns {Promise<any>}
   */
  call(capability, input, options = {}) {
    return this.#call(capability, input, options);
  }

  /**
   * Asks a person, and returns the answer. The task sleeps meanwhile.
   * @param {string} question
   * @param {string[]} [choices]
   * @param {{ key?: string | number }} [options] A key that identifies the question instead of its text.
   * @returns {Promise<string>}
   */
  ask(question, choices, { key } = {}) {
    return this.#call("ask-person", { text: question, choices }, { key }, (answer) => answer.result.text);
  }

  /**
   * Returns the signal, or null after the timeout. The task sleeps meanwhile.
   * @param {string} name
   * @param {string} key
   * @param {number | string} [timeout] Milliseconds, or a text such as "3d".
   * @returns {Promise<{ id: string, sentAt: string, content: any } | null>}
   */
  waitFor(name, key, timeout) {
    return this.#begin("signal", name, `${key}`, { ...signal(name, key), for: timeOf(timeout) });
  }

  /**
   * Waits for any time, also over restarts. For more than 10 s, the task sleeps.
   * @param {number | string} length Milliseconds, or a text such as "3d".
   * @param {string | number} [name] Tells apart the delays of parallel branches.
   * @returns {Promise<void>}
   */
  sleep(length, name) {
    return this.#begin("delay", textOf(name) ?? "", undefined, { ...delay(length), key: textOf(name) }, undefined, () => undefined);
  }

  /**
   * Returns the index and result of the `call`, `signal` or `delay` that ends first. Other sub-tasks are cancelled, other signals not taken.
   * @param {string} name
   * @param {Json[]} contenders
   * @returns {Promise<[number, any]>}
   */
  first(name, ...contenders) {
    return this.#begin("race", name, undefined, { first: name, of: contenders }, undefined, (answer) => [answer.winner, answer.result]);
  }

  /**
   * Reports the progress of the task, from 0 to 1.
   * @param {number} fraction
   */
  async progress(fraction, message = "") {
    await this.#report("progress", { fraction, message });
  }

  /**
   * Does a task that a worker has fetched. Returns when the attempt has ended, even if its code goes on.
   * @param {Task} task
   * @param {() => unknown} code
   */
  static async run(task, code) {
    const renewing = setInterval(() => task.#report("renew", {}, { timeoutMs: RENEW_INTERVAL_MS }), RENEW_INTERVAL_MS);

    // The task may have waited in the socket while this process was frozen.
    while (task.#leaseAge() > RENEW_INTERVAL_MS && !task.ended.aborted) await task.#confirmLease();
    if (task.#stopping.aborted) void task.#pause(HAND_BACK);
    else if (!task.ended.aborted) void task.#perform(code);

    await untilAborted(task.#reported.signal, task.#stopping);
    await task.#stopWhenIdle();
    clearInterval(renewing);
  }

  /** @param {() => unknown} code */
  async #perform(code) {
    try {
      const result = await scope.run({ rejections: this.#rejections }, code);
      await this.#finishSteps("returned");
      await this.#checkUnawaited();

      const answer = await this.#report("complete", result ?? null);
      if (["invalid-json", "payload-too-large"].includes(answer.code)) throw mistake(answer.detail, answer.code);
      this.#stop(answer.detail ?? "done");
    } catch (error) {
      console.error(`${this.id} has failed:`, error);
      await this.#finishSteps("failed");
      this.#stop((await this.#fail(error)).detail ?? "failed");
    }
  }

  /**
   * @param {string} capability
   * @param {unknown} input
   * @param {Json} options
   * @param {(answer: Json) => unknown} [read]
   */
  #call(capability, input, { key, ...options }, read) {
    const request = { ...call(capability, input, options), key: textOf(key) };
    const run = async (/** @type {Operation} */ operation) => {
      let answer = await this.#send(operation);
      if (answer.state === "compare") {
        operation.state = "waiting";
        this.#deliverSoon();
        const missing = (operation.request.missing = await this.#findMissing(answer.earlier));
        answer = await (missing.length === 0 ? this.#send(operation) : this.#mayHold(() => this.#send(operation)));
      }
      return this.#wait(operation, answer);
    };
    return this.#begin(capability === "ask-person" ? "question" : "call", capability, request.key ?? [input, options.agent], request, run, read);
  }

  /**
   * Numbers equal operations, so that each finds its own outcome when the task runs again, and brings the operation to that outcome.
   * @param {string} kind
   * @param {string} name
   * @param {unknown} identity What else it is recognized by.
   * @param {Json} request
   * @param {(operation: Operation) => Promise<Json>} [run] Returns the answer with the outcome.
   * @param {(answer: Json) => unknown} [read] Returns the result for the code.
   * @returns {Promise<any>}
   */
  #begin(kind, name, identity, request, run = async (operation) => this.#wait(operation, await this.#send(operation)), read = (answer) => answer.result) {
    const outer = scope.getStore()?.step;
    if (outer !== undefined) throw mistake(`The step '${outer}' contains a step, call or wait. Move that out of the step.`, "invalid-request");
    if (this.#phase === "returned") console.error(`${this.id} has returned, so the ${kind} '${name}' does not run. Await the code that begins it.`);
    if (this.#phase !== "running") return never();

    const equal = encode([kind, name, identity]);
    const last = this.#uses.get(equal);
    if (last && (kind === "step" || kind === "race")) {
      const remedy = kind === "step" ? "pass the item as its key" : "add the item to the name";
      throw mistake(`The ${kind} '${name}' is used twice. In a loop, ${remedy}.`, "step-name-reused");
    }

    // The caller may change the input meanwhile.
    const copy = JSON.parse(encode({ ...request, count: (last?.count ?? 0) + 1 }));
    const operation = new Operation(kind, name, copy, this.#turn ?? this.#beginTurn(), read);
    if (last && !this.#ambiguous.has(equal) && this.#hasNoFixedOrder(last, operation)) {
      this.#ambiguous.add(equal);
      void this.#mayHold(() => this.#warn("uses-ambiguous", operation));
    }

    this.#uses.set(equal, operation.use);
    this.#open.add(operation);
    this.#lastFailures = [];
    this.#quietUntil = 0;
    void this.#drive(operation, run);
    return operation.promise;
  }

  /**
   * @param {Operation} operation
   * @param {(operation: Operation) => Promise<Json>} run
   */
  async #drive(operation, run) {
    while (this.#pendingHolds > 0) await pause(CHECK_INTERVAL_MS);
    if (this.#stopping.aborted) return this.#park(operation);

    operation.answer = await run(operation).catch((refusal) => ({ state: "failed", failure: describe(refusal) }));
    operation.state = "ended";
    this.#deliverSoon();
  }

  /**
   * Whether two equal operations may belong to parallel branches that can arrive in another order in the next run.
   * @param {Use} earlier
   * @param {Operation} later
   */
  #hasNoFixedOrder(earlier, later) {
    const isRival = (/** @type {Operation} */ other) => other.turn.number >= earlier.turn.number && other.turn.origin !== later.turn.origin && !other.hasLost;
    return earlier.turn.origin !== later.turn.origin && (earlier.isCrossed || [...this.#open].some(isRival));
  }

  /** @param {number} [origin] */
  #beginTurn(origin) {
    this.#turn = { number: ++this.#turnCount, origin: origin ?? this.#turnCount };

    // This tick comes when no promise job is left, and before the next event.
    queueMicrotask(() => process.nextTick(() => (this.#turn = undefined)));
    return this.#turn;
  }

  #deliverSoon() {
    setImmediate(() => this.#deliver());
  }

  /** Gives the code one outcome, in the order of the history. So each run has the same winner of a race, and the same order in a throttled loop. */
  #deliver() {
    const open = [...this.#open];
    const ended = open.filter((operation) => operation.state === "ended");
    if (this.#phase !== "running" || this.ended.aborted || ended.length === 0) return;

    // If the code has not begun the operation whose outcome came before, it has changed or awaits something else. It goes on without that one.
    const next = ended.reduce((first, other) => (other.position < first.position ? other : first));
    const isInOrder = this.#delivered.has(next.position - 1);
    const mayComeBefore = (/** @type {Operation} */ other) =>
      other.state === "asking" || other.state === "storing" || (other.state !== "ended" && other.number === next.answer.previous);
    if (next.position > this.#firstMissing && open.some(mayComeBefore)) return;

    this.#open.delete(next);
    this.#delivered.add(next.position);
    while (this.#delivered.has(this.#firstMissing)) this.#firstMissing++;
    this.#quietUntil = performance.now() + QUIET_TIME_MS;
    for (const other of this.#open) other.noteOutcomeOf(next);
    next.settle(this.#beginTurn(isInOrder ? next.turn.origin : undefined));
    if (next.error) this.#failed.push(next);
    if (next.error) this.#lastFailures.push(next);
    this.#deliverSoon();
  }

  /**
   * Runs the work of a step, and stores its outcome.
   * @param {Operation} operation
   * @param {() => unknown} work
   * @param {number | undefined} tryNumber
   */
  async #runStep(operation, work, tryNumber) {
    // The answer may have waited in the socket while this process was frozen, and another worker may have run the step by now.
    while (!this.ended.aborted && (this.#pendingHolds > 0 || this.#leaseAge() > RENEW_INTERVAL_MS)) {
      await (this.#pendingHolds > 0 ? pause(CHECK_INTERVAL_MS) : this.#confirmLease());
    }
    if (this.ended.aborted || this.#stopping.aborted || this.#phase === "failed" || this.#phase === "pausing") return this.#park(operation);

    operation.state = "working";
    this.#deliverSoon();
    try {
      const result = (await scope.run({ rejections: this.#rejections, step: operation.name }, work)) ?? null;
      let loss;
      const copy = JSON.parse(encode(result, (value) => (loss ??= findLoss(value))));
      if (loss) await this.#warn("result-unreadable", operation, loss);
      return await this.#send(operation, { result: copy });
    } catch (error) {
      console.error(`${this.id} has failed in the step '${operation.name}':`, error);
      return this.#send(operation, { failure: describe(error), try: tryNumber });
    }
  }

  /**
   * Returns the earlier calls that this run has not repeated. Parallel branches may still do so, as long as the run gets on.
   * @param {number[]} earlier
   */
  async #findMissing(earlier) {
    const missing = () => earlier.filter((number) => !this.#seen.has(number));
    for (let quiet = 0, seen = 0; missing().length > 0 && quiet < REPLAY_TIMEOUT_MS; await pause(CHECK_INTERVAL_MS)) {
      quiet = this.#seen.size > seen || this.#has("asking", "working", "storing") ? 0 : quiet + CHECK_INTERVAL_MS;
      seen = this.#seen.size;
    }
    return missing();
  }

  /**
   * Sends a request for which the node may hold the task. No step runs meanwhile, since its result would be lost.
   * @template T
   * @param {() => Promise<T>} send
   */
  async #mayHold(send) {
    this.#pendingHolds++;
    try {
      await until(() => !this.#has("working", "storing"));
      return await send();
    } finally {
      this.#pendingHolds--;
    }
  }

  /**
   * @param {Operation} operation
   * @param {Json} [more] The outcome of a step, or that the answer may wait.
   * @returns {Promise<Json>}
   */
  async #send(operation, more) {
    if (this.ended.aborted) return this.#park(operation);

    operation.state = more === undefined ? "asking" : more.wait ? "waiting" : "storing";
    const answer = await this.#report("operations", { ...operation.request, ...more }, { isWait: more?.wait });
    if (answer.status === 404 || answer.code === "update-unfinished" || UNKNOWN_OPTION.test(answer.detail)) {
      void this.#pause({ for: "30s", reason: `The ${operation.kind} '${operation.name}' needs an update of all nodes. ${answer.detail}` });
      return this.#park(operation);
    }
    if (this.ended.aborted) return this.#park(operation);
    if (answer.detail !== undefined) throw mistake(answer.detail, answer.code ?? "invalid-request");

    operation.number = answer.number ?? operation.number;
    this.#seen.add(operation.number);
    return answer;
  }

  /**
   * Waits until an operation is no longer open, or lets the task sleep.
   * @param {Operation} operation
   * @param {Json} answer
   */
  async #wait(operation, answer) {
    for (; answer.state === "open"; answer = await this.#send(operation, { wait: true })) {
      operation.canSleep = answer.canSleep === true;
      operation.state = operation.canSleep ? "resting" : "waiting";
      this.#deliverSoon();
      while (operation.canSleep && this.#phase === "running") {
        // The task sleeps when all its branches wait, and no request is on its way that may take a signal.
        if (this.#maySleep() && !this.#has("waiting")) void this.#pause({ operations: [...this.#open].map(({ number }) => number) });
        await pause(POLL_INTERVAL_MS);
        if (!this.#maySleep()) break;
      }
      if (this.#phase !== "running") return this.#park(operation);
    }
    operation.canSleep = false;
    return answer;
  }

  /** After an outcome that nothing has followed, the code may await something else, while only the losers of a race are open. */
  #maySleep() {
    return performance.now() >= this.#quietUntil && [...this.#open].every((operation) => operation.canSleep);
  }

  /**
   * Leaves an operation to the next attempt.
   * @param {Operation} operation
   */
  #park(operation) {
    operation.state = "parked";
    this.#deliverSoon();
    return never();
  }

  /** @param {Operation["state"][]} states */
  #has(...states) {
    for (const operation of this.#open) if (states.includes(operation.state)) return true;
    return false;
  }

  /**
   * Waits for the running steps, since the next attempt would run them again. A result does not wait for a step that has lost to a timeout.
   * Never returns if the task is being put to sleep.
   * @param {"returned" | "failed"} phase
   */
  async #finishSteps(phase) {
    if (this.#phase === "pausing") return never();

    this.#phase = phase;

    // Node.js reports unhandled rejections after the turn.
    await nextRound();
    const mustEnd = (/** @type {Operation} */ one) => one.state === "working" && !(phase === "returned" && one.isOvertaken && one.promise.isAwaited);
    await until(() => !this.#has("asking", "storing") && ![...this.#open].some(mustEnd) && this.#pendingHolds === 0);
    if (/** @type {string} */ (this.#phase) === "pausing") return never();
  }

  /** Throws a failure that the code has not awaited, and reports the work that it has left behind. */
  async #checkUnawaited() {
    if (this.#stopping.aborted && this.#has("parked")) return this.#pause(HAND_BACK).then(never);

    const unhandled = new Set(this.#rejections.values());
    const isIgnored = (/** @type {Operation} */ operation) => !operation.promise.isAwaited || unhandled.has(operation.error);

    // Code that has caught one failure need not await what it had begun before.
    const lastCatch = this.#failed.findLast((operation) => !isIgnored(operation))?.settledIn ?? 0;
    const isExcused = (/** @type {Operation} */ operation) => operation.turn.number < lastCatch || (operation.isOvertaken && !isIgnored(operation));

    const left = [...this.#failed.filter(isIgnored), ...this.#open].filter((one) => one.promise.isAwaited || one.answer.state !== "completed");
    const failed = left.find((operation) => operation.answer.state === "failed" && !isExcused(operation));
    if (failed) throw failed.error ?? failed.toError();
    for (const error of unhandled) if (!left.some((operation) => operation.error === error)) throw error;

    const forgotten = left.find((operation) => !isExcused(operation));
    const abandoned = left.find((operation) => operation.kind === "step" || operation.kind === "call");
    if (forgotten) await this.#mayHold(() => this.#warn("work-unawaited", forgotten));
    else if (abandoned) await this.#warn("work-abandoned", abandoned);
    if (forgotten && this.ended.aborted) return never();
  }

  /**
   * The next attempt tries again the failures that have ended this one, and those to which the code has never reacted.
   * @param {unknown} error
   */
  #fail(error) {
    const unhandled = new Set(this.#rejections.values());
    const unseen = [...this.#failed.filter((one) => !one.promise.isAwaited || unhandled.has(one.error)), ...this.#open];
    const unanswered = [...this.#lastFailures, ...unseen.filter(({ answer }) => answer.failure?.permanent === false)];
    const causes = new Set(unanswered.filter(({ answer }) => !answer.followed).map(({ answer }) => answer.number));
    const errors = new Set([error]);
    for (const one of errors) {
      if (one instanceof TaskError) causes.add(one.operation);
      if (one instanceof AggregateError) one.errors.forEach((inner) => errors.add(inner));
      if (one instanceof Error) errors.add(one.cause);
    }
    causes.delete(undefined);
    return this.#report("fail", { ...describe(error), operations: causes.size > 0 ? [...causes] : undefined });
  }

  /** While the worker stops, its running steps end, and so may other code. Then the task goes to another worker. */
  async #stopWhenIdle() {
    let deadline = performance.now() + STOP_TIMEOUT_MS;
    await until(() => {
      if (this.#has("working")) deadline = performance.now() + STOP_TIMEOUT_MS;
      if (this.#phase === "running" && this.#has("parked", "waiting", "resting") && !this.#has("working", "storing")) void this.#pause(HAND_BACK);
      return this.#reported.signal.aborted || performance.now() > deadline;
    });
    if (!this.#reported.signal.aborted) await this.#sleep(HAND_BACK, RENEW_INTERVAL_MS, AbortSignal.abort());
  }

  /**
   * Ends the attempt without a result, once its running steps have ended.
   * @param {Json} body
   */
  async #pause(body) {
    if (this.#phase === "pausing" || this.#phase === "failed") return;

    this.#phase = "pausing";
    await until(() => !this.#has("working", "storing"));
    if (!this.ended.aborted) await this.#sleep(body);
  }

  /**
   * @param {Json} body
   * @param {number} [timeoutMs]
   */
  async #sleep(body, timeoutMs, stop = this.#reported.signal) {
    this.#phase = "pausing";
    this.#end.abort();
    const answer = await this.#network.send("POST", `${this.#path}/sleep`, body, { stop, timeoutMs });
    this.#stop(answer.detail ?? (body.reason ? `is postponed: ${body.reason}` : "sleeps"));
  }

  /** @param {string} reason */
  #stop(reason) {
    console.log(this.id, reason);
    this.#end.abort();
    this.#reported.abort();
  }

  /** Renews the lease, with one request for all steps that wait for it. */
  #confirmLease() {
    return (this.#renewal ??= this.#report("renew", {}, { timeoutMs: RENEW_INTERVAL_MS }).then((answer) => {
      this.#renewal = undefined;
      if (answer.detail !== undefined && !this.ended.aborted) this.#stop(answer.detail);
    }));
  }

  /**
   * Reports a mistake in the code. The node adds a warning to the task, and may hold it.
   * @param {string} code
   * @param {Operation} operation
   * @param {string} [detail]
   */
  async #warn(code, { kind, name }, detail) {
    const answer = await this.#report("warn", { code, kind, name, detail });
    const remark = answer.status === 404 ? " Only nodes from 0.3 on can store this warning, or hold the task." : "";
    if (!this.ended.aborted) console.error(`${this.id} has the warning ${code} for the ${kind} '${name}'. See: agentnet explain ${code}.${remark}`);
  }

  /**
   * @param {string} verb
   * @param {unknown} body
   * @param {{ timeoutMs?: number, isWait?: boolean }} [options]
   */
  async #report(verb, body, options) {
    const age = startStopwatch();
    const answer = await this.#network.send("POST", `${this.#path}/${verb}`, body, { ...options, stop: this.ended });
    if (answer.code === "attempt-lost" && !this.ended.aborted) this.#stop(answer.detail);
    if (answer.detail === undefined && age() < this.#leaseAge()) this.#leaseAge = age;
    return answer;
  }
}

/** A step, call, wait or race that the code of a task has begun. */
class Operation {
  /** @type {"asking" | "waiting" | "resting" | "working" | "storing" | "ended" | "parked"} While it is `resting`, no request is on its way. */
  state = "asking";

  /** Its number in the history, or 0 while it has none. */
  number = 0;
  canSleep = false;

  /** @type {Json} The answer with its outcome. */
  answer = {};

  /** @type {TaskError | undefined} The failure that the code has got. */
  error;

  /** The number of the turn that its outcome has begun. */
  settledIn = 0;

  /** Whether another operation has ended while this one was open. */
  isOvertaken = false;

  /** Whether one that began together with it has, as in a race. */
  hasLost = false;

  #read;

  /** @type {(outcome: unknown) => void} */
  #resolve = () => {};

  /** @type {(error: TaskError) => void} */
  #reject = () => {};

  /**
   * @param {string} kind
   * @param {string} name
   * @param {Json} request
   * @param {Turn} turn
   * @param {(answer: Json) => unknown} read
   */
  constructor(kind, name, request, turn, read) {
    this.kind = kind;
    this.name = name;
    this.request = request;
    this.turn = turn;
    this.use = /** @type {Use} */ ({ count: request.count, turn, isCrossed: false });
    this.#read = read;
    this.promise = new WatchedPromise((resolve, reject) => {
      this.#resolve = resolve;
      this.#reject = reject;
    });

    // It may fail before the code awaits it, which is no unhandled rejection.
    Promise.prototype.then.call(this.promise, undefined, () => {});
  }

  /** The position of its outcome among all outcomes of the task, from 1. It is 0 for a refusal, and for all outcomes from a node of 0.2c. */
  get position() {
    return /** @type {number} */ (this.answer.position ?? 0);
  }

  /** @param {Operation} other */
  noteOutcomeOf(other) {
    this.isOvertaken = true;
    this.hasLost ||= other.turn === this.turn;
    this.use.isCrossed ||= other.turn.origin !== this.turn.origin && !other.hasLost;
  }

  /** @param {Turn} turn */
  settle(turn) {
    this.settledIn = turn.number;
    if (this.answer.state === "completed") this.#resolve(this.#read(this.answer));
    else this.#reject((this.error = this.toError()));
  }

  /** It has only what is stored, so that the first run gets the same error as each later one. */
  toError() {
    const error = new TaskError(this.answer.failure.message, this.answer.failure);
    error.taskId = this.answer.taskId;
    error.operation = this.answer.number;
    return error;
  }
}

/** @extends {Promise<any>} */
class WatchedPromise extends Promise {
  isAwaited = false;

  static get [Symbol.species]() {
    return Promise;
  }

  /** @type {Promise<any>["then"]} */
  then(onResult, onError) {
    this.isAwaited = true;
    return super.then(onResult, onError);
  }
}

/** An agent that fetches its tasks from the nodes. Workers with the same name share their tasks. */
export class Worker {
  #network;
  #description;
  #stopping = new AbortController();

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
   * @param {{ description?: string, inputSchema?: Json, outputSchema?: Json, needs?: string[], untrusted?: boolean }} description
   * @param {Handler} handler
   */
  capability(name, description, handler) {
    this.#handlers[name] = handler;
    this.#description.capabilities.push({ name, ...description });
  }

  /** Does tasks until the worker is stopped, or a node refuses it. It stops on SIGTERM and SIGINT, unless the program listens for them itself. */
  async run() {
    /** @type {Set<Promise<void>>} */
    const attempts = new Set();
    const stop = this.#stopping.signal;
    setMaxListeners(0, stop);
    host.add(this);
    try {
      while (!stop.aborted) {
        // The network sends no more tasks than maxConcurrency. Those that wait for sub-tasks do not count, so a worker can call itself.
        const age = startStopwatch();
        let work = await this.#network.send("GET", `/v1/work?agent=${this.#description.id}&wait=10`, undefined, { stop, isWait: true });
        if (work.status === 404) work = await this.#network.send("POST", "/v1/agents", this.#description, { stop });
        if (work.status === 401) throw new Error(`${work.detail} Set AGENTNET_KEY to the key of a client with the role worker or full.`);
        if (work.status >= 400) throw new Error(work.detail);
        if (work.isStopping) this.stop();
        if (!work.token) continue;

        const task = new Task(this.#network, work, age, stop);
        const attempt = Task.run(task, () => this.#handlers[work.capability](work.input, task)).finally(() => attempts.delete(attempt));
        attempts.add(attempt);
      }
    } finally {
      this.stop();
      if (attempts.size > 0) console.log("Stopping after the running steps. Press Ctrl+C again to stop at once.");
      await Promise.all(attempts);
      this.#stopping = new AbortController();
      host.remove(this);
    }
  }

  /** Takes no more tasks, lets the running steps end, and hands the tasks back at no cost in retries. Then `run` returns. */
  stop() {
    this.#stopping.abort();
  }
}

/** Listens to the process while workers run: for signals that the program leaves to Node.js, and for the unhandled rejections of tasks. */
class Host {
  /** @type {Set<Worker>} */
  #workers = new Set();

  /** @type {NodeJS.Signals[]} */
  #signals = [];

  /** @type {{ name: NodeJS.Signals, at: number } | undefined} */
  #received;

  /** @type {WeakMap<Promise<unknown>, Map<Promise<unknown>, unknown>>} The rejections of the task to which a promise belongs. */
  #owners = new WeakMap();

  /** @param {Worker} worker */
  add(worker) {
    if (this.#workers.add(worker).size > 1) return;

    this.#signals = /** @type {NodeJS.Signals[]} */ (["SIGTERM", "SIGINT", "SIGBREAK"]).filter((name) => process.listenerCount(name) === 0);
    for (const name of this.#signals) process.on(name, this.#onSignal);
    if (process.listeners("unhandledRejection").includes(this.#onRejection)) return;

    // These stay, since the code of a task may outlive its worker.
    process.on("unhandledRejection", this.#onRejection);
    process.on("rejectionHandled", (promise) => this.#owners.get(promise)?.delete(promise));
  }

  /** @param {Worker} worker */
  remove(worker) {
    this.#workers.delete(worker);
    if (this.#workers.size === 0) this.#leave();
  }

  /** Ends the process as the signal would have, unless the program has begun to listen for it. */
  #leave() {
    for (const name of this.#signals) process.off(name, this.#onSignal);
    const name = this.#received?.name;
    this.#received = undefined;
    if (name === undefined || process.listenerCount(name) > 0) return;

    // The first process of a container ignores the signal.
    if (process.platform !== "win32") process.kill(process.pid, name);
    process.exit();
  }

  /** @param {NodeJS.Signals} name */
  #onSignal = (name) => {
    // Tools such as npm pass on a Ctrl+C that the process has already got from the terminal.
    if (this.#received && name === "SIGINT" && performance.now() - this.#received.at > REPEATED_SIGNAL_MS) this.#leave();
    this.#received ??= { name, at: performance.now() };
    for (const worker of this.#workers) worker.stop();
  };

  /** @type {(error: unknown, promise: Promise<unknown>) => void} */
  #onRejection = (error, promise) => {
    const rejections = scope.getStore()?.rejections;
    if (rejections) this.#owners.set(promise, rejections.set(promise, error));
    else if (process.listenerCount("unhandledRejection") === 1) throw error;
  };
}

const host = new Host();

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
   * Returns the JSON of the answer. A refusal has a `status` and a `detail`. The status is 0 if no node has answered before `stop` was aborted.
   * @param {string} method
   * @param {string} path
   * @param {unknown} body
   * @param {{ stop: AbortSignal, isWait?: boolean, timeoutMs?: number }} options A request that only waits is interrupted by `stop`.
   * @returns {Promise<Json>}
   */
  async send(method, path, body, { stop, isWait = false, timeoutMs = 60_000 }) {
    const content = method === "POST" ? encode(body) : undefined;
    do {
      const current = this.#current;
      const url = this.#nodes[current] + path;
      const request = new AbortController();
      const interrupt = () => request.abort();
      const timeout = setTimeout(interrupt, timeoutMs);
      if (isWait) stop.addEventListener("abort", interrupt);
      try {
        const answer = await fetch(url, { method, headers: this.#headers, body: content, signal: request.signal });
        const { status } = answer;
        const text = await answer.text();
        this.#unreachable.delete(current);
        if (status < 400) return answer.headers.has("AgentNet-Stopping") ? { isStopping: true } : JSON.parse(text || "{}");
        if (status < 500 && status !== 429) return readRefusal(url, status, text);
      } catch (error) {
        if (stop.aborted) break;

        const cause = /** @type {Error} */ (error).cause ?? error;
        if (!this.#unreachable.has(current)) console.error(`Cannot reach the node ${this.#nodes[current]}, and will keep trying: ${cause}`);
        this.#unreachable.add(current);
      } finally {
        clearTimeout(timeout);
        stop.removeEventListener("abort", interrupt);
      }
      this.#current = (current + 1) % this.#nodes.length;
      await pause(RETRY_DELAY_MS);
    } while (!stop.aborted);
    return { status: 0, detail: "stopped" };
  }
}

/**
 * The refusal of a proxy has neither a code nor a detail.
 * @param {string} url
 * @param {number} status
 * @param {string} text
 * @returns {Json}
 */
function readRefusal(url, status, text) {
  const tooLarge = "The value is too large for a server on the way to the node. Raise its limit, or pass a reference to the data instead.";
  const fallback = status === 413 ? { code: "payload-too-large", detail: tooLarge } : { detail: `${url} answers with the status ${status}.` };
  return { ...fallback, ...(text[0] === "{" && JSON.parse(text)), status };
}

/**
 * @param {unknown} value
 * @param {(part: unknown) => void} [inspect] Gets each part of the value.
 */
function encode(value, inspect) {
  let content;
  try {
    content = JSON.stringify(value, inspect && ((_, part) => (inspect(part), part)));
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

/**
 * Returns what a value is if JSON would lose its content.
 * @param {unknown} value
 */
function findLoss(value) {
  if (typeof value === "number" && !Number.isFinite(value)) return `the number ${value}`;
  const type = [Map, Set, Error, Promise].find((type) => value instanceof type);
  return type && `a value of the type ${type.name}`;
}

/** @param {unknown} error */
function describe(error) {
  const known = error instanceof TaskError ? error : new TaskError(String(error));

  // The cut may split a character. Buffer replaces such a half.
  const message = Buffer.from(known.message.slice(0, MAX_MESSAGE_LENGTH)).toString();
  return { message, code: known.taskId === undefined ? `${known.code}` : "sub-task-failed", permanent: Boolean(known.permanent) };
}

/**
 * @param {string} message
 * @param {string} code
 */
function mistake(message, code) {
  return new TaskError(message, { code, permanent: true });
}

/** @param {number | string | undefined} length */
function timeOf(length) {
  return length === undefined ? undefined : delay(length).delay;
}

/** @param {unknown} key */
function textOf(key) {
  return key === undefined || key === null ? undefined : typeof key === "object" ? encode(key) : `${key}`;
}

/** Returns a function for the milliseconds since now. The monotonic clock stands still while a machine is suspended, and the other can be set back. */
function startStopwatch() {
  const [uptime, time] = [performance.now(), Date.now()];
  return () => Math.max(performance.now() - uptime, Date.now() - time);
}

/** @param {() => boolean} holds */
async function until(holds) {
  while (!holds()) await pause(CHECK_INTERVAL_MS);
}

/** @param {AbortSignal[]} signals */
function untilAborted(...signals) {
  return new Promise((resolve) => {
    const end = () => resolve(signals.forEach((one) => one.removeEventListener("abort", end)));
    for (const one of signals) one.addEventListener("abort", end);
    if (signals.some((one) => one.aborted)) end();
  });
}

/** @returns {Promise<never>} */
function never() {
  return new Promise(() => {});
}
