// Uses the official clients of AG-UI, the AI SDK and OpenAI. Arguments: the address of the application, and the folder of the model's gates.
import * as agUi from './ag-ui.mjs';
import * as aiSdk from './ai-sdk.mjs';
import { check, newId, release, until, url } from './desk.mjs';
import * as openAI from './openai.mjs';

await until(async () => (await fetch(`${url}/v1/agents?name=support`)).text(), /support-1/);
await Promise.all([agUi.checkRules(), aiSdk.checkRules(7), aiSdk.checkRules(6), openAI.checkRules()]);

// The model names its process in the first half of its sentence.
const key = newId();
const readers = [agUi.hold(key), aiSdk.hold(7, key), aiSdk.hold(6, key), ...openAI.hold(key)];
const [[, killed]] = await Promise.all(readers.map(reader => until(reader.text, /^Process (\d+) begins, $/)));
process.kill(Number(killed), 'SIGKILL');
release(key);
await Promise.all(readers.map(reader => check(reader.rule, () => reader.finish(killed))));
process.exit();
