import type { V1Pod, V1Taint } from '@kubernetes/client-node';
import { expect } from 'vitest';
import { declaredNames } from '../declaration.ts';
import { until } from '../story.ts';
import type { Check } from './check.ts';
import { patience } from './check-namespace.ts';
import type { CheckNamespace } from './check-namespace.ts';
import { isReady, pod, startPod, untilPodScheduled, sleepContainer, createUnschedulablePod } from './pods.ts';

const hostname = 'kubernetes.io/hostname';

/** Checks that would disturb other checks. They run one at a time, after all other checks have ended. */
export const disruptive: Check[] = [
  {
    what: 'a NoExecute taint keeps away and evicts pods that do not tolerate it',
    run: async (place) => {
      const key = `check.example.com/${place.namespace}`;
      const tolerations = [{ key, operator: 'Exists' }];
      const briefly = [{ key, operator: 'Exists', effect: 'NoExecute', tolerationSeconds: 2 }];
      const node = await nodeWithoutDns(place);
      await Promise.all([
        startPod(place, 'intolerant', pod([sleepContainer()], { nodeName: node })),
        startPod(place, 'brief', pod([sleepContainer()], { nodeName: node, tolerations: briefly })),
        startPod(place, 'tolerant', pod([sleepContainer()], { nodeName: node, tolerations })),
      ]);
      const nodeSelector = { [hostname]: node };
      const waiting = pod([sleepContainer()], { nodeSelector });
      await retaint(place, node, (taints) => [...taints, { key, value: 'yes', effect: 'NoExecute' }]);
      try {
        for (const name of ['intolerant', 'brief'])
          await until(`${name} is gone`, () => place.gone('Pod', name), patience);
        expect(isReady(await place.read('Pod', 'tolerant'))).toBe(true);
        await createUnschedulablePod(place, 'waits', waiting, 'untolerated taint');
        await startPod(place, 'comes', pod([sleepContainer()], { nodeSelector, tolerations }));
      } finally {
        await retaint(place, node, (taints) => taints.filter((taint) => taint.key !== key));
      }
      await untilPodScheduled(place, 'waits', waiting);
    },
  },
  {
    what: 'a cordoned node keeps its pods but accepts no new ones; drain empties it; uncordon makes it schedulable',
    run: async (place) => {
      const node = await nodeWithoutDns(place);
      await startPod(place, 'stays', pod([sleepContainer()], { nodeName: node }));
      const nodeSelector = { [hostname]: node };
      expect((await place.kubectl('cordon', node)).code).toBe(0);
      try {
        await createUnschedulablePod(place, 'waits', pod([sleepContainer()], { nodeSelector }), 'unschedulable');
        expect(isReady(await place.read('Pod', 'stays'))).toBe(true);
        const flags = ['--ignore-daemonsets', '--force', '--delete-emptydir-data', `--timeout=${patience.seconds}s`];
        const drained = await place.kubectl('drain', node, ...flags);
        expect(drained.code, drained.stderr).toBe(0);
        expect(await place.gone('Pod', 'stays')).toBe(true);
      } finally {
        await place.kubectl('uncordon', node);
      }
      await place.untilIs('Pod', 'waits', 'Ready', isReady);
    },
  },
];

/** Changes the taints of a node; tries again when the Node was changed between reading and writing. */
const retaint = (place: CheckNamespace, node: string, change: (taints: V1Taint[]) => V1Taint[]) =>
  until(
    `changed taints of ${node}`,
    async () => {
      const { metadata, spec } = await place.read('Node', node);
      const { resourceVersion } = metadata ?? {};
      return place.patch('Node', node, { metadata: { resourceVersion }, spec: { taints: change(spec?.taints ?? []) } });
    },
    patience,
  );

/** A node that runs neither of the two CoreDNS pods, so draining it does not disturb DNS. */
async function nodeWithoutDns(place: CheckNamespace): Promise<string> {
  const path = '/api/v1/namespaces/kube-system/pods?labelSelector=k8s-app%3Dcoredns';
  const { items } = await place.api.json<{ items: V1Pod[] }>({ path });
  const taken = items.map(({ spec }) => spec?.nodeName);
  const free = declaredNames.toReversed().find((name) => !taken.includes(name));
  if (free === undefined) throw new Error('CoreDNS is on every node');
  return free;
}
