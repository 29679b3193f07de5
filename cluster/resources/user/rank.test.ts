import { expect, test } from 'vitest';
import { definitionOf, isExemptFromPruning, withResourceLabel, serviceToCertify } from './definition.ts';
import { inRankOrder, hasCascadingDeletion } from './rank.ts';
import { describeResource, parseResourceKey, resourceKey } from './resource-key.ts';
import type { KubernetesObject } from '../kubernetes-object.ts';

const object = (apiVersion: string, kind: string, metadata: object = {}): KubernetesObject => ({
  apiVersion,
  kind,
  metadata: { name: 'a', ...metadata },
});

const key = (apiVersion: string, kind: string) => resourceKey(definitionOf(object(apiVersion, kind)));

test('in which order are objects applied?', () => {
  const kinds: [string, string][] = [
    ['admissionregistration.k8s.io/v1', 'ValidatingWebhookConfiguration'],
    ['admissionregistration.k8s.io/v1', 'MutatingAdmissionPolicy'],
    ['example.com/v1', 'Widget'],
    ['apps/v1', 'Deployment'],
    ['v1', 'Service'],
    ['v1', 'Secret'],
    ['rbac.authorization.k8s.io/v1', 'ClusterRoleBinding'],
    ['rbac.authorization.k8s.io/v1', 'ClusterRole'],
    ['v1', 'ServiceAccount'],
    ['apiextensions.k8s.io/v1', 'CustomResourceDefinition'],
    ['v1', 'Namespace'],
  ];
  const ordered = inRankOrder(kinds.map(([apiVersion, kind]) => key(apiVersion, kind)));
  expect(ordered.map((one) => parseResourceKey(one).kind)).toEqual(kinds.map(([, kind]) => kind).toReversed());
});

test('a custom kind with the name of a built-in kind is not treated as built-in', () => {
  expect(hasCascadingDeletion(key('example.com/v1', 'Namespace'))).toBe(false);
  expect(hasCascadingDeletion(key('v1', 'Namespace'))).toBe(true);
});

test.each<[string, KubernetesObject, string]>([
  ['"default" if no namespace is given, as with kubectl', object('v1', 'ConfigMap'), 'ConfigMap default/a'],
  ['none if its kind is cluster-scoped', object('v1', 'Namespace', { namespace: 'x' }), 'Namespace a'],
  ['none if its kind is unknown and no namespace is given', object('example.com/v1', 'Widget'), 'Widget.example.com a'],
  [
    'the given namespace if its kind is unknown',
    object('example.com/v1', 'Widget', { namespace: 'x' }),
    'Widget.example.com x/a',
  ],
])('which namespace does an object get? %s', (_, one, described) => {
  expect(describeResource(resourceKey(definitionOf(one)))).toBe(described);
});

test('fields that only an API server may set are not stored, nor kubectl’s copy of the object', () => {
  const live = object('v1', 'Secret', {
    namespace: 'x',
    uid: '1',
    resourceVersion: '7',
    creationTimestamp: null,
    managedFields: [],
    annotations: { 'kubectl.kubernetes.io/last-applied-configuration': 'everything', mine: 'stays' },
  });
  expect(definitionOf({ ...live, status: {} })).toEqual(
    object('v1', 'Secret', { namespace: 'x', annotations: { mine: 'stays' } }),
  );
});

test('the user’s labels are kept when our label is added', () => {
  const { labels } = withResourceLabel(object('v1', 'ConfigMap', { labels: { app: 'web' } })).metadata;
  expect(labels).toEqual({ app: 'web', 'cke.cybozu.com/resource': 'user' });
});

test('annotations can request a certificate for a Service, or keep an object from being deleted', () => {
  const annotated = (kind: string, annotations: Record<string, string>) => object('v1', kind, { annotations });
  const issue = { 'cke.cybozu.com/issue-cert': 'hook' };
  expect(serviceToCertify(annotated('Secret', issue))).toEqual({ namespace: 'default', name: 'hook' });
  expect(serviceToCertify(annotated('ConfigMap', issue))).toBeUndefined();
  expect(isExemptFromPruning(annotated('ConfigMap', { 'cke.cybozu.com/prune': 'disabled' }))).toBe(true);
  expect(isExemptFromPruning(annotated('ConfigMap', { 'helm.sh/resource-policy': 'keep' }))).toBe(true);
  expect(isExemptFromPruning(annotated('ConfigMap', {}))).toBe(false);
});
