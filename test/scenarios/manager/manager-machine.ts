import { cpSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Document } from 'yaml';
import { run } from '../../../lab/command.ts';
import type { ImageChoice } from '../../../lab/images/image-store.ts';
import { makeManagerImages } from '../../../lab/manager/images.ts';
import type { LabNode } from '../../../lab/node/controls.ts';
import { Progress } from '../../../lab/progress.ts';
import { serverNames } from '../../../lab/servers/server.ts';
import { repository } from '../../../lab/state.ts';
import { runAsCkeUser } from '../../fixtures/person.ts';
import { writeDeclaration } from '../support/declaration.ts';
import { cluster, lab } from '../support/harness.ts';
import { fromJson } from '../support/json.ts';
import { startUpstreamDns } from '../support/upstream-dns.ts';

/** A machine of the lab with Docker, the images that docker-compose.yml names, and a checkout in the home of its user. */
export interface ManagerMachine {
  readonly node: LabNode;
  /** Runs shell commands in the checkout. Returns their output, and throws if one fails. */
  run(commands: string): Promise<string>;
  /** Writes a file into the checkout. */
  write(file: string, text: string): Promise<void>;
}

/** The keys that Vault prints only once, when it is initialized. */
export interface VaultKeys {
  readonly unsealKey: string;
  readonly rootToken: string;
}

/**
 * Brings up a new lab with only control planes, and stops the lab's own Temporal, Vault and etcd. Also starts a DNS server, and returns a
 * function that stops it.
 */
export async function startBareControlPlanes(count: number, images?: ImageChoice): Promise<() => Promise<void>> {
  await lab.down();
  await lab.up({ controlPlanes: count, workers: 0, ...(images && { images }) });
  for (const server of serverNames) await lab.stopServer(server);
  const { gateway } = lab.record();
  return startUpstreamDns(gateway, gateway);
}

/** The lab has no Internet access, so the Dockerfile is edited to use packages from prebuilt images instead of downloading them. */
const managerSetupScript = `
apt-get update -qq
apt-get install -y -qq --no-install-recommends docker-buildx docker-compose openssl >/dev/null
cd /home/cke
mv /var/lib/checkout cke
sed -i -e 's,^RUN npm ci .*,RUN cp -a /npm-ci/node_modules .,' -e '/^RUN apt-get update/,/lists/d' cke/Dockerfile
chown -R cke: .`;

/** Adds a manager machine to the lab. Call `startBareControlPlanes` first: it starts the DNS server that the machine's containers need. */
export async function addManagerMachine(name: string): Promise<ManagerMachine> {
  const node = await lab.addNode(name, { system: 'trixie', setup: 'as-installed' });
  await makeManagerImages(node, new Progress());
  const files = await run('git', ['ls-files', '--cached', '--others', '--exclude-standard'], { cwd: repository });
  for (const file of files.trim().split('\n')) cpSync(join(repository, file), join(node.disk, 'checkout', file));
  await node.exec(['sh', '-ec', managerSetupScript]);
  return managerMachine(name);
}

/** A manager machine that is already in the lab. `checkout` is a directory in its user's home. */
export function managerMachine(name: string, checkout = 'cke'): ManagerMachine {
  const node = lab.node(name);
  const alias = 'alias cke-client="docker compose run --rm -T client"';
  return {
    node,
    run: (commands) => runAsCkeUser(node, `cd ~/${checkout}\n${alias}\n${commands}`),
    write: async (file, text) =>
      void (await node.exec(['sudo', '--user', 'cke', 'sh', '-c', `umask 077; cat >~cke/${checkout}/${file}`], text)),
  };
}

export const writeEnvFileCommand = `printf '%s\\n' POSTGRES_PASSWORD=one BACKUP_PASSWORD=two "CKE_UID=$(id -u)" >.env`;

/** Installs a manager without clusters, as docs/start/install-manager.md says. */
export async function installManager(manager: ManagerMachine): Promise<VaultKeys> {
  await manager.run(`${writeEnvFileCommand}; docker compose build --quiet; docker compose up --detach`);
  await manager.run(
    'docker compose exec -T vault vault operator init -key-shares=1 -key-threshold=1 -format=json >~/vault.json',
  );
  const initOutput = fromJson<{ unseal_keys_b64: string[]; root_token: string }>(await manager.run('cat ~/vault.json'));
  const keys = { unsealKey: initOutput.unseal_keys_b64[0] ?? '', rootToken: initOutput.root_token };
  await unseal(manager, keys);
  return keys;
}

export async function unseal(manager: ManagerMachine, { unsealKey }: VaultKeys): Promise<void> {
  await manager.run(`docker compose exec -T vault vault operator unseal ${unsealKey}`);
}

/** Uses the manager to build a cluster from all of the lab's control planes. */
export async function buildCluster(manager: ManagerMachine, { rootToken }: VaultKeys): Promise<void> {
  await writeSshKey(manager);
  await declare(manager);
  await manager.run(`
VAULT_TOKEN=${rootToken} cke-client init ${cluster} --ssh-key id_ed25519
rm -f id_ed25519
cke-client apply cluster.yaml`);
}

/** Writes a cluster.yaml for the lab's control planes into the checkout. `change` can edit the document before it is written. */
export async function declare(manager: ManagerMachine, change: (document: Document) => void = () => undefined) {
  const names = lab.nodes().flatMap(({ name }) => (name.startsWith('cp-') ? [name] : []));
  const file = writeDeclaration(change, names);
  await manager.write('cluster.yaml', readFileSync(file, 'utf8'));
}

/** Writes the SSH key for the nodes into the checkout as `id_ed25519`. */
export const writeSshKey = (manager: ManagerMachine): Promise<void> =>
  manager.write('id_ed25519', readFileSync(lab.paths.sshKey, 'utf8'));
