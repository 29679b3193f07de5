import { request } from 'node:https';
import { argv, stdin, stdout } from 'node:process';
import { text } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import type { ClientCredentials } from '../../activities/access/own-credentials.ts';
import { fromJson } from '../scenarios/support/json.ts';
import type { RiversRequest } from './rivers-clients.ts';

/**
 * A standalone program that runs in a node's network namespace. It repeatedly changes a ConfigMap through rivers and reads it back.
 * Like a real client, it retries a request if the connection breaks. It prints one line of JSON per request. The credentials come
 * from standard input, and the argument is the ConfigMap's name.
 */
const [name = ''] = argv.slice(2);
const { ca, certificate: cert, privateKey: key } = fromJson<ClientCredentials>(await text(stdin));

const maxAttempts = 5;
const pauseMilliseconds = 50;
const path = '/api/v1/namespaces/default/configmaps';

interface Call {
  method: 'GET' | 'POST' | 'PATCH';
  path: string;
  body?: unknown;
}

interface Answer {
  status: number;
  text: string;
}

function call({ method, path: requestPath, body }: Call): Promise<Answer> {
  return new Promise((resolve, reject) => {
    const type = method === 'PATCH' ? 'application/merge-patch+json' : 'application/json';
    const headers = { 'content-type': type };
    const options = {
      host: '127.0.0.1',
      port: 16443,
      path: requestPath,
      method,
      ca,
      cert,
      key,
      headers,
      timeout: 3_000,
    };
    const outgoing = request({ ...options, servername: 'kubernetes', agent: false }, (response) => {
      text(response).then((responseText) => resolve({ status: response.statusCode ?? 0, text: responseText }), reject);
    });
    outgoing.on('timeout', () => outgoing.destroy(new Error('no answer within 3 s')));
    outgoing.on('error', reject);
    outgoing.end(body === undefined ? undefined : JSON.stringify(body));
  });
}

/** Sends a request until `isExpected` accepts the answer, at most `maxAttempts` times, and prints the outcome. */
async function sendWithRetries(
  kind: RiversRequest['kind'],
  apiCall: Call,
  isExpected: (answer: Answer) => boolean,
): Promise<void> {
  const at = Date.now();
  const failures: string[] = [];
  for (let attempt = 1; attempt <= maxAttempts; attempt += 1) {
    const failure = await call(apiCall).then(
      (answer) => (isExpected(answer) ? undefined : `${answer.status} ${answer.text.slice(0, 200)}`),
      (error: unknown) => String(error),
    );
    if (failure === undefined) break;
    failures.push(failure);
    await sleep(200);
  }
  const outcome = failures.length === maxAttempts ? 'failed' : 'ok';
  const line: RiversRequest = { kind, at, milliseconds: Date.now() - at, outcome, failures };
  stdout.write(`${JSON.stringify(line)}\n`);
}

const body = { metadata: { name }, data: { value: '0' } };
await sendWithRetries('write', { method: 'POST', path, body }, ({ status }) => status === 201 || status === 409);
for (let count = 1; ; count += 1) {
  const value = String(count);
  const objectPath = `${path}/${name}`;
  await sendWithRetries(
    'write',
    { method: 'PATCH', path: objectPath, body: { data: { value } } },
    ({ status }) => status === 200,
  );
  await sendWithRetries(
    'read',
    { method: 'GET', path: objectPath },
    (answer) => answer.status === 200 && holdsValue(answer.text, value),
  );
  await sleep(pauseMilliseconds);
}

/** Whether the ConfigMap holds the last acknowledged value. Any other value is an error, because only this client writes the ConfigMap. */
function holdsValue(responseText: string, value: string): boolean {
  return fromJson<{ data?: { value?: string } }>(responseText).data?.value === value;
}
