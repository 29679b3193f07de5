import { createServer } from 'node:http';
import type { ServerResponse } from 'node:http';
import { argv } from 'node:process';
import { Readable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { tryRun } from '../command.ts';
import { mirror } from '../roots.ts';

/** `packages-server.ts ADDRESS PORT`: an apt proxy for nodes without internet access. It forwards to this machine's Debian mirrors. */
const [, , address, port] = argv;

/** URLs of the two Debian archives, by name. Read once, so that a node that boots later uses the same archives. */
const archives = {
  debian: `${mirror}/debian`,
  'debian-security': `${mirror}/debian-security`,
  ...(await hostAptArchives()),
};

async function hostAptArchives(): Promise<Record<string, string>> {
  const format = '$(LABEL) $(REPO_URI)';
  const { stdout } = await tryRun('apt-get', ['indextargets', '--format', format, 'Created-By: Packages']);
  const pairs = [...stdout.matchAll(/^(Debian|Debian-Security) (https?:\S+?)\/?$/gm)];
  return Object.fromEntries(pairs.map(([, label = '', uri = '']) => [label.toLowerCase(), uri]));
}

/** Serves a path, as a mirror does, or a URL of Debian's own mirror, as a proxy does. */
async function serve(path: string, response: ServerResponse): Promise<void> {
  const [, archive, rest] =
    /^\/(debian|debian-security)(\/[^?]*)$/.exec(path.replace(/^http:\/\/deb\.debian\.org/, '')) ?? [];
  if (archive === undefined || rest === undefined) return void response.writeHead(404).end();
  const upstream = await fetch(`${archives[archive as keyof typeof archives]}${rest}`);
  const length = upstream.headers.get('content-length');
  response.writeHead(upstream.status, length === null ? {} : { 'content-length': length });
  if (upstream.body === null) response.end();
  else await pipeline(Readable.fromWeb(upstream.body), response);
}

createServer(({ url = '/' }, response) => {
  serve(url, response).catch((error: unknown) => {
    console.error(`${url}: ${String(error)}`);
    if (response.headersSent) response.destroy();
    else response.writeHead(502).end();
  });
}).listen(Number(port), address);
