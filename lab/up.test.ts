import { mkdirSync, mkdtempSync, realpathSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { addressesOf } from './addresses.ts';
import { LabError } from './errors.ts';
import { pathsOf } from './state.ts';
import { linkPrograms, withNode } from './up.ts';

test('an added node is recorded with the requested operating system and setup', () => {
  const labBase = { ...addressesOf({ slot: 7 }), name: 'mixed', slot: 7, bridge: 'ckbabc', cgroup: 'cke-lab-abc' };
  const lab = withNode({ ...labBase, nodes: [] }, 'cp-1');
  const updatedLab = withNode(lab, 'cp-2', { system: 'forky', setup: 'as-installed' });
  expect(updatedLab.nodes).toEqual([
    { name: 'cp-1', address: expect.any(String), link: expect.any(String) },
    { name: 'cp-2', address: expect.any(String), link: expect.any(String), system: 'forky', setup: 'as-installed' },
  ]);
});

test('a virtual machine is recorded as one, and can’t be given another system', () => {
  const lab = { ...addressesOf({ slot: 7 }), name: 'vm', slot: 7, bridge: 'ckbabc', cgroup: 'cke-lab-abc', nodes: [] };
  expect(withNode(lab, 'vm-1', { machine: true }).nodes).toMatchObject([{ name: 'vm-1', machine: true }]);
  expect(() => withNode(lab, 'vm-1', { machine: true, system: 'forky' })).toThrow(LabError);
});

test('the lab’s program links stay valid when `lab up` runs again with those links on PATH', () => {
  const directory = mkdtempSync(join(tmpdir(), 'lab-'));
  try {
    const paths = pathsOf(directory);
    mkdirSync(paths.bin);
    linkPrograms(paths, () => process.execPath);
    linkPrograms(paths, (name) => join(paths.bin, name));
    expect(realpathSync(join(paths.bin, 'kubectl'))).toBe(realpathSync(process.execPath));
  } finally {
    rmSync(directory, { recursive: true });
  }
});
