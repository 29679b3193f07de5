import { expect } from 'vitest';
import { until } from '../../support/harness.ts';
import type { Check } from './check.ts';
import type { Kinds } from './kinds.ts';
import { waitOptions } from './check-namespace.ts';
import { appSelector, sleepContainer, template } from './pods.ts';

const blockingOwnerMetadata = (owner: Kinds['ConfigMap']) => ({
  ownerReferences: [
    {
      apiVersion: 'v1',
      kind: 'ConfigMap',
      name: owner.metadata?.name ?? '',
      uid: owner.metadata?.uid ?? '',
      blockOwnerDeletion: true,
    },
  ],
});

export const garbageCollectionChecks: Check[] = [
  {
    what: 'a dependent is deleted after its owner, before it, or not at all, according to propagationPolicy',
    run: async (ns) => {
      const createOwnerAndChild = async (name: string) => {
        const owner = await ns.create('ConfigMap', name, {});
        await ns.create('ConfigMap', `${name}-child`, { metadata: blockingOwnerMetadata(owner) });
      };
      for (const name of ['background', 'foreground', 'orphan']) await createOwnerAndChild(name);
      await ns.remove('ConfigMap', 'background', { propagationPolicy: 'Background' });
      expect(await ns.gone('ConfigMap', 'background')).toBe(true);
      await until('the child is deleted', () => ns.gone('ConfigMap', 'background-child'), waitOptions);
      await ns.patch('ConfigMap', 'foreground-child', { metadata: { finalizers: ['example.com/hold'] } });
      await ns.remove('ConfigMap', 'foreground', { propagationPolicy: 'Foreground' });
      await ns.untilIs(
        'ConfigMap',
        'foreground-child',
        'marked for deletion',
        ({ metadata }) => metadata?.deletionTimestamp !== undefined,
      );
      expect((await ns.read('ConfigMap', 'foreground')).metadata?.finalizers).toEqual(['foregroundDeletion']);
      await ns.patch('ConfigMap', 'foreground-child', { metadata: { finalizers: null } });
      await until('the owner is deleted', () => ns.gone('ConfigMap', 'foreground'), waitOptions);
      await ns.remove('ConfigMap', 'orphan', { propagationPolicy: 'Orphan' });
      await ns.untilIs(
        'ConfigMap',
        'orphan-child',
        'has no owner',
        ({ metadata }) => metadata?.ownerReferences === undefined,
      );
    },
  },
  {
    what: 'deleting a namespace deletes everything in it',
    run: async (ns) => {
      const name = ns.uniqueName('full');
      await ns.create('Namespace', name, {});
      const post = (path: string, body: object) => ns.api.json({ method: 'POST', path, body });
      await post(`/api/v1/namespaces/${name}/configmaps`, { metadata: { name: 'a' } });
      const spec = { replicas: 1, selector: appSelector('web'), template: template('web', [sleepContainer()]) };
      await post(`/apis/apps/v1/namespaces/${name}/deployments`, { metadata: { name: 'web' }, spec });
      const countPods = async () =>
        (await ns.api.json<{ items: unknown[] }>({ path: `/api/v1/namespaces/${name}/pods` })).items.length;
      await until('a pod in it', async () => (await countPods()) === 1 || undefined, waitOptions);
      await ns.remove('Namespace', name);
      await until('the namespace is deleted', () => ns.gone('Namespace', name), waitOptions);
      await until('no pod is left', async () => (await countPods()) === 0 || undefined, waitOptions);
    },
  },
];
