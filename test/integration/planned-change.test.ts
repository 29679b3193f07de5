import { afterAll, describe, expect, test } from 'vitest';
import { planIdentityOf } from '../../activities/apply/plan-identity.ts';
import { acceptSavedPlan, previewAcceptance } from '../../activities/apply/planned-change.ts';
import { decide } from '../../cluster/reconcile/decide.ts';
import { converged } from '../../cluster/reconcile/testing/fleet.ts';
import { all, stopped } from '../../cluster/reconcile/testing/situations.ts';
import { defaultKubernetesVersion as kubernetesVersion } from '../../cluster/declaration/versions/minors.ts';
import type { Observation } from '../../cluster/observation.ts';
import type { PlannedChange } from '../../cluster/apply/saved-plan.ts';
import { approvalFacts } from '../../activities/approvals/approvals.ts';
import { uniqueClusterName, startTestStore } from '../fixtures/test-store.ts';

const { store, down } = await startTestStore();
afterAll(down);

const machines = [
  ...[11, 12, 13].map((octet) => ['cp', octet] as const),
  ...[21, 22, 23].map((octet) => ['worker', octet] as const),
];

const declarationText = (cluster: string, maxConcurrent: number) => `name: ${cluster}
nodes:
${machines.map(([role, octet]) => `  - {address: 10.0.0.${octet}, hostname: ${role}-${octet % 10}, user: cke, control_plane: ${role === 'cp'}}`).join('\n')}
service_subnet: 10.96.0.0/16
pod_subnet: 10.244.0.0/16
update_strategy: {max_concurrent_updates: ${maxConcurrent}}
`;

const { observation: originalObservation } = converged();
const changedObservation: Observation = all(stopped('kubelet', 'worker-1'))(converged()).observation;

/** The plan for a declaration text, and the revision that the text would get if it were accepted. */
async function previewPlan(cluster: string, declaration: string, observation: Observation) {
  const latest = await store.declarations.get(cluster, 'latest');
  const preview = previewAcceptance({ cluster, latest, text: declaration });
  const approvals = approvalFacts([], preview.revision, new Date());
  const plan = decide({ declaration: preview.declaration, observation, setAside: [], approvals });
  return { plan, ...preview };
}

/** What `plan --out` saves for a declaration text, if the cluster is converged at planning time. */
async function savedPlanOf(cluster: string, declaration: string): Promise<PlannedChange> {
  const preview = await previewPlan(cluster, declaration, originalObservation);
  const identity = planIdentityOf({ ...preview, observation: originalObservation, text: declaration });
  const rest = { version: 1, madeAt: new Date().toISOString(), by: 'alice' } as const;
  return { ...rest, cluster, declaration, revision: preview.revision, identity };
}

/** Tries to accept a saved plan, and returns the latest accepted revision afterwards. */
async function tryAccept(saved: PlannedChange, observation: Observation): Promise<number | undefined> {
  const preview = await previewPlan(saved.cluster, saved.declaration, observation);
  await acceptSavedPlan({ store, saved, ...preview, observation });
  return (await store.declarations.get(saved.cluster, 'latest'))?.revision;
}

describe('a saved plan with its declaration', () => {
  test('is accepted if the cluster is unchanged, and a repeated attempt succeeds without a new revision', async () => {
    const cluster = uniqueClusterName();
    await store.declarations.put(cluster, declarationText(cluster, 1), { kubernetesVersion, defaults: 1, by: 'bob' });
    const saved = await savedPlanOf(cluster, declarationText(cluster, 2));
    expect(await tryAccept(saved, originalObservation)).toBe(2);
    expect(await store.declarations.get(cluster, 'latest')).toMatchObject({ revision: 2, by: 'alice' });
    expect(await tryAccept(saved, originalObservation)).toBe(2);
  });

  test('is refused if a node has changed since planning, and no revision is stored', async () => {
    const cluster = uniqueClusterName();
    await store.declarations.put(cluster, declarationText(cluster, 1), { kubernetesVersion, defaults: 1, by: 'bob' });
    const saved = await savedPlanOf(cluster, declarationText(cluster, 2));
    await expect(tryAccept(saved, changedObservation)).rejects.toThrow(
      'the state of worker-1 has changed since the plan was saved',
    );
    expect((await store.declarations.get(cluster, 'latest'))?.revision).toBe(1);
  });

  test('is refused if somebody has applied another declaration since planning', async () => {
    const cluster = uniqueClusterName();
    await store.declarations.put(cluster, declarationText(cluster, 1), { kubernetesVersion, defaults: 1, by: 'bob' });
    const saved = await savedPlanOf(cluster, declarationText(cluster, 2));
    await store.declarations.put(cluster, declarationText(cluster, 3), { kubernetesVersion, defaults: 1, by: 'bob' });
    await expect(tryAccept(saved, originalObservation)).rejects.toThrow('somebody applied a declaration');
    expect((await store.declarations.get(cluster, 'latest'))?.by).toBe('bob');
  });

  test('can be the first revision of a cluster', async () => {
    const cluster = uniqueClusterName();
    expect(await tryAccept(await savedPlanOf(cluster, declarationText(cluster, 1)), originalObservation)).toBe(1);
  });
});
