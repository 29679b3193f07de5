import type { Document } from 'yaml';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { containerOn } from '../support/containers.ts';
import { declaredNames, workerNames, writeDeclaration } from '../support/declaration.ts';
import { fromJson } from '../support/json.ts';
import { labHostAddress, startServerOnLabHost } from '../support/outside-server.ts';
import type { OutsideServer } from '../support/outside-server.ts';
import { ensureCluster } from '../support/cluster-setup.ts';
import { apply, printMeasurement, kubectl, lab, formatSeconds, until } from '../support/harness.ts';

const controlPlanes = declaredNames.filter((name) => !workerNames.includes(name));
const [, acceptedNode = ''] = workerNames;
const extendedResource = 'example.com/device';
const auditLog = '/var/log/audited/audit.log';
const waitOptions = { seconds: 120, everyMilliseconds: 1000 };

const auditPolicy = `apiVersion: audit.k8s.io/v1
kind: Policy
omitStages: [RequestReceived]
rules:
  - level: RequestResponse
    verbs: [create, delete]
    resources: [{ group: '', resources: [configmaps] }]
  - level: None
`;

interface ExtenderArgs {
  Pod: { metadata: { name: string } };
  NodeNames?: string[];
}

/** The pods that the scheduler sent to the extender, each with its candidate nodes. */
const extenderCalls: { pod: string; nodes: readonly string[] }[] = [];

/** The extender's filter: accepts one node, and rejects every other node with a reason. */
function extenderFilter(body: unknown) {
  const { Pod, NodeNames = [] } = body as ExtenderArgs;
  extenderCalls.push({ pod: Pod.metadata.name, nodes: NodeNames });
  const rejected = NodeNames.filter((name) => name !== acceptedNode);
  const FailedNodes = Object.fromEntries(rejected.map((name) => [name, 'the extender says no']));
  return { NodeNames: NodeNames.filter((name) => name === acceptedNode), FailedNodes };
}

const withSettings = (extender: OutsideServer) => (document: Document) => {
  const scheduler = {
    apiVersion: 'kubescheduler.config.k8s.io/v1',
    kind: 'KubeSchedulerConfiguration',
    profiles: [
      { schedulerName: 'default-scheduler' },
      { schedulerName: 'second', plugins: { score: { disabled: [{ name: 'ImageLocality' }] } } },
    ],
    extenders: [
      {
        urlPrefix: `http://${labHostAddress()}:${extender.port}`,
        filterVerb: 'filter',
        nodeCacheCapable: true,
        managedResources: [{ name: extendedResource, ignoredByScheduler: true }],
      },
    ],
  };
  document.setIn(['options', 'kube-scheduler'], document.createNode({ config: scheduler }));
  const audit = { audit_log_enabled: true, audit_log_policy: auditPolicy, audit_log_path: auditLog };
  const rotation = ['--audit-log-maxsize=1', '--audit-log-maxbackup=2'];
  document.setIn(['options', 'kube-api'], document.createNode({ ...audit, extra_args: rotation }));
  document.setIn(['options', 'kube-proxy', 'config', 'mode'], 'iptables');
};

/** An idle pod in the default namespace. */
const idlePod = (name: string, spec: object, resources: object = {}) => ({
  apiVersion: 'v1',
  kind: 'Pod',
  metadata: { name, labels: { suite: 'settings' } },
  spec: {
    terminationGracePeriodSeconds: 0,
    containers: [{ name: 'main', image: 'cke.lab/busybox:1', command: ['sleep', '1000000'], resources }],
    ...spec,
  },
});

async function schedulePod(pod: { metadata: { name: string } }): Promise<string> {
  await lab.run('kubectl', ['delete', 'pod', pod.metadata.name, '--ignore-not-found']);
  const result = await lab.run('kubectl', ['apply', '-f', '-'], JSON.stringify(pod));
  if (result.code !== 0) throw new Error(result.stderr);
  const node = async () =>
    (await kubectl('get', 'pod', pod.metadata.name, '--output', 'jsonpath={.spec.nodeName}')) || undefined;
  return until(`a node for ${pod.metadata.name}`, node, waitOptions);
}

const proxyModeOn = (name: string) => lab.node(name).fetch('http://127.0.0.1:10249/proxyMode');

/** Waits for kube-proxy to report the mode. On a busy machine it may have only just started, or may answer slowly. */
const untilMode = (name: string, mode: string) =>
  until(`${mode} on ${name}`, async () => (await proxyModeOn(name)) === mode || undefined, waitOptions);

const serverFlagsFor = (name: string) => ['--server', `https://${lab.node(name).address}:6443`];

describe('component settings take effect in the cluster', () => {
  let extender: OutsideServer | undefined;
  beforeAll(async () => {
    await ensureCluster();
    extender = await startServerOnLabHost((_, body) => ({ status: 200, body: extenderFilter(body) }));
    const begun = performance.now();
    const report = await apply(writeDeclaration(withSettings(extender)));
    printMeasurement('audit log, extender and another mode of kube-proxy', formatSeconds(performance.now() - begun));
    expect(report).toMatchObject({ outcome: 'converged', failed: [], blockers: [] });
  });
  afterAll(async () => {
    await kubectl('delete', 'pod', '-l', 'suite=settings', '--ignore-not-found');
    await ensureCluster();
    await extender?.stop();
    for (const name of controlPlanes) await lab.node(name).exec(['rm', '-rf', '/var/log/audited']);
  });

  test('a scheduler extender decides where a pod runs, and is called only for pods that request its resource', async () => {
    extenderCalls.length = 0;
    expect(
      await schedulePod(
        idlePod('with-device', {}, { limits: { [extendedResource]: '1' }, requests: { [extendedResource]: '1' } }),
      ),
    ).toBe(acceptedNode);
    await schedulePod(idlePod('without-device', {}));
    expect([...new Set(extenderCalls.map(({ pod }) => pod))]).toEqual(['with-device']);
    expect(extenderCalls[0]?.nodes.length).toBeGreaterThan(1);
  });

  test('a second scheduler profile schedules the pods that select it by schedulerName', async () => {
    await schedulePod(idlePod('second-profile', { schedulerName: 'second' }));
    const events = ['get', 'events', '--field-selector', 'involvedObject.name=second-profile,reason=Scheduled'];
    const reportingScheduler = async () =>
      (await kubectl(...events, '--output', 'jsonpath={.items[0].reportingComponent}')) || undefined;
    expect(await until('the event', reportingScheduler, waitOptions)).toBe('second');
  });

  test('the audit log of every control plane contains the events that the policy selects, and nothing else', async () => {
    for (const name of controlPlanes) {
      const configMap = `audited-by-${name}`;
      await kubectl(...serverFlagsFor(name), 'create', 'configmap', configMap, '--from-literal=colour=red');
      await kubectl(...serverFlagsFor(name), 'delete', 'configmap', configMap);
      const lines = (await lab.node(name).exec(['cat', auditLog]))
        .trim()
        .split('\n')
        .map((line) => fromJson<AuditEvent>(line));
      const ours = lines.filter(({ objectRef }) => objectRef?.name === configMap);
      expect(ours.map(({ verb }) => verb)).toEqual(['create', 'delete']);
      expect(ours[0]).toMatchObject({ level: 'RequestResponse', requestObject: { data: { colour: 'red' } } });
      expect([...new Set(lines.map(({ objectRef }) => objectRef?.resource))]).toEqual(['configmaps']);
      const access = await lab.node(name).exec(['stat', '-c', '%a %U', auditLog]);
      expect(access.trim()).toBe('600 root');
    }
  });

  test('the audit log is rotated, and only the configured number of old files is kept', async () => {
    const [name = ''] = controlPlanes;
    const big = {
      apiVersion: 'v1',
      kind: 'ConfigMap',
      metadata: { generateName: 'big-', labels: { suite: 'settings' } },
    };
    const text = JSON.stringify({ ...big, data: { big: 'x'.repeat(200_000) } });
    for (let times = 0; times < 10; times += 1) {
      const { code, stderr } = await lab.run('kubectl', [...serverFlagsFor(name), 'create', '-f', '-'], text);
      expect(code, stderr).toBe(0);
    }
    await kubectl(...serverFlagsFor(name), 'delete', 'configmap', '-l', 'suite=settings');
    const hasTwoOldLogs = async () => {
      const listed = (await lab.node(name).exec(['ls', '/var/log/audited'])).trim().split('\n');
      return listed.filter((file) => file !== 'audit.log').length === 2 || undefined;
    };
    await until('two old audit logs', hasTwoOldLogs, waitOptions);
  });

  test('kube-proxy runs in the declared mode on every node', async () => {
    for (const name of declaredNames) {
      await untilMode(name, 'iptables');
      expect(await lab.node(name).exec(['nft', 'list', 'tables'])).not.toContain('ip kube-proxy');
    }
  });

  test('disabling kube-proxy removes its container from every node; enabling it again starts it in the declared mode', async () => {
    const withoutKubeProxy = writeDeclaration((document) => {
      if (extender !== undefined) withSettings(extender)(document);
      document.setIn(['options', 'kube-proxy', 'disable'], true);
    });
    expect(await apply(withoutKubeProxy)).toMatchObject({ outcome: 'converged', failed: [], blockers: [] });
    for (const name of declaredNames) {
      expect(await containerOn(lab.node(name), 'kube-proxy')).toBeUndefined();
      expect(await proxyModeOn(name)).toBeUndefined();
    }
    await apply(writeDeclaration());
    for (const name of declaredNames) {
      await untilMode(name, 'nftables');
      expect(await lab.node(name).exec(['nft', 'list', 'tables'])).toContain('ip kube-proxy');
    }
  });
});

interface AuditEvent {
  level: string;
  verb: string;
  objectRef?: { resource: string; name?: string };
  requestObject?: { data?: Record<string, string> };
}
