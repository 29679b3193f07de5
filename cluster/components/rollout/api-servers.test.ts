import { describe, expect, test } from 'vitest';
import { toEnrolledNode } from '../../declaration/enrolled.ts';
import type { CompareSpec } from '../../reconcile/facts.ts';
import { converged, declare, requireDeclaredNode, requireObservedNode } from '../../reconcile/testing/fleet.ts';
import { planReasons, steps } from '../../reconcile/testing/decided.ts';
import {
  all,
  setAsideStep,
  crashLooping,
  endpoints,
  missingContainer,
  outdated,
  starting,
  stopped,
  unhealthy,
  unknownHealth,
  unreachable,
  unsynced,
  type Change,
} from '../../reconcile/testing/situations.ts';
import { runsVersion } from '../../reconcile/testing/upgrades.ts';

const controlPlanes = ['cp-1', 'cp-2', 'cp-3'];
const kubernetesUnobservable: Change = (facts) => {
  facts.observation.kubernetes = { state: 'unobservable', because: 'no API server answers that it is ready' };
  return facts;
};
const noApiServers = all(kubernetesUnobservable, missingContainer('kube-apiserver', ...controlPlanes));

test.each<[question: string, change: Change, expected: string[]]>([
  [
    'etcd is healthy, and there is no API server yet: all of them come up together',
    noApiServers,
    ['run kube-apiserver on cp-1 cp-2 cp-3'],
  ],
  [
    'there is no API server yet, and a control plane is unreachable: the other two come up together',
    all(noApiServers, unreachable('cp-3')),
    ['run kube-apiserver on cp-1 cp-2'],
  ],
  [
    'a control plane is off: its address is taken out of the endpoints',
    unreachable('cp-1'),
    ['endpoints ready cp-2 cp-3 | not ready cp-1'],
  ],
  [
    'a control plane is off and already out of the endpoints: nothing more is done',
    all(endpoints(['cp-2', 'cp-3'], ['cp-1']), unreachable('cp-1')),
    [],
  ],
  [
    'all API servers are outdated: one is withdrawn from the endpoints first',
    outdated('kube-apiserver', ...controlPlanes),
    ['endpoints ready cp-2 cp-3 | not ready cp-1'],
  ],
  [
    'an outdated API server has been withdrawn from the endpoints: it is replaced',
    all(outdated('kube-apiserver', ...controlPlanes), endpoints(['cp-2', 'cp-3'], ['cp-1'], ['cp-1'])),
    ['run kube-apiserver on cp-1 (restart)'],
  ],
  [
    'an API server withdrawn for replacement has become unhealthy: it is no longer marked as draining',
    all(unhealthy('kube-apiserver', 'cp-1'), endpoints(['cp-2', 'cp-3'], ['cp-1'], ['cp-1'])),
    ['endpoints ready cp-2 cp-3 | not ready cp-1'],
  ],
  [
    'the first API server has just been replaced and is starting: the others are not touched',
    all(
      outdated('kube-apiserver', 'cp-2', 'cp-3'),
      starting('kube-apiserver', 'cp-1'),
      endpoints(['cp-2', 'cp-3'], ['cp-1']),
    ),
    [],
  ],
  [
    'the first API server is healthy again: it returns to the endpoints, and the second is withdrawn',
    all(outdated('kube-apiserver', 'cp-2', 'cp-3'), endpoints(['cp-2', 'cp-3'], ['cp-1'])),
    ['endpoints ready cp-1 cp-3 | not ready cp-2'],
  ],
  [
    'two API servers were killed: both start at once',
    all(stopped('kube-apiserver', 'cp-2', 'cp-3')),
    ['start kube-apiserver on cp-2 cp-3', 'endpoints ready cp-1 | not ready cp-2 cp-3'],
  ],
  [
    'one API server was killed, another is outdated but healthy: only the killed server is touched',
    all(stopped('kube-apiserver', 'cp-1'), outdated('kube-apiserver', 'cp-3')),
    ['start kube-apiserver on cp-1', 'endpoints ready cp-2 cp-3 | not ready cp-1'],
  ],
  [
    'one API server is outdated, another is unhealthy: neither is stopped',
    all(outdated('kube-apiserver', 'cp-2'), unhealthy('kube-apiserver', 'cp-3'), endpoints(['cp-1', 'cp-2'], ['cp-3'])),
    [],
  ],
  [
    'two API servers are outdated and unhealthy: they are replaced one at a time, since they may recover',
    all(
      outdated('kube-apiserver', 'cp-1', 'cp-2'),
      unhealthy('kube-apiserver', 'cp-1', 'cp-2'),
      endpoints(['cp-3'], ['cp-1', 'cp-2']),
    ),
    ['run kube-apiserver on cp-1'],
  ],
  [
    'an outdated API server keeps crashing but is still in the endpoints: it is withdrawn first, since it may recover',
    all(outdated('kube-apiserver', 'cp-3'), crashLooping('kube-apiserver', 'cp-3')),
    ['endpoints ready cp-1 cp-2 | not ready cp-3'],
  ],
  [
    'an outdated API server is running but unhealthy, and still in the endpoints: it is withdrawn first',
    all(outdated('kube-apiserver', 'cp-3'), unhealthy('kube-apiserver', 'cp-3')),
    ['endpoints ready cp-1 cp-2 | not ready cp-3'],
  ],
  [
    'an API server is outdated and unhealthy, and Kubernetes can’t be observed: it is left alone, since clients may still be sent to it',
    all(outdated('kube-apiserver', 'cp-3'), unhealthy('kube-apiserver', 'cp-3'), kubernetesUnobservable),
    [],
  ],
  [
    'two are outdated and in a crash loop: these API servers are replaced one at a time, since each may recover',
    all(
      outdated('kube-apiserver', 'cp-1', 'cp-2'),
      crashLooping('kube-apiserver', 'cp-1', 'cp-2'),
      endpoints(['cp-3'], ['cp-1', 'cp-2']),
    ),
    ['run kube-apiserver on cp-1'],
  ],
  [
    'one outdated API server is unhealthy, another keeps crashing: the crashing server is replaced first',
    all(
      outdated('kube-apiserver', 'cp-1', 'cp-2'),
      unhealthy('kube-apiserver', 'cp-1'),
      crashLooping('kube-apiserver', 'cp-2'),
      endpoints(['cp-3'], ['cp-1', 'cp-2']),
    ),
    ['run kube-apiserver on cp-2'],
  ],
  [
    'all API servers are outdated and keep crashing: none can be withdrawn, but they are still replaced one at a time',
    all(
      outdated('kube-apiserver', ...controlPlanes),
      crashLooping('kube-apiserver', ...controlPlanes),
      kubernetesUnobservable,
    ),
    ['run kube-apiserver on cp-1'],
  ],
  [
    'all API servers are outdated and keep crashing, and the image is missing on cp-1: cp-2’s server is replaced',
    all(
      outdated('kube-apiserver', ...controlPlanes),
      crashLooping('kube-apiserver', ...controlPlanes),
      kubernetesUnobservable,
      setAsideStep('run-component', 'cp-1', 'kube-apiserver', 'ImageMissing'),
    ),
    ['run kube-apiserver on cp-2'],
  ],
  [
    'one API server is outdated and unhealthy (as after losing etcd-rivers), another is missing: only the missing server is created',
    all(
      outdated('kube-apiserver', 'cp-3'),
      unhealthy('kube-apiserver', 'cp-3'),
      missingContainer('kube-apiserver', 'cp-1'),
      endpoints(['cp-2'], ['cp-1', 'cp-3']),
    ),
    ['run kube-apiserver on cp-1'],
  ],
  [
    'the health of one API server is unknown: none is stopped',
    all(
      outdated('kube-apiserver', ...controlPlanes),
      unknownHealth('kube-apiserver', 'cp-2'),
      endpoints(['cp-1', 'cp-3'], ['cp-2']),
    ),
    [],
  ],
  ['the quorum of etcd is lost: API servers are left alone', all(noApiServers, unsynced('cp-1', 'cp-2')), []],
])('%s', (_question, change, expected) => {
  expect(steps(change(converged()))).toEqual(expected);
});

test('departing API servers are withdrawn from the endpoints before the only remaining, outdated server is replaced (A-01)', () => {
  const facts = outdated('kube-apiserver', 'cp-1')(converged(declare({ controlPlanes: 1 })));
  const { kubernetes } = facts.observation;
  if (kubernetes.state !== 'observed') throw new Error('Kubernetes is not observed');
  kubernetes.apiEndpoints.ready.push('10.0.0.99');
  expect(steps(facts)).toEqual(['endpoints ready cp-1 | not ready']);
  expect(steps(endpoints(['cp-1'], [])(facts))).toEqual(['run kube-apiserver on cp-1 (outage)']);
});

test('the endpoints can’t be observed: the only declared API server is not replaced until all departing servers are gone (A-01)', () => {
  const facts = outdated('kube-apiserver', 'cp-1')(converged(declare({ controlPlanes: 1 })));
  facts.observation.kubernetes = { state: 'unobservable', because: 'it does not answer' };
  const formerControlPlane = requireObservedNode(facts, 'worker-1');
  const { 'kube-apiserver': server } = requireObservedNode(facts, 'cp-1').containers;
  expect(steps(facts)).toContain('run kube-apiserver on cp-1 (outage)');
  formerControlPlane.containers = { ...formerControlPlane.containers, ...(server && { 'kube-apiserver': server }) };
  expect(steps(facts).join()).not.toContain('run kube-apiserver');
});

describe('a new spec that crashes', () => {
  const crashingCanary = all(
    outdated('kube-apiserver', 'cp-2', 'cp-3'),
    crashLooping('kube-apiserver', 'cp-1'),
    endpoints(['cp-2', 'cp-3'], ['cp-1']),
  );

  test('is not tried on a second node, and its last log line is shown', () => {
    const facts = crashingCanary(converged());
    expect(steps(facts)).toEqual([]);
    expect(planReasons(facts)).toContain(
      'kube-apiserver on cp-1 has been restarted 4 times; its last log line: Error: unknown flag: --no-such-flag',
    );
  });

  test('another API server is killed meanwhile: it is started with its old spec', () => {
    const facts = all(crashingCanary, stopped('kube-apiserver', 'cp-2'))(converged());
    expect(steps(facts)).toEqual(['start kube-apiserver on cp-2', 'endpoints ready cp-3 | not ready cp-1 cp-2']);
  });

  test('the declaration is corrected: the crashing API server is replaced at once', () => {
    const facts = all(
      outdated('kube-apiserver', 'cp-1'),
      crashLooping('kube-apiserver', 'cp-1'),
      endpoints(['cp-2', 'cp-3'], ['cp-1']),
    )(converged());
    expect(steps(facts)).toEqual(['run kube-apiserver on cp-1']);
  });

  test('is not deployed to another node after failing in this operation, even if the node where it failed is now unreachable', () => {
    const facts = all(
      outdated('kube-apiserver', 'cp-2', 'cp-3'),
      endpoints(['cp-2', 'cp-3'], ['cp-1']),
      unreachable('cp-1'),
      setAsideStep('run-component', 'cp-1', 'kube-apiserver'),
    )(converged());
    expect(steps(facts)).toEqual([]);
  });
});

describe('an incomplete observation', () => {
  test('a control plane can’t be observed: outdated API servers keep running, and the plan says why', () => {
    const facts = all(
      outdated('kube-apiserver', 'cp-2', 'cp-3'),
      endpoints(['cp-2', 'cp-3'], ['cp-1']),
      unreachable('cp-1'),
    )(converged());
    expect(steps(facts)).toEqual([]);
    expect(planReasons(facts)).toContain("cp-1 can't be observed; no API server is stopped until all can be observed");
  });

  test('Kubernetes can’t be observed: no API server can be withdrawn, so none is stopped', () => {
    const facts = outdated('kube-apiserver', ...controlPlanes)(converged());
    facts.observation.kubernetes = { state: 'unobservable', because: 'the look timed out' };
    expect(steps(facts)).toEqual([]);
    expect(planReasons(facts)).toContain("Kubernetes can't be observed: the look timed out");
  });
});

describe('a single control plane', () => {
  test('its API server is replaced without being withdrawn, as an outage (A-06)', () => {
    const facts = outdated('kube-apiserver', 'cp-1')(converged(declare({ controlPlanes: 1 })));
    expect(steps(facts)).toEqual(['run kube-apiserver on cp-1 (outage)']);
  });
});

test('a control plane is lost for good: missing containers on other nodes are still created', () => {
  const facts = all(missingContainer('kubelet', 'worker-1'), unreachable('cp-3'))(converged());
  const { kubernetes, records } = facts.observation;
  if (kubernetes.state !== 'observed') throw new Error('Kubernetes is not observed');
  kubernetes.nodes = kubernetes.nodes.filter(({ name }) => name !== 'cp-3');
  records.nodes = { 'cp-3': toEnrolledNode(requireDeclaredNode(facts, 'cp-3')) };
  expect(steps(facts).join()).toContain('run kubelet on worker-1');
});

test('a new cluster gets no kubelets while a control plane is unreachable, since its API server may run an older version (S-02)', () => {
  const facts = unreachable('cp-3')(converged());
  const { kubernetes, records, nodes } = facts.observation;
  if (kubernetes.state !== 'observed') throw new Error('Kubernetes is not observed');
  kubernetes.nodes = [];
  records.nodes = { 'cp-3': toEnrolledNode(requireDeclaredNode(facts, 'cp-3')) };
  for (const seen of Object.values(nodes))
    for (const component of ['kube-controller-manager', 'kube-scheduler', 'kubelet', 'kube-proxy'] as const)
      if (seen.state === 'observed') delete seen.containers[component];
  expect(steps(facts).filter((step) => step.startsWith('run '))).toEqual([]);
  expect(planReasons(facts)).toContain(
    "kubelet must not be newer than the API server on cp-3, which can't be observed",
  );
});

test.each([
  ['image: kubelet:v1.34.3 → kubelet:v1.34.4', []],
  ['args: --image-gc-high-threshold=80 added', ['run kubelet on worker-1 (restart)']],
])(
  'a control plane can’t be observed: a new kubelet image has to wait, but a new kubelet flag does not (%s)',
  (drift, expected) => {
    const facts = unreachable('cp-3')(converged());
    if (drift.startsWith('image')) runsVersion('kubelet', 'worker-1', '1.34.3')(facts);
    const compare: CompareSpec = ({ component, node }) =>
      component === 'kubelet' && node.name === 'worker-1' ? drift : undefined;
    expect(steps({ ...facts, compare }).filter((step) => step.includes('kubelet'))).toEqual(expected);
  },
);
