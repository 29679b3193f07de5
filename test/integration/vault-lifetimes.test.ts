import { X509Certificate } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, beforeAll, describe, expect, test, vi } from 'vitest';
import { z } from 'zod';
import { rolesWrittenByInit } from '../../activities/certificates/vault/roles.ts';
import { certificateKinds } from '../../cluster/certificates/certificate.ts';
import { CkeError } from '../../cluster/errors.ts';
import { codeOf } from '../fixtures/code-of.ts';
import { startManager, type TestManager, vaultPrograms } from './vault-manager.ts';
import { requestForKind } from './vault-requests.ts';

const cluster = 'production';
const anyResponse = z.unknown();
const loginResponse = z.object({ auth: z.object({ client_token: z.string() }) });

/** The certificate-related part of the policy of an older release, whose workers wrote all PKI roles themselves. */
const olderPolicy = `
path "cke/${cluster}/+/roles/*" { capabilities = ["create", "read", "update"] }
path "cke/${cluster}/+/issue/*" { capabilities = ["create", "update"] }
path "cke/${cluster}/+/issuers" { capabilities = ["list"] }
path "cke/${cluster}/+/issuer/+/json" { capabilities = ["read"] }`;

describe.each(['Vault', 'OpenBao'] as const)('%s', (kind) => {
  let manager: TestManager | undefined;

  beforeAll(async () => {
    const program = await vaultPrograms[kind]();
    if (program !== undefined) manager = await startManager(program);
  });
  afterAll(() => manager?.stop());

  const testIfAvailable = (name: string, body: (manager: TestManager) => Promise<void>) =>
    test(name, async (context) => {
      if (manager === undefined) return context.skip(`${kind} is not available here`);
      await body(manager);
    });

  /** The token that somebody gets with a copy of the Temporal worker's AppRole login. */
  async function stolenToken({ server, credentials }: TestManager): Promise<string> {
    const { roleId, secretId } = await credentials();
    const body = { role_id: roleId, secret_id: secretId };
    return (await server.operator.write({ path: 'auth/approle/login', body, shape: loginResponse })).auth.client_token;
  }

  testIfAvailable(
    'a stolen Temporal worker login can write PKI roles only for 48-hour kubeconfigs and for non-administrator CSRs',
    async (setup) => {
      const token = await stolenToken(setup);
      const write = (role: string, body: Record<string, unknown>) => {
        const path = `cke/${cluster}/ca-kubernetes/roles/${role}`;
        return codeOf(
          setup.server.operator.write({ path, token, body: { allow_any_name: true, ...body }, shape: anyResponse }),
        );
      };
      for (const role of ['mine', 'kubelet', 'admin-system-masters']) expect(await write(role, {})).toBe('VaultDenied');
      for (const organization of ['system:masters', 'ops, system:masters', ['system:masters'], 'cke:administrators'])
        expect(await write('csr-1', { organization }), organization.toString()).toBe('VaultDenied');
      expect(await write('csr-1', { organization: 'ops', max_ttl: '87600h' })).toBe('VaultDenied');
      expect(await write('csr-1', { organization: 'ops' })).toBe('no error');
      for (const limit of [{}, { max_ttl: '87600h' }])
        expect(await write('admin-groups-1', { organization: 'ops', ...limit })).toBe('VaultDenied');
      expect(await write('admin-groups-1', { organization: 'ops', max_ttl: '172800' })).toBe('no error');
    },
  );

  testIfAvailable(
    'a stolen Temporal worker login gets certificates valid for at most a year, or two days for administrator certificates',
    async (setup) => {
      const token = await stolenToken(setup);
      const issueResponse = z.object({ data: z.object({ expiration: z.number() }) });
      const issue = (role: string, body: Record<string, unknown>) => {
        const path = `cke/${cluster}/ca-kubernetes/issue/${role}`;
        return setup.server.operator.write({
          path,
          token,
          body: { common_name: 'mine', ...body },
          shape: issueResponse,
        });
      };
      const daysOf = async (role: string) =>
        Math.round(((await issue(role, { ttl: '87600h' })).data.expiration - Date.now() / 1000) / 86_400);
      expect([await daysOf('kubelet'), await daysOf('admin-system-masters')]).toEqual([366, 2]);
      expect(await codeOf(issue('kubelet', { not_after: '2036-01-01T00:00:00Z' }))).toBe('VaultDenied');
    },
  );

  testIfAvailable('kubeconfigs can be issued for groups that were never used before', async ({ workerVault }) => {
    for (const organizations of [['ops', 'dev'], ['system:masters', 'dev'], ['cke:administrators-eu']]) {
      const request = { ...requestForKind('admin'), commonName: 'alice', organizations };
      const { certificate } = await workerVault().issue({ cluster, request });
      const subject = organizations.toSorted().map((group) => `O=${group}`);
      expect(new X509Certificate(certificate).subject).toBe(`${subject.join(' + ')}\nCN=alice`);
    }
  });

  testIfAvailable(
    'a repeated init deletes PKI roles that allow too much, even if nothing else is left to do',
    async (setup) => {
      const { server, workerVault, init } = setup;
      const request = { ...requestForKind('admin'), organizations: ['ops'] };
      await workerVault().issue({ cluster, request });
      await init();
      const planted = {
        'ca-kubernetes/roles/mine': {},
        'ca-kubernetes/roles/admin-groups-mine': { max_ttl: '8000h' },
        'ca-kubernetes/roles/admin-groups-endless': { max_ttl: '172800', not_after: '2036-01-01T00:00:00Z' },
        'ca-kubernetes/roles/csr-mine': { organization: 'system:masters' },
        'ca-etcd-client/roles/admin-groups-mine': { max_ttl: '172800' },
      };
      for (const [path, body] of Object.entries(planted)) {
        const role = { allow_any_name: true, ...body };
        await server.operator.write({
          path: `cke/${cluster}/${path}`,
          token: server.rootToken,
          body: role,
          shape: anyResponse,
        });
      }
      expect(await init()).toEqual(['deleted 5 PKI roles that this release does not use']);
      expect(await init()).toEqual([]);
    },
  );

  testIfAvailable(
    'if a role is missing, the error names the command that writes it, and that command works',
    async (setup) => {
      const { server, workerVault, init } = setup;
      const path = `cke/${cluster}/ca-kubernetes/roles/scheduler`;
      await server.operator.remove({ path, token: server.rootToken });
      const input = { cluster, request: requestForKind('scheduler') };
      await expect(workerVault().issue(input)).rejects.toMatchObject({
        complaint: {
          message:
            'production: Vault cannot issue a certificate with the role scheduler, and only an operator may write that role',
          got: expect.stringContaining('unknown role') as string,
          fix: 'cke-client init production',
          remedy: 'retry',
        },
      });
      expect(await codeOf(workerVault().issue({ cluster, request: requestForKind('kubelet') }))).toBe('no error');
      expect(await init()).toEqual(['wrote the PKI roles scheduler']);
      expect(await codeOf(workerVault().issue(input))).toBe('no error');
    },
  );

  testIfAvailable(
    'the limit on certificate lifetimes does not apply to CAs: they are valid for ten years, also after a rotation',
    async ({ workerVault }) => {
      await workerVault().prepareIssuer({ cluster, of: 'etcd-peer', name: 'next' });
      const bundle = await workerVault().authorityBundle({ cluster, authority: 'etcd-peer' });
      const expiries = bundle
        .split(/(?<=-----END CERTIFICATE-----\n)/u)
        .map((pem) => new X509Certificate(pem).validToDate);
      expect(expiries.map((end) => Math.round((end.getTime() - Date.now()) / 86_400_000))).toEqual([3650, 3650]);
    },
  );

  testIfAvailable(
    'a certificate lifetime over a year needs a new run of init, and the error says so',
    async ({ workerVault, init }) => {
      const lifetimeHours = 10_000;
      const input = { cluster, request: { ...requestForKind('scheduler'), lifetimeHours } };
      const error = await workerVault()
        .issue(input)
        .catch((reason: unknown) => reason);
      expect(error instanceof CkeError && error.complaint).toMatchObject({
        got: expect.stringContaining(`want ${lifetimeHours}`) as string,
        fix: 'cke-client init production',
      });
      const changes = (await init({ declaredLifetime: async () => lifetimeHours })).map((change) =>
        change.replace(/ of .* to /u, ' to '),
      );
      expect(new Set(changes)).toEqual(new Set([`limited certificates to ${lifetimeHours} hours`]));
      expect(await codeOf(workerVault().issue(input))).toBe('no error');
    },
  );

  testIfAvailable(
    'a token has a hard expiry, and the worker logs in again automatically',
    async ({ server, workerVault, init }) => {
      const path = `auth/approle/role/cke-${cluster}`;
      const role = z.object({ data: z.object({ token_explicit_max_ttl: z.number() }) });
      const token = server.rootToken;
      expect((await server.operator.read({ path, token, shape: role }))?.data.token_explicit_max_ttl).toBe(86_400);
      await server.operator.write({ path, token, body: { token_explicit_max_ttl: 8 }, shape: anyResponse });
      const runningWorker = workerVault();
      for (const seconds of [0, 3, 3, 3, 3]) {
        await sleep(seconds * 1000);
        expect(await codeOf(runningWorker.initialCiphers({ cluster }))).toBe('no error');
      }
      expect(await init()).toContain('wrote the AppRole cke-production');
    },
  );

  testIfAvailable('a login that is bound to a network works only from there', async ({ workerVault, init }) => {
    const tryRead = () =>
      workerVault()
        .initialCiphers({ cluster })
        .then(
          () => 'works',
          (error: unknown) => (error instanceof CkeError ? error.complaint.got : error),
        );
    await init({ boundCidrs: ['10.0.0.0/8'] });
    expect(await tryRead()).toContain('init --bound-cidr does not name this machine');
    await init({ boundCidrs: ['127.0.0.1', '::1/128'] });
    expect(await tryRead()).toBe('works');
    expect(await init({ boundCidrs: ['127.0.0.1', '::1/128'] })).toEqual([]);
    expect(await init()).toEqual([]);
  });

  testIfAvailable(
    'a cluster initialised by an older release keeps working, and init upgrades its Vault setup',
    async (setup) => {
      const { server, workerVault, init } = setup;
      const write = (path: string, body: Record<string, unknown>) =>
        server.operator.write({ path, token: server.rootToken, body, shape: anyResponse });
      await write(`sys/policies/acl/cke-${cluster}`, { policy: olderPolicy });
      for (const { authority, name } of rolesWrittenByInit.filter((role) => role.authority !== 'vault-kms'))
        await server.operator.remove({ path: `cke/${cluster}/ca-${authority}/roles/${name}`, token: server.rootToken });
      await write(`auth/approle/role/cke-${cluster}`, { token_explicit_max_ttl: 0 });
      await write(`sys/mounts/cke/${cluster}/ca-server/tune`, { max_lease_ttl: '87600h' });
      await write(`cke/${cluster}/ca-kubernetes/roles/planted`, { allow_any_name: true, max_ttl: '87600h' });
      const issueAll = async () => {
        for (const one of certificateKinds.filter((name) => name !== 'vault-kms'))
          expect(await codeOf(workerVault().issue({ cluster, request: requestForKind(one) })), one).toBe('no error');
        const issuer = await workerVault().currentIssuer({ cluster, of: 'kubernetes' });
        expect(await codeOf(workerVault().issue({ cluster, request: { ...requestForKind('kubelet'), issuer } }))).toBe(
          'no error',
        );
      };
      const warnings = vi.spyOn(console, 'warn').mockReturnValue();
      await issueAll();
      expect((await setup.cke(['kubeconfig'])).stdout).toContain('kind: Config');
      expect(warnings.mock.calls.join()).toContain('To remove this right, run: cke-client init production');
      warnings.mockClear();
      expect(await init()).toEqual([
        'limited certificates of cke/production/ca-server to 8784 hours',
        // Init keeps the roles that the worker wrote above, except `kubelet`, which the worker tied to a specific issuer.
        'wrote the PKI roles kubelet, admin-cke-administrators',
        'wrote the policy cke-production',
        'wrote the AppRole cke-production',
        'deleted 1 PKI role that this release does not use',
      ]);
      await issueAll();
      expect(warnings).not.toHaveBeenCalled();
      warnings.mockRestore();
    },
  );
});
