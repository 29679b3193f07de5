import { expect, test, vi } from 'vitest';
import type { Store } from '../store/store.ts';
import { runRecordedDrainPass } from './recorded-drain.ts';
import type { ApiServers } from '../kubernetes/servers.ts';

test('a drain pass that fails halfway keeps the count of eviction attempts', async () => {
  const at = '2026-01-01T00:00:00Z';
  const drain = { purpose: 'upgrade', before: 'cordoned', since: at, at, refused: [], asked: 4 };
  const putDrain = vi.fn<Store['records']['putDrain']>();
  const pass = runRecordedDrainPass({
    servers: { cluster: 'demo' } as ApiServers,
    node: 'w-1',
    epoch: 1,
    purpose: 'upgrade',
    records: { ofNode: async () => ({ drain }), putDrain } as unknown as Store['records'],
    kubernetes: { evictPods: () => Promise.reject(new Error('no answer')), schedulability: vi.fn() },
    mayAct: async () => undefined,
  });
  await expect(pass).rejects.toThrow('no answer');
  expect(putDrain.mock.lastCall?.[2].asked).toBe(4);
});
