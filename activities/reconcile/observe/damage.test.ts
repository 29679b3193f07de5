import { expect, test } from 'vitest';
import { parseDamage } from '../../nodes/files/damage.ts';
import { explainDamage } from './damage.ts';
import { certificate } from './testing/scheduler-certificate.ts';
import type { ComponentSpec, FileSpec } from '../../../cluster/components/spec.ts';
import { certificatePair, textFile } from '../../../cluster/components/files.ts';

const spec: Pick<ComponentSpec, 'component' | 'root' | 'files'> = {
  component: 'kube-scheduler',
  root: '/etc/kubernetes',
  files: [
    ...certificatePair('/etc/kubernetes/scheduler/scheduler', certificate),
    textFile('/etc/kubernetes/scheduler/config.yml', 'kind: x'),
  ],
};

async function damageMessage(lines: string, fileState: 'garbage' | 'missing' = 'garbage') {
  const found = await explainDamage({
    damage: parseDamage(lines),
    specs: { 'kube-scheduler': spec as ComponentSpec },
    read: async () => (fileState === 'missing' ? undefined : Buffer.from('-----BEGIN CERT')),
    authorityBundle: async () => '',
    now: new Date('2026-11-01T00:00:00Z'),
  });
  return found['kube-scheduler'];
}

test.each([
  [
    'a truncated certificate',
    'scheduler/scheduler.crt\tcontent',
    'scheduler/scheduler.crt is truncated or not a certificate',
  ],
  [
    'a key that does not match its certificate',
    'scheduler/scheduler.key\tcontent',
    'scheduler/scheduler.key is not the key of its certificate',
  ],
  ['a changed text file', 'scheduler/config.yml\tcontent', 'scheduler/config.yml was changed'],
  [
    'a regular file in place of a link',
    'scheduler/config.yml\tlink',
    'scheduler/config.yml is not the file that was installed',
  ],
  [
    'a key that another user owns',
    'scheduler/scheduler.key\tmode 600, owner 1000:1000',
    'scheduler/scheduler.key has mode 600, owner 1000:1000',
  ],
  [
    'a key that others may read',
    'scheduler/scheduler.key\tmode 644, owner 0:0',
    'scheduler/scheduler.key has mode 644, owner 0:0',
  ],
])('the message for the operator describes %s', async (_, line, sentence) => {
  expect(await damageMessage(`kube-scheduler\t${line}\n`)).toBe(sentence);
});

test('a deleted certificate is reported as missing', async () => {
  expect(await damageMessage('kube-scheduler\tscheduler/scheduler.crt\tcontent\n', 'missing')).toBe(
    'scheduler/scheduler.crt is missing',
  );
});

test('when both key and certificate have changed, only the certificate gets a detailed reason', async () => {
  const lines = ['crt', 'key'].map((name) => `kube-scheduler\tscheduler/scheduler.${name}\tcontent\n`);
  expect(await damageMessage(lines.join(''))).toBe(
    'scheduler/scheduler.crt is truncated or not a certificate, scheduler/scheduler.key was changed',
  );
});

test('damage to another component’s files is not reported for this component', async () => {
  expect(await damageMessage('kubelet\tpki/kubelet.crt\tcontent\n')).toBeUndefined();
});

test('a kubelet configuration that points to the wrong resolver file is reported', async () => {
  const found = await explainDamage({
    damage: parseDamage('kubelet\tkubelet/config.yml\tresolvers\n'),
    specs: { kubelet: { component: 'kubelet', root: '/etc/kubernetes', files: [] as FileSpec[] } as ComponentSpec },
    read: async () => undefined,
    authorityBundle: async () => '',
    now: new Date(),
  });
  expect(found.kubelet).toBe('kubelet/config.yml does not name the node’s own resolvers');
});
