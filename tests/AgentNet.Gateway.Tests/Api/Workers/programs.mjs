// Interprets the programs of WorkerProgram.cs. programs.py does the same in Python.
import { appendFileSync, existsSync } from "node:fs";
import { setTimeout as pause } from "node:timers/promises";
import { inspect } from "node:util";
import { TaskError, Worker, call, delay, signal } from "../../../../src/workers/agentnet.mjs";

/** @typedef {{ kind: string, place: string, time: number, parts: Part[], items: number, hasKeys: boolean }} Part */
/** @typedef {Record<string, string>} Seen The decisions and results of a branch. */

const id = process.argv[2];

/**
 * @param {{ program: string, part: Part }} input
 * @param {import("../../../../src/workers/agentnet.mjs").Task} task
 */
function interpret({ program, part }, task) {
  const note = (/** @type {object} */ line) => appendFileSync(program, `${JSON.stringify({ ...line, worker: id })}\n`);
  const run = (/** @type {Part} */ part, /** @type {Seen} */ seen) => kinds[part.kind](part, seen);

  /** @type {(place: string, seen: Seen, time?: number) => Promise<string>} */
  const effect = async (place, seen, time = 0) => {
    const result = crypto.randomUUID();
    note({ effect: place, result, seen });
    await pause(time);
    return result;
  };

  /** @type {(place: string, seen: Seen) => Promise<string>} Fails at its first use. */
  const flaky = (place, seen) => {
    if (existsSync(`${program} ${place}`)) return effect(place, seen);
    appendFileSync(`${program} ${place}`, "");
    throw new Error("The service is busy.");
  };

  /** @type {(seen: Seen, what: string, value: unknown) => Seen} An outcome that the code has received must never change. */
  const see = (seen, what, value) => {
    note({ seen: { [what]: `${value}` } });
    return { ...seen, [what]: `${value}` };
  };

  /** @type {(place: string, seen: Seen) => Promise<Seen>} */
  const act = async (place, seen) => see(seen, `result of ${place}`, await task.call("effect", { program, place, seen }));

  /** @type {Record<string, (part: Part, seen: Seen) => Promise<Seen>>} */
  const kinds = {
    call: ({ place }, seen) => act(place, seen),
    step: async ({ place, time }, seen) => see(seen, `result of ${place}`, await task.step(place, () => effect(place, seen, time))),
    flaky: async ({ place }, seen) => see(seen, `result of ${place}`, await task.step(place, () => flaky(place, seen))),
    retried: async ({ place, time }, seen) =>
      see(seen, `result of ${place}`, await task.step(place, () => flaky(place, seen), { maxRetries: 2, retryDelay: time })),
    wait: async ({ place, time }, seen) => see(seen, `signal ${place}`, (await task.waitFor(place, program, time))?.id),
    sleep: ({ place, time }, seen) => task.sleep(time, place).then(() => seen),
    pause: (_, seen) => pause(Math.random() * 50, seen),
    nested: async ({ parts }, seen) => ({ ...seen, ...(await task.call("program", { program, part: parts[0] })) }),
    all: async ({ parts }, seen) => Object.assign({}, ...(await Promise.all(parts.map((part) => run(part, seen))))),

    async values({ place }, seen) {
      const values = await task.step(place, () => ({ at: new Date(), missing: undefined, list: [undefined, Math.random()] }));
      return see(seen, `values of ${place}`, inspect(values));
    },

    async caught({ place }, seen) {
      try {
        return await act(`${place}.then`, see(seen, `outcome of ${place}`, await task.step(place, () => flaky(place, seen))));
      } catch (error) {
        if (!(error instanceof TaskError)) throw error;
        return act(`${place}.else`, { ...seen, [`outcome of ${place}`]: `${error.code} ${error.message} ${error.cause}` });
      }
    },

    async first({ place, parts }, seen) {
      const contenders = parts.map(({ kind, place, time }) =>
        kind === "call" ? call("effect", { program, place, seen }) : kind === "wait" ? signal(place, program) : delay(time),
      );
      const [winner] = await task.first(place, ...contenders);
      return act(`${place}.won${winner}`, see(seen, `winner of ${place}`, winner));
    },

    async timeout({ place, parts }, seen) {
      const winner = await Promise.race(parts.map((part, index) => run(part, seen).then(() => index)));
      return act(`${place}.won${winner}`, { ...seen, [`winner of ${place}`]: `${winner}` });
    },

    async throttled({ place, time, items, hasKeys }, seen) {
      const queue = Array(items).keys();
      /** @type {Seen[]} */
      const all = [];
      const lane = async () => {
        for (const item of queue) {
          if (time > 0) await pause(Math.random() * time);
          const ticket = await task.call("ticket", place, { key: hasKeys ? `${place} ${item}` : undefined });
          const own = see(seen, `ticket of ${place}.${item}`, ticket);
          all[item] = see(own, `result of ${place}.${item}`, await task.step(place, () => effect(`${place}.${item}`, own), { key: item }));
        }
      };
      await Promise.all([lane(), lane()]);
      return Object.assign({}, ...all);
    },

    async sequence({ parts }, seen) {
      for (const part of parts) seen = await run(part, seen);
      return seen;
    },

    async finally(part, seen) {
      try {
        return await kinds.sequence(part, seen);
      } finally {
        await task.step(`${part.place}.tidy`, () => effect(`${part.place}.tidy`, seen));
      }
    },
  };

  return run(part, {});
}

const worker = new Worker("program", [], { id, maxConcurrency: 100 });
worker.capability("program", {}, interpret);
await worker.run();
