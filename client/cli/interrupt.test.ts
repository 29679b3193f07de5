import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { execPath } from 'node:process';
import { expect, test } from 'vitest';

const module = new URL('interrupt.ts', import.meta.url).href;

/** Runs `program` in a child process, and sends the next of `signals` each time the child prints. Returns its exit code and signal. */
async function exitStatusOf(program: string, signals: NodeJS.Signals[]) {
  const script = `import { exitOnSignals, abortOnCtrlC } from '${module}'; exitOnSignals(); ${program}`;
  const argv = ['--input-type=module', '--eval', `${script}; console.log('ready'); setInterval(() => {}, 1000);`];
  const child = spawn(execPath, argv, {
    stdio: ['ignore', 'pipe', 'inherit'],
    timeout: 30_000,
    killSignal: 'SIGKILL',
  });
  const ended = once(child, 'exit');
  for (const signal of signals) {
    await once(child.stdout, 'data');
    child.kill(signal);
  }
  return ended;
}

test.each<[NodeJS.Signals, number]>([
  ['SIGINT', 130],
  ['SIGTERM', 143],
])(
  'the program exits on %s through its own handler, because PID 1 of a container has no default handler',
  async (signal, code) => {
    expect(await exitStatusOf('', [signal])).toEqual([code, null]);
  },
);

test('the first Ctrl-C aborts the AbortSignal, and the second exits the program', async () => {
  const watching = `abortOnCtrlC().addEventListener('abort', () => console.log('detached'))`;
  expect(await exitStatusOf(watching, ['SIGINT', 'SIGINT'])).toEqual([130, null]);
});

test('the program exits after one Ctrl-C, even if the command hangs on an unresponsive server', async () => {
  expect(await exitStatusOf('abortOnCtrlC()', ['SIGINT'])).toEqual([130, null]);
});
