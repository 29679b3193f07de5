import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { createServer, type RequestListener } from 'node:http';
import type { AddressInfo, Server } from 'node:net';
import { createServer as createTcpServer } from 'node:net';
import { execPath } from 'node:process';
import { text } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';
import { gzipSync } from 'node:zlib';
import { describe, expect, onTestFinished, test } from 'vitest';
import { download, isTimeout, openResponse, sendRequest, type RequestPhase } from './http.ts';

async function listen(server: Server): Promise<string> {
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void server.close());
  return `127.0.0.1:${(server.address() as AddressInfo).port}`;
}

async function serve(listener: RequestListener): Promise<string> {
  const server = createServer(listener);
  onTestFinished(() => server.closeAllConnections());
  return `http://${await listen(server)}`;
}

const limits = { timeoutMilliseconds: 30_000, maxBytes: 100, tooLong: () => new RangeError('too long') };
const redirecting: RequestListener = ({ url }, response) =>
  url === '/' ? response.writeHead(302, { location: '/moved' }).end() : response.end('moved');

describe.each([
  ['sendRequest', sendRequest],
  ['download', download],
])('%s', (_name, send) => {
  test.each<[string, RequestListener]>([
    ['never answers', () => undefined],
    ['never ends its answer', (_, response) => void response.write('a')],
  ])('times out if the server %s', async (_what, listener) => {
    await expect(send(await serve(listener), { ...limits, timeoutMilliseconds: 300 })).rejects.toSatisfy(isTimeout);
  });

  test('stops reading at the size limit', async () => {
    const url = await serve((_, response) => void response.write('a'.repeat(101)));
    await expect(send(url, limits)).rejects.toBeInstanceOf(RangeError);
  });

  test('reports the code of a failed connection', async () => {
    const url = await serve(({ socket }) => socket.resetAndDestroy());
    await expect(send(url, limits)).rejects.toMatchObject({ code: 'ECONNRESET' });
  });
});

describe('a direct request', () => {
  test('follows no redirect', async () => {
    expect(await sendRequest(await serve(redirecting), limits)).toEqual({ status: 302, text: '' });
  });

  test('delivers the body of a DELETE', async () => {
    const url = await serve((request, response) => void request.pipe(response));
    expect(await sendRequest(url, { ...limits, method: 'DELETE', body: 'Köln' })).toEqual({
      status: 200,
      text: 'Köln',
    });
  });

  test('times out in the phase connecting if the TLS handshake stalls', async () => {
    const host = await listen(createTcpServer((socket) => socket.resume()));
    const phases: RequestPhase[] = [];
    const request = { ...limits, connectTimeoutMilliseconds: 50, onPhase: (phase: RequestPhase) => phases.push(phase) };
    await expect(sendRequest(`https://${host}`, request)).rejects.toMatchObject({ name: 'TimeoutError' });
    expect(phases).toEqual(['connecting']);
  });

  test('with a timeout for the headers, waits for the body but not for the headers', async () => {
    const url = await serve(({ url: path }, response) => {
      if (path === '/slow-body') response.write('a', () => void sleep(1_200).then(() => response.end('b')));
    });
    const request = { signal: new AbortController().signal, headersTimeoutMilliseconds: 1_000 };
    const [body, error] = await Promise.all([
      openResponse(`${url}/slow-body`, request).then(text),
      openResponse(url, request).catch((reason: unknown) => reason),
    ]);
    expect([body, isTimeout(error)]).toEqual(['ab', true]);
  });

  test('does not crash the process if a discarded body breaks off', async () => {
    const stop = new AbortController();
    const response = await openResponse(await serve((_, answer) => void answer.write('a')), { signal: stop.signal });
    const closed = new Promise((resolve) => response.resume().on('close', resolve));
    stop.abort();
    await closed;
    expect(response.complete).toBe(false);
  });
});

describe('a download', () => {
  test('follows a redirect, unless told not to', async () => {
    const url = await serve(redirecting);
    expect((await download(url, limits)).body.toString()).toBe('moved');
    expect(await download(url, { ...limits, redirect: 'manual' })).toMatchObject({ ok: false, status: 302 });
  });

  test('is limited by its decompressed size', async () => {
    const url = await serve((_, response) =>
      response.setHeader('content-encoding', 'gzip').end(gzipSync('a'.repeat(101))),
    );
    await expect(download(url, limits)).rejects.toBeInstanceOf(RangeError);
  });
});

test('only a download uses the proxy in the environment', async () => {
  const url = await serve((_, response) => response.end('direct'));
  const proxy = createServer((_, response) => response.end('proxy')).on('connect', (_, socket) => {
    socket.write('HTTP/1.1 200 OK\r\n\r\n');
    proxy.emit('connection', socket);
  });
  const script = `
    import { download, sendRequest } from '${new URL('http.ts', import.meta.url).href}';
    const limits = { timeoutMilliseconds: 30000, maxBytes: 100 };
    console.log((await sendRequest('${url}', limits)).text, String((await download('${url}', limits)).body));`;
  const env = { NODE_USE_ENV_PROXY: '1', HTTP_PROXY: `http://${await listen(proxy)}` };
  const { stdout } = await promisify(execFile)(execPath, ['--input-type=module', '--eval', script], { env });
  expect(stdout).toBe('direct proxy\n');
});
