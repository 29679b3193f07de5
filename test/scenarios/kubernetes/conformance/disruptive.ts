import type { V1Pod, V1Taint } from '@kubernetes/client-node';
import { expect } from 'vitest';
import { declaredNames } from '../../support/declaration.ts';
import { until } from '../../support/harness.ts';
import type { Check } from './check.ts';
import { waitOptions } from './check-namespace.ts';
import type { CheckNamespace } from './check-namespace.ts';
import { isReady, pod, startPod, untilPodScheduled, sleepContainer, createUnschedulablePod } from './pods.ts';

const hostnameLabel = 'kubernetes.io/hostname';

/** Checks that would disturb other checks. They run one at a time, after all other checks have ended. */
export const disruptiveChecks: Check[] = [
  {
    what: 'a NoExecute taint evicts pods that do not tolerate it, and keeps new ones from being scheduled',
    run: async (ns) => {
      const key = `check.example.com/${ns.namespace}`;
      const tolerations = [{ key, operator: 'Exists' }];
      const briefTolerations = [{ key, operator: 'Exists', effect: 'NoExecute', tolerationSeconds: 2 }];
      const node = await nodeWithoutDns(ns);
      await Promise.all([
        startPod(ns, 'intolerant', pod([sleepContainer()], { nodeName: node })),
        startPod(ns, 'brief', pod([sleepContainer()], { nodeName: node, tolerations: briefTolerations })),
        startPod(ns, 'tolerant', pod([sleepContainer()], { nodeName: node, tolerations })),
      ]);
      const nodeSelector = { [hostnameLabel]: node };
      const pendingSpec = pod([sleepContainer()], { nodeSelector });
      await updateTaints(ns, node, (taints) => [...taints, { key, value: 'yes', effect: 'NoExecute' }]);
      try {
        for (const name of ['intolerant', 'brief'])
          await until(`${name} is gone`, () => ns.gone('Pod', name), waitOptions);
        expect(isReady(await ns.read('Pod', 'tolerant'))).toBe(true);
        await createUnschedulablePod(ns, 'waits', pendingSpec, 'untolerated taint');
        await startPod(ns, 'tolerant-after-taint', pod([sleepContainer()], { nodeSelector, tolerations }));
      } finally {
        await updateTaints(ns, node, (taints) => taints.filter((taint) => taint.key !== key));
      }
      await untilPodScheduled(ns, 'waits', pendingSpec);
    },
  },
  {
    what: 'a cordoned node keeps its pods but accepts no new ones; drain empties it; uncordon makes it schedulable',
    run: async (ns) => {
      const node = await nodeWithoutDns(ns);
      await startPod(ns, 'stays', pod([sleepContainer()], { nodeName: node }));
      const nodeSelector = { [hostnameLabel]: node };
      expect((await ns.kubectl('cordon', node)).code).toBe(0);
      try {
        await createUnschedulablePod(ns, 'waits', pod([sleepContainer()], { nodeSelector }), 'unschedulable');
        expect(isReady(await ns.read('Pod', 'stays'))).toBe(true);
        const flags = ['--ignore-daemonsets', '--force', '--delete-emptydir-data', `--timeout=${waitOptions.seconds}s`];
        const drained = await ns.kubectl('drain', node, ...flags);
        expect(drained.code, drained.stderr).toBe(0);
        expect(await ns.gone('Pod', 'stays')).toBe(true);
      } finally {
        await ns.kubectl('uncordon', node);
      }
      await ns.untilIs('Pod', 'waits', 'Ready', isReady);
    },
  },
];

/** Changes the taints of a node; tries again when the Node was changed between reading and writing. */
const updateTaints = (ns: CheckNamespace, node: string, change: (taints: V1Taint[]) => V1Taint[]) =>
  until(
    `changed taints of ${node}`,
    async () => {
      const { metadata, spec } = await ns.read('Node', node);
      const { resourceVersion } = metadata ?? {};
      return ns.patch('Node', node, { metadata: { resourceVersion }, spec: { taints: change(spec?.taints ?? []) } });
    },
    waitOptions,
  );

/** A node that runs neither of the two CoreDNS pods, so draining it does not disturb DNS. */
async function nodeWithoutDns(ns: CheckNamespace): Promise<string> {
  const path = '/api/v1/namespaces/kube-system/pods?labelSelector=k8s-app%3Dcoredns';
  const { items } = await ns.api.json<{ items: V1Pod[] }>({ path });
  const dnsNodes = items.map(({ spec }) => spec?.nodeName);
  const free = declaredNames.toReversed().find((name) => !dnsNodes.includes(name));
  if (free === undefined) throw new Error('CoreDNS is on every node');
  return free;
}
