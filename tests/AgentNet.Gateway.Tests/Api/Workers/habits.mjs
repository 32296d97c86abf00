// The agent of WorkerHabitTests and WorkerStopTests. habits.py is the same in Python. Its argument names it and the file of its effects.
import { appendFileSync, existsSync, readFileSync } from "node:fs";
import { setTimeout as pause } from "node:timers/promises";
import { TaskError, Worker } from "../../../../src/workers/agentnet.mjs";

const [name, ownHandler] = process.argv.slice(2);

/** @param {string} effect */
function note(effect) {
  appendFileSync(name, `${effect}\n`);
  return effect;
}

/** @param {string} effect */
const count = (effect) => (existsSync(name) ? readFileSync(name, "utf8").split("\n").filter((line) => line === effect).length : 0);

/** @param {() => boolean} holds */
async function until(holds) {
  while (!holds()) await pause(10);
}

/** @type {(effect: string, times: number) => string} */
function failTimes(effect, times) {
  if (count(note(effect)) <= times) throw new RangeError(`${effect} is busy.`);
  return effect;
}

/** @param {string} step */
function delayRequests(step) {
  const send = globalThis.fetch;
  globalThis.fetch = (url, request) => pause(`${request?.body}`.includes(`"step":"${step}"`) ? 500 : 0).then(() => send(url, request));
}

/** @type {Record<string, (task: import("../../../../src/workers/agentnet.mjs").Task) => unknown>} */
const cases = {
  async order(task) {
    await task.step("charge", () => note("charge") && until(() => existsSync(`${name}.go`)));
    return task.step("ship", () => note("ship"));
  },

  plain: () => note("plain"),

  export: () => note("export").padEnd(25_000_000),

  archive: (task) => task.step("export", () => cases.export(task)),

  delegate: (task) => task.call("wait"),

  async stumble(task) {
    for (let item = 0; item < 8; item++) await task.step("send", () => failTimes(`${item}`, 1), { key: item });
    return "sent";
  },

  persist: (task) => task.step("charge", () => failTimes("charge", 4), { maxRetries: 2, retryDelay: 1 }),

  async identify(task) {
    note(`${await task.newId("a")} ${await task.newId("b")}`);
    return task.ask(`Asked in attempt ${task.attempt}`, undefined, { key: "approval" });
  },

  async compare(task) {
    const value = await task.step("read", () => ({ at: new Date(0), missing: undefined, prices: new Map([[1, 2]]) }));
    const error = await task.step("fail", () => failTimes("fail", 1)).catch((error) => [error.code, error.message, error.cause]);
    const deep = await task.step("deep", () => note("deep") && JSON.parse("[".repeat(100) + "]".repeat(100))).catch((error) => error.code);
    note(JSON.stringify([value, typeof value.at, error, deep]));
    await task.waitFor("go", name);
    return "same";
  },

  async react(task) {
    try {
      return await task.step("card", () => failTimes("card", 1));
    } catch {
      if (count("invoice") > 0) failTimes("database", 1);
      await task.step("invoice", () => note("invoice"));
      await task.waitFor("go", name);
      return "invoice";
    }
  },

  forget(task) {
    void task.call("wait");
    return "done";
  },

  async ignore(task) {
    void task.call("fail");
    await task.waitFor("go", name);
    return "done";
  },

  async siblings(task) {
    // The charge ends only after the function has failed.
    let hasFailed = false;
    const stock = task.step("stock", () => until(() => count("charge") > 0).then(() => failTimes("stock", 1)));
    const charge = task.step("charge", () => note("charge") && until(() => hasFailed).then(() => pause(200)));
    await stock.finally(() => (hasFailed = true));
    await charge;
    return "done";
  },

  async race(task) {
    const slow = task.step("slow", () => until(() => count("won") > 0).then(() => "slow"));
    const winner = await Promise.race([slow, task.step("fast", () => "fast")]);
    note("won");
    await slow;
    await task.waitFor("go", name);
    return winner;
  },

  // The outcome of "other" lies between those of the race. A replay gets it before the race begins, and the answer for the winner comes last.
  async overtake(task) {
    const other = task.step("other", () => until(() => count("won") > 0)).then(() => note("other"));
    if (count("won") > 0) await until(() => count("other") > 1).then(() => delayRequests("fast"));
    const slow = task.step("slow", () => other.then(() => "slow"));
    const winner = await Promise.race([slow, task.step("fast", () => "fast")]);
    note("won");
    await slow;
    await task.waitFor("go", name);
    return winner;
  },

  expire: (task) => Promise.race([task.step("hang", () => new Promise(() => {})), task.sleep(10).then(() => "too slow")]),

  draw: (task) =>
    Promise.all([
      task.step("pack", () => note("pack") && pause(200)),
      ...["a", "b"].map(async (item) => {
        await until(() => count("pack") > 0);
        return task.ask("Approve?").then((answer) => note(`${item} ${answer}`));
      }),
    ]),

  async remind(task) {
    void task.waitFor("never", name).then(() => {});
    for (let round = 0; round < 3; round++) await pause(1).then(() => task.sleep(round));
    await Promise.all([1, 2].map((item) => task.step("note", () => item, { key: item }).then(() => task.call("greet", { name: "Ada" }))));
    return "done";
  },

  async each(task) {
    ["a", "b"].forEach(async (item) => {
      await task.step("charge", () => note("charge"), { key: item });
      await task.step("ship", () => note("ship"), { key: item });
    });
    return "done";
  },

  async stray(task) {
    void Promise.reject(new TaskError("Nobody awaits this.", { code: "stray", permanent: true }));
    return task.step("last", () => "done");
  },

  async later(task) {
    const failing = (async () => task.step("fail", () => failTimes("fail", 1)))();
    await task.step("wait", () => until(() => count("fail") > 0).then(() => pause(200)));
    return failing.catch(() => "caught");
  },
};

const worker = new Worker(name);
worker.capability(name, {}, (input, task) => cases[input](task));
if (ownHandler) process.on("SIGTERM", () => count(note("handled")) > 1 && worker.stop());
await worker.run();
console.log("The program goes on.");
