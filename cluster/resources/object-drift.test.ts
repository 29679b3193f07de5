import { expect, test } from 'vitest';
import type { FieldSet } from './field-set.ts';
import type { KubernetesObject } from './kubernetes-object.ts';
import { objectDrift } from './object-drift.ts';

const wanted: KubernetesObject = {
  apiVersion: 'v1',
  kind: 'Example',
  metadata: { name: 'a', namespace: 'kube-system', labels: { app: 'a' } },
  data: { key: 'value' },
  containers: [{ name: 'x', image: 'x:1' }],
  atomic: [{ operator: 'Exists' }],
};

const ours: FieldSet = {
  'f:metadata': { 'f:labels': { 'f:app': {} } },
  'f:data': { 'f:key': {} },
  'f:containers': { 'k:{"name":"x"}': { '.': {}, 'f:name': {}, 'f:image': {} } },
  'f:atomic': {},
};

interface Live {
  change?: object;
  owned?: FieldSet;
  otherManagers?: object[];
}

function live({ change = {}, owned = ours, otherManagers = [] }: Live = {}): object {
  const { metadata, ...rest } = structuredClone(wanted);
  const managedFields = [...otherManagers, { manager: 'cke', operation: 'Apply', fieldsV1: owned }];
  return { ...rest, metadata: { ...metadata, managedFields }, ...change };
}

const editor = { manager: 'kubectl-edit', operation: 'Update', fieldsV1: { 'f:data': { 'f:key': {} } } };
const twoContainers = [{ name: 'y' }, { name: 'x', image: 'x:1' }];

test.each<[string, unknown, string | undefined]>([
  ['an identical object has not drifted', live(), undefined],
  ['a missing object is reported', undefined, 'it is missing'],
  ['an object that somebody else created is reported', { ...wanted }, 'it was made by somebody else'],
  [
    'fields that others added are ignored',
    live({ change: { status: {}, data: { key: 'value', other: 'theirs' } } }),
    undefined,
  ],
  [
    'a list entry that somebody else put before ours is ignored',
    live({ change: { containers: twoContainers } }),
    undefined,
  ],
  [
    'a default value filled in next to our field is ignored',
    live({ change: { atomic: [{ operator: 'Exists', effect: '' }] } }),
    undefined,
  ],
  [
    'a changed value is reported',
    live({ change: { data: { key: 'theirs' } } }),
    'data.key is "theirs" instead of "value"',
  ],
  ['a missing value is reported', live({ change: { data: {} } }), 'data.key is missing instead of "value"'],
  [
    'a changed value is reported with the field manager that set it',
    live({ change: { data: { key: 'theirs' } }, otherManagers: [editor] }),
    'data.key is "theirs" instead of "value" (set by kubectl-edit)',
  ],
  ['a missing list entry is reported', live({ change: { containers: [{ name: 'y' }] } }), 'containers[0] is missing'],
  [
    'a changed list entry is reported',
    live({ change: { containers: [{ name: 'y' }, { name: 'x', image: 'x:2' }] } }),
    'containers[0].image is "x:2" instead of "x:1"',
  ],
  [
    'an extra entry in an atomic list is reported',
    live({ change: { atomic: [{}, {}] } }),
    'atomic has 2 entries instead of 1',
  ],
  [
    'a field left over from an older release is reported as unwanted',
    live({ owned: { ...ours, 'f:data': { 'f:key': {}, 'f:old': {} } } }),
    'data.old is not wanted any more',
  ],
  [
    'a list entry left over from an older release is reported as unwanted',
    live({ owned: { ...ours, 'f:containers': { 'k:{"name":"x"}': {}, 'k:{"name":"y"}': {} } } }),
    'containers[{"name":"y"}] is not wanted any more',
  ],
])('%s', (_, object, expected) => {
  expect(objectDrift(wanted, object)).toBe(expected);
});
