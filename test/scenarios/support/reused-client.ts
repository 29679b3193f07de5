import { fork } from 'node:child_process';
import type { ChildProcess } from 'node:child_process';
import { join } from 'node:path';
import type { RunResult } from '../../../lab/command.ts';

export interface ClientCall {
  readonly args: readonly string[];
  readonly env: Readonly<Record<string, string>>;
}

const idle = new Set<ChildProcess>();

/**
 * Runs a cke-client command in a reused process. The e2e tests run hundreds of commands, and loading the client's libraries takes a
 * second each time. Each command still parses its arguments, reads the settings and opens its own connections.
 */
export async function inReusedClient(call: ClientCall): Promise<RunResult> {
  const [client = startClient()] = idle;
  idle.delete(client);
  const { promise, resolve, reject } = Promise.withResolvers<RunResult>();
  const exited = (code: number | null) => reject(new Error(`cke-client ${call.args.join(' ')} exited with ${code}`));
  client.once('message', resolve).once('exit', exited).send(call);
  const result = await promise;
  idle.add(client.off('exit', exited));
  return result;
}

function startClient(): ChildProcess {
  const client = fork(join(import.meta.dirname, 'reused-client-main.ts'), {
    execArgv: [],
    stdio: ['ignore', 'ignore', 'inherit', 'ipc'],
  });
  return client.once('exit', () => idle.delete(client));
}
