import { afterAll, beforeAll, expect, test } from 'vitest';
import { makeManagerImages } from '../../../lab/manager/images.ts';
import type { LabNode } from '../../../lab/node/controls.ts';
import { Progress } from '../../../lab/progress.ts';
import { runAsCkeUser } from '../../fixtures/person.ts';
import { shellBlocksOfChapter, applySubstitutions, type GuideSubstitution } from '../docs/guide.ts';
import { containerIds, containerOn, changedContainers } from '../support/containers.ts';
import { cluster, printMeasurement, lab, formatSeconds, until } from '../support/harness.ts';
import { addLaptop } from './laptop.ts';
import { managerMachine, writeEnvFileCommand } from './manager-machine.ts';
import {
  addMachine,
  untilDoctorPasses,
  buildCluster,
  runWithCkeClient,
  runInDeployDirectory,
  installDocker,
  addressSubstitutions,
  managers,
  noTerminal,
  replaceWorkerDuring,
  startMachines,
  startManager,
  unseal,
  vaultKeys,
  vaultStatus,
} from './three-machines.ts';

import program from '../../../package.json' with { type: 'json' };

const page = 'three-managers.md';
const testOptions = { retry: 0, timeout: 1_800_000 };
let stopDns: (() => Promise<void>) | undefined;

beforeAll(async () => {
  stopDns = await startMachines();
});
afterAll(async () => stopDns?.());

test(
  'following docs/manager/three-managers.md word for word sets up a manager on three machines',
  testOptions,
  startManager,
);

test('the manager builds a cluster', testOptions, async () => {
  expect(await buildCluster()).toContain('converged');
});

test(
  'each server accepts the client certificates of the programs that need it, and no others',
  testOptions,
  async () => {
    const [first, second] = managers();
    const isAccepted = async (owner: string, port: number) => {
      const certificatePath = `/var/lib/docker/volumes/cke-three_${owner}-tls/_data/tls`;
      const connect = `openssl s_client -connect ${second.address}:${port} -cert ${certificatePath}.crt -cert_chain ${certificatePath}.crt -key ${certificatePath}.key 2>&1`;
      // A server sends its TLS alert only after it has read the client certificate, hence the sleep.
      return !(await first.exec(['sh', '-c', `sleep 1 | ${connect} || true`])).includes('alert');
    };
    const acceptedOn = async (port: number) => {
      const owners = ['etcd', 'vault', 'postgres', 'temporal', 'manager'];
      const accepted = await Promise.all(owners.map((owner) => isAccepted(owner, port)));
      return owners.filter((_, index) => accepted[index]);
    };
    expect(await acceptedOn(2379), 'the management etcd').toEqual(['etcd', 'postgres', 'manager']);
    expect(await acceptedOn(7233), 'Temporal').toEqual(['temporal', 'manager']);
    expect(await acceptedOn(8008), 'Patroni').toEqual(['postgres', 'manager']);
  },
);

test(
  'users connect from another machine and are limited to their roles, until their logins are revoked',
  testOptions,
  async () => {
    const [first] = managers();
    const [command = ''] = shellBlocksOfChapter(page, 'People');
    const { rootToken } = await vaultKeys();
    const makeLogin = (...substitutions: GuideSubstitution[]) => {
      const token = { find: 'read -rs token', replaceWith: `token='${rootToken}'` };
      const commands = applySubstitutions(command, [
        ...substitutions,
        token,
        { find: 'alice@10.0.0.21', replaceWith: `cke@${first.address}` },
      ]);
      return runAsCkeUser(first, `${commands}cat login.cke`);
    };
    const laptop = await addLaptop();
    await laptop('cat >login.cke && cke-client login login.cke', await makeLogin());
    expect(await laptop('cke-client status')).toContain(cluster);
    await laptop('cke-client pause --reason "a test" && cke-client resume');
    expect(await laptop('cke-client reconcile --wait')).toContain('converged');

    const revokeOutput = await runWithCkeClient(
      first,
      `VAULT_TOKEN='${rootToken}' cke-client vault revoke-access --login alice`,
    );
    expect(revokeOutput).toContain('management etcd and Temporal: deleted the user alice');
    expect(await laptop('cke-client status 2>&1 || true')).toContain('does not know alice');

    const viewerLogin = await makeLogin(
      { find: 'login-file alice', replaceWith: 'login-file vera' },
      { find: 'operator', replaceWith: 'viewer' },
    );
    await laptop('cat >login.cke && cke-client login login.cke', viewerLogin);
    expect(await laptop('cke-client history')).toContain('converged');
    expect(await laptop('cke-client pause --reason "a test" 2>&1 || true')).toContain('does not let vera change this');
    expect(await laptop('cke-client reconcile 2>&1 || true')).toContain('which does not allow this');
  },
);

test('renewed certificates take effect without a restart of etcd, Vault or PostgreSQL', testOptions, async () => {
  const [first, second] = managers();
  const printSerial = `openssl s_client -connect ${second.address}:2379 </dev/null 2>/dev/null | openssl x509 -noout -serial`;
  const startTimes = () =>
    Promise.all(['etcd', 'vault', 'postgres'].map((name) => containerOn(second, `cke-three-${name}-1`))).then((found) =>
      found.map((one) => one?.startedAt),
    );
  const [serial, startTimesBefore] = [await runAsCkeUser(first, printSerial), await startTimes()];
  const renew = applySubstitutions(shellBlocksOfChapter(page, 'Certificates').join(''), addressSubstitutions());
  await runAsCkeUser(first, renew);
  expect(await runAsCkeUser(first, printSerial)).not.toBe(serial);
  expect(await startTimes()).toEqual(startTimesBefore);
  const [command, ...addresses] = renew.trim().split(' ');
  const otherOrder = [command, ...addresses.toReversed()].join(' ');
  await expect(runAsCkeUser(first, otherOrder)).rejects.toThrow(
    `nothing was changed: cke@${managers()[2].address} is manager-3`,
  );
  for (const machine of managers()) await untilDoctorPasses(machine);
});

interface FailoverPair {
  /** The machine with the etcd leader, the active Vault and the PostgreSQL leader. */
  readonly victim: LabNode;
  /** Another manager machine, on which the user runs cke-client. */
  readonly other: LabNode;
}

/** Moves the etcd and PostgreSQL leaders to the machine of the active Vault, because Vault's active node can't be chosen. */
async function moveLeadersToOneMachine(): Promise<FailoverPair> {
  const [first, second] = managers();
  // A Vault that was just unsealed does not know the active node yet.
  const active = async () =>
    /Active Node Address +\S*(manager-\d)|HA Mode +active/.exec(await vaultStatus(first)) ?? undefined;
  const [, name = first.name] = await until('an active Vault', active, { seconds: 120, everyMilliseconds: 1000 });
  await runInDeployDirectory(
    first,
    `all=https://manager-1:2379,https://manager-2:2379,https://manager-3:2379
member=$(docker compose exec -T etcd etcdctl member list | grep ${name} | cut -d, -f1)
docker compose exec -T --env ETCDCTL_ENDPOINTS=$all etcd etcdctl move-leader $member || true
leads() { docker compose exec -T postgres patronictl list | grep '${name} .*Leader'; }
leads || docker compose exec -T postgres patronictl failover --candidate ${name} --force
for attempt in $(seq 60); do ! leads || exit 0; sleep 1; done
exit 1`,
  );
  return { victim: lab.node(name), other: name === first.name ? second : first };
}

test.each(['etcd', 'vault', 'postgres', 'proxy', 'temporal', 'worker'])(
  'the manager’s %s container dies in the middle of a node replacement, and the replacement still converges',
  { retry: 0 },
  async (service) => {
    const { victim, other } = await moveLeadersToOneMachine();
    const name = `cke-three-${service}-1`;
    const before = await containerOn(victim, name);
    const output = await replaceWorkerDuring(other, async () => {
      await victim.exec(['kill', '-KILL', String(before?.pid)]);
    });
    expect(output).toContain('converged');
    expect(await containerOn(victim, name)).toMatchObject({ id: before?.id, running: true });
    expect((await containerOn(victim, name))?.startedAt).not.toBe(before?.startedAt);
    if (service === 'vault') await unseal(victim);
  },
);

test(
  'the machine that leads etcd, Vault and PostgreSQL loses power during a node replacement, which still converges',
  { retry: 0 },
  async () => {
    const { victim, other } = await moveLeadersToOneMachine();
    expect(await replaceWorkerDuring(other, () => victim.powerOff())).toContain('converged');
    await victim.powerOn();
    await unseal(victim);
    await untilDoctorPasses(victim);
  },
);

test(
  'a lost machine is replaced exactly as documented, and Vault stays unsealed on the other machines',
  testOptions,
  async () => {
    const [first, second, lost] = managers();
    const vaultStartedAt = async () => (await containerOn(first, 'cke-three-vault-1'))?.startedAt;
    const startBefore = await vaultStartedAt();
    // Add the new machine first. Otherwise it would get the lost machine's address, and ssh would refuse the changed host key.
    const replacement = await addMachine('manager-4', first);
    await lab.removeNode(lost.name);
    await installDocker(replacement);
    const commands = applySubstitutions(shellBlocksOfChapter(page, 'Replace a machine').join(''), [
      noTerminal,
      { find: '10.0.0.21', replaceWith: first.address },
      { find: '10.0.0.22', replaceWith: second.address },
      { find: '10.0.0.24', replaceWith: replacement.address },
    ]);
    await runAsCkeUser(first, `export VAULT_TOKEN='${(await vaultKeys()).rootToken}'\n${commands}`);
    await unseal(replacement);
    for (const machine of managers()) await untilDoctorPasses(machine);
    const [statusCommands = ''] = shellBlocksOfChapter(page, 'When something dies');
    const haveThreeMembersEach = async () => {
      const output = await runInDeployDirectory(replacement, applySubstitutions(statusCommands, [noTerminal]));
      return (
        (output.match(/ started /g)?.length === 3 && output.match(/ (running|streaming) /g)?.length === 3) || undefined
      );
    };
    await until('three members of etcd and of PostgreSQL', haveThreeMembersEach, {
      seconds: 180,
      everyMilliseconds: 3000,
    });
    expect(await vaultStartedAt()).toBe(startBefore);
  },
);

test(
  'the manager is upgraded machine by machine during a node replacement, and no control plane container is replaced',
  testOptions,
  async () => {
    const [first, second, last] = managers();
    const next = '99.0.0';
    const bumpVersionCommand = `"sed -i 's/\\(version.*\\|cke-.*\\)${program.version}/\\1${next}/' cke/package.json cke/deploy/three/docker-compose.yml"`;
    const upgrade = applySubstitutions(shellBlocksOfChapter(page, 'Upgrade').join(''), [
      { find: 'git -C cke pull', replaceWith: bumpVersionCommand },
      ...addressSubstitutions(),
    ]);
    const before = await containerIds();
    const begun = performance.now();
    const upgrading = runAsCkeUser(first, upgrade).then(() =>
      printMeasurement('upgrade', formatSeconds(performance.now() - begun)),
    );
    upgrading.catch(() => undefined);
    const hasImage = async () =>
      (await last.tryExec(['docker', 'image', 'inspect', `cke-temporal:${next}`])).code === 0 || undefined;
    const waitOptions = { seconds: 900, everyMilliseconds: 1000 };
    await Promise.race([upgrading, until('the images of the next release', hasImage, waitOptions)]);
    // As docs/manager/three-managers.md warns, cke-client may stop following the operation during the upgrade.
    const output = await replaceWorkerDuring(second, () => upgrading).catch((error: unknown) => {
      expect(String(error)).toContain('ended with 4');
      return runWithCkeClient(second, 'cke-client reconcile --wait');
    });
    expect(output).toContain('converged');
    for (const machine of managers()) {
      expect(await runInDeployDirectory(machine, 'docker compose ps worker')).toContain(`cke-temporal:${next}`);
      await untilDoctorPasses(machine);
    }
    expect(changedContainers(before, await containerIds()).filter((container) => container.startsWith('cp-'))).toEqual(
      [],
    );
  },
);

test(
  'a backup of a three-machine manager is verified and restored on a single machine, and the cluster does not change',
  testOptions,
  async () => {
    const [first] = managers();
    const before = await containerIds();
    const { rootToken, unsealKey } = await vaultKeys();
    // Back up on a machine with a standby Vault, which is the usual case. The backup must then fetch the snapshot from the active Vault.
    if (/HA Mode +active/.test(await vaultStatus(first)))
      await runInDeployDirectory(
        first,
        `docker compose exec -T --env VAULT_TOKEN='${rootToken}' vault vault operator step-down`,
      );
    await expect.poll(() => vaultStatus(first), { timeout: 120_000 }).toMatch(/Active Node Address +https/);
    const commands = `export VAULT_TOKEN='${rootToken}'\n${shellBlocksOfChapter(page, 'Backups').join('')}`;
    const checked = await runAsCkeUser(first, `echo BACKUP_PASSWORD=two >>~/cke/deploy/three/.env\n${commands}`);
    expect(checked).toContain(`clusters: ${cluster}`);
    const backup = await runAsCkeUser(first, 'base64 manager.backup');
    const { name } = await addMachine('manager', first, ['deploy/three/docker-compose.yml', 'Dockerfile']);
    for (const lost of managers()) await lab.removeNode(lost.name);

    await installDocker(lab.node(name));
    await makeManagerImages(lab.node(name), new Progress());
    const manager = managerMachine(name);
    await manager.run(
      `${writeEnvFileCommand}; docker compose build --quiet; base64 --decode >manager.backup <<'END'\n${backup}END`,
    );
    const restored = await manager.run('deploy/restore.sh manager.backup');
    expect(restored).toContain(`clusters: ${cluster}`);
    expect(restored).toContain(`cke-client init ${cluster}`);
    await manager.run(`docker compose exec -T vault vault operator unseal '${unsealKey}'
VAULT_TOKEN='${rootToken}' cke-client init ${cluster}`);
    const isWell = async () => (await manager.run('cke-client doctor || true')).includes('All is well') || undefined;
    await until('doctor passes on the restored manager', isWell, { seconds: 300, everyMilliseconds: 5_000 });
    expect(await manager.run('cke-client reconcile --wait')).toContain('converged');
    expect(changedContainers(before, await containerIds())).toEqual([]);
  },
);
