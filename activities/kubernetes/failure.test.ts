import { expect, test } from 'vitest';
import { UnreadableAnswer } from '../answer.ts';
import { classifyKubernetesError, kubernetesError } from './failure.ts';
import { ApiRefusal } from './request.ts';

const refusal = (code: number, body: string) => new ApiRefusal(code, body);
const statusBody = (message: string) => JSON.stringify({ kind: 'Status', message });

test.each([
  ['too many requests (try another server)', refusal(429, statusBody('slow down')), 'unavailable', 'retry'],
  ['a server that is shutting down (try another server)', refusal(503, 'shutting down'), 'unavailable', 'retry'],
  ['a missing object', refusal(404, statusBody('nodes "a" not found')), 'missing', 'retry'],
  ['a conflicting update', refusal(409, statusBody('the object has been modified')), 'conflict', 'retry'],
  ['an invalid object', refusal(422, statusBody('invalid')), 'refused', 'never'],
  ['a certificate that is not accepted', refusal(401, statusBody('Unauthorized')), 'refused', 'never'],
  ['a denial by an admission webhook', refusal(403, statusBody('denied')), 'refused', 'retry'],
  ['an answer in another form', new UnreadableAnswer('it is not JSON'), 'unreadable', 'retry'],
  ['an object in another form', new TypeError('taints.flatMap is not a function'), 'unreadable', 'retry'],
  ['a closed port', Object.assign(new Error('connect ECONNREFUSED'), { code: 'ECONNREFUSED' }), 'unavailable', 'retry'],
  ['a timeout', Object.assign(new Error('aborted'), { name: 'AbortError' }), 'unavailable', 'retry'],
  ['a thrown value that is not an Error', 'text', 'unavailable', 'retry'],
])('classifies %s', (_, error, kind, remedy) => {
  expect(classifyKubernetesError(error)).toMatchObject({ kind, remedy });
});

test('the error shown to people is one short line', () => {
  const failure = classifyKubernetesError(refusal(422, statusBody(`first\nsecond ${'x'.repeat(1000)}`)));
  const { complaint } = kubernetesError('applying ClusterRole/a', failure);
  expect(complaint.message).toBe('applying ClusterRole/a: the API server refuses');
  expect(complaint.got).toMatch(/^422 first second x+…$/);
  expect(complaint.got?.length).toBeLessThan(320);
});

test('the error for an eviction refused by a PodDisruptionBudget names the budget', () => {
  const message = 'The disruption budget db needs 2 healthy pods and has 2 currently';
  const causes = [{ reason: 'DisruptionBudget', message }];
  const body = JSON.stringify({
    message: "Cannot evict pod as it would violate the pod's disruption budget.",
    details: { causes },
  });
  expect(classifyKubernetesError(refusal(429, body)).because).toBe(`429 ${message}`);
});
