import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { addressesOf } from './addresses.ts';
import { machineKindOf, readRecord } from './state.ts';

test('if an old lab record lacks a node’s `system` and `setup`, they default to `bookworm` and `prepared`', () => {
  const directory = mkdtempSync(join(tmpdir(), 'lab-'));
  try {
    const nodes = [{ name: 'cp-1', address: '10.88.7.11', link: 'ckvabc' }];
    const record = {
      ...addressesOf({ slot: 7 }),
      name: 'old',
      slot: 7,
      bridge: 'ckbabc',
      cgroup: 'cke-lab-abc',
      nodes,
    };
    writeFileSync(join(directory, 'lab.json'), JSON.stringify(record));
    expect(readRecord(directory)?.nodes.map(machineKindOf)).toEqual([{ system: 'bookworm', setup: 'prepared' }]);
  } finally {
    rmSync(directory, { recursive: true });
  }
});
