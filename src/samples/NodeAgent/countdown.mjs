// A worker that needs only Node.js. Start as many as you like: node countdown.mjs http://localhost:8080 http://localhost:8081
import { setTimeout as sleep } from "node:timers/promises";
import { Worker } from "../../workers/agentnet.mjs";

const worker = new Worker("countdown", process.argv.slice(2));
const description = { description: "Counts down the seconds.", inputSchema: { type: "integer" }, outputSchema: { type: "string" } };

worker.capability("countdown", description, async (/** @type {number} */ seconds, task) => {
  for (let left = seconds; left > 0; left--) {
    await task.progress(1 - left / seconds, `${left} s left`);
    await sleep(1000);
  }
  return "Lift-off!";
});

await worker.run();
