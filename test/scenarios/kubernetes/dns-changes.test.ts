import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { declaredNames, writeDeclaration } from '../support/declaration.ts';
import {
  deletePods,
  dnsClientPods,
  serviceDnsName,
  untilResolved,
  lookUp,
  runningPods,
  firstDnsClientPod,
  startPods,
} from './dns-pods.ts';
import { fromJson } from '../support/json.ts';
import { labHostAddress } from '../support/outside-server.ts';
import {
  apply,
  cluster,
  stepsDoneSince,
  printMeasurement,
  kubectl,
  lab,
  reconcile,
  run,
  formatSeconds,
  until,
} from '../support/harness.ts';
import { startUpstreamDns } from '../support/upstream-dns.ts';

const externalAddress = '192.0.2.7';
/** The kubelet refreshes a pod's mounted ConfigMaps about once a minute. */
const configMapRefreshWait = { seconds: 300, everyMilliseconds: 2000 };

beforeAll(startPods);
afterAll(async () => {
  await lab.run('cke-client', ['resume', '--cluster', cluster]);
  await deletePods();
});

describe('names outside of the cluster', () => {
  let stopUpstream: () => Promise<void> = async () => {};
  beforeAll(async () => {
    stopUpstream = await startUpstreamDns(labHostAddress(), externalAddress);
  });
  afterAll(() => stopUpstream());

  test('changed dns_servers take effect on every node without a restart of any DNS pod', async () => {
    const podUidsAndRestarts = async () =>
      (await runningPods('cke.cybozu.com/appname=node-dns', 'kube-system'))
        .map(({ metadata: { uid }, status: { containerStatuses } }) =>
          [uid, ...containerStatuses.map(({ restartCount }) => restartCount)].join(' '),
        )
        .sort();
    await apply(writeDeclaration());
    // Use a new name for each run, because the caches remember the names of earlier runs.
    const externalName = `www-${Date.now()}.example.org`;
    const before = await podUidsAndRestarts();
    expect(
      await lookUp(await firstDnsClientPod(), externalName),
      'no upstream DNS server is declared yet',
    ).toBeUndefined();
    const file = writeDeclaration((document) => document.set('dns_servers', [labHostAddress()]));
    const changedAt = Date.now();
    expect(await apply(file)).toMatchObject({ outcome: 'converged', failed: [], blockers: [] });
    expect(await stepsDoneSince(changedAt)).toEqual([
      'apply 2 Kubernetes objects: ConfigMap/kube-system/cluster-dns, ConfigMap/kube-system/node-dns',
    ]);
    const begun = performance.now();
    for (const pod of await dnsClientPods()) {
      const found = await until(
        `${externalName} on ${pod.spec.nodeName}`,
        () => lookUp(pod, externalName),
        configMapRefreshWait,
      );
      expect(found.addresses).toEqual([externalAddress]);
    }
    printMeasurement(
      'new dns_servers in effect on all nodes',
      `${formatSeconds(performance.now() - begun)} after apply`,
    );
    expect(await podUidsAndRestarts()).toEqual(before);
  });
});

describe('the DNS caches export Prometheus metrics', () => {
  const rolledOut = () => kubectl('rollout', 'status', '-n', 'kube-system', 'daemonset/node-dns', '--timeout=240s');

  test('each node serves metrics once dns_exporter is declared; during a rollout, two exporters on a node share the port', async () => {
    const file = writeDeclaration((document) => document.set('dns_exporter', true));
    expect(await apply(file)).toMatchObject({ outcome: 'converged', failed: [], blockers: [] });
    await rolledOut();
    await kubectl('rollout', 'restart', '-n', 'kube-system', 'daemonset/node-dns');
    await rolledOut();
    for (const name of declaredNames) {
      const { address } = lab.node(name);
      const answer = await (await fetch(`http://${address}:9167/metrics`)).text();
      expect(answer, name).toMatch(/^unbound_up 1$/m);
      expect(answer, name).toMatch(/^unbound_\w*total_num_queries \d+$/m);
    }
  });
});

describe('CoreDNS is scaled to zero and then restored', () => {
  const coreDnsDeployment = ['--namespace', 'kube-system', 'deployment/cluster-dns'];

  test('names that were queried before still resolve; reconcile restores the replicas and keeps a label that a user added', async () => {
    const pod = await firstDnsClientPod();
    await untilResolved(pod, serviceDnsName('kubernetes'));
    await run('cke-client', 'pause', '--cluster', cluster, '--reason', 'a test without CoreDNS');
    await kubectl('scale', ...coreDnsDeployment, '--replicas=0');
    await kubectl('label', ...coreDnsDeployment, 'example.com/theirs=yes', '--overwrite');
    await kubectl(
      'wait',
      '--namespace',
      'kube-system',
      'pods',
      '-l',
      'k8s-app=coredns',
      '--for=delete',
      '--timeout=120s',
    );
    // Wait until the cached answer has expired (CoreDNS's TTL is 5 seconds). The node's DNS cache must still serve the expired answer.
    await new Promise((resolve) => setTimeout(resolve, 8_000));
    expect((await untilResolved(pod, serviceDnsName('kubernetes'))).addresses).toEqual(['10.96.0.1']);
    const neverAsked = 'cluster-dns.kube-system.svc.cluster.local';
    expect(await lookUp(pod, neverAsked), 'CoreDNS is gone').toBeUndefined();

    await run('cke-client', 'resume', '--cluster', cluster);
    expect(await reconcile()).toMatchObject({ outcome: 'converged', failed: [], blockers: [] });
    await kubectl('rollout', 'status', ...coreDnsDeployment, '--timeout=240s');
    const live = fromJson<{ metadata: { labels: Record<string, string> }; spec: { replicas: number } }>(
      await kubectl('get', ...coreDnsDeployment, '--output', 'json'),
    );
    expect(live).toMatchObject({ metadata: { labels: { 'example.com/theirs': 'yes' } }, spec: { replicas: 2 } });
    expect((await untilResolved(pod, neverAsked)).addresses).toEqual(['10.96.0.10']);
    expect(await reconcile()).toMatchObject({ outcome: 'converged', done: [] });
  });
});
