// Uses the official client with each of its bindings.
import { Role, TaskState } from '@a2a-js/sdk';
import { ClientFactory, ClientFactoryOptions } from '@a2a-js/sdk/client';
import { strict as assert } from 'node:assert';
import { randomUUID } from 'node:crypto';
import { on, once } from 'node:events';
import { createServer } from 'node:http';

for (const binding of ['JSONRPC', 'HTTP+JSON']) {
  const factory = new ClientFactory(ClientFactoryOptions.createFrom(ClientFactoryOptions.default, { preferredTransports: [binding] }));
  const client = await factory.createFromUrl(process.argv[2]);

  await check('a message is answered with a task and its result', async () => {
    const task = await client.sendMessage(say('Ada', 'greet'));
    assert.equal(task.status.state, TaskState.TASK_STATE_COMPLETED);
    assert.equal(task.artifacts[0].parts[0].content.value, 'Hello, Ada!');
    assert.equal(task.history[0].parts[0].content.value.name, 'Ada');
  });
  await check('a stream begins with the task, and ends when that has ended', async () => {
    const updates = await read(client.sendMessageStream(say('Ada', 'greet')));
    assert.equal(updates[0].$case, 'task');
    assert.equal(updates.at(-1).value.status.state, TaskState.TASK_STATE_COMPLETED);
  });
  await check('who does not want to wait gets, watches and cancels the task', async () => {
    const { id } = await begin();
    assert.equal((await client.getTask({ id })).id, id);
    const stream = client.resubscribeTask({ id });
    assert.equal((await stream.next()).value.payload.$case, 'task');
    const updates = read(stream);
    assert.equal((await client.cancelTask({ id })).status.state, TaskState.TASK_STATE_CANCELED);
    assert.equal((await updates).at(-1).value.status.state, TaskState.TASK_STATE_CANCELED);
  });
  await check('the tasks of a context are listed, page by page', async () => {
    const { id, contextId } = await client.sendMessage(say('Ada', 'greet'));
    await client.sendMessage(say('Bob', undefined, { contextId }));
    const first = await client.listTasks({ contextId, status: TaskState.TASK_STATE_UNSPECIFIED, pageSize: 1 });
    assert.equal(first.totalSize, 2);
    const second = await client.listTasks({ contextId, status: TaskState.TASK_STATE_COMPLETED, pageToken: first.nextPageToken });
    assert.deepEqual(second.tasks.map(task => task.id), [id]);
    assert.equal(second.nextPageToken, '');
  });
  await check('what an agent asks is answered by a message to its task', async () => {
    const updates = await read(client.sendMessageStream(say('', 'ask')));
    const { taskId, status } = updates.at(-1).value;
    assert.equal(status.state, TaskState.TASK_STATE_INPUT_REQUIRED);
    assert.equal((await client.sendMessage(say('yes', undefined, { taskId }))).artifacts[0].parts[0].content.value, true);
  });
  await check('errors are those of the protocol', async () => {
    const { id } = await client.sendMessage(say('Ada', 'greet'));
    await assert.rejects(client.getTask({ id: 'nobody' }), /TaskNotFound/);
    await assert.rejects(client.cancelTask({ id }), /TaskNotCancelable/);
    await assert.rejects(read(client.resubscribeTask({ id })), /UnsupportedOperation/);
    await assert.rejects(client.sendMessage(say('More', undefined, { taskId: id })), /UnsupportedOperation/);
    await assert.rejects(client.sendMessage(say('Ada', 'eat')), /(RequestMalformed|A2AError).*eat/);
  });
  await check('a client is called when something happens, with its token', async () => {
    const server = createServer().listen(0, '127.0.0.1');
    const calls = on(server, 'request');
    await once(server, 'listening');
    try {
      const { id } = await begin();
      const url = `http://127.0.0.1:${server.address().port}/`;
      assert.equal((await client.createTaskPushNotificationConfig({ taskId: id, id: 'mine', url, token: 'secret' })).url, url);
      assert.equal((await client.getTaskPushNotificationConfig({ taskId: id, id: 'mine' })).token, 'secret');
      assert.equal((await client.listTaskPushNotificationConfig({ taskId: id })).configs.length, 1);
      await client.cancelTask({ id });
      for await (const [request, response] of calls) {
        assert.equal(request.headers['x-a2a-notification-token'], 'secret');
        const update = JSON.parse((await request.toArray()).join(''));
        response.end();
        if ((update.task ?? update.statusUpdate)?.status.state === 'TASK_STATE_CANCELED') break;
      }

      await client.deleteTaskPushNotificationConfig({ taskId: id, id: 'mine' });
    } finally {
      server.close();
      server.closeAllConnections();
    }
  });

  function begin() {
    const request = say('3600', 'sleep');
    request.configuration = { acceptedOutputModes: [], returnImmediately: true };
    return client.sendMessage(request);
  }

  async function check(rule, act) {
    try {
      await act();
      console.log(`passed  A2A: client over ${binding}: ${rule}`);
    } catch (broken) {
      console.log(`FAILED  A2A: client over ${binding}: ${rule}: ${String(broken).split('\n')[0]}`);
    }
  }
}

function say(text, skillId, more) {
  const parts = [{ content: { $case: 'text', value: text }, filename: '', mediaType: '' }];
  return { message: { messageId: randomUUID(), role: Role.ROLE_USER, parts, metadata: skillId && { skillId }, ...more } };
}

async function read(updates) {
  const all = [];
  for await (const update of updates) all.push(update.payload);
  return all;
}
