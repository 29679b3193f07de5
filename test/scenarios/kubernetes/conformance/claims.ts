import { expect } from 'vitest';
import { workerNames } from '../../support/declaration.ts';
import { until } from '../../support/harness.ts';
import type { Check } from './check.ts';
import { waitOptions } from './check-namespace.ts';
import { pod, startPod, sleepContainer } from './pods.ts';

const [node = ''] = workerNames;
const smallStorageRequest = { requests: { storage: '1Mi' } };

export const claims: Check[] = [
  {
    what: 'a PersistentVolumeClaim binds to a matching volume, is not deleted while in use, and releases the volume once its pod is gone',
    run: async (ns) => {
      const name = ns.uniqueName('volume');
      const hostPath = { path: `/srv/${ns.namespace}`, type: 'DirectoryOrCreate' };
      const commonSpec = { accessModes: ['ReadWriteOnce'], storageClassName: '', volumeMode: 'Filesystem' };
      await ns.create('PersistentVolume', name, {
        spec: { ...commonSpec, capacity: { storage: '2Mi' }, hostPath, persistentVolumeReclaimPolicy: 'Retain' },
      });
      await ns.create('PersistentVolumeClaim', 'claim', {
        spec: { ...commonSpec, volumeName: name, resources: smallStorageRequest },
      });
      await ns.untilIs('PersistentVolumeClaim', 'claim', 'Bound', ({ status }) => status?.phase === 'Bound');
      const volumes = [{ name: 'disk', persistentVolumeClaim: { claimName: 'claim' } }];
      const container = sleepContainer({ volumeMounts: [{ name: 'disk', mountPath: '/disk' }] });
      await startPod(ns, 'user', pod([container], { volumes }));
      await ns.create('PersistentVolumeClaim', 'unused', { spec: { ...commonSpec, resources: smallStorageRequest } });
      for (const claim of ['claim', 'unused']) await ns.remove('PersistentVolumeClaim', claim);
      // Once the unused claim is gone, the controller has also processed the other claim, which was deleted first.
      await until('the unused claim is gone', () => ns.gone('PersistentVolumeClaim', 'unused'), waitOptions);
      const { metadata } = await ns.read('PersistentVolumeClaim', 'claim');
      expect(metadata?.finalizers).toContain('kubernetes.io/pvc-protection');
      await ns.remove('Pod', 'user');
      await ns.untilIs('PersistentVolume', name, 'Released', ({ status }) => status?.phase === 'Released');
    },
  },
  {
    what: 'a local volume is not bound until a pod uses it, and that pod is scheduled to the volume’s node',
    run: async (ns) => {
      const storageClassName = ns.uniqueName('local');
      const provisioner = 'kubernetes.io/no-provisioner';
      await ns.create('StorageClass', storageClassName, { provisioner, volumeBindingMode: 'WaitForFirstConsumer' });
      const accessModes = ['ReadWriteOnce'];
      const terms = [{ matchExpressions: [{ key: 'kubernetes.io/hostname', operator: 'In', values: [node] }] }];
      await ns.create('PersistentVolumeClaim', 'claim', {
        spec: { storageClassName, accessModes, resources: smallStorageRequest },
      });
      // Wait before creating the volume: a controller that has not seen the StorageClass yet would bind the claim at once.
      await ns.untilEvent('claim', 'WaitForFirstConsumer: ');
      await ns.create('PersistentVolume', ns.uniqueName('local'), {
        spec: {
          storageClassName,
          accessModes,
          capacity: { storage: '2Mi' },
          local: { path: '/tmp' },
          nodeAffinity: { required: { nodeSelectorTerms: terms } },
        },
      });
      expect((await ns.read('PersistentVolumeClaim', 'claim')).status?.phase).toBe('Pending');
      const volumes = [{ name: 'disk', persistentVolumeClaim: { claimName: 'claim' } }];
      const container = sleepContainer({ volumeMounts: [{ name: 'disk', mountPath: '/disk' }] });
      const userPod = await startPod(ns, 'user', pod([container], { volumes }));
      expect(userPod.spec?.nodeName).toBe(node);
    },
  },
];
