import { cpSync, mkdtempSync, readFileSync, realpathSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execPath } from 'node:process';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { run } from '../../lab/command.ts';
import { repository } from '../../lab/state.ts';
import { containerIds, replaced } from '../e2e/containers.ts';
import {
  addManagerMachine,
  startBareControlPlanes,
  declare,
  type ManagerMachine,
  writeSshKey,
} from '../e2e/manager-machine.ts';
import { cluster, printMeasurement, lab, seconds, until } from '../e2e/story.ts';
import { runAsCkeUser } from '../fixtures/person.ts';
import { blocksIn, blocksOf, applySubstitutions, type GuideSubstitution } from './guide.ts';
import { directory, runDocumentedCommands, type DocumentedRunOptions } from './reader.ts';

const vault = { unsealKeys: [''], rootToken: '' };

/** Returns Vault's unseal keys in turn, as if each were held by a different person. */
function nextKey(): string {
  const [key = '', ...others] = vault.unsealKeys;
  vault.unsealKeys = [...others, key];
  return key;
}

/** Adds a prompt to the documented `read` command, and pastes the root token at that prompt. */
const pastingToken = (...more: GuideSubstitution[]): DocumentedRunOptions => ({
  instead: [{ guide: 'read -rs', here: 'read -rsp Paste:' }, ...more],
  answers: { Paste: vault.rootToken },
});

describe('a manager that runs from docker-compose.yml', { timeout: 1_800_000 }, () => {
  let stopDns: (() => Promise<void>) | undefined;
  let manager: ManagerMachine;

  /** Types documented commands into an SSH session on the manager. */
  async function typedThere(commands: string, { instead = [], ...typing }: DocumentedRunOptions = {}, from = '~/cke') {
    const { node } = manager;
    const [alias = ''] = (blocksOf('client.md', 'On the manager', 1)[0] ?? '').split('\n');
    const script = `set -e\ncd ${from}\n${alias}\n${applySubstitutions(commands, instead)}`;
    await node.exec(['sudo', '--user', 'cke', 'sh', '-c', 'cat >~cke/.typed'], script);
    const key = `-i ${lab.paths.sshKey} -o StrictHostKeyChecking=no -o UserKnownHostsFile=/dev/null`;
    return runDocumentedCommands(`ssh -q -t ${key} cke@${node.address} bash -O expand_aliases .typed`, typing);
  }

  /** Three people unseal Vault, each with a key of their own. */
  async function unsealed(command: string): Promise<void> {
    const answers = 'docker compose exec -T vault vault status >/dev/null || test $? = 2';
    const isUp = async () => (await manager.type(answers), true as const);
    await until('a Vault that answers', isUp, { seconds: 120, everyMilliseconds: 1000 });
    for (const _person of [1, 2, 3]) await typedThere(command, { answers: { 'Unseal Key': nextKey } });
  }

  async function untilWell(): Promise<void> {
    const [doctor = ''] = blocksOf('client.md', 'On the manager', 1);
    const look = applySubstitutions(doctor, [{ guide: 'cke-client doctor', here: 'cke-client doctor || true' }]);
    const isWell = async () => (await typedThere(look)).includes('All is well') || undefined;
    await until('a manager that is well', isWell, { seconds: 300, everyMilliseconds: 5_000 });
  }

  beforeAll(async () => {
    stopDns = await startBareControlPlanes(3);
    manager = await addManagerMachine('manager-1');
    await manager.node.exec(['apt-get', 'install', '-y', '-qq', '--no-install-recommends', 'git']);
    await runAsCkeUser(manager.node, release);
  });
  afterAll(async () => {
    await stopDns?.();
    rmSync(directory, { recursive: true });
  });

  test('the manager is installed and builds a cluster (install-manager.md, keys.md)', { retry: 0 }, async () => {
    const [start = ''] = blocksOf('install-manager.md', 'Install the manager', 1);
    const [initialise = '', unseal = '', switchOnAudit = ''] = blocksOf('install-manager.md', 'Initialise Vault', 3);
    const [init = '', lookAtAudit = ''] = blocksOf('keys.md', 'An operator', 2);
    const settings = filledIn({ POSTGRES_PASSWORD: 'one', CKE_UID: '$(id -u)' });
    await typedThere(start, { instead: [{ guide: 'clone …', here: 'clone ~/released' }, settings] }, '~');
    const said = await typedThere(initialise);
    vault.unsealKeys = [...said.matchAll(/Unseal Key \d: (\S+)/gu)].map(([, key = '']) => key);
    vault.rootToken = /Initial Root Token: (\S+)/u.exec(said)?.[1] ?? '';
    expect(vault.unsealKeys).toHaveLength(5);
    await unsealed(unseal);
    expect(await typedThere(switchOnAudit, pastingToken())).toContain('Enabled the file audit device');
    expect(await typedThere(lookAtAudit, pastingToken())).toContain('file/');

    await writeSshKey(manager);
    const name = { guide: 'init prod', here: `init ${cluster} --ssh-key id_ed25519` };
    expect(await typedThere(`token=${vault.rootToken}\n${init}`, { instead: [name] })).toMatch(/^ssh-ed25519 \S+/mu);
    await declare(manager);
    const apply = 'rm id_ed25519\ncke-client apply cluster.yaml';
    const applied = await typedThere(apply, { answers: { 'Are they right? Type yes': 'yes' } });
    expect(applied, 'control planes get no keys until a person has confirmed their host keys').toMatch(
      /cp-1 .* SHA256:/u,
    );
    expect(applied).toContain('converged');
    await untilWell();
  });

  test('cke-client uses the Node compile cache that is built into the image', async () => {
    const said = await manager.type(
      'docker compose run --rm -T -e NODE_DEBUG_NATIVE=COMPILE_CACHE client history 2>&1',
    );
    expect(said).toMatch(/commands\/history\.ts was accepted/u);
  });

  test('a user connects from another machine with a login file (README.md, client.md)', { retry: 0 }, async () => {
    const [onManager = '', onLaptop = ''] = blocksOf('client.md', 'On another machine', 2);
    const [, , inReadme = ''] = blocksOf('README.md', 'CKE on Temporal', 3);
    const [install = '', ...use] = withoutComments(onLaptop).split('\n');
    expect(withoutComments(inReadme), 'README.md has the same commands').toBe(withoutComments(onLaptop));
    const address = manager.node.address;

    const laptop = await laptopWithClient(install);
    await typedThere(onManager, pastingToken({ guide: 'alice@manager.example.com', here: `cke@${address}` }));
    expect(await manager.type('stat --format %a login.cke')).toBe('600\n');
    expect(await manager.type(`grep -rlF ${vault.rootToken} . || true`), 'files with the token').toBe('');
    const logIn = async () =>
      laptop(`cat >login.cke <<'END'\n${await manager.type('cat login.cke')}\nEND\n${use.join('\n')}`);
    expect(await logIn()).toContain(cluster);

    const [ofTemporal = ''] = blocksOf('manager-care.md', 'Read what Temporal stores');
    const ports = ['7232', '9465'].map((port) => `-L ${port}:127.0.0.1:${port}`).join(' ');
    await laptop(`ssh -f -N ${ports} cke@${address} >/dev/null 2>&1`);
    const workflow = { guide: 'cluster/NAME', here: `cluster/${cluster}` };
    expect(await laptop(applySubstitutions(ofTemporal, [workflow]))).toContain('WorkflowExecutionStarted');

    const [ofViewer = ''] = blocksOf('client.md', 'Roles', 1);
    await typedThere(ofViewer, pastingToken({ guide: 'bob@manager.example.com', here: `cke@${address}` }));
    expect(await logIn()).toContain(cluster);
    expect(await laptop('cke-client history')).toContain('converged');
    const refused = await laptop('cke-client pause --reason "a test" 2>&1 || true');
    expect(refused).toContain('the management etcd does not let bob change this');
    const reconciling = await laptop('cke-client reconcile 2>&1 || true');
    expect(reconciling).toContain('bob has the role viewer, which does not allow this');

    const ended = await manager.type(`VAULT_TOKEN=${vault.rootToken} cke-client vault revoke-access --login bob`);
    expect(ended).toContain('management etcd and Temporal: deleted the user bob');
    expect(await laptop('cke-client status 2>&1 || true')).toContain('the management etcd does not know bob');
  });

  test('neither Temporal nor the management etcd can be reached without a client certificate', async () => {
    const temporal = 'docker compose run --rm -T --entrypoint temporal';
    const list = 'temporal-namespace workflow list --namespace cke --command-timeout 10s';
    expect(await manager.type(`${temporal} ${list}`)).toContain(`cluster/${cluster}`);
    const without = '-e TEMPORAL_TLS_CLIENT_CERT_PATH= -e TEMPORAL_TLS_CLIENT_KEY_PATH=';
    await expect(manager.type(`${temporal} ${without} ${list}`)).rejects.toThrow('failed reaching server');
    const asServer = '-e ETCDCTL_CERT=/tls/server.crt -e ETCDCTL_KEY=/tls/server.key';
    await expect(manager.type(`docker compose exec -T ${asServer} etcd etcdctl get --prefix cke/`)).rejects.toThrow();
  });

  test('Temporal’s container reaches neither the management etcd nor Vault', async () => {
    const reach = (server: string) => manager.type(`docker compose exec -T temporal nc -z ${server}`);
    await reach('postgres 5432');
    await expect(reach('etcd 2379')).rejects.toThrow();
    await expect(reach('vault 8200')).rejects.toThrow();
  });

  test('the Web UI is read-only, and the worker decrypts payloads only for users who have a link from cke-client', async () => {
    const onMachine = 'docker run --rm --network host --entrypoint node cke-temporal:0.2.0 --eval';
    const ask = (script: string) => manager.type(`${onMachine} '${script}.then(console.log)'`);
    const settingsOfUi = 'fetch("http://127.0.0.1:8080/api/v1/settings").then((answer) => answer.text())';
    expect(await ask(settingsOfUi)).toContain('"DisableWriteActions":true');
    const workflow = `http://127.0.0.1:8080/api/v1/namespaces/cke/workflows/cluster%2F${cluster}`;
    // Send the CSRF headers that the UI's own pages send. Without them the UI refuses every such request.
    const asPage = '{method: "POST", body: "{}", headers: {cookie: "_csrf=1", "x-csrf-token": "1"}}';
    expect(await ask(`fetch("${workflow}/terminate", ${asPage}).then((answer) => answer.status)`)).toBe('405\n');
    const decode = (server: string) =>
      ask(
        `fetch("${server}/decode", {method: "POST", body: JSON.stringify({payloads: []})}).then((answer) => answer.text())`,
      );
    expect(await decode('http://127.0.0.1:9465')).toContain('cke-client web-ui');
    expect(await decode((await manager.type('cke-client web-ui')).trim())).toContain('{"payloads":[]}');
  });

  test(
    'the audit log shows who used which key, and the payload key can be rotated (manager-care.md)',
    { retry: 0 },
    async () => {
      const [whoUsedKeys = ''] = blocksOf('manager-care.md', 'Who used which key', 1);
      const [, rotate = ''] = blocksOf('manager-care.md', 'Read what Temporal stores', 2);
      expect(await typedThere(whoUsedKeys)).toMatch(/ca-kubernetes\/issue\//u);
      const answers = { "Operator's token": vault.rootToken };
      expect(await typedThere(rotate, { answers })).toContain('encrypts from now on, 2 keys decrypt');
    },
  );

  test(
    'the manager’s certificates are renewed, and the manager is upgraded (manager-care.md)',
    { retry: 0 },
    async () => {
      const [renew = ''] = blocksOf('manager-care.md', 'Certificates of the manager', 1);
      const [unseal = ''] = blocksOf('manager-care.md', 'Unseal Vault', 1);
      const [upgrade = ''] = blocksOf('manager-care.md', 'Upgrade the manager', 1);
      const [pull = '', unsealAgain = ''] = upgrade.split('\n');
      const before = await containerIds();
      await typedThere(renew);
      await unsealed(unseal);
      await untilWell();

      await manager.type(`cd ~/released\n${nextRelease}`);
      await typedThere(pull);
      expect(await manager.type('docker compose exec -T vault vault status || true')).toMatch(/Sealed +true/u);
      await unsealed(unsealAgain);
      await untilWell();
      expect(replaced(before, await containerIds())).toEqual([]);
    },
  );

  test('a backup is created, and verified alongside the running manager (manager-care.md)', { retry: 0 }, async () => {
    const [make = '', check = ''] = blocksOf('manager-care.md', 'Backups', 2);
    const begun = performance.now();
    await typedThere(make, { answers: { 'Operator token': vault.rootToken } });
    printMeasurement('a backup', seconds(performance.now() - begun));
    const controlC = '\u0003';
    await typedThere(check, { answers: { 'Unseal Key': controlC }, code: 1 });
    expect(await manager.type('docker volume ls --quiet')).not.toContain('cke-check');
    const checked = await typedThere(check, { answers: { 'Unseal Key': nextKey } });
    expect(checked).toContain(`clusters: ${cluster}`);
    expect(checked).toContain('The unseal keys are right');
    expect(await manager.type('docker volume ls --quiet')).not.toContain('cke-check');
    await expect(manager.type('deploy/restore.sh manager.backup')).rejects.toThrow('has a manager already');
  });

  test('cron backs up the manager every night, and keeps the last good backup (manager-care.md)', async () => {
    const line = blocksIn('manager-care.md').find(({ language }) => language === 'crontab')?.text ?? '';
    const night = applySubstitutions(line, [
      { guide: /^(\S+ ){5}/gu, here: '' },
      { guide: '/mnt/backups', here: '~/backups' },
      { guide: String.raw`\%`, here: '%' },
    ]);
    const good = 'find ~/backups -name "manager-*.backup" -size +0';
    expect(await manager.type(`mkdir -p ~/backups\n${night}${good}`)).toMatch(/manager-\d\.backup/u);
    await manager.type("sed -i 's/^BACKUP_PASSWORD=/#&/' .env");
    await expect(manager.type(night)).rejects.toThrow('set BACKUP_PASSWORD in .env');
    await manager.type("sed -i 's/^#BACKUP_PASSWORD=/BACKUP_PASSWORD=/' .env");
    expect(await manager.type(good)).toMatch(/manager-\d\.backup/u);
  });

  test(
    'restoring the manager on a new machine changes nothing on the cluster (manager-care.md)',
    { retry: 0 },
    async () => {
      const [restore = ''] = blocksOf('manager-care.md', 'Restore the manager', 1);
      const [configure = '', build = '', bringBack = '', , unseal = '', , plan = '', apply = ''] = restore.split('\n');
      const before = await containerIds();
      // The script reuses the token from the previous backup, so it does not prompt.
      const backup = await manager.type('deploy/backup.sh | base64');
      const password = /^BACKUP_PASSWORD=(.*)$/mu.exec(await manager.type('cat .env'))?.[1] ?? '';
      await lab.removeNode('manager-1');
      manager = await addManagerMachine('manager-2');
      await manager.type(`base64 --decode >manager.backup <<'END'\n${backup}END`);
      const values = filledIn({ POSTGRES_PASSWORD: 'two', BACKUP_PASSWORD: password, CKE_UID: '$(id -u)' });
      await typedThere(`${configure}\n${build}`, { instead: [values] });
      const begun = performance.now();
      expect(await typedThere(bringBack)).toContain(`clusters: ${cluster}`);
      printMeasurement('restore', seconds(performance.now() - begun));
      await unsealed(unseal);
      await untilWell();
      await declare(manager);
      expect(await typedThere(plan)).toContain('Nothing to do');
      expect(await typedThere(apply)).toContain('converged');
      await manager.type('cke-client status');
      expect(replaced(before, await containerIds())).toEqual([]);
    },
  );

  test('the manager is rolled back to the release before the upgrade (manager-care.md)', { retry: 0 }, async () => {
    const [goBack = ''] = blocksOf('manager-care.md', 'Go back to', 1);
    const [check = '', ...others] = goBack.trim().split('\n');
    const before = await containerIds();
    const made = () => manager.type("docker volume inspect --format '{{.CreatedAt}}' cke_snapshots");
    const begun = await made();
    await manager.node.exec(['apt-get', 'install', '-y', '-qq', '--no-install-recommends', 'git']);
    await manager.type(`deploy/backup.sh >manager.backup\n${commit}\n${nextRelease}\ndocker compose up --detach`);
    await unsealed('docker compose exec vault vault operator unseal');
    await untilWell();

    await typedThere(check, { answers: { 'Unseal Key': nextKey } });
    const unseal = others.pop() ?? '';
    const restore = 'deploy/restore.sh manager.backup';
    // Simulate Ctrl-C as soon as etcd is restored: `timeout` forwards the signal to all processes of the script.
    const interrupted = {
      guide: restore,
      here: `timeout 600 ${restore} </dev/null &
until docker container inspect cke-restored-etcd >/dev/null 2>&1; do kill -0 $!; sleep 0.5; done
kill -INT $!
if wait $!; then exit 1; fi
${restore}`,
    };
    await typedThere(others.join('\n'), { instead: [{ guide: 'RELEASE', here: 'HEAD~1' }, interrupted] });
    expect(await manager.type('git status --porcelain --untracked-files=no docker-compose.yml')).toBe('');
    await unsealed(unseal);
    await untilWell();
    expect(await typedThere('cke-client plan cluster.yaml')).toContain('Nothing to do');
    expect(await made(), 'the snapshots of clusters stay').toBe(begun);
    expect(replaced(before, await containerIds())).toEqual([]);
    expect(await manager.type('git switch - 2>&1')).toContain('Switched to branch');
  });
});

/** Turns the checkout into a git repository that can be cloned. */
const commit = `git config --global user.name cke
git config --global user.email cke@example.com
git init --quiet
git add --all
git commit --quiet --allow-empty --message released`;
const release = `mv cke released
cd released
${commit}`;

/** Commits a release that changes a setting of Vault's container, so that the upgrade recreates the container. */
const nextRelease = `sed -i "s/max-file: '10'/max-file: '11'/" docker-compose.yml
git commit --quiet --all --message 'next release'`;

/** Sets the .env values that a `# fill in` comment on the page asks the reader to set. */
const filledIn = (values: Readonly<Record<string, string>>): GuideSubstitution => ({
  guide: /# fill in .*/gu,
  here: Object.entries(values)
    .map(([name, value]) => `; sed -i "s/^${name}=.*/${name}=${value}/" .env`)
    .join(''),
});

const withoutComments = (commands: string) => commands.replaceAll(/ +#.*/gu, '');

/**
 * Adds a machine with Node and the cke-client package, whose user may log in to the manager over SSH.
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
  const key = ['sudo', '--user', 'cke', 'sh', '-c', 'umask 077; cat >~cke/.ssh/id_ed25519'];
  await node.exec(key, readFileSync(lab.paths.sshKey, 'utf8'));
  const asPerson = (commands: string) => runAsCkeUser(node, `export PATH=/var/lib/client/bin:$PATH\n${commands}`);
  await asPerson('echo "StrictHostKeyChecking accept-new" >.ssh/config');
  return asPerson;
}
