import { expect, test, vi } from 'vitest';
import { singleFlightByCluster } from './vault.ts';

test('callers that arrive during a read share its result; a later caller starts a new read', async () => {
  let key = 'old';
  const read = vi.fn(async (cluster: string) => `${cluster}: ${key}`);
  const shared = singleFlightByCluster(read);
  const answers = await Promise.all(Array.from({ length: 1_000 }, () => shared('demo')));
  expect(new Set(answers)).toEqual(new Set(['demo: old']));
  expect(read).toHaveBeenCalledOnce();
  key = 'new';
  expect(await shared('demo')).toBe('demo: new');
});

test('all callers that share a read get its error, and the error is not cached', async () => {
  const read = vi.fn(async () => 'key').mockRejectedValueOnce(new Error('Vault is sealed'));
  const shared = singleFlightByCluster(read);
  const pending = [shared('demo'), shared('demo')];
  await expect(Promise.allSettled(pending)).resolves.toMatchObject([{ status: 'rejected' }, { status: 'rejected' }]);
  expect(await shared('demo')).toBe('key');
});
