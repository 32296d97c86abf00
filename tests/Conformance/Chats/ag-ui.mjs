import { HttpAgent } from '@ag-ui/client';
import { strict as assert } from 'node:assert';
import { approveAsStaff, check, headers, newId, picture, release, threads, until, url, wholeAnswer } from './desk.mjs';

/** @param {Partial<ConstructorParameters<typeof HttpAgent>[0]>} [options] */
const connect = options => new HttpAgent({ url: `${url}/chat/ag-ui`, headers, threadId: newId(), ...options });

/**
 * @param {HttpAgent} agent
 * @param {string} role
 */
const textsOf = (agent, role = 'assistant') => agent.messages.filter(message => message.role === role).map(message => `${message.content ?? ''}`);

/** @param {HttpAgent} agent */
const reload = async agent => connect({ threadId: agent.threadId, initialMessages: (await threads(`${agent.threadId}?format=ag-ui`)).messages });

/**
 * Returns the events of a run. The client takes a stream without an end for a success, so this checks the end.
 * @param {HttpAgent} agent
 * @param {any} [content] A new message.
 * @param {import('@ag-ui/client').RunAgentParameters} [parameters]
 */
async function run(agent, content, parameters) {
  /** @type {any[]} */
  const events = [];
  if (content) agent.addMessage({ id: newId(), role: 'user', content });
  await agent.runAgent(parameters, { onEvent: ({ event }) => void events.push(event) });
  assert.match(events.at(-1).type, /^RUN_(FINISHED|ERROR)$/);
  return { events, end: events.at(-1) };
}

export async function checkRules() {
  /** @type {unknown[]} */
  const warnings = [];
  console.warn = warning => warnings.push(warning);

  await check('AG-UI: a thread remembers its messages, and takes pictures', async () => {
    const agent = connect();
    await run(agent, 'Hello');
    const { end } = await run(agent, [{ type: 'text', text: 'Look' }, { type: 'image', source: { type: 'data', value: picture, mimeType: 'image/png' } }]);
    assert.deepEqual(textsOf(agent), ['Message 1: Hello', 'Message 2: Look [image/png, 8 bytes]']);
    assert.equal(end.usage[0].totalTokens, 15);

    const reloaded = await reload(agent);
    await run(reloaded);
    assert.deepEqual(textsOf(reloaded), textsOf(agent));
  });
  await check('AG-UI: reasoning and calls are the same in the stream and in the transcript', async () => {
    const agent = connect();
    await run(agent, 'find 1');
    await run(agent, 'find 2');
    assert.deepEqual(agent.messages.slice(0, 5).map(message => message.role), ['user', 'reasoning', 'assistant', 'tool', 'assistant']);
    assert.deepEqual(textsOf(agent, 'tool'), ['find 1 done', 'find 2 done']);
    assert.deepEqual((await reload(agent)).messages, agent.messages);
  });
  await check('AG-UI: an approval is an interrupt, and the next run continues the answer', async () => {
    const agent = connect();
    const [interrupt] = (await run(agent, 'cancel 3')).end.outcome.interrupts;
    assert.equal(interrupt.reason, 'tool_call');
    const { events } = await run(agent, undefined, { resume: [{ interruptId: interrupt.id, status: 'resolved', payload: { approved: true } }] });
    assert.deepEqual(events.filter(event => event.type.startsWith('TOOL_')).map(event => [event.type, event.toolCallId]),
      [['TOOL_CALL_RESULT', interrupt.toolCallId]]);
    assert.deepEqual(textsOf(agent), ['One moment.', 'Result: cancel 3 done']);
  });
  await check('AG-UI: an approval can be given after later messages, and beside other calls', async () => {
    const agent = connect();
    const [{ id: interruptId }] = (await run(agent, 'cancel&find 4')).end.outcome.interrupts;
    await run(agent, 'Why?', { resume: [{ interruptId, status: 'cancelled' }] });
    await run(agent, undefined, { resume: [{ interruptId, status: 'resolved', payload: { approved: true } }] });
    assert.deepEqual(textsOf(agent, 'tool'), ['cancel 4 done', 'find 4 done']);
    assert.equal(textsOf(agent).at(-1), 'Result: find 4 done');
  });
  await check('AG-UI: a snapshot keeps the pictures of earlier messages, as links', async () => {
    const agent = connect();
    await run(agent, [{ type: 'image', source: { type: 'data', value: Buffer.alloc(3000).toString('base64'), mimeType: 'image/png' } }]);
    await run(agent, 'draw');
    const [{ source }] = /** @type {any} */ (agent.messages[0].content);
    assert.equal((await (await fetch(url + source.value, { headers })).arrayBuffer()).byteLength, 3000);
  });
  await check('AG-UI: a question takes a text', async () => {
    const agent = connect();
    const [interrupt] = (await run(agent, 'ask')).end.outcome.interrupts;
    assert.deepEqual([interrupt.reason, interrupt.message], ['input_required', 'Which colour?']);
    await run(agent, undefined, { resume: [{ interruptId: interrupt.id, status: 'resolved', payload: { answer: 'Teal' } }] });
    assert.match(textsOf(agent).join(), /Result: .*Teal/s);
  });
  await check('AG-UI: the chat goes on while the staff decides, and then gets the rest', async () => {
    const [agent, order] = [connect(), newId()];
    const { result } = (await run(agent, `refund ${order}`)).end;
    assert.equal(result.state, 'paused');
    await run(agent, 'Thanks');
    const continued = threads(`${agent.threadId}/exchanges/${result.id}?wait=true`);
    await approveAsStaff(order);
    assert.notEqual((await continued).state, 'paused');
    await run(agent, undefined, { forwardedProps: { exchange: result.id } });
    assert.deepEqual(textsOf(agent), ['One moment.', 'Message 2: Thanks', `Result: refund ${order} done`]);
  });
  await check('AG-UI: a run without a new message resumes a broken stream', async () => {
    const [agent, key] = [connect(), newId()];
    const first = run(agent, `hold ${key}`).catch(() => {});
    await until(() => textsOf(agent).join(), /begins, $/);
    agent.abortRun();
    await first;
    const again = connect({ threadId: agent.threadId, initialMessages: agent.messages });
    const resumed = run(again);
    release(key);
    await resumed;
    assert.match(textsOf(again).join(), wholeAnswer);
    assert.match(textsOf(again, 'reasoning').join(), /^Process \d+ thinks\.$/);
  });
  await check('AG-UI: a stopped answer is cancelled', async () => {
    const agent = connect();
    const running = run(agent, `hold ${newId()}`);
    await until(() => textsOf(agent).join(), /begins, $/);
    await threads(`${agent.threadId}/exchanges/${(await threads(agent.threadId)).exchanges[0].id}/stop`, {});
    assert.equal((await running).end.outcome.type, 'cancelled');
  });
  await check('AG-UI: a file of the agent is in the metadata of its message', async () => {
    const agent = connect();
    await run(agent, 'draw');
    assert.equal(agent.messages[1].metadata?.files[0].name, 'drawing.svg');
  });
  await check('AG-UI: a failure ends the run with an error', async () => {
    assert.equal((await run(connect(), 'fail')).end.type, 'RUN_ERROR');
  });
  await check('AG-UI: failed and undone calls have an error, and the next run tries again', async () => {
    const agent = connect();
    await run(agent, `break+book+quit ${newId()}`);
    const errors = agent.messages.flatMap(message => message.role === 'tool' ? [message.error] : []);
    assert.deepEqual(errors, ['Error: the function failed.', 'This call was undone.']);
    assert.deepEqual((await reload(agent)).messages, agent.messages);
    assert.equal((await run(agent)).end.result.state, 'completed');
    assert.deepEqual(textsOf(await reload(agent)), textsOf(agent));
  });
  await check('AG-UI: the last message can be regenerated and edited, also while its approval is open', async () => {
    const agent = connect();
    const first = (await run(agent, 'ramble')).end.result;
    const [message] = agent.messages;
    agent.setMessages([message]);
    assert.deepEqual([first.isCutOff, (await run(agent)).end.result.id === first.id], [true, false]);
    agent.setMessages([{ id: message.id, role: 'user', content: 'cancel 5' }]);
    const [{ id: interruptId }] = (await run(agent)).end.outcome.interrupts;
    agent.setMessages([{ id: message.id, role: 'user', content: 'Hello' }]);
    await run(agent, undefined, { resume: [{ interruptId, status: 'cancelled' }] });
    assert.deepEqual([textsOf(agent), (await reload(agent)).messages], [['Message 1: Hello'], agent.messages]);
  });
  await check('AG-UI: a refusal has a message for the page', async () => {
    console.error = () => {};
    await assert.rejects(run(connect(), ' '),
      { status: 422, payload: { code: 'invalid-message', message: 'The message is empty. Write something, or attach a file.' } });
  });
  await check('AG-UI: the client has no warning about any event', async () => assert.deepEqual(warnings, []));
}

/**
 * @param {string} key
 * @returns {import('./desk.mjs').Reader}
 */
export function hold(key) {
  const agent = connect();
  const running = run(agent, 'Hello').then(() => run(agent, `hold ${key}`));
  const text = () => textsOf(agent).slice(1).join();
  return {
    rule: 'AG-UI: when the node of the agent is killed in mid-sentence, the client shows one whole answer',
    text,
    async finish(killed) {
      assert.equal((await running).end.result.state, 'completed');
      assert.match(text(), wholeAnswer);
      assert.doesNotMatch(JSON.stringify(agent.messages), new RegExp(`Process ${killed} `));
      assert.deepEqual((await reload(agent)).messages, agent.messages);
    },
  };
}
