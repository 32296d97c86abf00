import * as version7 from 'ai';
import * as version6 from 'ai6';
import { strict as assert } from 'node:assert';
import { approveAsStaff, check, headers, newId, picture, release, threads, until, url, wholeAnswer } from './desk.mjs';

/** @typedef {import('ai').AbstractChat<any>} Chat */

/**
 * @param {number} version
 * @returns {any}
 */
const libraryOf = version => version === 7 ? version7 : version6;

/**
 * Creates the class behind useChat, with its state in a plain object instead of React.
 * @param {number} version
 * @param {any[]} messages
 * @param {boolean} isDocumented Whether it has the setup of docs/ai/chat.md. Otherwise it has that of the SDK's own guide.
 * @returns {Chat}
 */
function connect(version, id = newId(), messages = [], isDocumented = false) {
  const ai = libraryOf(version);
  const root = `${url}/${version === 7 ? 'chat' : 'chat6'}`;
  const state = {
    status: 'ready',
    messages,
    pushMessage: (/** @type {any} */ message) => state.messages = [...state.messages, structuredClone(message)],
    popMessage: () => state.messages = state.messages.slice(0, -1),
    replaceMessage: (/** @type {number} */ index, /** @type {any} */ message) => state.messages = state.messages.with(index, structuredClone(message)),
    snapshot: structuredClone,
  };
  /** @type {import('ai').PrepareSendMessagesRequest<any>} */
  const onlyNew = ({ id, trigger, messages, messageId }) =>
    ({ body: { id, trigger, messageId, message: messages.find(m => m.id === messageId) ?? messages.at(-1) } });
  const transport = new ai.DefaultChatTransport({
    api: `${root}/ai-sdk`,
    headers,
    prepareSendMessagesRequest: isDocumented ? onlyNew : undefined,
    prepareReconnectToStreamRequest: (/** @type {any} */ { id, requestMetadata }) =>
      ({ api: requestMetadata && `${root}/threads/${id}/exchanges/${requestMetadata.exchange}/stream?format=ai-sdk` }),
  });
  const sendAutomaticallyWhen = isDocumented ? undefined : ai.lastAssistantMessageIsCompleteWithApprovalResponses;
  return new ai.AbstractChat({ id, state, transport, sendAutomaticallyWhen });
}

/**
 * Answers the first open approval in the way of docs/ai/chat.md.
 * @param {Chat} chat
 * @param {boolean} approved
 */
async function respond(chat, approved) {
  const { id } = partsOf(chat, 'dynamic-tool').find(part => part.state === 'approval-requested').approval;
  await chat.addToolApprovalResponse({ id, approved });
  await chat.sendMessage();
}

/**
 * @param {Chat} chat
 * @param {string} type
 * @returns {any[]}
 */
const partsOf = (chat, type) =>
  chat.messages.filter(message => message.role === 'assistant').flatMap(message => message.parts).filter(part => part.type === type);

/** @param {Chat} chat */
const textOf = chat => partsOf(chat, 'text').map(part => part.text).join('|');

/** @param {Chat} chat */
const shapeOf = chat => chat.messages.map(({ id, role, parts }) =>
  [id, role, parts.map((/** @type {any} */ part) => [part.type, part.text, part.state, part.toolCallId, part.input, part.output, part.approval?.id])]);

/** @param {number} version */
export async function checkRules(version) {
  const name = `AI SDK ${version}`;
  const reload = async (/** @type {Chat} */ chat) => connect(version, chat.id, (await threads(`${chat.id}?format=ai-sdk`)).messages);

  /** Answers the open approval, and waits for the state that follows. */
  async function decide(/** @type {Chat} */ chat, /** @type {boolean} */ approved, /** @type {RegExp} */ text) {
    await chat.addToolApprovalResponse({ id: partsOf(chat, 'dynamic-tool').at(-1).approval.id, approved });
    await until(() => `${chat.error ?? textOf(chat)} ${chat.status}`, text);
  }

  await check(`${name}: a thread remembers its messages, and takes pictures`, async () => {
    const chat = connect(version);
    await chat.sendMessage({ text: 'Hello' });
    await chat.sendMessage({ text: 'Look', files: [{ type: 'file', mediaType: 'image/png', url: `data:image/png;base64,${picture}` }] });
    assert.equal(textOf(chat), 'Message 1: Hello|Message 2: Look [image/png, 8 bytes]');
    const file = (await reload(chat)).messages[2].parts[0];
    assert.equal(Buffer.from(await (await fetch(url + file.url, { headers })).arrayBuffer()).toString('base64'), picture);
  });
  await check(`${name}: reasoning and calls are the same in the stream and in the transcript`, async () => {
    const chat = connect(version);
    await chat.sendMessage({ text: 'find 1' });
    await chat.sendMessage({ text: 'cancel 2' });
    assert.deepEqual(partsOf(chat, 'dynamic-tool').map(part => [part.state, part.output]),
      [['output-available', 'find 1 done'], ['approval-requested', undefined]]);
    const reloaded = await reload(chat);
    assert.deepEqual(shapeOf(reloaded), shapeOf(chat));
    await libraryOf(version).validateUIMessages({ messages: reloaded.messages });
    await decide(reloaded, true, /\|One moment\.\|Result: cancel 2 done ready$/);
  });
  await check(`${name}: an approval continues the same message`, async () => {
    const chat = connect(version);
    await chat.sendMessage({ text: 'find+cancel 3' });
    await decide(chat, true, /^One moment\.\|One moment\.\|Result: cancel 3 done ready$/);
    assert.equal(chat.messages.length, 2);
  });
  await check(`${name}: the client sends each approval of a step with several calls by itself`, async () => {
    const chat = connect(version);
    await chat.sendMessage({ text: 'find&cancel&cancel&find 5' });
    assert.deepEqual(shapeOf(await reload(chat)), shapeOf(chat));
    await chat.addToolApprovalResponse({ id: partsOf(chat, 'dynamic-tool')[1].approval.id, approved: false });
    await until(() => `${chat.error ?? partsOf(chat, 'dynamic-tool')[2]?.state} ${chat.status}`, /^approval-requested ready$/);
    await decide(chat, true, /^Result: find 5 done ready$/);
    assert.deepEqual(partsOf(chat, 'dynamic-tool').map(part => part.state), ['output-available', 'output-denied', 'output-available', 'output-available']);
  });
  await check(`${name}: the documented setup approves calls of earlier messages, also during a later answer`, async () => {
    const [chat, key] = [connect(version, newId(), [], true), newId()];
    await chat.sendMessage({ text: 'cancel&find 6' });
    await chat.sendMessage({ text: 'cancel 7' });
    await respond(chat, true);
    assert.equal(textOf(chat), 'Result: find 6 done|One moment.');
    const running = chat.sendMessage({ text: `hold ${key}` });
    await until(() => textOf(chat), /begins, $/);
    const approved = respond(chat, true);
    await until(() => partsOf(chat, 'dynamic-tool')[2].state, /^(?!approval-requested)/);
    release(key);
    await Promise.all([running, approved]);
    assert.equal(chat.error, undefined);
    assert.match(textOf(chat), /^Result: find 6 done\|One moment\.\|Result: cancel 7 done\|Process \d+ begins, and ends\.$/);
  });
  await check(`${name}: the documented setup regenerates a failed answer`, async () => {
    const chat = connect(version, newId(), [], true);
    await chat.sendMessage({ text: 'fail' });
    await chat.regenerate({ messageId: chat.lastMessage.id });
    assert.deepEqual((await threads(chat.id)).exchanges.map((/** @type {any} */ exchange) => exchange.state), ['failed', 'failed']);
  });
  await check(`${name}: the last message can be regenerated and edited, and its call runs once`, async () => {
    for (const isDocumented of [false, true]) {
      const chat = connect(version, newId(), [], isDocumented);
      await chat.sendMessage({ text: 'Hello' });
      await chat.sendMessage({ text: 'Again' });
      await chat.regenerate();
      assert.equal(textOf(chat), 'Message 1: Hello|Message 2: Again');
      await chat.sendMessage({ text: 'find 8', messageId: chat.messages[2].id });
      await chat.regenerate({ messageId: chat.lastMessage.id });
      assert.match(textOf(chat), /^Message 1: Hello\|One moment\.\|Result: \[This call has run before.*find 8 done$/);
      assert.deepEqual(shapeOf(await reload(chat)), shapeOf(chat));
    }
  });
  await check(`${name}: cut-off answers, and failed and undone calls, are the same after a reload`, async () => {
    const chat = connect(version);
    await chat.sendMessage({ text: 'ramble' });
    await chat.sendMessage({ text: `break+book+quit ${newId()}` });
    const reloaded = await reload(chat);
    assert.deepEqual(partsOf(chat, 'dynamic-tool').map(part => part.errorText), ['Error: the function failed.', 'This call was undone.']);
    assert.deepEqual([chat.messages[1].metadata.isCutOff, reloaded.messages[1].metadata.isCutOff], [true, true]);
    assert.deepEqual([shapeOf(reloaded), reloaded.lastMessage.metadata.errorText], [shapeOf(chat), chat.error?.message]);
    await libraryOf(version).validateUIMessages({ messages: reloaded.messages });
  });
  await check(`${name}: a denied call does not run`, async () => {
    const chat = connect(version);
    await chat.sendMessage({ text: 'cancel 4' });
    await decide(chat, false, /Result: .* ready$/s);
    assert.equal(partsOf(chat, 'dynamic-tool')[0].state, 'output-denied');
    assert.doesNotMatch(textOf(chat), /cancel 4 done/);
    const reloaded = await reload(chat);
    assert.equal(partsOf(reloaded, 'dynamic-tool')[0].state, 'output-denied');
    await libraryOf(version).validateUIMessages({ messages: reloaded.messages });
  });
  await check(`${name}: a question is a data part, and its answer a request of its own`, async () => {
    const chat = connect(version);
    await chat.sendMessage({ text: 'ask' });
    const [{ data }] = partsOf(chat, 'data-question');
    const { exchange } = await threads(`${chat.id}/questions/${data.id}`, { answer: 'Teal' });
    await chat.resumeStream({ metadata: { exchange } });
    assert.match(textOf(chat), /^Result: .*Teal/s);
    assert.deepEqual(partsOf(chat, 'data-question'), []);
  });
  await check(`${name}: the chat goes on while the staff decides, and then gets the rest`, async () => {
    const [chat, order] = [connect(version), newId()];
    await chat.sendMessage({ text: `refund ${order}` });
    const { id, metadata } = chat.lastMessage;
    assert.deepEqual([chat.status, metadata.state], ['ready', 'paused']);
    await chat.sendMessage({ text: 'Thanks' });
    const continued = threads(`${chat.id}/exchanges/${id}?wait=true`);
    await approveAsStaff(order);
    await continued;
    await chat.resumeStream({ metadata: { exchange: id } });
    assert.equal(textOf(chat), `One moment.|Result: refund ${order} done|Message 2: Thanks`);
  });
  await check(`${name}: a reloaded page resumes the answer`, async () => {
    const [chat, key] = [connect(version), newId()];
    const first = chat.sendMessage({ text: `hold ${key}` });
    await until(() => textOf(chat), /begins, $/);
    await chat.stop();
    await first;
    const reloaded = await reload(chat);
    const resumed = reloaded.resumeStream();
    await until(() => textOf(reloaded), /begins, $/);
    release(key);
    await resumed;
    await reloaded.resumeStream();
    assert.match(textOf(reloaded), wholeAnswer);
    assert.deepEqual([reloaded.messages.length, reloaded.status], [2, 'ready']);
  });
  await check(`${name}: a stopped answer ends its stream, and can be regenerated`, async () => {
    const [chat, key] = [connect(version), newId()];
    const running = chat.sendMessage({ text: `hold ${key}` });
    await until(() => textOf(chat), /begins, $/);
    await threads(`${chat.id}/exchanges/${chat.lastMessage.id}/stop`, {});
    await running;
    assert.deepEqual([chat.status, chat.lastMessage.metadata.state], ['ready', 'stopped']);
    release(key);
    await chat.regenerate();
    assert.match(textOf(chat), wholeAnswer);
  });
  await check(`${name}: failures and refusals are errors with a message for the page`, async () => {
    const chat = connect(version);
    await chat.sendMessage({ text: 'fail' });
    assert.deepEqual([chat.status, chat.lastMessage.metadata.state], ['error', 'failed']);
    await chat.sendMessage({ text: ' ' });
    assert.equal(chat.error?.message, 'The message is empty. Write something, or attach a file.');
  });
}

/**
 * @param {number} version
 * @param {string} key
 * @returns {import('./desk.mjs').Reader}
 */
export function hold(version, key) {
  const chat = connect(version);
  const running = chat.sendMessage({ text: `hold ${key}` });
  return {
    rule: `AI SDK ${version}: when the node of the agent is killed in mid-sentence, the client shows ${version === 7 ? 'one' : 'a note and the'} whole answer`,
    text: () => textOf(chat),
    async finish(killed) {
      await running;
      const prefix = version === 7 ? '' : `Process ${killed} begins, \n\n[This answer was interrupted, and starts again.]\n\n`;
      const text = partsOf(chat, 'text').map(part => part.text).join('');
      assert.equal(text.slice(0, prefix.length), prefix);
      assert.match(text.slice(prefix.length), wholeAnswer);
      if (version === 7) assert.deepEqual(shapeOf(chat), shapeOf(connect(version, chat.id, (await threads(`${chat.id}?format=ai-sdk`)).messages)));
    },
  };
}
