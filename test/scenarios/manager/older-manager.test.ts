import { cpSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import process from 'node:process';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { run } from '../../../lab/command.ts';
import { repository, writeAtomically } from '../../../lab/state.ts';
import { containerIds, changedContainers } from '../support/containers.ts';
import { forFirstRelease } from '../support/declaration.ts';
import {
  addManagerMachine,
  startBareControlPlanes,
  declare,
  installManager,
  managerMachine,
  unseal,
  writeSshKey,
  type ManagerMachine,
  type VaultKeys,
} from './manager-machine.ts';
import { cluster, kubectl, lab, until } from '../support/harness.ts';

/** Every later release must be able to take over a manager that was installed from this commit or a newer one. */
const oldestSupportedCommit = 'd74172c';

/** The containers that the newer manager recreates. See docs/manager/manager-care.md, "From release 0.1.0". */
const expectedRecreated = ['etcd-rivers', 'kube-proxy', 'rivers'];

/** Adapts the older checkout to the lab: its docker-compose.yml gets the current server images, and its build needs no Internet. */
const adaptOlderCheckoutScript = `
cd /home/cke
mv /var/lib/older .
sed -i -E -e 's,^( +image: temporalio/(server|admin-tools)):.*,\\1:1.32.2,' -e 's,temporalio/ui:.*,temporalio/ui:2.58.1,' \\
  -e 's,vault:1.21.1,vault:1.21.4,' -e 's,postgres:16.11,postgres:16.16,' -e 's,etcd:v3.6.16,etcd:v3.7.4,' older/docker-compose.yml
sed -i -e 's,bookworm-slim,trixie-slim,' -e 's,^RUN npm ci .*,COPY node_modules node_modules,' \\
  -e '/^RUN apt-get update/,/lists/d' older/Dockerfile
echo '!node_modules' >>older/.dockerignore
chown -R cke: older`;

/** The file in which sshd on the lab's nodes looks for authorized keys. */
const authorizedKeys = '/etc/ssh/authorized_keys/cke';

const declareForOlderRelease = (manager: ManagerMachine) =>
  declare(manager, (document) => {
    forFirstRelease(document);
    document.setIn(['ssh', 'authorized_keys_file'], authorizedKeys);
  });

/** The commands whose JSON output an operator's scripts may read. */
const jsonCommands = [
  'certificates list',
  'doctor',
  'etcd backups',
  'history --limit 100',
  'nodes',
  'plan cluster.yaml',
  'secrets status',
  'status',
  'why cp-1',
];

async function jsonOutputFields(manager: ManagerMachine): Promise<string[]> {
  const fields: string[] = [];
  for (const command of jsonCommands)
    fields.push(...fieldsOf(JSON.parse(await manager.run(`cke-client ${command} --output json`)), command));
  return [...new Set(fields)];
}

/** Lists the paths of all leaf fields in a value. All entries of an array share one path, which is marked with `[]`. */
function fieldsOf(value: unknown, path: string): string[] {
  if (Array.isArray(value)) return value.flatMap((entry) => fieldsOf(entry, `${path}[]`));
  if (typeof value !== 'object' || value === null) return [path];
  return Object.entries(value).flatMap(([name, inner]) => fieldsOf(inner, `${path}.${name}`));
}

describe('a manager that was installed from an older docker-compose.yml', { timeout: 1_800_000, retry: 0 }, () => {
  let stopDns: (() => Promise<void>) | undefined;
  let manager: ManagerMachine;
  let keys: VaultKeys;
  let olderFields: string[];

  beforeAll(async () => {
    stopDns = await startBareControlPlanes(1, 'first release too');
    await lab.node('cp-1').exec(['docker', 'tag', 'haproxy:3.0.25', 'haproxy:3.0.10']);
    await lab.node('cp-1').exec(['chown', 'cke', authorizedKeys]);
    const { node } = await addManagerMachine('manager');
    const sources = mkdtempSync(join(tmpdir(), 'cke-older-'));
    await run('sh', ['-c', `git archive ${oldestSupportedCommit} | tar -x -C "$0"`, sources], { cwd: repository });
    const npmArgs = ['ci', '--omit=dev', '--ignore-scripts', '--no-audit', '--no-fund'];
    await run('npm', npmArgs, { cwd: sources, env: process.env });
    cpSync(sources, join(node.disk, 'older'), { recursive: true, verbatimSymlinks: true });
    rmSync(sources, { recursive: true });
    await node.exec(['sh', '-ec', adaptOlderCheckoutScript]);
    const older = managerMachine('manager', 'older');
    keys = await installManager(older);
    await writeSshKey(older);
    await declareForOlderRelease(older);
    await older.run(`
VAULT_TOKEN=${keys.rootToken} cke-client init ${cluster} --ssh-key id_ed25519
cke-client apply cluster.yaml --yes
cke-client etcd backup
cke-client kubeconfig >admin.kubeconfig`);
    olderFields = await jsonOutputFields(older);
    manager = managerMachine('manager');
  });
  afterAll(async () => stopDns?.());

  test('keeps working after its own upgrade, and recreates the node containers that docs/manager/manager-care.md lists', async () => {
    const before = await containerIds();
    await manager.run(`
cp ../older/.env ../older/cluster.yaml ../older/admin.kubeconfig .
docker compose build --quiet && docker compose up --detach`);
    await unseal(manager, keys);
    const reconciled = async () =>
      (await manager.run('cke-client reconcile --wait || true')).includes('converged') || undefined;
    await until('the upgraded manager reports converged', reconciled, { seconds: 300, everyMilliseconds: 5_000 });
    const recreated = changedContainers(before, await containerIds()).map((container) =>
      container.replace(/^.*\//u, ''),
    );
    expect([...new Set(recreated)].sort(), 'recreated').toEqual(expectedRecreated);
    expect(await manager.run('cke-client certificates rotate')).toContain('converged');
  });

  test('leaves the cluster unchanged when `init` and `apply` are run after the upgrade', async () => {
    const before = await containerIds();
    await manager.run(`VAULT_TOKEN=${keys.rootToken} cke-client init ${cluster}`);
    const doctorPasses = async () =>
      (await manager.run('cke-client doctor || true')).includes('All is well') || undefined;
    await until('cke-client doctor passes', doctorPasses, { seconds: 300, everyMilliseconds: 5_000 });
    expect(await manager.run('cke-client apply cluster.yaml --yes')).toContain('converged');
    expect(changedContainers(before, await containerIds())).toEqual([]);
    expect(await manager.run('cke-client history')).toContain('applied cluster.yaml');
    expect(await manager.run('cke-client status')).toContain('v1.34.4');
  });

  test('still accepts the kubeconfig and the operator commands of the older release', async () => {
    writeAtomically(lab.paths.kubeconfig, await manager.run('cat admin.kubeconfig'), 0o600);
    expect(await kubectl('get', 'nodes', '--output', 'name')).toContain('node/cp-1');
    await manager.run(`
cke-client pause --reason "a look at the machine"
cke-client resume
VAULT_TOKEN=${keys.rootToken} cke-client ssh rotate-key
cke-client vault rotate-secret-id
VAULT_TOKEN=${keys.rootToken} cke-client vault rotate-payload-key
cke-client secrets rotate-key
cke-client certificates rotate-ca kubernetes-webhook
cke-client etcd backup`);
    expect(await manager.run('cke-client reconcile --wait')).toContain('converged');
  });

  test('still prints every JSON field that the older release printed', async () => {
    const currentFields = await jsonOutputFields(manager);
    expect(olderFields.length).toBeGreaterThan(50);
    expect(olderFields.filter((field) => !currentFields.includes(field))).toEqual([]);
  });
});
