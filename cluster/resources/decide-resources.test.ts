import { describe, expect, test } from 'vitest';
import { subjectText, type ApprovalFacts, type ApprovalState } from '../approvals/approval.ts';
import type { ResourceFindings } from './user/findings.ts';
import { decide } from '../reconcile/decide.ts';
import type { Facts } from '../reconcile/facts.ts';
import { converged } from '../reconcile/testing/fleet.ts';

const noFindings: ResourceFindings = { defined: 3, outdated: [], unwanted: [], refused: [], unknown: [] };
const namespace = '-/Namespace/-/web';
const configMap = '-/ConfigMap/web/a';
const deployment = 'apps/Deployment/web/a';

function factsWithFindings(findings: Partial<ResourceFindings>, answer?: ApprovalState): Facts {
  const facts = converged();
  const { kubernetes } = facts.observation;
  if (kubernetes.state !== 'observed') throw new Error('unobservable');
  kubernetes.resources = { ...noFindings, ...findings };
  const approvals: ApprovalFacts = {
    revision: 1,
    fingerprintOf: subjectText,
    stateOf: () => answer ?? { state: 'open' },
  };
  return { ...facts, approvals };
}

const because = 'it is new';
const unwanted = (key: string, fate: 'delete' | 'keep' = 'delete') => ({ key, because: 'gone', revision: '7', fate });

describe('user-defined Kubernetes objects', () => {
  test('nothing is done when all objects match their definitions', () => {
    expect(decide(factsWithFindings({}))).toMatchObject({ phase: 'converged', steps: [] });
  });

  test('objects that others depend on come first', () => {
    const { steps, phase } = decide(
      factsWithFindings({ outdated: [deployment, configMap, namespace].map((key) => ({ key, because })) }),
    );
    expect(phase).toBe('kubernetes-objects');
    expect(steps).toMatchObject([{ kind: 'apply-resources', keys: [namespace, configMap, deployment] }]);
  });

  test('half of the nodes are not Ready: workloads wait, and other objects are applied', () => {
    const facts = factsWithFindings({ outdated: [deployment, configMap].map((key) => ({ key, because })) });
    const { kubernetes } = facts.observation;
    if (kubernetes.state === 'observed') for (const node of kubernetes.nodes.slice(0, 3)) node.ready = 'false';
    const { steps, waits } = decide(facts);
    expect(steps.filter(({ kind }) => kind === 'apply-resources')).toMatchObject([{ keys: [configMap] }]);
    expect(waits.map(({ on }) => on)).toContain('Deployment web/a');
  });

  test('nodes are not Ready only because the pod network is missing: the network’s DaemonSet is still applied', () => {
    const facts = factsWithFindings({ outdated: [{ key: 'apps/DaemonSet/kube-flannel/kube-flannel-ds', because }] });
    const { kubernetes } = facts.observation;
    if (kubernetes.state !== 'observed') throw new Error('unobservable');
    const readyMessage = 'container runtime network not ready: NetworkReady=false reason:NetworkPluginNotReady';
    kubernetes.nodes = kubernetes.nodes.map((node) => ({ ...node, ready: 'false', readyMessage }));
    const { steps } = decide(facts);
    expect(steps).toMatchObject([{ kind: 'apply-resources', keys: ['apps/DaemonSet/kube-flannel/kube-flannel-ds'] }]);
  });

  test('a refused object is reported, and the other objects are still applied', () => {
    const { steps, blockers } = decide(
      factsWithFindings({ refused: [{ key: deployment, because: 'no' }], outdated: [{ key: configMap, because }] }),
    );
    expect(steps).toMatchObject([{ keys: [configMap] }]);
    expect(blockers).toMatchObject([{ gate: 'resource-refused', because: 'Deployment web/a: no' }]);
  });

  test('a hundred refused objects do not flood the report', () => {
    const refused = Array.from({ length: 100 }, (_, index) => ({ key: `${configMap}${index}`, because: 'no' }));
    const { blockers } = decide(factsWithFindings({ refused }));
    expect(blockers).toHaveLength(21);
    expect(blockers.at(-1)?.because).toBe('80 more resources are refused');
  });

  test('objects that are no longer defined are deleted, dependent objects first, and only when nothing is left to apply', () => {
    const gone = [unwanted(configMap), unwanted(deployment)];
    expect(decide(factsWithFindings({ unwanted: gone })).steps).toMatchObject([
      { kind: 'delete-resources', keys: [deployment, configMap] },
    ]);
    const planWithOutdated = decide(
      factsWithFindings({ unwanted: gone, outdated: [{ key: '-/ConfigMap/web/b', because }] }),
    );
    expect(planWithOutdated.steps.map(({ kind }) => kind)).toEqual(['apply-resources']);
  });

  test('a namespace is deleted only after an approval', () => {
    const findings = { unwanted: [{ ...unwanted(namespace), deletedBy: 'alice' }, unwanted(configMap)] };
    const unapproved = decide(factsWithFindings(findings));
    expect(unapproved.steps).toMatchObject([{ keys: [configMap] }]);
    expect(unapproved.pending).toMatchObject([{ target: 'Namespace web', risk: 'data-loss', askedBy: 'alice' }]);
    const [step, ...others] = decide(factsWithFindings(findings, { state: 'approved' })).steps;
    expect(others).toEqual([]);
    expect(step).toMatchObject({ keys: [configMap, namespace], risk: 'data-loss', approvals: [expect.any(String)] });
  });

  test('a namespace is kept if its deletion is rejected, and the rejection is reported', () => {
    const { steps, blockers } = decide(
      factsWithFindings({ unwanted: [unwanted(namespace)] }, { state: 'rejected', by: 'ann' }),
    );
    expect(steps).toEqual([]);
    expect(blockers[0]?.because).toBe(
      'the definition of Namespace web was deleted, and ann rejected the deletion of the object',
    );
  });

  test('an object that is marked to be kept is released from management without an approval', () => {
    const { steps, pending } = decide(factsWithFindings({ unwanted: [unwanted(namespace, 'keep')] }));
    expect(pending).toBeUndefined();
    expect(steps).toMatchObject([{ kind: 'delete-resources', keys: [namespace] }]);
  });

  test('kinds that can’t be listed are reported as unknown', () => {
    const { phase, blockers } = decide(factsWithFindings({ unknown: [{ kind: '/ConfigMap', because: '503' }] }));
    expect(phase).toBe('waiting');
    expect(blockers).toMatchObject([{ because: "resources of ConfigMap can't be observed: 503" }]);
  });
});
