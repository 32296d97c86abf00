// Measures and prints as ../Measure.cs does, so that the figures share a table.
import { setTimeout as sleep } from 'node:timers/promises'

/** @param {() => Promise<unknown>} work */
export async function findLatency(work) {
  const times = []
  for (let count = 0; count < 600; count++) {
    const began = performance.now()
    await work()
    if (count >= 100) times.push(performance.now() - began)
    await sleep(5)
  }

  times.sort((one, other) => one - other)
  return { median: `${times[250].toFixed(1)} ms`, p99: `${times[495].toFixed(1)} ms` }
}

/**
 * @param {number} inFlight
 * @param {() => Promise<unknown>} work
 */
export async function findRate(inFlight, work) {
  await repeat(6)
  return await repeat(8) / 8

  /** @param {number} seconds */
  async function repeat(seconds) {
    const end = performance.now() + 1000 * seconds
    let done = 0
    await Promise.all(Array.from({ length: inFlight }, async () => {
      for (; performance.now() < end; done++) await work()
    }))
    return done
  }
}

/**
 * @param {string} figure
 * @param {string | number} value
 */
export function print(figure, value) {
  console.log(`${figure.padEnd(48)}  ${value.toLocaleString('en-US', { maximumFractionDigits: 0 })}`)
}
