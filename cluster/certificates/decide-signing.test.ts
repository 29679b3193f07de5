import { expect, test } from 'vitest';
import type { ApprovedRequest } from './signing-request.ts';
import type { Declaration } from '../declaration/declaration.ts';
import { decide } from '../reconcile/decide.ts';
import { forecast } from '../forecast/forecast.ts';
import { converged, declare } from '../reconcile/testing/fleet.ts';

const alice = { name: 'alice', signer: 'kubernetes.io/kube-apiserver-client' };
const kubelet = { name: 'csr-1', signer: 'kubernetes.io/kubelet-serving' };

function factsWithApprovedRequests(requests: ApprovedRequest[], declaration?: Declaration) {
  const facts = converged(declaration);
  const { kubernetes } = facts.observation;
  if (kubernetes.state === 'observed') kubernetes.approvedRequests = requests;
  return facts;
}

test('approved certificate signing requests are signed, and no other step follows', () => {
  const facts = factsWithApprovedRequests([alice, kubelet]);
  expect(decide(facts).steps).toEqual([{ kind: 'sign-requests', requests: [alice, kubelet], disruption: 'none' }]);
  expect(forecast(facts).ends).toBe('then the cluster is as declared');
});

test('a thousand requests are split into batches, each small enough for one activity', () => {
  const many = Array.from({ length: 1000 }, (_, index) => ({ ...kubelet, name: `csr-${index}` }));
  const [step] = decide(factsWithApprovedRequests(many)).steps;
  expect(step?.kind === 'sign-requests' && step.requests).toHaveLength(100);
});

test('requests that kube-controller-manager signs with its own CA are left to kube-controller-manager', () => {
  const flag = '--cluster-signing-kubelet-serving-cert-file=/etc/own/ca.crt';
  const declaration = declare({ options: `  kube-controller-manager: {extra_args: [${flag}]}` });
  expect(decide(factsWithApprovedRequests([alice, kubelet], declaration)).steps).toMatchObject([{ requests: [alice] }]);
});
