import { expect, test, vi } from 'vitest';
import { certificateRequest } from '../../../cluster/certificates/catalogue.ts';
import { declare } from '../../../cluster/reconcile/testing/fleet.ts';
import type { VaultClient } from '../../vault/client.ts';
import { vaultError } from '../../vault/failures.ts';
import { createIssueCertificate } from './issue.ts';

test('a missing issuer is reported as such, and not as a PKI role that has to be written again', async () => {
  const write = vi.fn(async ({ path }: { path: string }) => {
    const failure = path.includes('/roles/')
      ? { status: 403, errorMessages: [] }
      : { status: 500, errorMessages: ['no default issuer currently configured'] };
    throw vaultError({ failed: 'refusal', ...failure }, { address: 'https://vault.example:8200', path });
  });
  const client = { write } as unknown as VaultClient;
  const issue = createIssueCertificate({ client, withToken: (_cluster, call) => call('token') });
  const service = { namespace: 'web', name: 'hook' };
  const request = certificateRequest({ kind: 'webhook', declaration: declare(), service });
  await expect(issue({ cluster: 'demo', request })).rejects.toMatchObject({
    complaint: { got: expect.stringContaining('has no default issuer'), remedy: 'never' },
  });
  expect(write).toHaveBeenCalledOnce();
});
