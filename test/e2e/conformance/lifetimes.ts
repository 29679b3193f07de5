import { expect } from 'vitest';
import { until } from '../story.ts';
import type { Check } from './check.ts';
import type { Kinds } from './kinds.ts';
import { patience } from './check-namespace.ts';
import { selecting, sleepContainer, template } from './pods.ts';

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

export const lifetimes: Check[] = [
  {
    what: 'a dependent is deleted after its owner, before it, or not at all, according to propagationPolicy',
    run: async (place) => {
      const family = async (name: string) => {
        const owner = await place.create('ConfigMap', name, {});
        await place.create('ConfigMap', `${name}-child`, { metadata: blockingOwnerMetadata(owner) });
      };
      for (const name of ['background', 'foreground', 'orphan']) await family(name);
      await place.remove('ConfigMap', 'background', { propagationPolicy: 'Background' });
      expect(await place.gone('ConfigMap', 'background')).toBe(true);
      await until('the child goes', () => place.gone('ConfigMap', 'background-child'), patience);
      await place.patch('ConfigMap', 'foreground-child', { metadata: { finalizers: ['example.com/hold'] } });
      await place.remove('ConfigMap', 'foreground', { propagationPolicy: 'Foreground' });
      await place.untilIs(
        'ConfigMap',
        'foreground-child',
        'marked for deletion',
        ({ metadata }) => metadata?.deletionTimestamp !== undefined,
      );
      expect((await place.read('ConfigMap', 'foreground')).metadata?.finalizers).toEqual(['foregroundDeletion']);
      await place.patch('ConfigMap', 'foreground-child', { metadata: { finalizers: null } });
      await until('the owner goes', () => place.gone('ConfigMap', 'foreground'), patience);
      await place.remove('ConfigMap', 'orphan', { propagationPolicy: 'Orphan' });
      await place.untilIs(
        'ConfigMap',
        'orphan-child',
        'free',
        ({ metadata }) => metadata?.ownerReferences === undefined,
      );
    },
  },
  {
    what: 'deleting a namespace deletes everything in it',
    run: async (place) => {
      const name = place.named('full');
      await place.create('Namespace', name, {});
      const inside = (rest: string, body: object) => place.api.json({ method: 'POST', path: rest, body });
      await inside(`/api/v1/namespaces/${name}/configmaps`, { metadata: { name: 'a' } });
      const spec = { replicas: 1, selector: selecting('web'), template: template('web', [sleepContainer()]) };
      await inside(`/apis/apps/v1/namespaces/${name}/deployments`, { metadata: { name: 'web' }, spec });
      const pods = async () =>
        (await place.api.json<{ items: unknown[] }>({ path: `/api/v1/namespaces/${name}/pods` })).items.length;
      await until('a pod in it', async () => (await pods()) === 1 || undefined, patience);
      await place.remove('Namespace', name);
      await until('it has ended', () => place.gone('Namespace', name), patience);
      await until('no pod is left', async () => (await pods()) === 0 || undefined, patience);
    },
  },
];
