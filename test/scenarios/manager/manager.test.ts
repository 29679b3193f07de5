import { cpSync, mkdtempSync, readFileSync, realpathSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execPath } from 'node:process';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { run } from '../../../lab/command.ts';
import { repository } from '../../../lab/state.ts';
import { containerIds, changedContainers } from '../support/containers.ts';
import {
  addManagerMachine,
  startBareControlPlanes,
  declare,
  type ManagerMachine,
  writeSshKey,
} from './manager-machine.ts';
import { cluster, printMeasurement, lab, formatSeconds, until } from '../support/harness.ts';
import { runAsCkeUser } from '../../fixtures/person.ts';
import { codeBlocksOfPage, shellBlocksOfChapter, applySubstitutions, type GuideSubstitution } from '../docs/guide.ts';
import { directory, runDocumentedCommands, type DocumentedRunOptions } from '../docs/documented-run.ts';

const vault = { unsealKeys: [''], rootToken: '' };

/** Returns Vault's unseal keys in turn, as if each were held by a different person. */
function nextUnsealKey(): string {
  const [key = '', ...others] = vault.unsealKeys;
  vault.unsealKeys = [...others, key];
  return key;
}

/** Adds a prompt to the documented `read` command, and pastes the root token at that prompt. */
const pastingToken = (...substitutions: GuideSubstitution[]): DocumentedRunOptions => ({
  substitutions: [{ find: 'read -rs', replaceWith: 'read -rsp Paste:' }, ...substitutions],
  answers: { Paste: vault.rootToken },
});

describe('a manager that runs from docker-compose.yml', { timeout: 1_800_000 }, () => {
  let stopDns: (() => Promise<void>) | undefined;
  let manager: ManagerMachine;

  /** Types documented commands into an SSH session on the manager. */
  async function runOnManager(
    commands: string,
    { substitutions = [], ...options }: DocumentedRunOptions = {},
    workingDirectory = '~/cke',
  ) {
    const { node } = manager;
    const [alias = ''] = (shellBlocksOfChapter('client.md', 'On the manager', 1)[0] ?? '').split('\n');
    const script = `set -e\ncd ${workingDirectory}\n${alias}\n${applySubstitutions(commands, substitutions)}`;
    await node.exec(['sudo', '--user', 'cke', 'sh', '-c', 'cat >~cke/.typed'], script);
    const key = `-i ${lab.paths.sshKey} -o StrictHostKeyChecking=no -o UserKnownHostsFile=/dev/null`;
    return runDocumentedCommands(`ssh -q -t ${key} cke@${node.address} bash -O expand_aliases .typed`, options);
  }

  /** Three people unseal Vault, each with a key of their own. */
  async function unsealVault(command: string): Promise<void> {
    const statusCommand = 'docker compose exec -T vault vault status >/dev/null || test $? = 2';
    const isUp = async () => (await manager.run(statusCommand), true as const);
    await until('a Vault that answers', isUp, { seconds: 120, everyMilliseconds: 1000 });
    for (const _person of [1, 2, 3]) await runOnManager(command, { answers: { 'Unseal Key': nextUnsealKey } });
  }

  async function untilDoctorPasses(): Promise<void> {
    const [doctor = ''] = shellBlocksOfChapter('client.md', 'On the manager', 1);
    const doctorCommands = applySubstitutions(doctor, [
      { find: 'cke-client doctor', replaceWith: 'cke-client doctor || true' },
    ]);
    const doctorPasses = async () => (await runOnManager(doctorCommands)).includes('All is well') || undefined;
    await until('cke-client doctor to pass', doctorPasses, { seconds: 300, everyMilliseconds: 5_000 });
  }

  beforeAll(async () => {
    stopDns = await startBareControlPlanes(3);
    manager = await addManagerMachine('manager-1');
    await manager.node.exec(['apt-get', 'install', '-y', '-qq', '--no-install-recommends', 'git']);
    await runAsCkeUser(manager.node, firstReleaseScript);
  });
  afterAll(async () => {
    await stopDns?.();
    rmSync(directory, { recursive: true });
  });

  test('the manager is installed and builds a cluster (install-manager.md, keys.md)', { retry: 0 }, async () => {
    const [start = ''] = shellBlocksOfChapter('install-manager.md', 'Install the manager', 1);
    const [initialise = '', unseal = '', switchOnAudit = ''] = shellBlocksOfChapter(
      'install-manager.md',
      'Initialise Vault',
      3,
    );
    const [init = '', listAuditDevices = ''] = shellBlocksOfChapter('keys.md', 'An operator', 2);
    const envSubstitution = fillInEnv({ POSTGRES_PASSWORD: 'one', CKE_UID: '$(id -u)' });
    await runOnManager(
      start,
      { substitutions: [{ find: 'clone …', replaceWith: 'clone ~/released' }, envSubstitution] },
      '~',
    );
    const output = await runOnManager(initialise);
    vault.unsealKeys = [...output.matchAll(/Unseal Key \d: (\S+)/gu)].map(([, key = '']) => key);
    vault.rootToken = /Initial Root Token: (\S+)/u.exec(output)?.[1] ?? '';
    expect(vault.unsealKeys).toHaveLength(5);
    await unsealVault(unseal);
    expect(await runOnManager(switchOnAudit, pastingToken())).toContain('Enabled the file audit device');
    expect(await runOnManager(listAuditDevices, pastingToken())).toContain('file/');

    await writeSshKey(manager);
    const initSubstitution = { find: 'init prod', replaceWith: `init ${cluster} --ssh-key id_ed25519` };
    expect(await runOnManager(`token=${vault.rootToken}\n${init}`, { substitutions: [initSubstitution] })).toMatch(
      /^ssh-ed25519 \S+/mu,
    );
    await declare(manager);
    const apply = 'rm id_ed25519\ncke-client apply cluster.yaml';
    const applied = await runOnManager(apply, { answers: { 'Are they right? Type yes': 'yes' } });
    expect(applied, 'control planes get no keys until a person has confirmed their host keys').toMatch(
      /cp-1 .* SHA256:/u,
    );
    expect(applied).toContain('converged');
    await untilDoctorPasses();
  });

  test('cke-client uses the Node.js compile cache that is built into the image', async () => {
    const output = await manager.run(
      'docker compose run --rm -T -e NODE_DEBUG_NATIVE=COMPILE_CACHE client history 2>&1',
    );
    expect(output).toMatch(/commands\/history\.ts was accepted/u);
  });

  test('a user connects from another machine with a login file (README.md, client.md)', { retry: 0 }, async () => {
    const [onManager = '', onLaptop = ''] = shellBlocksOfChapter('client.md', 'On another machine', 2);
    const [, , inReadme = ''] = shellBlocksOfChapter('README.md', 'CKE on Temporal', 3);
    const [install = '', ...usageCommands] = withoutComments(onLaptop).split('\n');
    expect(withoutComments(inReadme), 'README.md has the same commands').toBe(withoutComments(onLaptop));
    const address = manager.node.address;

    const laptop = await laptopWithClient(install);
    await runOnManager(onManager, pastingToken({ find: 'alice@manager.example.com', replaceWith: `cke@${address}` }));
    expect(await manager.run('stat --format %a login.cke')).toBe('600\n');
    expect(await manager.run(`grep -rlF ${vault.rootToken} . || true`), 'files with the token').toBe('');
    const logIn = async () =>
      laptop(`cat >login.cke <<'END'\n${await manager.run('cat login.cke')}\nEND\n${usageCommands.join('\n')}`);
    expect(await logIn()).toContain(cluster);

    const [temporalCommands = ''] = shellBlocksOfChapter('manager-care.md', 'Read what Temporal stores');
    const ports = ['7232', '9465'].map((port) => `-L ${port}:127.0.0.1:${port}`).join(' ');
    await laptop(`ssh -f -N ${ports} cke@${address} >/dev/null 2>&1`);
    const workflow = { find: 'cluster/NAME', replaceWith: `cluster/${cluster}` };
    expect(await laptop(applySubstitutions(temporalCommands, [workflow]))).toContain('WorkflowExecutionStarted');

    const [createViewerLogin = ''] = shellBlocksOfChapter('client.md', 'Roles', 1);
    await runOnManager(
      createViewerLogin,
      pastingToken({ find: 'bob@manager.example.com', replaceWith: `cke@${address}` }),
    );
    expect(await logIn()).toContain(cluster);
    expect(await laptop('cke-client history')).toContain('converged');
    const refused = await laptop('cke-client pause --reason "a test" 2>&1 || true');
    expect(refused).toContain('the management etcd does not let bob change this');
    const reconciling = await laptop('cke-client reconcile 2>&1 || true');
    expect(reconciling).toContain('bob has the role viewer, which does not allow this');

    const revokeOutput = await manager.run(`VAULT_TOKEN=${vault.rootToken} cke-client vault revoke-access --login bob`);
    expect(revokeOutput).toContain('management etcd and Temporal: deleted the user bob');
    expect(await laptop('cke-client status 2>&1 || true')).toContain('the management etcd does not know bob');
  });

  test('neither Temporal nor the management etcd can be reached without a client certificate', async () => {
    const temporal = 'docker compose run --rm -T --entrypoint temporal';
    const list = 'temporal-namespace workflow list --namespace cke --command-timeout 10s';
    expect(await manager.run(`${temporal} ${list}`)).toContain(`cluster/${cluster}`);
    const withoutCertificate = '-e TEMPORAL_TLS_CLIENT_CERT_PATH= -e TEMPORAL_TLS_CLIENT_KEY_PATH=';
    await expect(manager.run(`${temporal} ${withoutCertificate} ${list}`)).rejects.toThrow('failed reaching server');
    const asServer = '-e ETCDCTL_CERT=/tls/server.crt -e ETCDCTL_KEY=/tls/server.key';
    await expect(manager.run(`docker compose exec -T ${asServer} etcd etcdctl get --prefix cke/`)).rejects.toThrow();
  });

  test('Temporal’s container reaches neither the management etcd nor Vault', async () => {
    const reach = (server: string) => manager.run(`docker compose exec -T temporal nc -z ${server}`);
    await reach('postgres 5432');
    await expect(reach('etcd 2379')).rejects.toThrow();
    await expect(reach('vault 8200')).rejects.toThrow();
  });

  test('the Web UI is read-only, and the worker decrypts payloads only for users who have a link from cke-client', async () => {
    const nodeEval = 'docker run --rm --network host --entrypoint node cke-temporal:0.2.0 --eval';
    const evalOnManager = (script: string) => manager.run(`${nodeEval} '${script}.then(console.log)'`);
    const settingsOfUi = 'fetch("http://127.0.0.1:8080/api/v1/settings").then((answer) => answer.text())';
    expect(await evalOnManager(settingsOfUi)).toContain('"DisableWriteActions":true');
    const workflow = `http://127.0.0.1:8080/api/v1/namespaces/cke/workflows/cluster%2F${cluster}`;
    // Send the CSRF headers that the UI's own pages send. Without them the UI refuses every such request.
    const postWithCsrf = '{method: "POST", body: "{}", headers: {cookie: "_csrf=1", "x-csrf-token": "1"}}';
    expect(await evalOnManager(`fetch("${workflow}/terminate", ${postWithCsrf}).then((answer) => answer.status)`)).toBe(
      '405\n',
    );
    const decode = (server: string) =>
      evalOnManager(
        `fetch("${server}/decode", {method: "POST", body: JSON.stringify({payloads: []})}).then((answer) => answer.text())`,
      );
    expect(await decode('http://127.0.0.1:9465')).toContain('cke-client web-ui');
    expect(await decode((await manager.run('cke-client web-ui')).trim())).toContain('{"payloads":[]}');
  });

  test(
    'the audit log shows who used which key, and the payload key can be rotated (manager-care.md)',
    { retry: 0 },
    async () => {
      const [whoUsedKeys = ''] = shellBlocksOfChapter('manager-care.md', 'Who used which key', 1);
      const [, rotate = ''] = shellBlocksOfChapter('manager-care.md', 'Read what Temporal stores', 2);
      expect(await runOnManager(whoUsedKeys)).toMatch(/ca-kubernetes\/issue\//u);
      const answers = { "Operator's token": vault.rootToken };
      expect(await runOnManager(rotate, { answers })).toContain('encrypts from now on, 2 keys decrypt');
    },
  );

  test(
    'the manager’s certificates are renewed, and the manager is upgraded (manager-care.md)',
    { retry: 0 },
    async () => {
      const [renew = ''] = shellBlocksOfChapter('manager-care.md', 'Certificates of the manager', 1);
      const [unseal = ''] = shellBlocksOfChapter('manager-care.md', 'Unseal Vault', 1);
      const [upgrade = ''] = shellBlocksOfChapter('manager-care.md', 'Upgrade the manager', 1);
      const [pull = '', unsealAgain = ''] = upgrade.split('\n');
      const before = await containerIds();
      await runOnManager(renew);
      await unsealVault(unseal);
      await untilDoctorPasses();

      await manager.run(`cd ~/released\n${nextReleaseScript}`);
      await runOnManager(pull);
      expect(await manager.run('docker compose exec -T vault vault status || true')).toMatch(/Sealed +true/u);
      await unsealVault(unsealAgain);
      await untilDoctorPasses();
      expect(changedContainers(before, await containerIds())).toEqual([]);
    },
  );

  test('a backup is created, and verified alongside the running manager (manager-care.md)', { retry: 0 }, async () => {
    const [createBackup = '', check = ''] = shellBlocksOfChapter('manager-care.md', 'Backups', 2);
    const begun = performance.now();
    await runOnManager(createBackup, { answers: { 'Operator token': vault.rootToken } });
    printMeasurement('a backup', formatSeconds(performance.now() - begun));
    const controlC = '\u0003';
    await runOnManager(check, { answers: { 'Unseal Key': controlC }, code: 1 });
    expect(await manager.run('docker volume ls --quiet')).not.toContain('cke-check');
    const checked = await runOnManager(check, { answers: { 'Unseal Key': nextUnsealKey } });
    expect(checked).toContain(`clusters: ${cluster}`);
    expect(checked).toContain('The unseal keys are right');
    expect(await manager.run('docker volume ls --quiet')).not.toContain('cke-check');
    await expect(manager.run('deploy/restore.sh manager.backup')).rejects.toThrow('has a manager already');
  });

  test('cron backs up the manager every night, and keeps the last good backup (manager-care.md)', async () => {
    const line = codeBlocksOfPage('manager-care.md').find(({ language }) => language === 'crontab')?.text ?? '';
    const nightlyBackup = applySubstitutions(line, [
      { find: /^(\S+ ){5}/gu, replaceWith: '' },
      { find: '/mnt/backups', replaceWith: '~/backups' },
      { find: String.raw`\%`, replaceWith: '%' },
    ]);
    const findBackups = 'find ~/backups -name "manager-*.backup" -size +0';
    expect(await manager.run(`mkdir -p ~/backups\n${nightlyBackup}${findBackups}`)).toMatch(/manager-\d\.backup/u);
    await manager.run("sed -i 's/^BACKUP_PASSWORD=/#&/' .env");
    await expect(manager.run(nightlyBackup)).rejects.toThrow('set BACKUP_PASSWORD in .env');
    await manager.run("sed -i 's/^#BACKUP_PASSWORD=/BACKUP_PASSWORD=/' .env");
    expect(await manager.run(findBackups)).toMatch(/manager-\d\.backup/u);
  });

  test(
    'restoring the manager on a new machine changes nothing on the cluster (manager-care.md)',
    { retry: 0 },
    async () => {
      const [restore = ''] = shellBlocksOfChapter('manager-care.md', 'Restore the manager', 1);
      const [configure = '', build = '', runRestore = '', , unseal = '', , plan = '', apply = ''] = restore.split('\n');
      const before = await containerIds();
      // The script reuses the Vault token from the previous backup, so it does not prompt.
      const backup = await manager.run('deploy/backup.sh | base64');
      const password = /^BACKUP_PASSWORD=(.*)$/mu.exec(await manager.run('cat .env'))?.[1] ?? '';
      await lab.removeNode('manager-1');
      manager = await addManagerMachine('manager-2');
      await manager.run(`base64 --decode >manager.backup <<'END'\n${backup}END`);
      const values = fillInEnv({ POSTGRES_PASSWORD: 'two', BACKUP_PASSWORD: password, CKE_UID: '$(id -u)' });
      await runOnManager(`${configure}\n${build}`, { substitutions: [values] });
      const begun = performance.now();
      expect(await runOnManager(runRestore)).toContain(`clusters: ${cluster}`);
      printMeasurement('restore', formatSeconds(performance.now() - begun));
      await unsealVault(unseal);
      await untilDoctorPasses();
      await declare(manager);
      expect(await runOnManager(plan)).toContain('Nothing to do');
      expect(await runOnManager(apply)).toContain('converged');
      await manager.run('cke-client status');
      expect(changedContainers(before, await containerIds())).toEqual([]);
    },
  );

  test('the manager is rolled back to the release before the upgrade (manager-care.md)', { retry: 0 }, async () => {
    const [goBack = ''] = shellBlocksOfChapter('manager-care.md', 'Go back to', 1);
    const [check = '', ...rollbackCommands] = goBack.trim().split('\n');
    const before = await containerIds();
    const volumeCreatedAt = () => manager.run("docker volume inspect --format '{{.CreatedAt}}' cke_snapshots");
    const createdAtBefore = await volumeCreatedAt();
    await manager.node.exec(['apt-get', 'install', '-y', '-qq', '--no-install-recommends', 'git']);
    await manager.run(
      `deploy/backup.sh >manager.backup\n${initRepositoryScript}\n${nextReleaseScript}\ndocker compose up --detach`,
    );
    await unsealVault('docker compose exec vault vault operator unseal');
    await untilDoctorPasses();

    await runOnManager(check, { answers: { 'Unseal Key': nextUnsealKey } });
    const unseal = rollbackCommands.pop() ?? '';
    const restore = 'deploy/restore.sh manager.backup';
    // Simulate Ctrl-C once the container cke-restored-etcd exists, then restore again.
    // `timeout` is only there to forward the signal to all processes of the script.
    const interrupted = {
      find: restore,
      replaceWith: `timeout 600 ${restore} </dev/null &
until docker container inspect cke-restored-etcd >/dev/null 2>&1; do kill -0 $!; sleep 0.5; done
kill -INT $!
if wait $!; then exit 1; fi
${restore}`,
    };
    await runOnManager(rollbackCommands.join('\n'), {
      substitutions: [{ find: 'RELEASE', replaceWith: 'HEAD~1' }, interrupted],
    });
    expect(await manager.run('git status --porcelain --untracked-files=no docker-compose.yml')).toBe('');
    await unsealVault(unseal);
    await untilDoctorPasses();
    expect(await runOnManager('cke-client plan cluster.yaml')).toContain('Nothing to do');
    expect(await volumeCreatedAt(), 'the volume with the clusters’ snapshots was not recreated').toBe(createdAtBefore);
    expect(changedContainers(before, await containerIds())).toEqual([]);
    expect(await manager.run('git switch - 2>&1')).toContain('Switched to branch');
  });
});

/** Turns the checkout into a git repository that can be cloned. */
const initRepositoryScript = `git config --global user.name cke
git config --global user.email cke@example.com
git init --quiet
git add --all
git commit --quiet --allow-empty --message released`;
const firstReleaseScript = `mv cke released
cd released
${initRepositoryScript}`;

/** Commits a release that changes a setting of Vault's container, so that the upgrade recreates the container. */
const nextReleaseScript = `sed -i "s/max-file: '10'/max-file: '11'/" docker-compose.yml
git commit --quiet --all --message 'next release'`;

/** Sets the .env values that a `# fill in` comment on the page asks the reader to set. */
const fillInEnv = (values: Readonly<Record<string, string>>): GuideSubstitution => ({
  find: /# fill in .*/gu,
  replaceWith: Object.entries(values)
    .map(([name, value]) => `; sed -i "s/^${name}=.*/${name}=${value}/" .env`)
    .join(''),
});

const withoutComments = (commands: string) => commands.replaceAll(/ +#.*/gu, '');

/**
 * Adds a machine with Node.js and the cke-client package. The machine's user may log in to the manager over SSH.
 * Returns a function that runs commands on that machine.
 */
async function laptopWithClient(install: string): Promise<(commands: string) => Promise<string>> {
  const installed = mkdtempSync(join(tmpdir(), 'cke-laptop-'));
  await run('npm', ['run', 'packages'], { cwd: repository, env: process.env });
  // The lab's machines can't reach the npm registry, so the package is installed on the host and copied over.
  const environment = { ...process.env, npm_config_prefix: installed };
  await run('sh', ['-c', install], { cwd: join(repository, 'dist'), env: environment });
  const node = await lab.addNode('laptop', { system: 'trixie', setup: 'as-installed' });
  cpSync(installed, join(node.disk, 'client'), { recursive: true, verbatimSymlinks: true });
  const programs = { node: execPath, temporal: join(lab.paths.bin, 'temporal') };
  for (const [name, file] of Object.entries(programs))
    cpSync(realpathSync(file), join(node.disk, 'client', 'bin', name));
  rmSync(installed, { recursive: true });
  const writeKeyCommand = ['sudo', '--user', 'cke', 'sh', '-c', 'umask 077; cat >~cke/.ssh/id_ed25519'];
  await node.exec(writeKeyCommand, readFileSync(lab.paths.sshKey, 'utf8'));
  const asPerson = (commands: string) => runAsCkeUser(node, `export PATH=/var/lib/client/bin:$PATH\n${commands}`);
  await asPerson('echo "StrictHostKeyChecking accept-new" >.ssh/config');
  return asPerson;
}
