// An order that is charged once, and waits for three days until it is packed: node shop.mjs http://localhost:8080
import { Worker } from "../../workers/agentnet.mjs";

const worker = new Worker("shop", process.argv.slice(2));
const description = { description: "Charges an order, and ships it once it is packed.", inputSchema: { type: "string" } };

worker.capability("sell", description, async (/** @type {string} */ order, task) => {
  const { value: price } = await task.call("calculate", { expression: "3 * 14" });
  const receipt = await task.step("charge", () => pay(order, price));
  if ((await task.waitFor("packed", order, "3d")) === null) {
    await task.step("refund", () => pay(order, -price));
    return "Cancelled";
  }
  return `Shipped with ${receipt}`;
});

/**
 * @param {string} order
 * @param {number} amount
 */
function pay(order, amount) {
  console.log(`Order ${order}: ${amount} EUR`);
  return `receipt ${order}`;
}

await worker.run();
