import { cpSync, realpathSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { run } from '../../../lab/command.ts';
import { makeManagerImages } from '../../../lab/manager/images.ts';
import { Progress } from '../../../lab/progress.ts';
import { repository } from '../../../lab/state.ts';
import { lab } from '../support/harness.ts';
import { startUpstreamDns } from '../support/upstream-dns.ts';
import { runAsCkeUser } from '../../fixtures/person.ts';
import { shellBlocksOfChapter, applySubstitutions, type GuideSubstitution } from './guide.ts';

const page = 'getting-started.md';
const progress = new Progress();
const servers = ['server-1', 'server-2', 'server-3'];
const freshDebian = { system: 'trixie', setup: 'as-installed' } as const;
let stopDns: (() => Promise<void>) | undefined;

/** Runs the commands of a chapter, starting in the directory in which the previous chapter ended. */
function runChapter(
  chapter: string,
  directory: string,
  substitutions: readonly GuideSubstitution[] = [],
): Promise<string> {
  const commands = applySubstitutions(shellBlocksOfChapter(page, chapter).join(''), substitutions);
  // Each chapter runs in a new shell here, so define the guide's alias again.
  const alias = 'alias cke-client="docker compose --file ~/cke/docker-compose.yml run --rm client"';
  return runOnManager(`${alias}\ncd ${directory}\n${commands}`);
}

const runOnManager = (commands: string): Promise<string> => runAsCkeUser(lab.node('manager'), commands);

const addressSubstitutions = (): GuideSubstitution[] =>
  servers.map((name, index) => ({ find: `10.0.0.1${index + 1}`, replaceWith: lab.node(name).address }));

/** A shell expression that reads one field from the saved output of `vault operator init`. */
const vaultInitField = (field: string): string =>
  `$(tr -d ' \\n' <~/vault.json | sed 's/.*"${field}":\\[*"\\([^"]*\\)".*/\\1/')`;

/** The settings that nodes need if they share the host's kernel. */
const sharedKernelOptions = `options:
  kubelet:
    config: {apiVersion: kubelet.config.k8s.io/v1beta1, kind: KubeletConfiguration, failCgroupV1: false}
  kube-proxy:
    config: {apiVersion: kubeproxy.config.k8s.io/v1alpha1, kind: KubeProxyConfiguration, conntrack: {maxPerCore: 0, min: 0}}
`;

beforeAll(async () => {
  await lab.down();
  await lab.up({ controlPlanes: 0, workers: 0 });
  for (const name of ['manager', ...servers]) await lab.addNode(name, freshDebian);
  // Containers wait for the upstream DNS server to answer, even when they only look up each other's names.
  stopDns = await startUpstreamDns(lab.record().gateway, lab.record().gateway);
  const manager = lab.node('manager');
  await makeManagerImages(manager, progress);
  const checkout = join(manager.disk, 'checkout');
  const files = await run('git', ['ls-files'], { cwd: repository });
  for (const file of files.trim().split('\n')) cpSync(join(repository, file), join(checkout, file));
  cpSync(lab.paths.sshKey, join(checkout, 'id_ed25519'));
  cpSync(realpathSync(join(lab.paths.bin, 'kubectl')), join(checkout, 'kubectl'));
  await manager.exec(['sh', '-ec', installCheckoutScript]);
});

afterAll(async () => {
  await stopDns?.();
  await lab.down();
});

/**
 * Moves the checkout into the user's home and installs an SSH key that can log in to the servers.
 * Also makes the Dockerfile take its packages from an image instead of the Internet.
 */
const installCheckoutScript = `
cd /home/cke
mv /var/lib/checkout cke
mv cke/id_ed25519 .ssh/
mv cke/kubectl .
echo 'StrictHostKeyChecking accept-new' >.ssh/config
sed -i -e 's,^RUN npm ci .*,RUN cp -a /npm-ci/node_modules .,' -e '/^RUN apt-get update/,/lists/d' cke/Dockerfile
chown -R cke: .`;

// No retry: on a second run, each command would find the results of the first run.
test(
  'following docs/start/getting-started.md word for word turns three servers into a cluster that serves a page',
  { retry: 0 },
  async () => {
    const [installOnDebian = '', , joinDockerGroup = ''] = shellBlocksOfChapter(page, '1.');
    await runOnManager(installOnDebian + joinDockerGroup);
    const doctor = await runChapter('2.', '~/cke', [
      { find: 'compose exec', replaceWith: 'compose exec -T' },
      { find: '-key-threshold=1', replaceWith: '-key-threshold=1 -format=json >~/vault.json' },
      { find: 'operator unseal', replaceWith: `operator unseal "${vaultInitField('unseal_keys_b64')}"` },
    ]);
    expect(doctor).toContain('All is well.');
    const setVaultToken = {
      find: 'cke-client init',
      replaceWith: `VAULT_TOKEN="${vaultInitField('root_token')}" cke-client init`,
    };
    const saveInitOutput = { find: /init first$/gm, replaceWith: 'init first >~/init' };
    const pasteSshKey = { find: /^read .*$/gm, replaceWith: "key=$(grep '^ssh-ed25519 ' ~/init)" };
    await runChapter('3.', '~', [setVaultToken, saveInitOutput, pasteSshKey, ...addressSubstitutions()]);
    await runChapter('4.', '~/cluster', [
      ...addressSubstitutions(),
      { find: /^END$/gm, replaceWith: `${sharedKernelOptions}END` },
    ]);
    await runChapter('5.', '~/cluster', [{ find: 'prepare cluster.yaml', replaceWith: 'prepare cluster.yaml --yes' }]);
    expect(await runChapter('6.', '~/cluster')).toContain('converged');
    const answer = await runChapter('7.', '~/cluster', [
      { find: /^curl --fail .*$/gm, replaceWith: 'cp ~/kubectl .' },
      { find: 'nginx:1.29', replaceWith: 'cke.lab/echo:1' },
      { find: '--port=80', replaceWith: '--port=80 --target-port=8080' },
      ...addressSubstitutions().slice(0, 1),
    ]);
    expect(answer).toMatch(/page-\S+ answers GET/);
    expect(await runChapter('What next', '~/cluster')).toContain('all 8 as declared');
  },
);
