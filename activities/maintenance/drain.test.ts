import { expect, onTestFinished, test, vi } from 'vitest';
import { deletePodsOfOnDeleteDaemonSets } from '../kubernetes/kubernetes.ts';
import { evictPodsAt } from './drain.ts';
import { ApiRefusal, type ApiRequest } from '../kubernetes/request.ts';

interface TestPod {
  name: string;
  namespace: string;
  owner?: string;
  labels?: Record<string, string>;
}

/** A fake API server whose PodDisruptionBudgets refuse every eviction. It records which pods were deleted. */
function serverRefusingEvictions(pods: TestPod[], lists: Record<string, unknown[]> = {}) {
  const deleted: string[] = [];
  const items = pods.map(({ name, namespace, owner = 'ReplicaSet' }) => ({
    metadata: { name, namespace, ownerReferences: [{ kind: owner, controller: true, uid: `${owner}-1` }] },
    status: { phase: 'Running' },
  }));
  const send = async ({ method, path, query = {} }: ApiRequest) => {
    if (method === 'DELETE') return deleted.push(path.split('/').slice(-3).join('/'));
    if (path.endsWith('/eviction')) throw new ApiRefusal(429, 'the budget web needs 1 pod');
    if (path in lists) return { items: lists[path] };
    if (query['labelSelector'] === 'tier=system') return { items: [{ metadata: { name: 'kube-system' } }] };
    if (query['labelSelector'] === 'keep=yes')
      return { items: items.filter((_, index) => pods[index]?.labels?.['keep'] === 'yes') };
    return { items };
  };
  return { server: { send } as never, deleted };
}

const protectSystemNamespaces = { protected_namespaces: { matchLabels: { tier: 'system' } } };
const protectLabelledJobs = { protected_job_pods: { matchLabels: { keep: 'yes' } } };

test.each([
  ['stays if no protection is declared', {}, { name: 'a', namespace: 'default' }, 'stays'],
  ['stays if its namespace is protected', protectSystemNamespaces, { name: 'a', namespace: 'kube-system' }, 'stays'],
  [
    'is deleted if its namespace is not protected',
    protectSystemNamespaces,
    { name: 'a', namespace: 'default' },
    'deleted',
  ],
  [
    'stays if it belongs to a Job and protected_job_pods is not declared',
    protectSystemNamespaces,
    { name: 'a', namespace: 'default', owner: 'Job' },
    'stays',
  ],
  [
    'stays if it belongs to an unprotected Job and protected_namespaces is not declared',
    protectLabelledJobs,
    { name: 'a', namespace: 'default', owner: 'Job' },
    'stays',
  ],
  [
    'stays if it belongs to an unprotected Job in a protected namespace',
    { ...protectSystemNamespaces, ...protectLabelledJobs },
    { name: 'a', namespace: 'kube-system', owner: 'Job' },
    'stays',
  ],
  [
    'is deleted if it belongs to an unprotected Job in an unprotected namespace',
    { ...protectSystemNamespaces, ...protectLabelledJobs },
    { name: 'a', namespace: 'default', owner: 'Job' },
    'deleted',
  ],
])('a pod whose eviction is refused by a PodDisruptionBudget %s', async (_case, protection, pod, outcome) => {
  const { server, deleted } = serverRefusingEvictions([pod]);
  const refused = await evictPodsAt(server, 'node-1', protection);
  expect(deleted.length === 0 ? 'stays' : 'deleted').toBe(outcome);
  expect(refused).toHaveLength(outcome === 'stays' ? 1 : 0);
});

test('a Job’s pod that matches protected_job_pods stays', async () => {
  const { server, deleted } = serverRefusingEvictions([
    { name: 'a', namespace: 'default', owner: 'Job', labels: { keep: 'yes' } },
    { name: 'b', namespace: 'default' },
  ]);
  const refused = await evictPodsAt(server, 'node-1', { ...protectSystemNamespaces, ...protectLabelledJobs });
  expect(refused).toEqual([{ pod: 'default/a', because: 'a protected Job runs in it' }]);
  expect(deleted).toEqual([]);
});

test.each([
  [15, /budget/],
  [25, /too slow/],
])(
  'if the API server takes %i s per pod, no pod is evicted until the dry run has covered every protected pod',
  async (seconds, because) => {
    vi.useFakeTimers({ toFake: ['Date'] });
    onTestFinished(() => void vi.useRealTimers());
    const items = ['a', 'b', 'c', 'last'].map((name) => ({ metadata: { name, namespace: 'default' } }));
    const evicted: string[] = [];
    const send = async ({ path, query = {} }: ApiRequest) => {
      if (!path.endsWith('/eviction')) return { items };
      vi.setSystemTime(Date.now() + seconds * 1000);
      if (path.includes('/last/')) throw new ApiRefusal(429, 'the budget web needs 1 pod');
      return query['dryRun'] === undefined && evicted.push(path);
    };
    expect(await evictPodsAt({ send } as never, 'node-1', {})).toMatchObject([
      { pod: 'default/last', because: expect.stringMatching(because) },
    ]);
    expect(evicted).toEqual([]);
  },
);

test('only pods of DaemonSets with the strategy OnDelete are deleted before a reboot', async () => {
  const sets = [
    { metadata: { uid: 'DaemonSet-1' }, spec: { updateStrategy: { type: 'OnDelete' } } },
    { metadata: { uid: 'ReplicaSet-1' }, spec: { updateStrategy: { type: 'RollingUpdate' } } },
  ];
  const { server, deleted } = serverRefusingEvictions(
    [
      { name: 'storage', namespace: 'default', owner: 'DaemonSet' },
      { name: 'web', namespace: 'default' },
    ],
    { '/apis/apps/v1/daemonsets': sets },
  );
  await deletePodsOfOnDeleteDaemonSets(server, 'node-1');
  expect(deleted).toEqual(['default/pods/storage']);
});
