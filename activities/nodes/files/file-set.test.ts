import { describe, expect, test } from 'vitest';
import { CkeError } from '../../../cluster/errors.ts';
import { buildGeneration, type FileSet } from './file-set.ts';

const set: FileSet = {
  component: 'kube-apiserver',
  root: '/etc/kubernetes',
  files: [
    { path: '/etc/kubernetes/pki/apiserver.key', mode: '0600', bytes: Buffer.from('key') },
    { path: '/etc/kubernetes/kubeconfig', mode: '0644', bytes: Buffer.from('text') },
  ],
  manifest: { digest: 'abcdef0123456789', certificates: [] },
  by: { cluster: 'demo', epoch: 7 },
};

describe('a generation (one uploaded version) of a file set', () => {
  const { name, entries } = buildGeneration(set);
  const setDir = '/host/etc/kubernetes/.sets/kube-apiserver';
  const textOf = (file: string) => {
    const found = entries.find((entry) => entry.name === `${setDir}/${name}/${file}`);
    return found?.type === 'file' ? found.bytes.toString() : undefined;
  };

  test('has a name that consists of its digest and a random suffix', () => {
    expect(name).toMatch(/^\.\.gen-abcdef01-[0-9a-f]{8}$/);
    expect(buildGeneration(set).name).not.toBe(name);
  });

  test('ends with the ..pending marker, so that an interrupted upload is never published', () => {
    expect(entries.at(-1)).toMatchObject({ name: `${setDir}/..pending`, bytes: Buffer.from(`${name}\n`) });
    expect(entries.findIndex(({ name: path }) => path.endsWith('.sums'))).toBe(entries.length - 2);
  });

  test('lists every directory before its contents', () => {
    const seen = new Set(['/host/etc/kubernetes']);
    for (const { type, name: path } of entries) {
      expect(seen).toContain(path.slice(0, path.lastIndexOf('/')));
      if (type === 'directory') seen.add(path);
    }
  });

  test('gives the publish script the link path and the checksum of each file', () => {
    expect(textOf('.paths')).toBe(
      'pki/apiserver.key ../.sets/kube-apiserver/..data/pki/apiserver.key\nkubeconfig .sets/kube-apiserver/..data/kubeconfig\n',
    );
    expect(textOf('.sums')).toContain(
      '2c70e12b7a0646f92279f427c7b38e7334d8e5389cff167a1dc30e73f826b683  pki/apiserver.key\n',
    );
  });

  test('keeps the file modes, and makes its own metadata files readable only by the owner', () => {
    const modes = entries.flatMap((entry) =>
      entry.type === 'file' ? [[entry.name.split('/').pop(), entry.mode]] : [],
    );
    expect(Object.fromEntries(modes)).toEqual({
      'apiserver.key': 0o600,
      kubeconfig: 0o644,
      'manifest.json': 0o600,
      '.paths': 0o600,
      '.epoch': 0o600,
      '.modes': 0o600,
      '.sums': 0o600,
      '..pending': 0o600,
    });
  });
});

test.each([
  '/etc/shadow',
  '/etc/kubernetes',
  '/etc/kubernetes/../shadow',
  '/etc/kubernetes/.sets/other/..data',
  '/etc/kubernetes/.hidden',
  '/etc/kubernetes/kubelet/..data/x',
  '/etc/kubernetes/two words',
  '/etc/kubernetes/a\nb',
  '/etc/kubernetes/manifest.json',
  'relative',
])('%j is not an allowed path for a file', (path) => {
  const files = [{ path, mode: '0600' as const, bytes: Buffer.from('x') }];
  expect(() => buildGeneration({ ...set, files })).toThrow(CkeError);
});
