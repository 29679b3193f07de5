import { expect, test } from 'vitest';
import { codeOf } from '../../test/fixtures/code-of.ts';
import { initCommand } from './usage.ts';

test('taking over a cluster from Cybozu’s CKE is refused before any file, setting or server is accessed', async () => {
  const call = initCommand().parseAsync(['prod', '--import-cke', 'no-such-file'], { from: 'user' });
  await expect(call).rejects.toThrow(/prod: a cluster that CKE runs can’t be taken over yet; nothing was changed/);
  expect(await codeOf(call)).toBe('InvalidRequest');
});
