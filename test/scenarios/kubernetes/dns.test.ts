import { existsSync } from 'node:fs';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { containerIds, dockerOf, changedContainers } from '../support/containers.ts';
import { declaredNames, writeDeclaration } from '../support/declaration.ts';
import {
  deletePods,
  dnsClientPods,
  serviceDnsName,
  untilResolved,
  lookUp,
  firstDnsClientPod,
  startPods,
  execInDnsPod,
} from './dns-pods.ts';
import { apply, kubectl, lab, status, until } from '../support/harness.ts';

beforeAll(startPods);
afterAll(deletePods);

describe('DNS and networking inside a cluster', () => {
  test('on every node, a pod resolves Service names through that node’s DNS cache', async () => {
    const all = await dnsClientPods();
    expect(all.map(({ spec }) => spec.nodeName).sort()).toEqual([...declaredNames].sort());
    for (const pod of all) {
      const server = lab.node(pod.spec.nodeName).address;
      expect(await untilResolved(pod, serviceDnsName('kubernetes'))).toEqual({ server, addresses: ['10.96.0.1'] });
    }
  });

  test('a headless Service resolves to the addresses of all its pods', async () => {
    const addresses = (await dnsClientPods()).map(({ status: { podIP } }) => podIP).sort();
    const pod = await firstDnsClientPod();
    await until(
      'all pods behind the headless Service',
      async () => {
        const found = await lookUp(pod, serviceDnsName('everywhere-headless'));
        return found?.addresses.join() === addresses.join() || undefined;
      },
      { seconds: 120, everyMilliseconds: 1000 },
    );
  });

  test('pods on all nodes reach each other, and reach the Service by name and through every node’s NodePort', async () => {
    const all = await dnsClientPods();
    const urls = [
      ...all.map(({ status: { podIP } }) => `http://${podIP}:8080/`),
      `http://${serviceDnsName('everywhere')}/`,
      ...declaredNames.map((name) => `http://${lab.node(name).address}:30080/`),
    ];
    const script = 'for url in "$@"; do timeout 10 wget -qO- "$url" || echo "none: $url"; done';
    const validAnswers = all.map(({ metadata }) => `${metadata.name} answers GET /`);
    for (const pod of all) {
      let answers: string[] = [];
      const invalidAnswers = async () => {
        answers = (await execInDnsPod(pod, 'sh', '-c', script, 'ask', ...urls)).trim().split('\n');
        return answers.filter((answer) => !validAnswers.includes(answer));
      };
      // A new Service starts working on each node at a different time.
      await expect.poll(invalidAnswers, { timeout: 120_000, interval: 1_000 }).toEqual([]);
      expect(answers).toHaveLength(urls.length);
      expect(answers.slice(0, all.length)).toEqual(validAnswers);
    }
  });

  test('status reports how many DNS pods are ready', async () => {
    const allReady = { cluster: { ready: 2, wanted: 2 }, nodes: { ready: 5, wanted: 5 } };
    await until(
      'status reports all DNS pods ready',
      async () => JSON.stringify((await status()).view?.dns) === JSON.stringify(allReady) || undefined,
      { seconds: 120, everyMilliseconds: 2000 },
    );
  });
});

describe('names resolve and Services answer in every mode of kube-proxy', () => {
  const applyMode = (mode: string) =>
    apply(writeDeclaration((document) => document.setIn(['options', 'kube-proxy', 'config', 'mode'], mode)));

  /** Expects the Service to respond when a pod on each node calls it by name. */
  async function expectAnswers(service: string): Promise<void> {
    for (const pod of await dnsClientPods()) {
      const description = `${service}, asked from ${pod.spec.nodeName}`;
      const url = `http://${serviceDnsName(service)}/`;
      const callService = () => execInDnsPod(pod, 'timeout', '10', 'wget', '-qO-', url);
      expect(await until(description, callService, { seconds: 120, everyMilliseconds: 1000 })).toContain(
        ' answers GET /',
      );
    }
  }

  test.each(['nftables', 'iptables'])('%s', async (mode) => {
    expect(await applyMode(mode)).toMatchObject({ outcome: 'converged', failed: [], blockers: [] });
    // Restart one kube-proxy, to check that it can start on a node that already has its rules.
    await dockerOf(lab.node('worker-1')).getContainer('kube-proxy').restart();
    await kubectl('delete', 'service', `by-${mode}`, '--ignore-not-found');
    // Create the Service only now, so that rules left over from another mode can't route to it.
    await kubectl('create', 'service', 'clusterip', `by-${mode}`, '--tcp=80:8080');
    await kubectl('set', 'selector', 'service', `by-${mode}`, 'app=everywhere');
    await expectAnswers(`by-${mode}`);
    await expectAnswers('everywhere');
    await kubectl('delete', 'service', `by-${mode}`);
  });

  test('ipvs: if the kernel lacks IPVS, the rollout stops at one node and Services keep working everywhere', async () => {
    // Start from iptables mode, whose rules kube-proxy leaves in place. Coming from nftables mode, it would remove the old rules before
    // noticing that the kernel has no IPVS.
    expect(await applyMode('iptables')).toMatchObject({ outcome: 'converged', failed: [], blockers: [] });
    const before = await containerIds();
    const report = await applyMode('ipvs');
    if (report.outcome !== 'converged') {
      expect(existsSync('/proc/net/ip_vs'), 'the kernel has IPVS').toBe(false);
      expect(report.blockers.map(({ because }) => because).join()).toMatch(/kube-proxy on .*ipvs/i);
      expect(changedContainers(before, await containerIds())).toHaveLength(1);
    }
    await expectAnswers('everywhere');
    expect(await apply(writeDeclaration())).toMatchObject({ outcome: 'converged', failed: [], blockers: [] });
  });
});
