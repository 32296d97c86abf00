import { strict as assert } from 'node:assert';
import OpenAI from 'openai';
import { approveAsStaff, check, headers, newId, picture, release, threads, until, url, wholeAnswer } from './desk.mjs';

const client = new OpenAI({ baseURL: `${url}/chat/openai/v1`, apiKey: 'unused', defaultHeaders: { ...headers, Authorization: null } });
const model = 'support';

/** Keeps the history of a chat, as programs for OpenAI do. */
function createChat() {
  /** @type {any[]} */
  const messages = [];
  return async (/** @type {any} */ content) => {
    messages.push({ role: 'user', content });
    const { choices } = await client.chat.completions.stream({ model, messages }).finalChatCompletion();
    messages.push({ role: 'assistant', content: choices[0].message.content });
    return `${choices[0].message.content}`;
  };
}

/**
 * @param {string} content
 * @param {Record<string, string>} [headers]
 */
const complete = async (content, headers) =>
  `${(await client.chat.completions.create({ model, messages: [{ role: 'user', content }] }, { headers })).choices[0].message.content}`;

/**
 * @param {string} content
 * @param {Record<string, string>} [headers]
 */
function stream(content, headers) {
  const answer = { text: '', stream: client.chat.completions.stream({ model, messages: [{ role: 'user', content }] }, { headers }) };
  answer.stream.on('content', delta => answer.text += delta);
  return answer;
}

export async function checkRules() {
  await check('OpenAI: the agent is the only model', async () => {
    assert.deepEqual((await client.models.list()).data.map(one => one.id), [model]);
    await assert.rejects(client.chat.completions.create({ model: 'suport', messages: [] }), { status: 404, code: 'unknown-agent' });
  });
  await check('OpenAI: chats that begin alike stay apart, and take pictures', async () => {
    const [one, other] = [createChat(), createChat()];
    await one('Hello');
    await one('More');
    assert.equal(await other('Hello'), 'Message 1: Hello');
    const look = [{ type: 'text', text: 'Look' }, { type: 'image_url', image_url: { url: `data:image/png;base64,${picture}` } }];
    assert.equal(await one(look), 'Message 3: Look [image/png, 8 bytes]');
    assert.equal(await other('Bye'), 'Message 2: Bye');
  });
  await check('OpenAI: the agent runs its tools itself, and reports its usage', async () => {
    const request = { model, messages: [/** @type {const} */ ({ role: 'user', content: 'find 1' })] };
    const streamed = client.chat.completions.stream({ ...request, stream_options: { include_usage: true } }).finalChatCompletion();
    for (const { choices: [{ message, finish_reason }], usage } of [await streamed, await client.chat.completions.create(request)])
      assert.deepEqual([message.content, message.tool_calls, finish_reason, usage?.total_tokens],
        ['One moment.\n\nResult: find 1 done', undefined, 'stop', 30]);
  });
  await check('OpenAI: the next message answers an approval or a question', async () => {
    const say = createChat();
    assert.match(await say('cancel 2'), /^One moment\.\n\n.*\n\n\[Answer with yes or no\.\]$/s);
    assert.equal(await say('Yes'), 'Result: cancel 2 done');
    assert.equal(await say('ask'), 'Which colour?');
    assert.match(await say('Teal'), /^Result: .*Teal/s);
  });
  await check('OpenAI: an answer says that it waits for the staff, and the same request gets the rest', async () => {
    const [order, ids] = [newId(), { 'X-Thread-Id': newId(), 'X-Message-Id': newId() }];
    assert.match(await complete(`refund ${order}`, ids), /^One moment\.\n\n\[This answer waits/);
    await approveAsStaff(order);
    await until(() => complete(`refund ${order}`, ids), new RegExp(`^One moment\\.\n\nResult: refund ${order} done$`));
  });
  await check('OpenAI: a repeated request resumes a broken stream', async () => {
    const [key, ids] = [newId(), { 'X-Thread-Id': newId(), 'Idempotency-Key': newId() }];
    const first = stream(`hold ${key}`, ids);
    await until(() => first.text, /begins, $/);
    first.stream.abort();
    await assert.rejects(first.stream.done());
    release(key);
    assert.match(`${await stream(`hold ${key}`, ids).stream.finalContent()}`, wholeAnswer);
    assert.equal((await threads(ids['X-Thread-Id'])).exchanges.length, 1);
  });
  await check('OpenAI: an answer can be cut off, and the last message edited', async () => {
    const first = newId();
    const history = [{ role: 'user', content: first }, { role: 'assistant', content: await complete(first) }];
    const send = async (/** @type {string} */ content) =>
      (await client.chat.completions.create({ model, messages: /** @type {any} */ ([...history, { role: 'user', content }]) })).choices[0];
    assert.equal((await send('ramble')).finish_reason, 'length');
    assert.equal((await send('Shorter')).message.content, 'Message 2: Shorter');
  });
  await check('OpenAI: a failure is an exception, and the client does not repeat its request', async () => {
    const ids = { 'X-Thread-Id': newId() };
    await assert.rejects(complete('fail', ids), { status: 502 });
    assert.equal((await threads(ids['X-Thread-Id'])).exchanges.length, 1);
    await assert.rejects(stream('fail').stream.done(), OpenAI.APIError);
    await assert.rejects(complete(' '), { message: '422 The message is empty. Write something, or attach a file.' });
  });
}

/**
 * @param {string} key
 * @returns {import('./desk.mjs').Reader[]}
 */
export function hold(key) {
  const ids = { 'X-Thread-Id': newId(), 'X-Message-Id': newId() };
  const streamed = stream(`hold ${key}`, ids);
  const whole = complete(`hold ${key}`, ids);
  const rule = 'OpenAI: when the node of the agent is killed in mid-sentence,';
  const text = () => streamed.text;
  return [
    { rule: `${rule} a completion is one whole answer`, text, finish: async () => assert.match(await whole, wholeAnswer) },
    {
      rule: `${rule} a stream has a note and the whole answer`,
      text,
      async finish(killed) {
        assert.equal(await streamed.stream.finalContent(), `Process ${killed} begins, \n\n[This answer was interrupted, and starts again.]\n\n${await whole}`);
      },
    },
  ];
}
