// Measures BullMQ as ../TaskRates.cs measures AgentNet: from the submission of a job until the submitter has its result.
// Redis writes each change to the disk before it answers, as AgentNet does. This program starts it, and needs redis-server.
import { fork, spawn } from 'node:child_process'
import { mkdtempSync, rmSync } from 'node:fs'
import { createServer } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { fileURLToPath } from 'node:url'
import { Queue, QueueEvents, Worker } from 'bullmq'
import { findLatency, findRate, print } from './measure.js'

const port = Number(process.argv[2] ?? await findPort())
const connection = { host: '127.0.0.1', port, maxRetriesPerRequest: null }
if (process.argv[2]) new Worker('jobs', async job => job.data, { connection, concurrency: 100 })
else await measureAll()

async function measureAll() {
  const folder = mkdtempSync(join(tmpdir(), 'bullmq-'))
  const settings = { bind: '127.0.0.1', port, dir: folder, save: '', appendonly: 'yes', appendfsync: 'always', 'maxmemory-policy': 'noeviction' }
  const redis = spawn('redis-server', Object.entries(settings).flatMap(([name, value]) => [`--${name}`, `${value}`]), { stdio: 'ignore' })
  redis.on('error', () => { throw new Error('redis-server was not found. Install Redis first.') })
  await sleep(1000)
  const worker = fork(fileURLToPath(import.meta.url), [`${port}`])
  try {
    await measure(await connect())
  } finally {
    worker.kill()
    redis.kill()
    rmSync(folder, { recursive: true })
    process.exit()
  }
}

// Returns a function that submits some jobs together and waits for all of them.
async function connect() {
  const queue = new Queue('jobs', { connection, streams: { events: { maxLen: 500_000 } }, defaultJobOptions: { removeOnComplete: 100_000 } })
  const events = new QueueEvents('jobs', { connection })
  const waiting = new Map()
  let last = 0
  events.on('completed', ({ jobId }) => {
    waiting.get(jobId)()
    waiting.delete(jobId)
  })
  await Promise.all([queue.waitUntilReady(), events.waitUntilReady()])
  return async count => {
    const jobs = Array.from({ length: count }, () => ({ name: 'echo', data: 'hello', opts: { jobId: `job-${++last}` } }))
    const ends = jobs.map(job => new Promise(end => waiting.set(job.opts.jobId, end)))
    await (count === 1 ? queue.add(jobs[0].name, jobs[0].data, jobs[0].opts) : queue.addBulk(jobs))
    await Promise.all(ends)
  }
}

async function measure(run) {
  const { median, p99 } = await findLatency(() => run(1))
  print('median latency when idle', median)
  print('99th percentile', p99)
  print('tasks a second, 50 in flight', await findRate(50, () => run(1)))
  print('200 in flight', await findRate(200, () => run(1)))
  print('in batches of 100', 100 * await findRate(8, () => run(100)))
}

function findPort() {
  return new Promise(found => {
    const server = createServer().listen(0, '127.0.0.1', () => {
      const { port } = server.address()
      server.close(() => found(port))
    })
  })
}
