import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { copyFileSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { env, execPath } from 'node:process';
import { text } from 'node:stream/consumers';
import { afterAll, beforeAll, describe, expect, test, vi } from 'vitest';
import { createStore } from '../../activities/store/store.ts';
import { explainFailure } from '../../client/cli/failure.ts';
import { program } from '../../client/program.ts';
import { allCommands, fullCommandName, hasOwnAction } from '../../client/testing/parsed-line.ts';
import { defaultKubernetesVersion as kubernetesVersion } from '../../cluster/declaration/versions/minors.ts';
import { startTestEtcd, type TestEtcd } from '../fixtures/etcd-cluster.ts';
import { startHangingTemporal } from '../fixtures/hanging-temporal.ts';
import { startSilentServer } from '../fixtures/silent-server.ts';

/** docs/manager/client.md promises that a command exits within this time when a server does not respond. */
const limitMs = 120_000;

const declarationFile = new URL('../../examples/production.yaml', import.meta.url).pathname;
const manifest = new URL('../../lab/demo/workload.yaml', import.meta.url).pathname;

const template = new URL('../../examples/inventory/sabakan.yaml', import.meta.url).pathname;

const directory = mkdtempSync(join(tmpdir(), 'cke-mute-'));

/** Typical arguments for each command, for the cluster in examples/production.yaml. */
const argsByCommand: Record<string, string[]> = {
  init: ['production'],
  validate: [declarationFile],
  plan: [declarationFile],
  apply: [declarationFile, '--yes'],
  reconcile: ['--wait'],
  status: [],
  approve: ['3f9c2a71d04be85c6a10'],
  reject: ['3f9c2a71d04be85c6a10', '--reason', 'no'],
  why: ['cp-1'],
  history: [],
  'web-ui': [],
  nodes: [],
  'nodes prepare': [declarationFile, 'cp-1', '--yes'],
  replace: ['cp-1', '--with', '10.20.0.17'],
  'certificates list': [],
  'certificates check': [],
  'certificates rotate': [],
  'certificates rotate-ca': ['etcd-peer', '--yes'],
  destroy: ['--confirm', 'production'],
  'images pull': [],
  'inventory set': [template],
  'inventory plan': [template],
  'inventory run': [],
  'inventory show': [],
  'inventory pause': ['--reason', 'x'],
  'inventory resume': [],
  'resource set': [manifest, '--wait'],
  'resource diff': [manifest],
  'resource list': [],
  'resource get': ['deployment', 'default/echo'],
  'resource delete': ['deployment', 'default/echo'],
  'secrets rotate-key': [],
  'secrets status': [],
  'ssh accept-host-key': ['cp-1', `SHA256:${'A'.repeat(43)}`],
  'ssh rotate-key': [],
  pause: ['--reason', 'x'],
  reboot: ['cp-1'],
  'reboot list': [],
  'reboot wait': [],
  'reboot cancel': ['cp-1'],
  'reboot pause': ['--reason', 'x'],
  'reboot resume': [],
  'repair add': ['cp-1', '--operation', 'unreachable'],
  'repair list': [],
  'repair wait': [],
  'repair cancel': ['cp-1'],
  'repair delete': [],
  'repair pause': ['--reason', 'x'],
  'repair resume': [],
  resume: [],
  kubeconfig: [],
  'vault rotate-secret-id': [],
  'vault revoke-access': ['--yes'],
  'vault rotate-payload-key': [],
  'etcd backup': [],
  'etcd backups': [],
  'etcd drill': [],
  'etcd recover': ['--from', 'cp-1', '--yes'],
  'etcd restore': ['bastion:/x.db', '--confirm', 'production'],
  'etcd root-cert': [],
  'etcd user add': ['me', '--prefix', '/me/'],
  doctor: [],
  versions: [],
  new: ['-', '--name', 'one', '--control-planes', '10.0.0.11', '--ssh-user', 'cke'],
  completion: ['bash'],
  login: [manifest],
  'login-file': ['alice', '--ca', directory],
  contexts: [],
  'contexts use': ['one'],
  'contexts remove': ['one'],
};

let etcd: TestEtcd;
let silentServer: Awaited<ReturnType<typeof startSilentServer>>;
let hangingTemporal: Awaited<ReturnType<typeof startHangingTemporal>>;

beforeAll(async () => {
  etcd = await startTestEtcd(1);
  silentServer = await startSilentServer();
  hangingTemporal = await startHangingTemporal();
  const endpoints = etcd.members.map(({ clientUrl }) => clientUrl);
  const store = createStore({ endpoints, credentials: etcd.credentials });
  await store.declarations.put('production', readFileSync(declarationFile, 'utf8'), {
    kubernetesVersion,
    defaults: 1,
    by: 'alice',
  });
  store.close();
  mkdirSync(join(directory, 'production'));
  for (const name of ['ca.crt', 'ca.key']) copyFileSync(etcd.authority.file(name), join(directory, name));
  for (const id of ['role-id', 'secret-id'])
    writeFileSync(join(directory, 'production', id), 'dummy-id', { mode: 0o600 });
});
afterAll(async () => {
  silentServer?.stop();
  hangingTemporal?.stop();
  rmSync(directory, { recursive: true });
  await etcd?.down();
});

function writeSettingsFile({ store, temporal }: { store: string; temporal: string }): string {
  const { authority } = etcd;
  const [ca_file, cert_file, key_file] = ['ca.crt', 'root.crt', 'root.key'].map((name) => authority.file(name));
  const settings = {
    temporal: { address: temporal, ui: 'http://127.0.0.1:8080', codec_server: '127.0.0.1:9465' },
    etcd: { endpoints: [store], ca_file, cert_file, key_file },
    vault: { address: `https://${silentServer.address}`, ca_file },
    credentials_directory: directory,
  };
  const path = join(directory, 'cke.yaml');
  writeFileSync(path, JSON.stringify(settings));
  return path;
}

test('argsByCommand lists every command', () => {
  expect(new Set(Object.keys(argsByCommand))).toEqual(
    new Set(allCommands(program()).filter(hasOwnAction).map(fullCommandName)),
  );
});

describe.each([
  ['the management etcd', () => ({ store: `https://${silentServer.address}`, temporal: silentServer.address })],
  ['Temporal and Vault', () => ({ store: etcd.member('m1').clientUrl, temporal: silentServer.address })],
  [
    'Temporal after it has accepted the connection',
    () => ({ store: etcd.member('m1').clientUrl, temporal: hangingTemporal.address }),
  ],
])('no response from %s', (_who, servers) => {
  const outcomes = new Map<string, string>();

  beforeAll(async () => {
    vi.stubEnv('CKE_CONFIG', writeSettingsFile(servers()));
    vi.stubEnv('CKE_CLUSTER', 'production');
    vi.stubEnv('XDG_CONFIG_HOME', directory);
    vi.stubEnv('VAULT_TOKEN', 'dummy');
    for (const stream of [process.stdout, process.stderr]) vi.spyOn(stream, 'write').mockReturnValue(true);
    const deadline = new Promise<void>((resolve) => setTimeout(resolve, limitMs));
    const runs = Object.entries(argsByCommand).map(async ([command, rest]) => {
      const run = program().parseAsync([...command.split(' '), ...rest], { from: 'user' });
      outcomes.set(command, await run.then(() => 'no error', explainFailure));
    });
    await Promise.race([Promise.all(runs), deadline]);
    vi.restoreAllMocks();
    vi.unstubAllEnvs();
    process.exitCode = 0;
  }, limitMs + 60_000);

  test.each(Object.keys(argsByCommand))(
    '%s exits within two minutes, without reporting an unexpected error',
    (command) => {
      expect(outcomes.get(command) ?? 'it still runs').not.toMatch(/still runs|unexpected:/u);
    },
  );
});

test('the client exits even if an unresponsive server keeps the connection open', async () => {
  const config = writeSettingsFile({ store: `https://${silentServer.address}`, temporal: silentServer.address });
  const main = new URL('../../client/main.ts', import.meta.url).pathname;
  const argv = [main, 'status', '--config', config, '--cluster', 'production'];
  const child = spawn(execPath, argv, { env, stdio: ['ignore', 'ignore', 'pipe'], timeout: limitMs });
  const [stderr, [code]] = await Promise.all([text(child.stderr), once(child, 'exit')]);
  expect(stderr).toContain('the management etcd');
  expect(code).toBe(1);
});
