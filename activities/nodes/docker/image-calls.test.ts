import { expect, test } from 'vitest';
import { pullFailed } from './image-calls.ts';

const target = { cluster: 'demo', name: 'cp-1', address: '10.0.0.11', port: 22, user: 'cke' };
const loginFix = 'declare its login';

/** Pairs of a registry and its error for a refused pull, as Docker's log or a terminal shows it. */
const refusals: [string, string][] = [
  ['registry:2 with htpasswd', 'Head "https://10.0.0.1:5443/v2/echo/manifests/1": no basic auth credentials'],
  ['registry:2 with a wrong password', 'unauthorized: authentication required'],
  ['ghcr.io', 'Head "https://ghcr.io/v2/acme/api/manifests/1": unauthorized'],
  ['ghcr.io with an expired token', 'Head "https://ghcr.io/v2/acme/api/manifests/1": denied: denied'],
  ['a registry that answers HTTP 403 without a message', 'denied'],
  ['quay.io', 'unauthorized: access to the requested resource is not authorized'],
  ['Harbor', 'unauthorized: unauthorized to access repository: acme/api, action: pull'],
  ['ECR with an old token', 'denied: Your authorization token has expired. Reauthenticate and try again.'],
  ['GitLab', 'Head "https://registry.gitlab.com/v2/acme/api/manifests/1": denied: access forbidden'],
  [
    'ghcr.io, with Docker using the containerd image store',
    'failed to resolve reference "ghcr.io/acme/api:1": unexpected status from HEAD request to https://ghcr.io/v2/acme/api/manifests/1: 403 Forbidden',
  ],
];

test.each(refusals)('when a pull is refused by %s, the error suggests declaring a registry login', (_registry, got) => {
  const { complaint } = pullFailed(target, { image: 'ghcr.io/acme/api:1', got, cure: loginFix });
  expect(complaint).toMatchObject({ code: 'RegistryRefused', got, fix: loginFix, remedy: 'never' });
});

test.each([
  "pull access denied for acme/api, repository does not exist or may require 'docker login': denied: requested access to the resource is denied",
  "pull access denied for acme/api, repository does not exist or may require 'docker login'",
  'pull access denied, repository does not exist or may require authorization: server message: insufficient_scope: authorization failed',
  'denied: requested access to the resource is denied',
])(
  'Docker Hub does not say whether an image is private or missing, so the suggested fix covers both cases: %s',
  (got) => {
    const { complaint } = pullFailed(target, { image: 'acme/api:1', got, cure: loginFix });
    expect(complaint).toMatchObject({
      code: 'RegistryRefused',
      fix: 'if acme/api:1 is the right name, declare its login',
    });
  },
);

test('a rate limit on anonymous pulls is retried, and the fix suggests a login', () => {
  const got = 'toomanyrequests: You have reached your unauthenticated pull rate limit.';
  const { complaint } = pullFailed(target, { image: 'acme/api:1', got, cure: loginFix });
  expect(complaint).toMatchObject({ code: 'ImageMissing', remedy: 'retry', fix: expect.stringContaining(loginFix) });
});

test.each([
  'manifest for registry.k8s.io/kube-proxy:v9 not found: manifest unknown: manifest unknown',
  'failed to register layer: open /var/lib/docker/overlay2/x: permission denied',
  'Get "https://registry.k8s.io/v2/": dial tcp 192.0.2.1:443: connect: connection refused',
  'failed to resolve reference "docker.io/library/nginx:9": docker.io/library/nginx:9: not found',
])('the fix does not suggest a login for: %s', (got) => {
  const { complaint } = pullFailed(target, { image: 'nginx:9', got, cure: loginFix });
  expect(complaint).toMatchObject({ code: 'ImageMissing', remedy: 'retry' });
  expect(complaint.fix).not.toContain(loginFix);
});
