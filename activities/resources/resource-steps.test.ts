import { beforeEach, expect, test, vi } from 'vitest';
import { CkeError, type ErrorCode } from '../../cluster/errors.ts';
import { declare } from '../../cluster/reconcile/testing/fleet.ts';
import type { KubernetesObject } from '../../cluster/resources/kubernetes-object.ts';
import type { AppliedResource } from '../../cluster/resources/user/applied.ts';
import { definitionOf } from '../../cluster/resources/user/definition.ts';
import type { ResourceKey } from '../../cluster/resources/user/resource-key.ts';
import { resourceActivities } from './resource-steps.ts';

const declaration = declare();
const mandate = { cluster: declaration.name, revision: 1, epoch: 1 };
const applied = { outcome: 'applied' as const, fields: 'f', namespace: 'default' };

let definitions: Map<ResourceKey, { resource: { object: KubernetesObject; secretVersion?: number }; revision: string }>;
let records: Map<ResourceKey, AppliedResource>;
const mocks = {
  applyResource: vi.fn(),
  deleteResource: vi.fn(),
  listResources: vi.fn(),
  resourceSecret: vi.fn(),
  issue: vi.fn(),
};

beforeEach(() => {
  [definitions, records] = [new Map(), new Map()];
  for (const call of Object.values(mocks)) call.mockReset();
  mocks.applyResource.mockResolvedValue(applied);
  mocks.deleteResource.mockResolvedValue(applied);
  mocks.listResources.mockResolvedValue({ live: new Map(), unknown: new Map() });
  mocks.resourceSecret.mockResolvedValue({ data: { password: 'YQ==' }, version: 2 });
});

const activities = resourceActivities({
  declarations: { get: async () => ({ declaration, revision: 1 }) },
  fence: { mayAct: async () => {} },
  credentials: { kubernetes: async () => ({}) },
  kubernetes: mocks,
  vault: { ...mocks, authorityBundle: async () => 'CA' },
  store: {
    resources: {
      definitions: async () => definitions,
      revisions: async () => new Map(),
      applied: async () => new Map(records),
      putApplied: async (_cluster: string, changes: Map<ResourceKey, AppliedResource | 'forget'>) => {
        for (const [key, record] of changes)
          if (record === 'forget') records.delete(key);
          else records.set(key, record);
      },
    },
  },
} as unknown as Parameters<typeof resourceActivities>[0]);

function define(
  kind: string,
  name: string,
  overrides: Partial<KubernetesObject> & { annotations?: Record<string, string> } = {},
) {
  const { annotations, ...rest } = overrides;
  const metadata = { name, namespace: 'default', ...(annotations && { annotations }) };
  const key: ResourceKey = `-/${kind}/default/${name}`;
  const object = { apiVersion: 'v1', kind, ...rest, metadata };
  definitions.set(key, { resource: { object, ...(kind === 'Secret' && { secretVersion: 2 }) }, revision: '7' });
  return key;
}

const apply = () => activities.applyResources({ ...mandate, keys: [...definitions.keys()] });
const errorOf = (code: ErrorCode, message = 'no') => new CkeError({ code, message, remedy: 'retry' });

test('if Vault refuses one object, the refusal is recorded for that object, and the other objects are applied', async () => {
  const [bad, good] = [
    define('Secret', 'bad', { annotations: { 'cke.cybozu.com/issue-cert': 'x' } }),
    define('ConfigMap', 'good'),
  ];
  mocks.issue.mockRejectedValue(errorOf('VaultFailed', 'the name is not allowed'));
  await apply();
  expect(records.get(bad)?.refused?.because).toBe('the name is not allowed');
  expect(records.get(good)).toMatchObject({ revision: '7', fields: 'f' });
});

test('a sealed Vault fails the whole activity, instead of being recorded as one object’s refusal', async () => {
  define('Secret', 'one');
  mocks.resourceSecret.mockRejectedValue(errorOf('VaultSealed'));
  await expect(apply()).rejects.toMatchObject({ complaint: { code: 'VaultSealed' } });
});

test.each([
  ['is gone', undefined],
  ['is older than the recorded version', { data: {}, version: 1 }],
])('if a Secret’s content in Vault %s, the Secret in the cluster is left unchanged', async (_, content) => {
  const key = define('Secret', 'one');
  mocks.resourceSecret.mockResolvedValue(content);
  await apply();
  expect(mocks.applyResource).not.toHaveBeenCalled();
  expect(records.get(key)?.refused?.because).toContain('lacks version 2');
});

test('an object with pruning disabled is not deleted, even if the API server never accepted its definition', async () => {
  const key = define('ConfigMap', 'kept', { annotations: { 'cke.cybozu.com/prune': 'disabled' } });
  mocks.applyResource.mockResolvedValue({ outcome: 'refused', because: 'immutable' });
  await apply();
  await activities.deleteResources({ ...mandate, keys: [key] });
  expect(mocks.deleteResource).not.toHaveBeenCalled();
  expect(records.has(key)).toBe(false);
});

test('a timed-out apply is recorded as that object’s refusal if listing still works; otherwise the activity fails', async () => {
  const key = define('ConfigMap', 'one');
  mocks.applyResource.mockRejectedValue(errorOf('KubernetesUnavailable', 'timed out'));
  await apply();
  expect(records.get(key)?.refused?.because).toBe('no API server answered: timed out');
  mocks.listResources.mockRejectedValue(errorOf('KubernetesUnavailable'));
  await expect(apply()).rejects.toMatchObject({ complaint: { code: 'KubernetesUnavailable' } });
});

test('`contested` counts how often an unchanged definition is reapplied, a sign that somebody else changes the object', async () => {
  const key = define('ConfigMap', 'one');
  await apply();
  expect(records.get(key)).not.toHaveProperty('contested');
  await apply();
  await apply();
  expect(records.get(key)?.contested?.attempts).toBe(2);
});

test('a Job with ttlSecondsAfterFinished is recorded as self-deleting (`passing`)', async () => {
  const key = define('Job', 'once', { apiVersion: 'batch/v1', spec: { ttlSecondsAfterFinished: 0 } });
  await apply();
  expect(records.get(key)).toMatchObject({ passing: true });
});

test('rules of an aggregated ClusterRole are not applied', () => {
  const role = {
    apiVersion: 'rbac.authorization.k8s.io/v1',
    kind: 'ClusterRole',
    metadata: { name: 'all' },
    rules: [],
  };
  expect(definitionOf(role)).toHaveProperty('rules');
  expect(definitionOf({ ...role, aggregationRule: {} })).not.toHaveProperty('rules');
});

test('a refusal that reads like a missing answer does not make the API servers suspect', async () => {
  define('ConfigMap', 'a');
  mocks.applyResource.mockResolvedValue({ outcome: 'refused', because: 'no API server answered, says a webhook' });
  await apply();
  expect(mocks.listResources).not.toHaveBeenCalled();
});
