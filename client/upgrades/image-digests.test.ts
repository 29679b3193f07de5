import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { afterAll, beforeAll, expect, onTestFinished, test, vi } from 'vitest';
import { withDigests } from './image-digests.ts';

const manifest = '{"schemaVersion": 2, "manifests": []}';
const digest = `sha256:${createHash('sha256').update(manifest).digest('hex')}`;

/** A fake registry: `open/…` needs no authentication, `public/…` needs an anonymous token, and everything else needs a login. */
function serveRegistry(request: IncomingMessage, response: ServerResponse): void {
  const { pathname, searchParams } = new URL(request.url ?? '', registry());
  const respond = (status: number, text = '', headers = {}) => response.writeHead(status, headers).end(text);
  if (pathname === '/token')
    return void respond(200, JSON.stringify({ token: `${searchParams.get('service')} ${searchParams.get('scope')}` }));
  const [, project = '', name = ''] = /^\/v2\/(\w+)\/(\w+)\/manifests\/1\.0$/u.exec(pathname) ?? [];
  if (!request.headers.accept?.includes('image.index') || name !== 'one') return void respond(404);
  const scope = `repository:${project}/one:pull`;
  if (project === 'open' || (project === 'public' && request.headers.authorization === `Bearer mock ${scope}`))
    return void respond(200, manifest);
  const challenge =
    project === 'public' ? `Bearer realm="${registry()}/token",service="mock",scope="${scope}"` : 'Basic';
  respond(401, '', { 'www-authenticate': challenge });
}

const server = createServer(serveRegistry);
const host = () => `127.0.0.1:${(server.address() as AddressInfo).port}`;
const registry = () => `http://${host()}`;

beforeAll(async () => {
  await once(server.listen(0, '127.0.0.1'), 'listening');
});
afterAll(() => void server.close());

test('a tag is resolved to its digest in the registry, and an image that is already pinned is unchanged', async () => {
  const pinned = `registry.invalid/two:1.0@sha256:${'0'.repeat(64)}`;
  expect(
    await withDigests({ etcd: `${host()}/open/one:1.0`, rivers: `${host()}/public/one:1.0`, kubelet: pinned }),
  ).toEqual({
    etcd: `${host()}/open/one:1.0@${digest}`,
    rivers: `${host()}/public/one:1.0@${digest}`,
    kubelet: pinned,
  });
});

test.each([
  ['that the registry does not have', 'open/two:1.0', 'HTTP status 404'],
  ['that requires a login', 'closed/one:1.0', 'the registry requires a login'],
])('for an image %s, both the error and its suggested fix name the image', async (_, path, got) => {
  const image = `${host()}/${path}`;
  await expect(withDigests({ etcd: image })).rejects.toMatchObject({
    complaint: {
      code: 'ImageMissing',
      message: expect.stringContaining(image),
      got,
      fix: expect.stringContaining(image),
    },
  });
});

test.each([
  ['localhost', 'http'],
  ['localhost:5000', 'http'],
  ['127.0.0.2:5000', 'http'],
  ['localhost-mirror.example.com', 'https'],
  ['localhost.example.com', 'https'],
  ['127.example.com', 'https'],
  ['127.0.0.1.example.com', 'https'],
])('the registry %s is queried over %s', async (name, scheme) => {
  const stubbedFetch = vi.spyOn(globalThis, 'fetch').mockResolvedValue(new Response(manifest));
  onTestFinished(() => stubbedFetch.mockRestore());
  await withDigests({ etcd: `${name}/one:1.0` });
  expect(stubbedFetch.mock.calls.map(([url]) => url)).toEqual([`${scheme}://${name}/v2/one/manifests/1.0`]);
});
