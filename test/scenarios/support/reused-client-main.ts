import '../../../activities/manager/compile-cache.ts';
import process from 'node:process';
import type { RunResult } from '../../../lab/command.ts';
import type { ClientCall } from './reused-client.ts';

// The child process that `inReusedClient` starts. It runs one cke-client command per IPC message, and exits when its parent does.

async function run({ args, env }: ClientCall): Promise<RunResult> {
  const { runCommand } = await import('../../../client/run-command.ts');
  const output = { stdout: '', stderr: '' };
  for (const stream of ['stdout', 'stderr'] as const)
    process[stream].write = (text) => {
      output[stream] += String(text);
      return true;
    };
  Object.assign(process.env, env);
  process.exitCode = 0;
  process.removeAllListeners('SIGINT');
  await runCommand(args);
  return { code: process.exitCode, ...output };
}

process.noDeprecation = true;
process.on('message', (call: ClientCall) => void run(call).then((result) => process.send?.(result)));
process.on('disconnect', () => process.exit());
