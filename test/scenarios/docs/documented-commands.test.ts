import { copyFileSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import process from 'node:process';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { parseDocument } from 'yaml';
import { repository } from '../../../lab/state.ts';
import { currentVersions } from '../../../lab/versions.ts';
import { loseData } from '../etcd/etcd-data-loss.ts';
import { lab } from '../support/harness.ts';
import { shellBlocksOfChapter, applySubstitutions, type GuideSubstitution, inlineCommands } from './guide.ts';
import {
  inUserDirectory,
  declaredNodes,
  directory,
  editDeclaration,
  editNode,
  chapterCommandLines,
  runDocumentedCommands,
  untilShown,
} from './documented-run.ts';
import { typeAtTerminal } from './terminal.ts';

/**
 * These tests run the documentation's commands verbatim on the cluster of `npm run demo`. Each test continues from
 * the state that the earlier tests left.
 */
const testOptions = { retry: 0, timeout: 900_000 };

const prodToDemo: GuideSubstitution = { find: 'prod', replaceWith: 'demo' };
const confirmWithYes = { 'Type yes': 'yes' };
const debianRelease = 'forky';

const [startDemoCommand = '', , removeDemoCommand = ''] = (
  shellBlocksOfChapter('README.md', 'CKE on Temporal', 3)[0] ?? ''
).split('\n');

/** Runs a command from README.md in the checkout, with this test's lab name. */
async function runInCheckout(commands: string): Promise<void> {
  const environment = { ...process.env, CKE_LAB_NAME: lab.name };
  const { code, shown } = await typeAtTerminal({ directory: repository, environment, commands });
  expect(code, shown).toBe(0);
}

const powerOnAbort = new AbortController();
let powerOnLoop: Promise<void> | undefined;

/** Powers on every machine that has shut down to reboot. Errors are ignored, because the lab may be adding or removing the machine. */
async function keepPowered(): Promise<void> {
  for (; !powerOnAbort.signal.aborted; await sleep(500))
    for (const node of lab.nodes())
      if ((await node.state().catch(() => 'gone')) === 'off') await node.powerOn().catch(() => undefined);
}

beforeAll(async () => {
  await lab.down();
  await lab.up({ controlPlanes: 0, workers: 0, images: 'kms too' });
  await runInCheckout(startDemoCommand);
  copyFileSync(join(lab.paths.directory, 'cluster.yaml'), inUserDirectory('cluster.yaml'));
  copyFileSync(lab.paths.kubeconfig, inUserDirectory('admin.kubeconfig'));
  powerOnLoop = keepPowered();
});
afterAll(async () => {
  powerOnAbort.abort();
  await powerOnLoop;
  await runInCheckout(removeDemoCommand);
  rmSync(directory, { recursive: true });
});

test('a plan is saved, and carried out later (approvals.md)', testOptions, async () => {
  const [plan = '', apply = ''] = chapterCommandLines('approvals.md', 'Save a plan');
  editNode('worker-1', { labels: { rack: 'r1' } });
  await runDocumentedCommands(plan, { code: 2 });
  expect(await runDocumentedCommands(apply)).toContain('converged');
});

test('a node is changed (nodes.md)', testOptions, async () => {
  const [plan = '', apply = ''] = chapterCommandLines('nodes.md', 'Nodes');
  editNode('worker-1', { labels: { rack: 'r2' } });
  expect(await runDocumentedCommands(plan, { code: 2 })).toContain('1 step to do');
  expect(await runDocumentedCommands(apply)).toContain('converged');
});

test('reboots wait for an approval (reboots.md, approvals.md)', testOptions, async () => {
  const [rebootNamedNodes = '', rebootAll = '', list = '', cancel = '', pause = '', resume = ''] = chapterCommandLines(
    'reboots.md',
    'Reboots',
  );
  const [status = '', approve = '', reject = ''] = chapterCommandLines('approvals.md', 'Steps that wait');
  editDeclaration((document) => document.set('approvals', { required_for: ['reboot'] }));
  await runDocumentedCommands('cke-client apply cluster.yaml');
  expect(await runDocumentedCommands(rebootNamedNodes)).toContain('to be rebooted: worker-1, worker-2');
  await untilShown('cke-client status', /approve \w+[^]*approve \w+/u);
  const approvalRequests = [
    ...(await runDocumentedCommands(status, { code: 3 })).matchAll(/cke-client approve (\w+)/gu),
  ];
  const withFingerprint = (index: number) => ({
    substitutions: [{ find: '3f9c2a71d04be85c6a10', replaceWith: approvalRequests[index]?.[1] ?? '' }],
  });
  expect(await runDocumentedCommands(reject, withFingerprint(0))).toContain('It will not be carried out');
  expect(await runDocumentedCommands(approve, withFingerprint(1))).toContain('It begins now');
  expect(await runDocumentedCommands(list)).toMatch(/worker-1 .*\n.*worker-2/u);
  expect(await runDocumentedCommands(cancel)).toContain('cancelled: worker-1');
  await runDocumentedCommands(pause);
  await runDocumentedCommands(resume);
  editDeclaration((document) => document.delete('approvals'));
  await untilShown('cke-client apply cluster.yaml', /converged/u);
  expect(await runDocumentedCommands(rebootAll)).toContain('rebooted: worker-1, worker-2');
});

test('machines are repaired (repairs.md)', testOptions, async () => {
  const lines = chapterCommandLines('repairs.md', 'Repairs');
  const [add = '', addOutsideMachine = '', list = '', cancel = '', forget = '', pause = '', resume = ''] = lines;
  const operation = {
    operation: 'unreachable',
    health_check_command: ['sh', '-c', 'echo true'],
    repair_steps: [{ repair_command: ['true'], watch_seconds: 60 }],
  };
  const procedure = { machine_types: ['type1'], repair_operations: [operation] };
  editDeclaration((document) => document.set('repair', { repair_procedures: [procedure] }));
  await runDocumentedCommands('cke-client apply cluster.yaml');
  await runDocumentedCommands(pause);
  await runDocumentedCommands(add);
  await untilShown(list, /worker-1 +unreachable +queued/u);
  expect(await runDocumentedCommands(cancel)).toContain('cancelled: worker-1');
  await runDocumentedCommands(resume);
  expect(await runDocumentedCommands(addOutsideMachine)).toContain('repaired: 10.0.0.99');
  expect(await runDocumentedCommands(forget)).toContain('deleted: worker-1, 10.0.0.99');
});

const webManifests = `
apiVersion: v1
kind: Namespace
metadata: { name: web }
---
apiVersion: apps/v1
kind: Deployment
metadata: { name: api, namespace: web }
spec:
  selector: { matchLabels: { app: api } }
  template:
    metadata: { labels: { app: api } }
    spec: { containers: [{ name: api, image: 'cke.lab/echo:1' }] }
`;

test('Kubernetes objects are managed in the cluster (resources.md)', testOptions, async () => {
  const lines = chapterCommandLines('resources.md', 'Kubernetes objects');
  const [diff = '', set = '', chart = '', list = '', get = '', remove = ''] = lines;
  mkdirSync(inUserDirectory('manifests'));
  writeFileSync(inUserDirectory('manifests/web.yaml'), webManifests);
  writeFileSync(
    inUserDirectory('rendered.yaml'),
    'apiVersion: v1\nkind: ConfigMap\nmetadata: { name: chart, namespace: web }\n',
  );
  expect(await runDocumentedCommands(diff, { code: 2 })).toContain('+ Deployment web/api');
  expect(await runDocumentedCommands(set)).toContain('converged');
  await runDocumentedCommands(chart, {
    substitutions: [{ find: /^helm template [^|]*/gu, replaceWith: 'cat rendered.yaml ' }],
  });
  expect(await runDocumentedCommands(list)).toMatch(/Deployment web\/api +applied/u);
  expect(await runDocumentedCommands(get)).toContain('cke.lab/echo:1');
  expect(await runDocumentedCommands(remove)).toContain('- Deployment web/api');
});

test('the manager’s secrets are stored in Vault (backups.md, images.md, notifications.md)', testOptions, async () => {
  const [bucket = ''] = shellBlocksOfChapter('backups.md', 'Where the snapshots are', 1);
  const [login = ''] = shellBlocksOfChapter('images.md', 'Private registries', 1);
  const [webhooks = ''] = shellBlocksOfChapter('notifications.md', 'Notifications', 1);
  await runDocumentedCommands(bucket, { substitutions: [{ find: 'cke/NAME', replaceWith: 'cke/demo' }] });
  await runDocumentedCommands(login, { substitutions: [prodToDemo] });
  await runDocumentedCommands(webhooks, { substitutions: [prodToDemo] });
  expect(await runDocumentedCommands('vault kv get -mount=cke/demo/secrets registries')).toMatch(/harbor +robot:…/u);
});

test('the commands for troubleshooting name resolution work (dns.md)', testOptions, async () => {
  const [logs = '', pods = '', lookup = ''] = shellBlocksOfChapter('dns.md', 'Something does not resolve', 3);
  const [cacheLogs = '', listening = ''] = logs.split('\n');
  expect(await runDocumentedCommands(cacheLogs)).toContain('[pod/node-dns-');
  expect(await lab.node('worker-1').exec(['sh', '-c', listening])).toContain(':53');
  expect(await runDocumentedCommands(pods)).toContain('cluster-dns-');
  const [pod = ''] = (await runDocumentedCommands('kubectl -n kube-system get pods -l k8s-app=unbound -o name')).split(
    '\n',
  );
  const name = { find: 'NAME', replaceWith: 'kubernetes.default.svc.cluster.local' };
  expect(await runDocumentedCommands(lookup, { substitutions: [{ find: 'POD', replaceWith: pod }, name] })).toContain(
    'kubernetes.default',
  );
});

test('a cluster and a node are paused and resumed (operations.md, nodes.md)', testOptions, async () => {
  const [pause = '', resume = ''] = chapterCommandLines('operations.md', 'Something is wrong');
  const [workOnNode = ''] = shellBlocksOfChapter('nodes.md', 'Work on a node', 1);
  expect(await runDocumentedCommands(pause)).toContain('paused');
  expect(await runDocumentedCommands(resume)).toContain('resumed');
  await runDocumentedCommands(workOnNode, { substitutions: [{ find: 'worker-3', replaceWith: 'worker-2' }] });
});

test('people get access through a CertificateSigningRequest (certificates.md)', testOptions, async () => {
  const [request = ''] = shellBlocksOfChapter('certificates.md', 'CertificateSigningRequests', 1);
  expect(await runDocumentedCommands(request)).toMatch(/Username +alice/u);
});

test('kubeconfigs and Vault logins are revoked (keys.md)', testOptions, async () => {
  const [revokeKubeconfigs = ''] = shellBlocksOfChapter('keys.md', 'Take kubeconfigs back', 1);
  const [rotateSecretId = ''] = shellBlocksOfChapter('keys.md', 'Rotate the worker', 1);
  const [revokeLogins = ''] = shellBlocksOfChapter('keys.md', 'End copied logins', 1);
  await runDocumentedCommands(revokeKubeconfigs);
  expect(await runDocumentedCommands('kubectl get nodes', { code: 1 })).toContain('Forbidden');
  await runDocumentedCommands('cke-client resume');
  await untilShown('kubectl auth can-i get nodes', /yes/u);
  expect(await runDocumentedCommands(rotateSecretId)).toContain('the secret-id was replaced');
  const answers = { "Operator's token": lab.environment()['VAULT_TOKEN'] ?? '', ...confirmWithYes };
  expect(await runDocumentedCommands(`unset VAULT_TOKEN\n${revokeLogins}`, { answers })).toContain(
    'this machine has a new secret-id',
  );
});

test('the nodes of the cluster are generated from an inventory (inventory.md)', testOptions, async () => {
  const [plan = '', set = '', run = ''] = chapterCommandLines('inventory.md', 'Machines from an inventory');
  const machines = declaredNodes().map(({ address, hostname, control_plane: isControlPlane }) => {
    const role = isControlPlane ? 'cs' : 'compute';
    return { serial: hostname, address, hostname, role };
  });
  writeFileSync(inUserDirectory('machines.json'), JSON.stringify(machines));
  copyFileSync(inUserDirectory('cluster.yaml'), inUserDirectory('template.yaml'));
  editDeclaration((document) => {
    document.set('nodes', [
      { user: 'cke', control_plane: true, labels: { 'cke.cybozu.com/role': 'cs' } },
      { user: 'cke', labels: { 'cke.cybozu.com/role': 'compute' } },
    ]);
    document.set('inventory', { command: ['cat', inUserDirectory('machines.json')] });
    document.set('constraints', { control_plane_count: 3 });
  }, 'template.yaml');
  expect(await runDocumentedCommands(plan, { code: 2 })).toContain('Next: cke-client inventory set template.yaml');
  expect(await runDocumentedCommands(set)).toContain('the template is stored');
  await runDocumentedCommands(run);
  await runDocumentedCommands('cke-client inventory pause --reason "cluster.yaml counts again"');
  await runDocumentedCommands('cke-client apply cluster.yaml');
});

test.each(inlineCommands)('$command ($page)', testOptions, async ({ command, code = 0 }) => {
  const values = { NAME: 'demo', FILE: 'cluster.yaml' };
  const substituted = Object.entries(values).reduce(
    (line, [placeholder, value]) => line.replaceAll(placeholder, value),
    command,
  );
  await runDocumentedCommands(substituted, { code });
});

test('a control plane is replaced (nodes.md)', testOptions, async () => {
  const [replace = ''] = shellBlocksOfChapter('nodes.md', 'Replace a node', 1);
  const { address } = await lab.addNode('cp-7', { system: debianRelease });
  const output = await runDocumentedCommands(replace, {
    substitutions: [{ find: '10.0.0.17', replaceWith: address }],
    answers: confirmWithYes,
  });
  expect(output, 'a control plane gets no keys before a person has confirmed its host key').toMatch(/cp-7 .* SHA256:/u);
  expect(output).toContain('converged');
  editNode('cp-2', { address, hostname: 'cp-7' });
  expect(await runDocumentedCommands('cke-client plan cluster.yaml')).toContain('Nothing to do');
});

test('a field that requires a stopped kubelet is changed (nodes.md)', testOptions, async () => {
  const [pause = '', stop = '', apply = '', resume = ''] = chapterCommandLines(
    'nodes.md',
    'Fields that need a stopped kubelet',
  );
  const substitutions = [{ find: 'gpu-1', replaceWith: 'worker-2' }];
  await runDocumentedCommands(pause, { substitutions });
  await lab.node('worker-2').exec(['sh', '-c', stop]);
  const kind = { apiVersion: 'kubelet.config.k8s.io/v1beta1', kind: 'KubeletConfiguration' };
  const kubelet = { config: { ...kind, topologyManagerPolicy: 'best-effort' } };
  editDeclaration((document) => document.set('pools', [{ name: 'static-cpus', kubelet }]));
  editNode('worker-2', { pool: 'static-cpus' });
  await runDocumentedCommands(apply);
  await runDocumentedCommands(resume, { substitutions });
  expect(await runDocumentedCommands('cke-client reconcile --wait')).toContain('converged');
});

test('the new host key of a reinstalled machine is accepted (errors.md)', testOptions, async () => {
  const [scan = '', accept = ''] = chapterCommandLines('errors.md', 'NodeHostKeyChanged');
  const node = lab.node('worker-2');
  await node.exec(['sh', '-c', 'cd /etc/ssh; rm ssh_host_*; ssh-keygen -q -t ed25519 -N "" -f ssh_host_ed25519_key']);
  await node.powerOff();
  await untilShown('cke-client status', /NodeHostKeyChanged/u);
  const scanSubstitutions = [
    { find: 'ADDRESS', replaceWith: node.address },
    { find: / +#.*/gu, replaceWith: ' | ssh-keygen -lf -' },
  ];
  const key = /SHA256:\S+/u.exec(await runDocumentedCommands(scan, { substitutions: scanSubstitutions }))?.[0] ?? '';
  const substitutions = [
    { find: 'NODE', replaceWith: 'worker-2' },
    { find: 'SHA256:…', replaceWith: key },
  ];
  await runDocumentedCommands(accept, { substitutions });
  expect(await runDocumentedCommands('cke-client reconcile --wait')).toContain('converged');
});

test('certificates and keys are renewed (certificates.md, keys.md, secrets-encryption.md)', testOptions, async () => {
  const [certificates = '', issueCredentials = ''] = shellBlocksOfChapter('certificates.md', 'Certificates', 2);
  const [rotateCa = ''] = shellBlocksOfChapter('keys.md', 'Rotate a CA', 1);
  const [rotateSecretsKey = ''] = shellBlocksOfChapter('secrets-encryption.md', 'Rotate the key, or', 1);
  expect(await runDocumentedCommands(certificates)).toMatch(/intact +worker-1/u);
  expect(
    await runDocumentedCommands(issueCredentials, { substitutions: [{ find: 'NAME', replaceWith: 'app' }] }),
  ).toContain('BEGIN CERTIFICATE');
  // Use another CA, because a rotation of the `kubernetes` CA waits until a person has restarted the pods.
  const substitutions = [{ find: 'kubernetes', replaceWith: 'kubernetes-webhook' }];
  expect(await runDocumentedCommands(rotateCa, { substitutions })).toContain('kubernetes-webhook is rotated');
  expect(await runDocumentedCommands(rotateSecretsKey)).toContain('Secrets are encrypted with secretbox key-2');
});

test('the encryption key for Secrets moves into Vault (secrets-encryption.md)', testOptions, async () => {
  const [prepare = '', change = ''] = shellBlocksOfChapter('secrets-encryption.md', 'Keys that never leave Vault', 2);
  const [apply = '', rotate = ''] = change.split('\n');
  const { gateway, ports, subnet } = lab.record();
  await runDocumentedCommands(prepare, { substitutions: [prodToDemo, { find: '10.0.0.0/28', replaceWith: subnet }] });
  const vault = { address: `https://${gateway}:${ports.vault}`, ca: readFileSync(lab.paths.pki('ca.crt'), 'utf8') };
  editDeclaration((document) => document.set('secrets_encryption', { provider: 'kms', vault }));
  // Exit code 3 (blocked): the cluster waits for `rotate-key`.
  expect(await runDocumentedCommands(apply, { code: 3 })).toContain('rotate-key');
  expect(await runDocumentedCommands(rotate)).toContain('kms');
});

/** Makes commands run for the cluster prod, in that cluster's own directory. */
const forProd = (commands: string) => `cd prod\nexport CKE_CLUSTER=prod\n${commands}`;

/** Creates prod's cluster.yaml as documented, then adds the options that the lab's machines need. */
async function declareProd(create: string): Promise<void> {
  rmSync(inUserDirectory('prod/cluster.yaml'), { force: true });
  const answers = {
    'Name of the cluster': 'prod',
    'addresses of the control planes': lab.node('server-1').address,
    'addresses of the workers': '',
    'SSH user for': 'kate',
    ...confirmWithYes,
  };
  await runDocumentedCommands(forProd(create), { answers });
  const { options } = parseDocument(readFileSync(inUserDirectory('cluster.yaml'), 'utf8')).toJS() as {
    options: unknown;
  };
  editDeclaration((document) => {
    document.set('options', options);
    // Turn off backups, which would write to a directory on the machine that runs this test.
    document.delete('etcd_backup');
  }, 'prod/cluster.yaml');
}

test(
  'a cluster is built on a new server, and its SSH key rotated (README.md, servers.md, keys.md)',
  testOptions,
  async () => {
    const [printKey = '', createUser = ''] = shellBlocksOfChapter('servers.md', 'Create the key', 2);
    const [, build = ''] = shellBlocksOfChapter('README.md', 'CKE on Temporal', 3);
    const [init = '', create = '', prepare = '', plan = '', ...apply] = build.split('\n');
    const [prepareAllServers = '', prepareOneServer = ''] = chapterCommandLines('servers.md', 'Prepare servers with');
    const [upgrade = ''] = shellBlocksOfChapter('servers.md', 'Container runtimes', 1);
    const [rotate = ''] = shellBlocksOfChapter('keys.md', 'Rotate the SSH key', 1);
    await lab.addNode('server-1', { system: debianRelease, setup: 'as-installed' });
    mkdirSync(inUserDirectory('prod'));
    const [publicKey = ''] = /^ssh-ed25519 \S+/mu.exec(await runDocumentedCommands(forProd(init))) ?? [];
    expect(await runDocumentedCommands(forProd(printKey)), 'the same key').toContain(publicKey);
    await asRoot(applySubstitutions(createUser, [{ find: 'PUBLIC-KEY', replaceWith: publicKey }]), 'kate');
    await declareProd(create);
    const ready = '1 of 1 node ready';
    expect(await runDocumentedCommands(forProd(prepare), { answers: confirmWithYes })).toContain(ready);
    expect(await runDocumentedCommands(forProd(prepareAllServers))).toContain(ready);
    await runDocumentedCommands(forProd(plan), { code: 2 });
    expect(await runDocumentedCommands(forProd(apply.join('\n')))).toContain('converged');
    expect(
      await runDocumentedCommands(forProd(prepareOneServer), {
        substitutions: [{ find: 'worker-4', replaceWith: 'cp-1' }],
      }),
    ).toContain(ready);
    expect(
      await runDocumentedCommands(forProd(upgrade), { substitutions: [{ find: 'worker-1', replaceWith: 'cp-1' }] }),
    ).toContain(ready);
    await runDocumentedCommands(forProd(rotate));
    expect(await runDocumentedCommands(forProd('cke-client reconcile --wait'))).toContain('converged');
  },
);

test('Kubernetes is upgraded, and an etcd downgrade is enabled and cancelled (upgrades.md)', testOptions, async () => {
  const [versions = '', , plan = '', pull = '', apply = ''] = chapterCommandLines('upgrades.md', 'Upgrade Kubernetes');
  const [downgradeCommands = ''] = shellBlocksOfChapter('upgrades.md', 'Go back to an older etcd', 1);
  expect(await runDocumentedCommands(forProd(versions))).toContain(currentVersions.kubernetes);
  // The lab has no later patch release, so tag the current images with that version too.
  const nextPatch = currentVersions.kubernetes.replace(/\d+$/u, (patch) => String(Number(patch) + 1));
  const retagScript = `docker images --format '{{.Repository}}:{{.Tag}}' | sed -n 's/:v${currentVersions.kubernetes}$//p' |
  while read -r name; do docker tag "$name:v${currentVersions.kubernetes}" "$name:v${nextPatch}"; done`;
  await lab.node('server-1').exec(['sh', '-c', retagScript]);
  editDeclaration((document) => document.set('kubernetes_version', nextPatch), 'prod/cluster.yaml');
  expect(await runDocumentedCommands(forProd(plan), { code: 2 })).toContain('kube-apiserver');
  await runDocumentedCommands(forProd(pull));
  expect(await runDocumentedCommands(forProd(apply))).toContain('converged');

  // Unset the lab's ETCDCTL_ variables, which point to the management etcd.
  const enableDowngrade = forProd(`unset "\${!ETCDCTL_@}"\n${downgradeCommands}`);
  expect(await runDocumentedCommands(enableDowngrade)).toContain('Downgrade enable success');
  const cancelDowngrade = { find: 'downgrade enable 3.6', replaceWith: 'downgrade cancel' };
  expect(await runDocumentedCommands(enableDowngrade, { substitutions: [cancelDowngrade] })).toContain(
    'Downgrade cancel success',
  );
});

test('a cluster is destroyed, built again, and destroyed by a script (daily.md)', testOptions, async () => {
  const [destroy = '', byScript = ''] = chapterCommandLines('daily.md', 'Destroy a cluster');
  const [init = '', create = '', validate = '', plan = '', ...apply] = chapterCommandLines(
    'daily.md',
    'Build another cluster',
  );
  const substitutions = [{ find: 'staging', replaceWith: 'prod' }];
  await runDocumentedCommands(destroy, { substitutions, answers: { "Type the cluster's name": 'prod' } });
  // Skip the documented reboot, because it would erase the SSH user on this lab machine. The reboot only serves to clear the old pod
  // network's bridge, and this machine has no such bridge.
  expect(await runDocumentedCommands(forProd(init))).toMatch(/^ssh-ed25519 \S+/mu);
  await declareProd(create);
  await runDocumentedCommands(forProd(validate));
  await runDocumentedCommands(forProd(plan), { code: 2 });
  expect(await runDocumentedCommands(forProd(apply.join('\n')))).toMatch(/converged[^]*cp-1 +(?:Not)?Ready/u);
  await runDocumentedCommands(byScript, { substitutions });
});

test(
  'root creates a user with a password, and configures a proxy for Docker (getting-started.md, servers.md)',
  testOptions,
  async () => {
    const [createUser = ''] = shellBlocksOfChapter('getting-started.md', 'Getting started', 1);
    const [proxy = ''] = shellBlocksOfChapter('servers.md', 'Servers behind a proxy', 1);
    await asRoot(createUser, 'carl', 'a password\na password\n');
    const node = lab.node('server-1');
    expect(await node.exec(['su', 'carl', '-c', 'sudo -n id -un'])).toBe('root\n');
    await node.exec(['bash', '-ec', proxy]);
    expect(await node.exec(['cat', '/etc/systemd/system/docker.service.d/proxy.conf'])).toContain('HTTPS_PROXY=');
  },
);

/** Tolerates exit code 3 (blocked): an operation may end before every container can be started. The next operation finishes the work. */
const allowBlocked = (command: string) => `${command.trimEnd()} || test $? = 3`;

const snapshot = { location: '' };

test('etcd recovers from the remaining member (backups.md)', testOptions, async () => {
  const [backups = ''] = shellBlocksOfChapter('backups.md', 'Backups', 1);
  const [recover = ''] = shellBlocksOfChapter('backups.md', 'Recover from the member', 1);
  const output = await runDocumentedCommands(backups);
  expect(output).toContain('the restore drill passed');
  snapshot.location = /\S+:\/\S+\.db/u.exec(output)?.[0] ?? '';
  for (const name of ['cp-3', 'cp-7']) await loseData(name);
  await untilShown('cke-client status', /EtcdUnavailable/u);
  await runDocumentedCommands(allowBlocked(recover), { answers: confirmWithYes });
  await untilShown('cke-client reconcile --wait', /converged/u);
});

test('the cluster continues without its lost control planes (backups.md)', testOptions, async () => {
  const [apply = '', recover = ''] = chapterCommandLines('backups.md', 'Go on without');
  const lost = ['cp-3', 'cp-7'];
  // Add the new machine before removing the old machines, so that it does not reuse one of their addresses.
  await lab.addNode('cp-4', { system: debianRelease, setup: 'as-installed' });
  for (const name of ['cp-2', ...lost]) await lab.removeNode(name);
  await untilShown('cke-client status', /EtcdUnavailable/u);
  editDeclaration((document) =>
    document.set(
      'nodes',
      declaredNodes().filter(({ hostname }) => !lost.includes(hostname)),
    ),
  );
  const substitutions = [{ find: 'cp-2 cp-3', replaceWith: lost.join(' ') }];
  expect(await runDocumentedCommands(apply, { substitutions, answers: confirmWithYes, code: 3 })).toContain(
    "etcd can't be observed",
  );
  expect(await runDocumentedCommands(allowBlocked(recover), { substitutions, answers: confirmWithYes })).not.toContain(
    'cke-client approve',
  );
  await untilShown('cke-client reconcile --wait', /converged/u);
});

test('a snapshot is restored (backups.md)', testOptions, async () => {
  const [restore = ''] = shellBlocksOfChapter('backups.md', 'Restore a snapshot', 1);
  await loseData('cp-1');
  await untilShown('cke-client status', /EtcdUnavailable/u);
  const substitutions = [{ find: 'PLACE', replaceWith: snapshot.location }];
  await runDocumentedCommands(allowBlocked(restore), { substitutions, answers: { "Type the cluster's name": 'demo' } });
  await untilShown('cke-client reconcile --wait', /converged/u);
});

test('a snapshot is restored onto a new machine (backups.md)', testOptions, async () => {
  const [declare = '', restore = ''] = shellBlocksOfChapter('backups.md', 'Restore onto new machines', 2);
  const [prepare = '', plan = '', apply = ''] = declare.split('\n');
  const { address } = lab.node('cp-4');
  await lab.removeNode('cp-1');
  editNode('cp-1', { address, hostname: 'cp-4' });
  // Prepare only cp-4: the command needs sudo, which the lab's other nodes lack.
  const onlyCp4 = { find: 'cluster.yaml', replaceWith: 'cluster.yaml cp-4' };
  expect(await runDocumentedCommands(prepare, { substitutions: [onlyCp4], answers: confirmWithYes })).toContain(
    '1 of 1 node ready',
  );
  const substitutions = [{ find: 'cp-1 cp-2 cp-3', replaceWith: 'cp-1' }];
  await runDocumentedCommands(plan, {
    substitutions: [...substitutions, { find: / +#.*/gu, replaceWith: ' || test $? -gt 1' }],
  });
  expect(await runDocumentedCommands(apply, { substitutions, answers: confirmWithYes, code: 3 })).toContain(
    "etcd can't be observed",
  );
  await runDocumentedCommands(allowBlocked(restore), {
    substitutions: [...substitutions, { find: 'PLACE', replaceWith: snapshot.location }],
    answers: { "Type the cluster's name": 'demo' },
  });
  await untilShown('cke-client reconcile --wait', /converged/u);
  await runDocumentedCommands('cke-client kubeconfig > admin.kubeconfig');
});

/** Runs commands as root on server-1. Replaces the user name `cke` in them with `name`, because lab machines already have that user. */
function asRoot(commands: string, name: string, input?: string): Promise<string> {
  const substituted = applySubstitutions(commands, [{ find: /\bcke\b/gu, replaceWith: name }]);
  return lab.node('server-1').exec(['bash', '-ec', `cd /root\n${substituted}`], input);
}
