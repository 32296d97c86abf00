// Measures DBOS as ../DurableWork.cs measures AgentNet. DATABASE_URL names its database.
import { randomBytes, randomUUID } from 'node:crypto'
import { DBOS } from '@dbos-inc/dbos-sdk'
import { findLatency, findRate, print } from './measure.js'

const answer = randomBytes(1000).toString('hex')
const tool = DBOS.registerWorkflow(async () => answer, { name: 'tool' })
const steps = DBOS.registerWorkflow(() => tenTimes(() => DBOS.runStep(async () => answer, { name: 'step' })), { name: 'steps' })
const calls = DBOS.registerWorkflow(() => tenTimes(tool), { name: 'calls' })
const order = DBOS.registerWorkflow(async () => (await DBOS.recv('paid', 60)).length, { name: 'order' })

DBOS.setConfig({ name: 'benchmarks', systemDatabaseUrl: process.env.DATABASE_URL, runAdminServer: false, logLevel: 'error' })
await DBOS.launch()
for (const [name, run] of [['ten steps', steps], ['ten sub-tasks', calls], ['start, signal and result', signal]]) {
  const rate = await findRate(50, run)
  print(name, (await findLatency(run)).median)
  print(`${name}: runs a second`, rate)
}
await DBOS.shutdown()

/** @param {() => Promise<string>} work */
async function tenTimes(work) {
  let length = 0
  for (let count = 0; count < 10; count++) length += (await work()).length
  return length
}

async function signal() {
  const id = randomUUID()
  const handle = await DBOS.startWorkflow(order, { workflowID: id })()
  await DBOS.send(id, answer, 'paid')
  return handle.getResult()
}
