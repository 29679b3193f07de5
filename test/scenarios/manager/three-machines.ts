import { cpSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'vitest';
import { run, spawnOutputStream } from '../../../lab/command.ts';
import type { ImageChoice } from '../../../lab/images/image-store.ts';
import { makeManagerImages, managerImages } from '../../../lab/manager/images.ts';
import type { LabNode } from '../../../lab/node/controls.ts';
import { nsenterCommand, runInside } from '../../../lab/node/machine.ts';
import { Progress } from '../../../lab/progress.ts';
import { repository } from '../../../lab/state.ts';
import { runAsCkeUser } from '../../fixtures/person.ts';
import { shellBlocksOfChapter, applySubstitutions, type GuideSubstitution } from '../docs/guide.ts';
import { writeDeclaration } from '../support/declaration.ts';
import { cluster, printMeasurement, lab, formatSeconds, until } from '../support/harness.ts';
import { fromJson } from '../support/json.ts';
import { startBareControlPlanes } from './manager-machine.ts';

const page = 'three-managers.md';
const composeFile = 'deploy/three/docker-compose.yml';
const asInstalled = { system: 'trixie', setup: 'as-installed' } as const;

/** The three manager machines, in the order in which docs/manager/three-managers.md numbers them. */
export function managers(): [LabNode, LabNode, LabNode] {
  const [first, second, third] = lab.nodes().filter(({ name }) => name.startsWith('manager-'));
  if (first === undefined || second === undefined || third === undefined)
    throw new Error('the lab has fewer than three manager machines');
  return [first, second, third];
}

/**
 * Starts a lab with one control plane, two machines for the worker node (one in use, one spare), and three manager machines.
 * Returns a function that stops the lab's DNS server.
 */
export async function startMachines(images?: ImageChoice): Promise<() => Promise<void>> {
  const stopDns = await startBareControlPlanes(1, images);
  for (const name of ['worker-1', 'worker-2']) await lab.addNode(name);
  const first = await lab.addNode('manager-1', asInstalled);
  await makeManagerImages(first, new Progress(), [composeFile, 'deploy/three/postgres/Dockerfile', 'Dockerfile']);
  await installCheckout(first);
  for (const name of ['manager-2', 'manager-3']) await addMachine(name, first);
  return stopDns;
}

/** Adds a machine and installs the checkout on it. The manager images that `files` mention are copied from `imageSource`. */
export async function addMachine(name: string, imageSource: LabNode, files = [composeFile]): Promise<LabNode> {
  const machine = await lab.addNode(name, asInstalled);
  const fileContents = files.map((file) => readFileSync(join(repository, file), 'utf8')).join('');
  const images = Object.keys(managerImages).filter((image) => fileContents.includes(image));
  const [command, ...saveArgs] = nsenterCommand(imageSource.pid() ?? 0, ['docker', 'save', ...images]);
  await runInside(machine.pid() ?? 0, ['docker', 'load', '--quiet'], spawnOutputStream(command, saveArgs));
  await installCheckout(machine);
  return machine;
}

/**
 * Copies the checkout into the user's home and installs an SSH key that can log in to the other machines.
 * Also makes the Dockerfile take its npm packages from an image instead of the Internet.
 */
export async function installCheckout(machine: LabNode): Promise<void> {
  const checkout = join(machine.disk, 'checkout');
  const files = await run('git', ['ls-files', '--cached', '--others', '--exclude-standard'], { cwd: repository });
  for (const file of files.trim().split('\n')) cpSync(join(repository, file), join(checkout, file));
  cpSync(lab.paths.sshKey, join(checkout, 'id_ed25519'));
  await machine.exec([
    'sh',
    '-ec',
    `cd /home/cke
mv /var/lib/checkout cke
mv cke/id_ed25519 .ssh/
ssh-keygen -y -f .ssh/id_ed25519 >.ssh/id_ed25519.pub
echo 'StrictHostKeyChecking accept-new' >.ssh/config
sed -i -e 's,^RUN npm ci .*,RUN cp -a /npm-ci/node_modules .,' -e '/^RUN apt-get update/,/lists/d' cke/Dockerfile
chown -R cke: .`,
  ]);
}

export const noTerminal: GuideSubstitution = { find: 'compose exec', replaceWith: 'compose exec -T' };

export const addressSubstitutions = (): GuideSubstitution[] =>
  managers().map(({ address }, index) => ({ find: `10.0.0.2${index + 1}`, replaceWith: address }));

export const runInDeployDirectory = (machine: LabNode, commands: string): Promise<string> =>
  runAsCkeUser(machine, `cd ~/cke/deploy/three\n${commands}`);

/** Runs shell commands on a machine, in the directory of cluster.yaml, with the guide's `cke-client` alias defined. */
export function runWithCkeClient(machine: LabNode, commands: string): Promise<string> {
  const [alias = ''] = shellBlocksOfChapter(page, '4.').join('').split('\n');
  return runAsCkeUser(machine, `${alias}\ncd ~/cke\n${commands}`);
}

/** Runs chapter 1 of getting-started.md, except for the clone: the checkout already exists. */
export async function installDocker(machine: LabNode): Promise<void> {
  const [onDebian = '', , groups = ''] = shellBlocksOfChapter('getting-started.md', '1.');
  await runAsCkeUser(machine, onDebian + groups);
}

/** Runs chapters 1 to 4 of three-managers.md. */
export async function startManager(): Promise<void> {
  const [first] = managers();
  await Promise.all(managers().map(installDocker));
  const begun = performance.now();
  await runAsCkeUser(first, applySubstitutions(shellBlocksOfChapter(page, '2.').join(''), addressSubstitutions()));
  printMeasurement('set-up.sh', formatSeconds(performance.now() - begun));
  const [initialise = '', , switchOnAudit = ''] = shellBlocksOfChapter(page, '3.', 3);
  const oneKey = {
    find: '-key-shares=5 -key-threshold=3',
    replaceWith: '-key-shares=1 -key-threshold=1 -format=json >~/vault.json',
  };
  await runAsCkeUser(first, applySubstitutions(initialise, [noTerminal, oneKey]));
  for (const machine of managers()) await unseal(machine);
  const token = { find: 'read -rs VAULT_TOKEN', replaceWith: `VAULT_TOKEN='${(await vaultKeys()).rootToken}'` };
  expect(await runAsCkeUser(first, applySubstitutions(switchOnAudit, [noTerminal, token]))).toContain(
    'Enabled the file audit device',
  );
  for (const machine of managers()) await untilDoctorPasses(machine);
}

/** Reads the output of `vault operator init`, which is saved on the first machine. */
export async function vaultKeys(): Promise<{ unsealKey: string; rootToken: string }> {
  const initOutput = fromJson<{ unseal_keys_b64: string[]; root_token: string }>(
    await runAsCkeUser(managers()[0], 'cat vault.json'),
  );
  return { unsealKey: initOutput.unseal_keys_b64[0] ?? '', rootToken: initOutput.root_token };
}

export const vaultStatus = (machine: LabNode): Promise<string> =>
  runInDeployDirectory(machine, 'docker compose exec -T vault vault status || true');

export async function unseal(machine: LabNode): Promise<void> {
  // A new Vault node has to join the cluster before it can be unsealed.
  await until(
    `an initialised Vault on ${machine.name}`,
    async () => /Initialized +true/.test(await vaultStatus(machine)) || undefined,
    { seconds: 120, everyMilliseconds: 1000 },
  );
  const [, command = ''] = shellBlocksOfChapter(page, '3.');
  const key = { find: 'operator unseal', replaceWith: `operator unseal '${(await vaultKeys()).unsealKey}'` };
  await runAsCkeUser(machine, applySubstitutions(command, [noTerminal, key]));
}

/** Runs commands that call set-up.sh on the first machine, and meanwhile unseals each machine's Vault once it is sealed. */
export async function setUpAndUnseal(commands: string): Promise<void> {
  const unsealEach = async () => {
    for (const machine of managers()) {
      const isSealed = async () => /Sealed +true/.test(await vaultStatus(machine)) || undefined;
      await until(`a sealed Vault on ${machine.name}`, isSealed, { seconds: 300, everyMilliseconds: 2000 });
      await unseal(machine);
    }
  };
  await Promise.all([runAsCkeUser(managers()[0], commands), unsealEach()]);
}

export async function untilDoctorPasses(machine: LabNode): Promise<void> {
  await until(
    `"All is well" from cke-client doctor on ${machine.name}`,
    async () =>
      (await runAsCkeUser(machine, shellBlocksOfChapter(page, '4.').join(''))).includes('All is well') || undefined,
    { seconds: 180, everyMilliseconds: 3000 },
  );
}

/** Makes the manager build a cluster of cp-1 and worker-1. Returns the output of `apply`. */
export async function buildCluster(): Promise<string> {
  const [first] = managers();
  await sendDeclaration(
    first,
    writeDeclaration(() => undefined, ['cp-1', 'worker-1']),
  );
  const init = `VAULT_TOKEN='${(await vaultKeys()).rootToken}' cke-client init ${cluster} --ssh-key id_ed25519`;
  await runWithCkeClient(first, `cp ~/.ssh/id_ed25519 .\n${init}\nrm id_ed25519`);
  return runWithCkeClient(first, 'cke-client apply cluster.yaml --yes');
}

/** Copies a declaration to a machine, as cluster.yaml. */
export async function sendDeclaration(machine: LabNode, file: string): Promise<void> {
  await machine.exec(['sudo', '--user', 'cke', 'sh', '-c', 'cat >~cke/cke/cluster.yaml'], readFileSync(file, 'utf8'));
}

const hasContainers = async (name: string) => (await lab.node(name).exec(['docker', 'ps', '--quiet'])) !== '';

/** Returns the names of two machines: the cluster's current worker node, and the spare. */
export async function workerAndSpare(): Promise<[worker: string, spare: string]> {
  return (await hasContainers('worker-1')) ? ['worker-1', 'worker-2'] : ['worker-2', 'worker-1'];
}

/**
 * Replaces the worker node with the spare machine, and runs `event` as soon as that machine has a container.
 * Returns the output of `replace`.
 */
export async function replaceWorkerDuring(clientMachine: LabNode, event: () => Promise<void>): Promise<string> {
  const [oldWorker, newWorker] = await workerAndSpare();
  const begun = performance.now();
  const replacing = runWithCkeClient(
    clientMachine,
    `cke-client replace ${oldWorker} --with ${lab.node(newWorker).address} --hostname ${newWorker}`,
  );
  replacing.catch(() => undefined);
  const waitOptions = { seconds: 180, everyMilliseconds: 100 };
  await until(`a container on ${newWorker}`, async () => (await hasContainers(newWorker)) || undefined, waitOptions);
  await event();
  const output = await replacing;
  printMeasurement(`${oldWorker} → ${newWorker}`, formatSeconds(performance.now() - begun));
  return output;
}
