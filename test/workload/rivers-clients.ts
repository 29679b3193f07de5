import { spawn } from 'node:child_process';
import { join } from 'node:path';
import { execPath } from 'node:process';
import type { ClientCredentials } from '../../activities/access/own-credentials.ts';
import type { LabNode } from '../../lab/node/controls.ts';
import { fromJson } from '../scenarios/support/json.ts';

/** One request by a client that retries if its connection breaks. */
export interface RiversRequest {
  readonly kind: 'write' | 'read';
  /** When the request began, in milliseconds since 1970. */
  readonly at: number;
  /** Duration of the request, including all attempts. */
  readonly milliseconds: number;
  /** `failed` means that no attempt got the expected answer. */
  readonly outcome: 'ok' | 'failed';
  /** The error of each failed attempt. */
  readonly failures: readonly string[];
}

export interface RiversClients {
  /** Kills the clients and returns all their requests. */
  stop(): RiversRequest[];
}

/** Starts one client on each of `nodes`. Each client writes and reads through its node's rivers, the local TCP proxy. */
export function startRiversClients(nodes: readonly LabNode[], credentials: ClientCredentials): RiversClients {
  const program = join(import.meta.dirname, 'rivers-client.ts');
  const lines: string[] = [];
  const clients = nodes.map((node) => {
    const argv = ['--target', String(node.pid()), '--net', '--', execPath, program, `rivers-${node.name}`];
    const child = spawn('nsenter', argv, { stdio: ['pipe', 'pipe', 'inherit'] });
    child.stdin.end(JSON.stringify(credentials));
    const chunks: string[] = [];
    child.stdout.setEncoding('utf8').on('data', (chunk: string) => void chunks.push(chunk));
    return { child, chunks };
  });
  return {
    stop() {
      for (const { child, chunks } of clients) {
        child.kill('SIGKILL');
        lines.push(...chunks.join('').split('\n').slice(0, -1));
      }
      return lines.map((line) => fromJson<RiversRequest>(line));
    },
  };
}
