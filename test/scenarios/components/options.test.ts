import type { Document } from 'yaml';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { components, componentInfo, type Component } from '../../../cluster/components/component.ts';
import { allContainers, dockerOf } from '../support/containers.ts';
import type { Container } from '../support/containers.ts';
import { declaredNames, nodeEntry, workerNames, writeDeclaration } from '../support/declaration.ts';
import { fromJson } from '../support/json.ts';
import { ensureCluster } from '../support/cluster-setup.ts';
import { apply, printMeasurement, kubectl, lab, planOf, run, formatSeconds } from '../support/harness.ts';

/** The extra argument for each component, and the text that must then appear on its command line or in HAProxy's configuration. */
const extraArguments: Record<string, { args: string; expectedText: string }> = {
  etcd: { args: '--snapshot-count=20000', expectedText: '--snapshot-count=20000' },
  rivers: { args: '--shutdown-timeout=2s', expectedText: 'hard-stop-after 2s' },
  'etcd-rivers': { args: '--shutdown-timeout=3s', expectedText: 'hard-stop-after 3s' },
  'kube-api': { args: '--goaway-chance=0.001', expectedText: '--goaway-chance=0.001' },
  'kube-controller-manager': { args: '--v=1', expectedText: '--v=1' },
  'kube-scheduler': { args: '--v=1', expectedText: '--v=1' },
  'kube-proxy': { args: '--v=1', expectedText: '--v=1' },
  kubelet: { args: '--v=1', expectedText: '--v=1' },
};

const bindSource = '/srv/story';
const bindDestination = '/story';
const bind = { source: bindSource, destination: bindDestination, read_only: true };
const workerNode = workerNames[0] ?? '';
const taint = { key: 'example.com/story', value: 'yes', effect: 'PreferNoSchedule' };

function declareAllExtras(document: Document): void {
  for (const [name, { args }] of Object.entries(extraArguments)) {
    const params = { extra_args: [args], extra_binds: [bind], extra_env: { STORY: name } };
    for (const [key, value] of Object.entries(params))
      document.setIn(['options', name, key], document.createNode(value));
  }
  const nodeAttributes = {
    labels: { 'example.com/rack': 'r7' },
    annotations: { 'example.com/owner': 'story' },
    taints: [taint],
  };
  const nodes = declaredNames.map((name) =>
    name === workerNode ? { ...nodeEntry(name), ...nodeAttributes } : nodeEntry(name),
  );
  document.set('nodes', document.createNode(nodes));
}

describe('extra arguments, binds and environment variables for every component, and node labels, annotations and taints', () => {
  beforeAll(async () => {
    await ensureCluster();
    for (const name of declaredNames)
      await lab.node(name).exec(['sh', '-c', `mkdir -p ${bindSource} && echo of ${name} > ${bindSource}/marker`]);
  });
  afterAll(ensureCluster);

  test('the declared options appear on every container and on the Node', async () => {
    const begun = performance.now();
    const report = await apply(writeDeclaration(declareAllExtras));
    expect(report).toMatchObject({ outcome: 'converged', failed: [], blockers: [] });
    printMeasurement('apply with extra options for every component', formatSeconds(performance.now() - begun));
    const ours = await ourContainers();
    expect(new Set(ours.map(({ name }) => name))).toEqual(new Set(components.filter((one) => one !== 'vault-kms')));
    for (const one of ours) await expectExtraOptions(one);
    const { metadata, spec } = await nodeObject();
    expect(metadata.labels).toMatchObject({ 'example.com/rack': 'r7' });
    expect(metadata.annotations).toMatchObject({ 'example.com/owner': 'story' });
    expect(spec.taints).toContainEqual(taint);
  });

  test('a label and a taint that are removed from the Node by hand are restored', async () => {
    await kubectl('label', 'node', workerNode, 'example.com/rack-');
    await kubectl('taint', 'node', workerNode, 'example.com/story-');
    await run('cke-client', 'reconcile', '--wait', '--cluster', 'story');
    const { metadata, spec } = await nodeObject();
    expect(metadata.labels).toMatchObject({ 'example.com/rack': 'r7' });
    expect(spec.taints).toContainEqual(taint);
  });

  test('options removed from the declaration are removed from the cluster, but a label set by somebody else stays', async () => {
    await kubectl('label', 'node', workerNode, 'example.com/theirs=yes', '--overwrite');
    await apply(writeDeclaration());
    const { metadata, spec } = await nodeObject();
    expect(Object.keys({ ...metadata.labels, ...metadata.annotations })).not.toContain('example.com/rack');
    expect(Object.keys(metadata.annotations)).not.toContain('example.com/owner');
    expect(spec.taints ?? []).not.toContainEqual(taint);
    expect(metadata.labels).toMatchObject({ 'example.com/theirs': 'yes' });
    await kubectl('label', 'node', workerNode, 'example.com/theirs-');
    for (const { node, name } of await ourContainers()) expect(await extraEnvAndBinds(node, name)).toEqual([]);
    expect((await planOf()).steps).toEqual([]);
  });
});

async function ourContainers(): Promise<Container[]> {
  const all = await allContainers(declaredNames.map((name) => lab.node(name)));
  return all.filter(({ name }) => components.some((component) => component === name));
}

/** Checks the extra options both in `docker inspect` and from the point of view of the running process. */
async function expectExtraOptions({ node, name, pid, command }: Container): Promise<void> {
  const optionsKey = componentInfo[name as Component].options;
  const where = `${name} on ${node}`;
  expect(await extraEnvAndBinds(node, name), where).toEqual([
    `STORY=${optionsKey}`,
    `${bindSource}:${bindDestination}:ro`,
  ]);
  const markerPath = `/proc/${pid}/root${bindDestination}/marker`;
  expect(await lab.node(node).exec(['cat', markerPath]), where).toBe(`of ${node}\n`);
  const isProxy = optionsKey === 'rivers' || optionsKey === 'etcd-rivers';
  const text = isProxy
    ? await lab.node(node).exec(['cat', `/etc/rivers/${optionsKey}/haproxy.cfg`])
    : command.join('\n');
  expect(text, where).toContain(extraArguments[optionsKey]?.expectedText);
}

async function extraEnvAndBinds(node: string, name: string): Promise<string[]> {
  const { Config, HostConfig } = await dockerOf(lab.node(node)).getContainer(name).inspect();
  const variables = Config.Env.filter((one) => one.startsWith('STORY='));
  return [...variables, ...(HostConfig.Binds ?? []).filter((one) => one.startsWith(bindSource))];
}

interface NodeObject {
  metadata: { labels: Record<string, string>; annotations: Record<string, string> };
  spec: { taints?: { key: string; value?: string; effect: string }[] };
}

async function nodeObject(): Promise<NodeObject> {
  return fromJson<NodeObject>(await kubectl('get', 'node', workerNode, '--output', 'json'));
}
