import { request } from 'node:https';
import { argv, stdout } from 'node:process';
import { setTimeout as sleep } from 'node:timers/promises';

/**
 * A standalone program that runs in a node's network namespace. It requests the URL repeatedly and prints the time of each response (ms
 * since 1970).
 */
const [url = ''] = argv.slice(2);

function isServerResponding(): Promise<boolean> {
  return new Promise((resolve) => {
    // No credentials are needed: any response with a status below 500 counts.
    const req = request(url, { rejectUnauthorized: false, agent: false, timeout: 1_000 }, (response) => {
      response.resume().on('end', () => resolve((response.statusCode ?? 500) < 500));
      response.on('error', () => resolve(false));
    });
    req.on('timeout', () => req.destroy());
    req.on('error', () => resolve(false));
    req.end();
  });
}

for (;;) {
  if (await isServerResponding()) stdout.write(`${Date.now()}\n`);
  await sleep(100);
}
