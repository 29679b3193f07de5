import { expect, test } from 'vitest';
import { listResourcesAt } from './listed-resources.ts';
import type { ApiServer } from '../kubernetes/servers.ts';

test('an empty list is valid, and an unreadable list affects only its own kind', async () => {
  const answers: Record<string, unknown> = {
    '/api/v1/Empty': { items: null },
    '/api/v1/Odd': { items: [{ metadata: { name: 7 } }] },
    '/api/v1/Sound': { items: [{ metadata: { name: 'a', managedFields: null } }] },
  };
  const locate: ApiServer['locate'] = async (_apiVersion, kind) => ({ plural: kind, scope: 'cluster' });
  const server: ApiServer = { address: '10.0.0.11', send: async ({ path }) => answers[path], locate, discover: locate };
  const kinds = ['Empty', 'Odd', 'Sound'].map((kind) => ({ apiVersion: 'v1', kind }));
  const { live, unknown } = await listResourcesAt(server, kinds);
  expect([...live.keys()]).toEqual([expect.stringContaining('Sound')]);
  expect([...unknown]).toEqual([['/Odd', expect.stringMatching(/10\.0\.0\.11.*items\[0\]\.metadata\.name/)]]);
});
