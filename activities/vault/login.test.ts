import { expect, test } from 'vitest';
import { CkeError } from '../../cluster/errors.ts';
import type { VaultClient } from './client.ts';
import { createLogin } from './login.ts';

const hour = 3_600_000;

/** A fake Vault that issues the tokens t1, t2, …, each valid for one hour, and a clock that the test advances. */
function fakeVault() {
  const clock = { now: 1_000_000 };
  const calls: string[] = [];
  const deniedTokens = new Set<string>();
  const loginErrors: CkeError[] = [];
  let logins = 0;
  const client: VaultClient = {
    read: async () => undefined,
    list: async () => undefined,
    remove: async () => undefined,
    async write({ path, token, shape }) {
      await Promise.resolve();
      if (token !== undefined && deniedTokens.has(token)) throw deniedError();
      calls.push(path.split('/').at(-1) ?? '');
      const [loginError] = path.endsWith('login') ? loginErrors : [];
      if (loginError !== undefined) throw loginError;
      const newToken = path.endsWith('login') ? { client_token: `t${++logins}` } : {};
      return shape.parse({ auth: { ...newToken, lease_duration: 3600 } });
    },
  };
  const storedCredentials = { secretId: 'a-secret' };
  const credentials = async (cluster: string) => ({ roleId: cluster, ...storedCredentials });
  const withToken = createLogin({ client, credentials, now: () => clock.now });
  const use = (cluster = 'demo') =>
    withToken(cluster, async (token) => {
      await Promise.resolve();
      if (deniedTokens.has(token)) throw deniedError();
      return token;
    });
  return { client, clock, calls, deniedTokens, loginErrors, storedCredentials, use };
}

function deniedError() {
  return new CkeError({ code: 'VaultDenied', message: 'denied', remedy: 'never' });
}

test('ten concurrent callers share the first login', async () => {
  const { calls, use } = fakeVault();
  expect(new Set(await Promise.all(Array.from({ length: 10 }, () => use())))).toEqual(new Set(['t1']));
  expect(calls).toEqual(['login']);
});

test('each cluster gets its own token', async () => {
  const { use } = fakeVault();
  expect(await use('demo')).not.toBe(await use('other'));
});

test.each([
  ['is reused during the first half of its lifetime', 0.49 * hour, [], 't1'],
  ['is renewed only once in the second half of its lifetime', 0.51 * hour, ['renew-self'], 't1'],
  ['is replaced by one new login after it has expired', 1.01 * hour, ['login'], 't2'],
])('with ten concurrent callers, the token %s', async (_, elapsed, expected, token) => {
  const { clock, calls, use } = fakeVault();
  await use();
  calls.length = 0;
  clock.now += elapsed;
  expect(new Set(await Promise.all(Array.from({ length: 10 }, () => use())))).toEqual(new Set([token]));
  expect(calls).toEqual(expected);
});

test('one login lasts a whole day if the token is renewed in time', async () => {
  const { clock, calls, use } = fakeVault();
  for (let step = 0; step < 48; step++) {
    await use();
    clock.now += hour / 2;
  }
  expect(calls.filter((call) => call === 'login')).toHaveLength(1);
});

test('after a token is revoked, ten callers share one new login', async () => {
  const { calls, deniedTokens, use } = fakeVault();
  await use();
  deniedTokens.add('t1');
  expect(new Set(await Promise.all(Array.from({ length: 10 }, () => use())))).toEqual(new Set(['t2']));
  expect(calls).toEqual(['login', 'login']);
});

test('a token that turns out to be revoked at renewal is replaced by a new login', async () => {
  const { clock, deniedTokens, use } = fakeVault();
  await use();
  deniedTokens.add('t1');
  clock.now += 0.6 * hour;
  expect(await use()).toBe('t2');
});

test('if a fresh token is denied too, there is no third attempt', async () => {
  const { calls, deniedTokens, use } = fakeVault();
  for (const token of ['t1', 't2', 't3']) deniedTokens.add(token);
  await expect(use()).rejects.toMatchObject({ complaint: { code: 'VaultDenied' } });
  expect(calls).toEqual(['login', 'login']);
});

const badCredentialsError = new CkeError({ code: 'VaultFailed', message: 'HTTP 400', remedy: 'never' });

test('refused AppRole credentials are tried only four times an hour, because five failures lock the role for everybody', async () => {
  const { clock, calls, loginErrors, use } = fakeVault();
  loginErrors.push(badCredentialsError);
  for (let minute = 0; minute < 60; minute++) {
    await expect(use()).rejects.toMatchObject({ complaint: { code: 'VaultDenied', remedy: 'never' } });
    clock.now += 60_000;
  }
  expect(calls).toHaveLength(4);
});

test('after a refused login, new credentials from cke-client init are tried at once', async () => {
  const { storedCredentials, loginErrors, use } = fakeVault();
  loginErrors.push(badCredentialsError);
  await use().catch(() => undefined);
  loginErrors.pop();
  storedCredentials.secretId = 'another-secret';
  expect(await use()).toBe('t1');
});

test('HTTP 403 on login is reported as a temporary lockout', async () => {
  const { loginErrors, use } = fakeVault();
  loginErrors.push(deniedError());
  await expect(use()).rejects.toMatchObject({
    complaint: { message: expect.stringContaining('temporarily locked'), remedy: 'retry' },
  });
  loginErrors.pop();
  expect(await use()).toBe('t1');
});

test('HTTP 403 on a login by certificate is not reported as a lockout, because Vault never locks such logins', async () => {
  const { client, loginErrors } = fakeVault();
  loginErrors.push(deniedError());
  const withToken = createLogin({ client, credentials: async () => 'certificate' });
  await expect(withToken('demo', async (token) => token)).rejects.toMatchObject({
    complaint: {
      code: 'VaultDenied',
      message: expect.stringContaining('login by certificate'),
      got: expect.stringContaining('--bound-cidr'),
    },
  });
});
