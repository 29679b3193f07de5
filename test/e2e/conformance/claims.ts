import { expect } from 'vitest';
import { workerNames } from '../declaration.ts';
import { until } from '../story.ts';
import type { Check } from './check.ts';
import { patience } from './check-namespace.ts';
import { pod, startPod, sleepContainer } from './pods.ts';

const [node = ''] = workerNames;
const smallStorageRequest = { requests: { storage: '1Mi' } };

export const claims: Check[] = [
  {
    what: 'a PersistentVolumeClaim binds to a matching volume, is not deleted while in use, and then releases the volume',
    run: async (place) => {
      const name = place.named('volume');
      const hostPath = { path: `/tmp/${place.namespace}`, type: 'DirectoryOrCreate' };
      const shared = { accessModes: ['ReadWriteOnce'], storageClassName: '', volumeMode: 'Filesystem' };
      await place.create('PersistentVolume', name, {
        spec: { ...shared, capacity: { storage: '2Mi' }, hostPath, persistentVolumeReclaimPolicy: 'Retain' },
      });
      await place.create('PersistentVolumeClaim', 'claim', {
        spec: { ...shared, volumeName: name, resources: smallStorageRequest },
      });
      await place.untilIs('PersistentVolumeClaim', 'claim', 'Bound', ({ status }) => status?.phase === 'Bound');
      const volumes = [{ name: 'disk', persistentVolumeClaim: { claimName: 'claim' } }];
      const mounted = sleepContainer({ volumeMounts: [{ name: 'disk', mountPath: '/disk' }] });
      await startPod(place, 'user', pod([mounted], { volumes }));
      await place.create('PersistentVolumeClaim', 'unused', { spec: { ...shared, resources: smallStorageRequest } });
      for (const claim of ['claim', 'unused']) await place.remove('PersistentVolumeClaim', claim);
      // Once the unused claim is gone, the controller has also processed the other claim, which was deleted first.
      await until('the unused claim is gone', () => place.gone('PersistentVolumeClaim', 'unused'), patience);
      const { metadata } = await place.read('PersistentVolumeClaim', 'claim');
      expect(metadata?.finalizers).toContain('kubernetes.io/pvc-protection');
      await place.remove('Pod', 'user');
      await place.untilIs('PersistentVolume', name, 'Released', ({ status }) => status?.phase === 'Released');
    },
  },
  {
    what: 'a local volume is not bound until a pod uses it, and that pod is scheduled to the volume’s node',
    run: async (place) => {
      const storageClassName = place.named('local');
      const provisioner = 'kubernetes.io/no-provisioner';
      await place.create('StorageClass', storageClassName, { provisioner, volumeBindingMode: 'WaitForFirstConsumer' });
      const accessModes = ['ReadWriteOnce'];
      const terms = [{ matchExpressions: [{ key: 'kubernetes.io/hostname', operator: 'In', values: [node] }] }];
      await place.create('PersistentVolumeClaim', 'claim', {
        spec: { storageClassName, accessModes, resources: smallStorageRequest },
      });
      // Wait before creating the volume: a controller that has not seen the StorageClass yet would bind the claim at once.
      await place.untilEvent('claim', 'WaitForFirstConsumer: ');
      await place.create('PersistentVolume', place.named('local'), {
        spec: {
          storageClassName,
          accessModes,
          capacity: { storage: '2Mi' },
          local: { path: '/tmp' },
          nodeAffinity: { required: { nodeSelectorTerms: terms } },
        },
      });
      expect((await place.read('PersistentVolumeClaim', 'claim')).status?.phase).toBe('Pending');
      const volumes = [{ name: 'disk', persistentVolumeClaim: { claimName: 'claim' } }];
      const mounted = sleepContainer({ volumeMounts: [{ name: 'disk', mountPath: '/disk' }] });
      const made = await startPod(place, 'user', pod([mounted], { volumes }));
      expect(made.spec?.nodeName).toBe(node);
    },
  },
];
