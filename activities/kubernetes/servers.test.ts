import { afterEach, expect, test, vi } from 'vitest';
import { createServerPool, type ApiServer } from './servers.ts';

afterEach(() => void vi.useRealTimers());

test('if a read falls back from a slow API server to a faster one, the next read starts with the faster server', async () => {
  vi.useFakeTimers();
  const credentials = { ca: '', certificate: '', privateKey: '' };
  const [slow, fast] = ['127.0.0.1', '127.0.0.2'];
  const queried: string[] = [];
  const read = ({ address }: ApiServer) => {
    queried.push(address);
    return new Promise((resolve) => setTimeout(resolve, address === slow ? 5000 : 10));
  };
  const pool = createServerPool();
  for (const what of ['the first read', 'the second read']) {
    const reading = pool.read({ cluster: 'demo', addresses: [slow, fast], credentials }, what, read);
    await vi.runAllTimersAsync();
    await reading;
  }
  expect(queried).toEqual([slow, fast, fast]);
});
