import { spawn } from 'node:child_process';
import { once } from 'node:events';
import process from 'node:process';
import { lab } from '../support/harness.ts';

/**
 * Starts `kubectl port-forward` on a local port that kubectl picks, returns the response to `GET /`, and stops kubectl.
 * If kubectl exits early, throws an error with its output.
 */
export async function getViaPortForward(...args: string[]): Promise<string> {
  const env = { ...process.env, ...lab.environment() };
  const forward = spawn('kubectl', ['port-forward', ...args], { env, stdio: ['ignore', 'pipe', 'pipe'] });
  try {
    const port = await new Promise<string>((resolve, reject) => {
      let output = '';
      const onOutput = (text: Buffer) => {
        output += text.toString();
        const found = /Forwarding from 127\.0\.0\.1:(\d+)/u.exec(output)?.[1];
        if (found !== undefined) resolve(found);
      };
      forward.stdout.on('data', onOutput);
      forward.stderr.on('data', onOutput);
      forward.on('close', () => reject(new Error(`kubectl port-forward ended: ${output}`)));
    });
    const answer = await fetch(`http://127.0.0.1:${port}/`, { signal: AbortSignal.timeout(30_000) });
    return (await answer.text()).trim();
  } finally {
    if (forward.exitCode === null) {
      forward.kill('SIGTERM');
      await once(forward, 'close');
    }
  }
}
