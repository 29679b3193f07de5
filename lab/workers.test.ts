import { expect, test, vi } from 'vitest';
import { addressesOf } from './addresses.ts';
import { type LabRecord, pathsOf } from './state.ts';
import { startWorkers } from './workers.ts';

vi.mock('./processes.ts');

test('a sixth Temporal worker is refused before any worker starts, because it has no ports of its own', async () => {
  const lab = addressesOf({ slot: 7 }) as unknown as LabRecord;
  await expect(startWorkers(lab, pathsOf('/s/demo'), { count: 6 })).rejects.toThrow('at most 5 Temporal workers');
});
