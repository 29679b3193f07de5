import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { writeAppRoleCredentials } from '../../activities/vault/credentials.ts';
import { checkInitialised } from './apply.ts';
import type { Session } from '../session/session.ts';

test('a new cluster is refused if init has never run; if init ran only for another cluster, a warning names that cluster', async () => {
  const directory = mkdtempSync(join(tmpdir(), 'cke-initialised-'));
  const write = vi.spyOn(process.stderr, 'write').mockReturnValue(true);
  onTestFinished(() => {
    write.mockRestore();
    rmSync(directory, { recursive: true });
  });
  const session = {
    settings: { temporal: { namespace: 'default' }, vault: {}, credentials_directory: directory },
    vault: () => ({ payloadKeys: async () => ({ current: 'a', keys: { a: 'AAAA' } }) }),
  } as unknown as Session;
  await expect(checkInitialised(session, 'prod')).rejects.toMatchObject({ complaint: { code: 'NotInitialised' } });
  expect(write.mock.lastCall?.[0]).toContain('cke-client init prod');

  await writeAppRoleCredentials({ directory, cluster: 'prod' }, { roleId: 'planted-id', secretId: 'planted-id' });
  write.mockClear();
  await checkInitialised(session, 'prod');
  expect(write).not.toHaveBeenCalled();
  await checkInitialised(session, 'prdo');
  expect(write.mock.lastCall?.[0]).toContain('If you meant prod');
});
