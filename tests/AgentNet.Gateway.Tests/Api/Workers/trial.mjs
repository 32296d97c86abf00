// The agent of WorkerModuleTests. trial.py is the same in Python.
import { appendFileSync, existsSync } from "node:fs";
import { TaskError, Worker, call, delay, signal } from "../../../../src/workers/agentnet.mjs";

/**
 * @param {string} order
 * @param {string} effect
 */
function note(order, effect) {
  appendFileSync(order, `${effect}\n`);
  return effect;
}

/** @param {() => Promise<unknown>} work */
async function codeOf(work) {
  try {
    return await work();
  } catch (error) {
    if (error instanceof TaskError) return error.code;
    throw error;
  }
}

/** @type {Record<string, (order: string, task: import("../../../../src/workers/agentnet.mjs").Task) => unknown>} */
const cases = {
  echo: (order) => order,

  async pay(order, task) {
    await task.call("spend", 1);
    const receipt = await task.step("pay", () => note(order, "paid"));
    if (!existsSync(`${order}.pid`)) {
      note(`${order}.pid`, `${process.pid}`);
      await new Promise(() => {});
    }
    return [receipt, await codeOf(() => task.call("spend", 2))];
  },

  async tour(order, task) {
    const results = await Promise.all([task.call("javascript", ["echo", order]), task.call("greet", { name: "Ada" }), task.call("greet", { name: "Ada" })]);
    results.push(await codeOf(() => task.step("charge", () => Promise.reject(new TaskError(note(order, "declined"), { code: "card-declined" })))));
    results.push(await codeOf(() => task.call("fail")));
    await task.sleep(10);
    results.push(await task.waitFor("never", order, 0));
    const [winner, packed] = await task.first("packing", delay("3d"), signal("packed", order), call("ask-person", { text: "Packed?" }));
    return [...results, winner, packed.content, await task.ask(order, ["yes", "no"])];
  },

  async stumble(order, task) {
    await task.step("pay", () => note(order, "paid"));
    try {
      return await task.step("ship", () => {
        if (!existsSync(`${order}.failed`)) throw new Error(note(`${order}.failed`, "No truck."));
        return note(order, "shipped");
      });
    } finally {
      await task.step("tidy", () => note(order, "tidied"));
    }
  },

  async change(order, task) {
    await task.call("greet", { name: crypto.randomUUID() });
    await task.waitFor("packed", order);
    return "done";
  },

  async linger(order, task) {
    task.ended.addEventListener("abort", () => note(order, "stopped"));
    await task.call("wait");
  },

  blunder: async (order, task) => [
    await codeOf(() => Promise.all([task.step("twice", () => {}), task.step("twice", () => {})])),
    await codeOf(() => task.step("outer", () => task.call("greet"))),
    await codeOf(() => task.step("unwritable", () => BigInt(order.length))),
    await codeOf(() => task.call("greet", 17)),
  ],

  unfinished: (order) => () => order,

  branch: (order, task) =>
    Promise.all(
      ["packed", "paid"].map(async (name) => {
        await task.waitFor(name, order);
        await task.step(`note ${name}`, () => note(order, name));
        const greeting = await task.call("greet", { name });
        await task.waitFor(`${name}-again`, order);
        return greeting;
      }),
    ),
};

const worker = new Worker("javascript");
worker.capability("javascript", {}, ([name, order], task) => cases[name](order, task));
await worker.run();
