import { expect, test } from 'vitest';
import { failureOf, mayTryNextServer, vaultError } from './failures.ts';
import { TransportFailure } from './transport.ts';

const secretRequest = { address: 'https://vault.example:8200', path: 'cke/demo/secrets/data/ssh' };
const issueRequest = { ...secretRequest, path: 'cke/demo/ca-kubernetes/issue/kubelet-cp-1' };

function httpError(statusCode: number, ...errors: unknown[]) {
  return Object.assign(new Error('hvs.secret'), { response: { statusCode, body: { errors } } });
}

test.each([
  ['sealed', httpError(503, 'Vault is sealed'), 'VaultSealed', 'retry', /sealed/],
  ['no active node', httpError(503, 'local node not active'), 'VaultFailed', 'retry', /refused/],
  ['a token that is not valid', httpError(403, 'permission denied'), 'VaultDenied', 'never', /denied access to cke/],
  ['a bad request', httpError(400, 'hvs.secret is bad'), 'VaultFailed', 'never', /refused cke/],
  ['too many requests', httpError(429), 'VaultFailed', 'retry', /refused/],
  ['a redirect', httpError(307), 'VaultFailed', 'retry', /redirects to another address/],
  ['connection refused', new TransportFailure('connecting', 'ECONNREFUSED'), 'VaultUnreachable', 'retry', /reached/],
  [
    'an unknown CA',
    new TransportFailure('connecting', 'SELF_SIGNED_CERT_IN_CHAIN'),
    'VaultUnreachable',
    'never',
    /reached/,
  ],
  ['an error of another kind', new TypeError('hvs.secret'), 'VaultUnreachable', 'retry', /reached/],
])('%s: the error has the right code, and says whether a retry helps', (_, rejection, code, remedy, message) => {
  const { complaint } = vaultError(failureOf(rejection), secretRequest);
  expect(complaint).toMatchObject({ code, remedy });
  expect(complaint.message).toMatch(message);
  expect(JSON.stringify(complaint)).not.toContain('hvs.secret');
});

test('when a PKI role refuses a request, Vault’s error message is reported on one printable line', () => {
  const failure = failureOf(httpError(400, 'common name x\nnot allowed by this role'));
  expect(vaultError(failure, issueRequest).complaint.got).toBe('HTTP 400: common name x not allowed by this role');
});

test.each([
  ['GET', new TransportFailure('waiting', 'deadline'), 'yes'],
  ['POST', new TransportFailure('waiting', 'deadline'), 'no'],
  ['POST', new TransportFailure('connecting', 'ECONNREFUSED'), 'yes'],
  ['POST', httpError(503, 'Vault is sealed'), 'yes'],
  ['POST', httpError(307), 'yes'],
  ['POST', httpError(500), 'no'],
  ['GET', httpError(403), 'no'],
])('a %s request that fails with %s: may another server be tried? %s', (method, rejection, expected) => {
  expect(mayTryNextServer(failureOf(rejection), method)).toBe(expected);
});

const noCaPrefix = 'could not fetch the CA certificate (was one set?): ';

test.each([
  ['issue/kubelet', `${noCaPrefix}no default issuer currently configured`, 'no default issuer'],
  ['sign/csr-1', `${noCaPrefix}unable to find PKI issuer for reference: root-2`, 'no issuer root-2'],
  [
    'issuer/root-9/json',
    '1 error occurred:\n\t* unable to find PKI issuer for reference: root-9\n\n',
    'no issuer root-9',
  ],
])('a request to %s for a missing issuer is not retried, and the error names the issuer', (endpoint, answer, lack) => {
  const where = { ...secretRequest, path: `cke/demo/ca-kubernetes/${endpoint}` };
  for (const status of [400, 500])
    expect(vaultError(failureOf(httpError(status, answer)), where).complaint).toMatchObject({
      code: 'VaultFailed',
      message: expect.stringContaining(where.path),
      got: `the PKI mount cke/demo/ca-kubernetes has ${lack}`,
      fix: expect.stringMatching(/restore Vault.*cke-client init demo/u),
      remedy: 'never',
    });
});

test('any other server error of a PKI mount is retried', () => {
  expect(vaultError(failureOf(httpError(500, 'storage is down')), issueRequest).complaint.remedy).toBe('retry');
});
