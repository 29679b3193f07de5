import { generateKeyPairSync } from 'node:crypto';
import { mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { z } from 'zod';
import { loadSettings } from '../../activities/manager/settings.ts';
import { writeAppRoleCredentials } from '../../activities/vault/credentials.ts';
import { initialiseByCertificate, initialiseCluster } from '../../activities/vault/initialise.ts';
import { makePersonLogin } from '../../activities/access/vault/people.ts';
import { makeClientCertificate } from '../../client/access/client-certificate.ts';
import { readLoginFile } from '../../client/access/login-file.ts';
import { run } from '../../lab/command.ts';
import { silentProgress } from '../../lab/progress.ts';
import { resolveTools } from '../../lab/toolchain.ts';
import { codeOf } from '../fixtures/code-of.ts';
import { startManager, type TestManager, vaultPrograms } from './vault-manager.ts';
import { requestForKind } from './vault-requests.ts';

const cluster = 'production';
const sshPrivateKey = generateKeyPairSync('rsa', { modulusLength: 2048 })
  .privateKey.export({ type: 'pkcs1', format: 'pem' })
  .toString();

const loginResponse = z.object({ auth: z.object({ client_token: z.string() }) });
/** Vault's response to issuing a certificate. Everything is optional, because the tests also use this schema to write a PKI role. */
const issueResponse = z.object({ data: z.object({ expiration: z.number().optional() }).nullish() }).optional();

describe.each(['Vault', 'OpenBao'] as const)('%s', (kind) => {
  let manager: TestManager | undefined;

  beforeAll(async () => {
    const program = await vaultPrograms[kind]();
    if (program === undefined) return;
    manager = await startManager(program);
    await manager.init({ sshPrivateKey });
  });
  afterAll(() => manager?.stop());

  const testIfAvailable = (name: string, body: (manager: TestManager) => Promise<void>) =>
    test(name, async (context) => {
      if (manager === undefined) return context.skip(`${kind} is not available here`);
      await body(manager);
    });

  let laptops = 0;
  /**
   * Simulates a laptop whose user has logged in with a login file from the manager. Provides the laptop's cke-client,
   * and Vault clients that use the logins in that file.
   */
  async function laptopOf(
    { server, cke, workerVault }: TestManager,
    person: string,
    flags: string[],
    managerEnv: Record<string, string> = {},
  ) {
    const loginFile = await cke(['login-file', person, '--ca', join(server.directory, 'ca'), ...flags], managerEnv);
    expect(loginFile.code, loginFile.stderr).toBe(0);
    const home = join(server.directory, `laptop-${(laptops += 1)}`);
    mkdirSync(home);
    writeFileSync(join(home, 'login.cke'), loginFile.stdout);
    const laptopEnv = { XDG_CONFIG_HOME: home, CKE_CONFIG: '', VAULT_TOKEN: '' };
    expect((await cke(['login', join(home, 'login.cke')], laptopEnv)).code).toBe(0);
    const { files } = readLoginFile(loginFile.stdout, 'login.cke');
    const vaultOf = (name: string) => {
      const [roleId = '', secretId = ''] = ['role-id', 'secret-id'].map((id) =>
        files[`credentials/${name}/${id}`]?.trim(),
      );
      return workerVault({ roleId, secretId });
    };
    return { runCke: (args: string[]) => cke(args, laptopEnv), vaultOf, vault: vaultOf(cluster) };
  }

  /** An operator who calls Vault directly, as with the `vault` command. */
  async function operatorWithVault({ server, workerVault }: TestManager) {
    const call = { client: server.operator, token: server.rootToken, cluster };
    const login = await makePersonLogin(call, { person: 'olga', role: 'operator', days: 1, namespace: 'default' });
    const body = { role_id: login.roleId, secret_id: login.secretId };
    const { auth } = await server.operator.write({ path: 'auth/approle/login', body, shape: loginResponse });
    const write = (path: string, fields: Record<string, unknown>) =>
      server.operator.write({
        path: `cke/${cluster}/${path}`,
        token: auth.client_token,
        body: fields,
        shape: issueResponse,
      });
    return { vault: workerVault(login), write };
  }

  testIfAvailable(
    'a viewer gets neither an SSH key nor a kubeconfig, and the error names the missing role',
    async (setup) => {
      const { runCke, vault } = await laptopOf(setup, 'vera', ['--role', 'viewer']);
      const refused = await runCke(['kubeconfig']);
      expect(refused.code).toBe(1);
      expect(refused.stderr).toContain('Vault does not let vera do this for production');
      expect(refused.stderr).toContain('login-file vera --role operator --ssh vera@MANAGER');
      await expect(vault.sshPrivateKey({ cluster, address: '10.0.0.1' })).rejects.toThrow('denied access');
      await expect(vault.renewSecretId({ cluster, when: 'now' })).rejects.toThrow('denied access');
      expect(await vault.payloadKeys({ cluster, namespace: 'default' })).toBeDefined();
      expect(await vault.authorityBundle({ cluster, authority: 'kubernetes' })).toContain('BEGIN CERTIFICATE');
    },
  );

  testIfAvailable(
    'a viewer cannot write to the management etcd, and the error names the role that can',
    async (setup) => {
      const { runCke } = await laptopOf(setup, 'vito', ['--role', 'viewer']);
      const refused = await runCke(['pause', '--reason', 'a test']);
      expect(refused.code).toBe(1);
      expect(refused.stderr).toContain('the management etcd does not let vito change this');
      expect(refused.stderr).toContain('want   a login for the role operator');
    },
  );

  testIfAvailable('an operator gets a kubeconfig, but no SSH key', async (setup) => {
    const { runCke, vault } = await laptopOf(setup, 'otto', ['--role', 'operator']);
    expect((await runCke(['kubeconfig'])).stdout).toContain('kind: Config');
    await expect(vault.sshPrivateKey({ cluster, address: '10.0.0.1' })).rejects.toThrow('denied access');
  });

  testIfAvailable(
    'an operator can issue certificates for applications’ etcd users, but not for root, kube-apiserver or etcd-rivers',
    async (setup) => {
      const { vault, write } = await operatorWithVault(setup);
      for (const path of ['ca-etcd-client/issue/etcd-user-any', 'ca-etcd-client/issuer/default/issue/etcd-user-any']) {
        for (const name of ['root', 'kube-apiserver', 'etcd-rivers'])
          expect(await codeOf(write(path, { common_name: name })), name).toBe('VaultDenied');
        expect(await codeOf(write(path, { common_name: ['root'] }))).not.toBe('no error');
      }
      expect((await vault.issue({ cluster, request: requestForKind('etcd-user') })).issued.kind).toBe('etcd-user');
    },
  );

  testIfAvailable('an operator can write a PKI role only if it limits certificates to 48 hours', async (setup) => {
    const { write } = await operatorWithVault(setup);
    const role = 'ca-kubernetes/roles/admin-groups-mine';
    const anyNameAllowed = { allow_any_name: true, enforce_hostnames: false };
    for (const limit of [
      {},
      { max_ttl: '8000h' },
      { max_ttl: 0 },
      { max_ttl: '172800', not_after: '2036-01-01T00:00:00Z' },
    ])
      expect(await codeOf(write(role, { ...anyNameAllowed, ...limit })), JSON.stringify(limit)).toBe('VaultDenied');
    await write(role, { ...anyNameAllowed, max_ttl: '172800' });
    const request = { common_name: 'system:kube-controller-manager', ttl: '8000h' };
    const { expiration = 0 } = (await write('ca-kubernetes/issue/admin-groups-mine', request))?.data ?? {};
    expect(Math.round((expiration - Date.now() / 1000) / 3600)).toBe(48);
  });

  testIfAvailable(
    'without --role, login-file creates an administrator’s login: it can read the worker’s secrets, and revoke-access revokes it',
    async (setup) => {
      const { runCke, vault } = await laptopOf(setup, 'alice', []);
      expect(await vault.sshPrivateKey({ cluster, address: '10.0.0.1' })).toBe(sshPrivateKey);
      const refused = await runCke(['vault', 'rotate-secret-id']);
      expect(refused.stderr).toContain('fix    run the same command on the manager');
      await setup.cke(['vault', 'revoke-access', '--login', 'alice']);
      expect(await codeOf(vault.sshPrivateKey({ cluster, address: '10.0.0.1' }))).toBe('VaultDenied');
    },
  );

  testIfAvailable(
    'a manager that logs in to Vault by certificate needs --people to create login files, and the roles in those files are enforced',
    async (setup) => {
      const { server, cke } = setup;
      const home = server.directory;
      const { certificate, privateKey } = await makeClientCertificate({
        caDirectory: home,
        commonName: 'manager',
        days: 1,
      });
      writeFileSync(join(home, 'own.crt'), certificate);
      writeFileSync(join(home, 'own.key'), privateKey);
      const files = { certFile: join(home, 'own.crt'), keyFile: join(home, 'own.key'), caFile: server.caFile };
      await initialiseByCertificate({ addresses: [server.address], ...files, token: server.rootToken, cluster });
      const peopleSettingsText = readFileSync(join(home, 'cke.yaml'), 'utf8');
      const { vault, ...otherSettings } = JSON.parse(peopleSettingsText);
      const byCertificate = { ...vault, cert_file: files.certFile, key_file: files.keyFile };
      writeFileSync(join(home, 'three.yaml'), JSON.stringify({ ...otherSettings, vault: byCertificate }));
      const threeManagersEnv = { CKE_CONFIG: join(home, 'three.yaml') };
      const withoutPeople = await cke(
        ['login-file', 'pia', '--role', 'viewer', '--ca', join(home, 'ca')],
        threeManagersEnv,
      );
      expect(withoutPeople.stderr).toContain('this manager can’t limit what one person reads in Vault');

      const { vault: piaVault } = await laptopOf(setup, 'pia', ['--people', join(home, 'cke.yaml')], threeManagersEnv);
      expect(await piaVault.sshPrivateKey({ cluster, address: '10.0.0.1' }), 'an administrator').toBe(sshPrivateKey);
      const { vault: noraVault } = await laptopOf(
        setup,
        'nora',
        ['--people', join(home, 'cke.yaml'), '--role', 'viewer'],
        threeManagersEnv,
      );
      await expect(noraVault.sshPrivateKey({ cluster, address: '10.0.0.1' })).rejects.toThrow('denied access');
      const revoked = await cke(['vault', 'revoke-access', '--login', 'nora'], threeManagersEnv);
      expect(revoked.stdout).toContain('management etcd and Temporal: deleted the user nora');
      await expect(noraVault.payloadKeys({ cluster, namespace: 'default' })).rejects.toThrow();
    },
  );

  testIfAvailable('revoke-access --login permanently revokes one person’s logins', async (setup) => {
    const { runCke } = await laptopOf(setup, 'lea', ['--role', 'operator']);
    expect((await runCke(['kubeconfig'])).code).toBe(0);
    const revoked = await setup.cke(['vault', 'revoke-access', '--login', 'lea']);
    expect(revoked.stdout).toContain('production: revoked 1 secret-ids and 1 tokens of lea');
    expect(revoked.stdout).toContain('management etcd and Temporal: deleted the user lea');
    const refused = await runCke(['kubeconfig']);
    expect(refused.stderr).toContain('the management etcd does not know lea');
    const again = await laptopOf(setup, 'lea', ['--role', 'operator']);
    expect((await again.runCke(['kubeconfig'])).code).toBe(0);
    expect((await runCke(['kubeconfig'])).stderr).toBe(refused.stderr);
    expect(await setup.workerVault().initialCiphers({ cluster })).toBeDefined();
    const unknown = await setup.cke(['vault', 'revoke-access', '--login', 'nobody']);
    expect(unknown.stderr).toContain('nobody has no login to Vault of their own');
  });

  testIfAvailable(
    'revoke-access --login also revokes the login for a cluster that has no declaration yet',
    async (setup) => {
      const { address, caFile, directory, rootToken: token } = setup.server;
      const { credentials } = await initialiseCluster({ addresses: [address], caFile, token, cluster: 'staging' });
      const location = { directory: join(directory, 'credentials'), cluster: 'staging' };
      await writeAppRoleCredentials(location, credentials);
      const { vaultOf } = await laptopOf(setup, 'nils', []);
      const staging = vaultOf('staging');
      expect(await codeOf(staging.initialCiphers({ cluster: 'staging' }))).toBe('no error');
      // The login must be revoked even if the worker's files for the cluster are gone.
      rmSync(join(location.directory, 'staging'), { recursive: true });
      const revoked = await setup.cke(['vault', 'revoke-access', '--login', 'nils']);
      expect(revoked.stdout).toContain('production: revoked 1 secret-ids');
      expect(revoked.stdout).toContain('staging: revoked 1 secret-ids and 1 tokens of nils');
      expect(await codeOf(staging.initialCiphers({ cluster: 'staging' }))).toBe('VaultDenied');
    },
  );

  testIfAvailable(
    'login-file warns if a role is not enforced yet, and prints the command that enforces it',
    async (setup) => {
      const { etcd } = loadSettings(join(setup.server.directory, 'cke.yaml'));
      const etcdctl = (await resolveTools(['etcdctl'], silentProgress()))('etcdctl');
      const runEtcdctl = (command: string) =>
        run(etcdctl, command.split(' '), {
          env: {
            ETCDCTL_ENDPOINTS: etcd.endpoints.join(),
            ETCDCTL_CACERT: etcd.ca_file,
            ETCDCTL_CERT: etcd.cert_file,
            ETCDCTL_KEY: etcd.key_file,
          },
        });
      const loginFileArgs = ['login-file', 'vera', '--role', 'viewer', '--ca', join(setup.server.directory, 'ca')];
      await runEtcdctl('auth disable');
      const { stderr } = await setup.cke(loginFileArgs);
      expect(stderr).toContain('the role of vera is not enforced yet');
      await runEtcdctl(/docker compose exec etcd etcdctl (.*)/u.exec(stderr)?.[1] ?? '');
      expect((await setup.cke(loginFileArgs)).stderr).not.toContain('is not enforced');
    },
  );
});
