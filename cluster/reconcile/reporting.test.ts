import { describe, expect, test } from 'vitest';
import { decide } from './decide.ts';
import type { Facts } from './facts.ts';
import { converged, declare, declareInstead, requireDeclaredNode } from './testing/fleet.ts';
import { steps } from './testing/decided.ts';
import {
  all,
  setAsideStep,
  missingContainer,
  patchContainers,
  outdated,
  unknownHealth,
  unreachable,
  type Change,
} from './testing/situations.ts';

describe('is everything as declared?', () => {
  test('a converged cluster has no steps, blockers or waits', () => {
    expect(decide(converged())).toMatchObject({ phase: 'converged', steps: [], blockers: [], waits: [] });
  });

  test.each<[situation: string, change: Change]>([
    ['a worker node is off', unreachable('worker-1')],
    ['a control plane is off', unreachable('cp-1')],
    ['the health of a kubelet is unknown', unknownHealth('kubelet', 'worker-1')],
    [
      'the health of an outdated kubelet is unknown',
      all(outdated('kubelet', 'worker-1'), unknownHealth('kubelet', 'worker-1')),
    ],
    [
      'etcd can’t be observed',
      (facts) => {
        facts.observation.etcd = { state: 'unobservable', because: 'timeout' };
        return facts;
      },
    ],
    [
      'Kubernetes can’t be observed',
      (facts) => {
        facts.observation.kubernetes = { state: 'unobservable', because: 'timeout' };
        return facts;
      },
    ],
    [
      'a node is missing from the observation',
      (facts) => {
        delete facts.observation.nodes['worker-1'];
        return facts;
      },
    ],
    ['a step failed', setAsideStep('update-node-attributes', 'worker-1', undefined, 'KubernetesRefused')],
    [
      'an etcd member has raised an alarm',
      (facts) => {
        if (facts.observation.etcd.state === 'observed') facts.observation.etcd.members[0]?.alarms.push('NOSPACE');
        return facts;
      },
    ],
    [
      'a node is not Ready',
      (facts) => {
        nodeObject(facts, 'worker-1').ready = 'false';
        return facts;
      },
    ],
  ])('%s: the cluster is not reported as converged', (_situation, change) => {
    const plan = decide(change(converged()));
    expect(plan.phase).not.toBe('converged');
    expect(plan.blockers.length + plan.waits.length).toBeGreaterThan(0);
  });

  test('past restarts are not reported once a container has recovered from a crash loop', () => {
    const facts = patchContainers('kubelet', ['worker-1'], { restarts: 7 })(converged());
    expect(decide(facts)).toMatchObject({ phase: 'converged', blockers: [] });
  });
});

describe('what an operator reads', () => {
  test('the blocker for an unreachable node gives its name, the reason and a fix', () => {
    expect(decide(unreachable('worker-1')(converged())).blockers).toEqual([
      {
        gate: 'node-unreachable',
        nodes: ['worker-1'],
        code: 'NodeUnreachable',
        node: 'worker-1',
        because: 'worker-1 does not answer',
        fix: 'bring worker-1 back, or take it out of the declaration',
      },
    ]);
  });

  test('a step names the argument that changed', () => {
    const facts = declareInstead(converged(), declare({ options: '  kube-scheduler: {extra_args: [--v=3]}' }));
    expect(decide(facts).steps).toMatchObject([
      {
        kind: 'run-component',
        component: 'kube-scheduler',
        targets: [{ node: 'cp-1', because: 'args: --v=3 added', containerId: 'kube-scheduler@cp-1' }],
      },
    ]);
  });

  test('a step that failed on one node still runs on the other nodes', () => {
    const facts = all(
      missingContainer('kube-proxy', 'worker-1', 'worker-2'),
      setAsideStep('run-component', 'worker-1', 'kube-proxy'),
    )(converged());
    expect(steps(facts)).toEqual(['run kube-proxy on worker-2']);
  });
});

describe('nodes in Kubernetes', () => {
  test('a label is declared: only that node is touched', () => {
    const facts = converged();
    requireDeclaredNode(facts, 'worker-2').labels = { tier: 'front' };
    expect(steps(facts)).toEqual(['update-node-attributes worker-2']);
  });

  test('a label that this program set is removed when it is no longer declared', () => {
    const facts = converged();
    Object.assign(nodeObject(facts, 'worker-2').labels, { tier: 'front' });
    facts.observation.records.ownedAttributes['worker-2'] = { labels: ['tier'], annotations: [], taints: [] };
    expect(steps(facts)).toEqual(['update-node-attributes worker-2']);
  });

  test('a declared taint is applied to its node', () => {
    const facts = converged();
    requireDeclaredNode(facts, 'worker-2').taints = [{ key: 'gpu', value: 'yes', effect: 'NoSchedule' }];
    expect(steps(facts)).toEqual(['update-node-attributes worker-2']);
  });

  test('running kubelets are restarted if their Node objects are gone', () => {
    const facts = converged();
    deleteNodeObjects(facts, 'cp-2', 'worker-1');
    expect(steps(facts)).toEqual(['run kubelet on cp-2 worker-1 (restart)']);
  });

  test('the plan waits for a kubelet that has just started and is not registered yet', () => {
    const facts = patchContainers('kubelet', ['worker-1'], { upSeconds: 5 })(converged());
    deleteNodeObjects(facts, 'worker-1');
    expect(steps(facts)).toEqual([]);
    expect(decide(facts).waits.map(({ on }) => on)).toEqual(['worker-1']);
  });

  const registeredTooLateMessage =
    'failed to initialize CSINode: error updating CSINode annotation: timed out waiting for the condition; caused by: nodes "worker-1" not found';
  test.each([
    [
      'and is in a two-minute backoff: it is restarted',
      40,
      registeredTooLateMessage,
      ['run kubelet on worker-1 (restart)'],
    ],
    ['but may still retry: it is not restarted', 20, registeredTooLateMessage, []],
    [
      'for a reason that a restart can’t fix: it is not restarted',
      600,
      'failed to initialize CSINode: csinodes "worker-1" is forbidden',
      [],
    ],
  ] as const)('a kubelet failed to initialize its CSINode %s', (_, upSeconds, readyMessage, wanted) => {
    const facts = patchContainers('kubelet', ['worker-1'], { upSeconds })(converged());
    Object.assign(nodeObject(facts, 'worker-1'), { ready: 'false', readyMessage });
    expect(steps(facts)).toEqual(wanted);
  });

  test.each([
    [20, ['run kubelet on worker-1 (restart)']],
    [45, []],
  ])(
    'a kubelet that failed to initialize its CSINode is restarted only if its node has just become not Ready (not Ready for %i s)',
    (seconds, wanted) => {
      const facts = patchContainers('kubelet', ['worker-1'], { upSeconds: 40 })(converged());
      const readySince = new Date(Date.parse(facts.observation.at) - seconds * 1000).toISOString();
      Object.assign(nodeObject(facts, 'worker-1'), {
        ready: 'false',
        readyMessage: registeredTooLateMessage,
        readySince,
      });
      expect(steps(facts)).toEqual(wanted);
    },
  );

  test('a node that is still unregistered after a kubelet restart is a blocker, not a wait', () => {
    const facts = setAsideStep('run-component', 'worker-1', 'kubelet', 'NotHealthy')(converged());
    deleteNodeObjects(facts, 'worker-1');
    expect(decide(facts)).toMatchObject({
      steps: [],
      waits: [],
      blockers: [{ gate: 'step-failed', node: 'worker-1' }],
    });
  });

  test.each([
    ['its kubelet has just started: the plan waits', 20, 'waits'],
    ['its kubelet has run for ten minutes: the plan reports a blocker', 600, 'blockers'],
  ] as const)('a node is not Ready and %s', (_age, upSeconds, planField) => {
    const facts = patchContainers('kubelet', ['worker-1'], { upSeconds })(converged());
    Object.assign(nodeObject(facts, 'worker-1'), { ready: 'false', readyMessage: 'container runtime is down' });
    expect(decide(facts)[planField]).toMatchObject([{ because: 'worker-1 is not Ready: container runtime is down' }]);
  });
});

describe('CNI configuration', () => {
  const cni = `  kubelet: {cni_conf_file: {name: 10-test.conflist, content: '{"cniVersion": "0.4.0", "name": "test", "plugins": [{"type": "bridge", "subnet": "$POD_CIDR"}]}'}}`;

  test('the file is installed on a node once the node has a pod CIDR', () => {
    const facts = converged(declare({ options: cni }));
    delete facts.observation.records.cniConfigurations['worker-1'];
    expect(decide(facts).steps).toMatchObject([
      { kind: 'install-cni-configuration', targets: [{ node: 'worker-1', podCidr: '10.244.3.0/24' }] },
    ]);
  });

  test('the file is not installed on a node that has no pod CIDR yet', () => {
    const facts = converged(declare({ options: cni }));
    delete facts.observation.records.cniConfigurations['worker-1'];
    delete nodeObject(facts, 'worker-1').podCidr;
    expect(steps(facts)).toEqual([]);
  });
});

function nodeObject(facts: Facts, name: string) {
  const { kubernetes } = facts.observation;
  const found = kubernetes.state === 'observed' ? kubernetes.nodes.find((one) => one.name === name) : undefined;
  if (found === undefined) throw new Error(`${name} is not registered`);
  return found;
}

function deleteNodeObjects(facts: Facts, ...names: string[]): void {
  const { kubernetes } = facts.observation;
  if (kubernetes.state === 'observed') kubernetes.nodes = kubernetes.nodes.filter(({ name }) => !names.includes(name));
}
