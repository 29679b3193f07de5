import { spawn } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import process from 'node:process';
import { Readable, Writable } from 'node:stream';
import { z } from 'zod';
import { LabError } from '../../lab/errors.ts';

/** One tab of a headless Chromium. Disposing of it ends the browser and removes its profile. */
export interface Tab extends AsyncDisposable {
  /** Calls a method of the DevTools protocol. Throws if the browser refuses the call, or has ended. */
  call(method: string, params?: object): Promise<unknown>;
}

const answerSchema = z.object({
  id: z.number().optional(),
  result: z.unknown().optional(),
  error: z.object({ message: z.string() }).optional(),
});

/** Starts `CKE_CHROMIUM`, or else `chromium`, with an empty profile. Throws LabError if it does not start. */
export async function openTab(): Promise<Tab> {
  const program = process.env['CKE_CHROMIUM'] || 'chromium';
  const profile = mkdtempSync(join(tmpdir(), 'cke-pictures-'));
  const flags = [
    '--headless',
    '--remote-debugging-pipe',
    '--hide-scrollbars',
    `--user-data-dir=${profile}`,
    // Neither the browser nor the Web UI gets to ask the Internet for news.
    '--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1',
    '--no-proxy-server',
    // Chromium's sandbox does not work for root.
    ...(process.getuid?.() === 0 ? ['--no-sandbox'] : []),
  ];
  const browser = spawn(program, flags, { stdio: ['ignore', 'ignore', 'ignore', 'pipe', 'pipe'] });
  const ended = new Promise<string>((resolve) => {
    browser.on('error', ({ message }) => resolve(message));
    browser.on('close', (code, signal) => resolve(`it ended with ${signal ?? `exit code ${code}`}`));
  });
  const close = async () => {
    browser.kill();
    await ended;
    rmSync(profile, { recursive: true, force: true, maxRetries: 5 });
  };
  try {
    const send = connect(browser.stdio[3], browser.stdio[4], ended);
    const target = await send({ method: 'Target.createTarget', params: { url: 'about:blank' } });
    const { targetId } = z.object({ targetId: z.string() }).parse(target);
    const session = await send({ method: 'Target.attachToTarget', params: { targetId, flatten: true } });
    const { sessionId } = z.object({ sessionId: z.string() }).parse(session);
    return { call: (method, params) => send({ method, params, sessionId }), [Symbol.asyncDispose]: close };
  } catch (error) {
    await close();
    throw new LabError({
      what: `${program} did not start`,
      why: error instanceof Error ? error.message : String(error),
      fix: 'apt-get install chromium, or set CKE_CHROMIUM to the path of Chromium or Chrome',
    });
  }
}

/** Speaks the DevTools protocol over the browser's two pipes, on which each JSON message ends with a zero byte. */
function connect(requests: unknown, answers: unknown, ended: Promise<string>): (request: object) => Promise<unknown> {
  if (!(requests instanceof Writable && answers instanceof Readable)) throw new TypeError('it has no pipes');
  const waiting = new Map<number | undefined, (answer: z.infer<typeof answerSchema>) => void>();
  let unfinished = '';
  answers.setEncoding('utf8').on('data', (text: string) => {
    const messages = (unfinished + text).split('\0');
    unfinished = messages.pop() ?? '';
    for (const answer of messages.map((one) => answerSchema.parse(JSON.parse(one)))) waiting.get(answer.id)?.(answer);
  });
  // A pipe breaks only when the browser ends, and `ended` has the better reason.
  for (const pipe of [requests, answers]) pipe.on('error', () => {});
  return (request) =>
    new Promise((resolve, reject) => {
      const id = waiting.size + 1;
      waiting.set(id, ({ result, error }) =>
        error === undefined ? resolve(result) : reject(new Error(error.message)),
      );
      void ended.then((why) => reject(new Error(why)));
      requests.write(`${JSON.stringify({ id, ...request })}\0`);
    });
}
