// What the checks of all clients share. The scripts of the model are in DeskModel.cs.
import { strict as assert } from 'node:assert';
import { randomUUID } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';

export const url = process.argv[2];
export const headers = { 'X-User': 'ada' };
export const picture = 'iVBORw0KGgo=';
export const wholeAnswer = /^Process \d+ begins, and ends\.$/;
const timeout = 120_000;

/** @returns {string} */
export const newId = () => randomUUID();

/**
 * Lets the answer to "hold KEY" go on.
 * @param {string} key
 */
export const release = key => writeFileSync(join(process.argv[3], key), '');

/** @param {string} order */
export async function approveAsStaff(order) {
  assert.equal((await fetch(`${url}/staff/${order}`, { method: 'POST' })).status, 200);
}

/**
 * Calls a route below /chat/threads.
 * @param {string} path
 * @param {object} [body] Makes the request a POST.
 * @returns {Promise<any>}
 */
export async function threads(path, body) {
  const post = body && { method: 'POST', body: JSON.stringify(body) };
  const answer = await fetch(`${url}/chat/threads/${path}`, { headers: { ...headers, 'Content-Type': 'application/json' }, ...post });
  const text = await answer.text();
  assert.ok(answer.ok, `${path}: ${answer.status} ${text}`);
  return text && JSON.parse(text);
}

/**
 * Reads a value until it matches.
 * @param {() => string | Promise<string>} read
 * @param {RegExp} pattern
 */
export async function until(read, pattern) {
  for (const end = Date.now() + timeout; Date.now() < end; await setTimeout(20)) {
    const match = (await read()).match(pattern);
    if (match) return match;
  }
  throw new Error(`Waited for ${pattern}. The last value was: ${await read()}`);
}

/**
 * @param {string} rule
 * @param {() => Promise<unknown>} act
 */
export async function check(rule, act) {
  const late = setTimeout(timeout + 5000, undefined, { ref: false }).then(() => assert.fail('The time is over.'));
  try {
    await Promise.race([act(), late]);
    console.log(`passed  ${rule}`);
  } catch (broken) {
    console.log(`FAILED  ${rule}: ${String(broken instanceof Error ? broken.stack : broken).replace(/\s+/g, ' ').slice(0, 900)}`);
  }
}

/**
 * A client that is in the middle of an answer.
 * @typedef {object} Reader
 * @property {string} rule
 * @property {() => string} text What the client shows now.
 * @property {(killed: string) => Promise<void>} finish Checks the rest of the answer, after the process with this id was killed.
 */
