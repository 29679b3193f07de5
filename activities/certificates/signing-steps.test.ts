import { beforeEach, expect, test, vi } from 'vitest';
import { declare } from '../../cluster/reconcile/testing/fleet.ts';
import { CkeError } from '../../cluster/errors.ts';
import type { Remedy } from '../../cluster/errors.ts';
import { vaultError as errorOfVaultFailure } from '../vault/failures.ts';
import { signingActivities } from './signing-steps.ts';

const baseDeclaration = declare();
const rotation = { stage: 'settled' as const, issuer: 'root-2-abc' };
const declaration = { ...baseDeclaration, trust: { kubernetes: rotation } };
const mandate = { cluster: declaration.name, revision: 1, epoch: 1 };

const sign = vi.fn();
const answerRequest = vi.fn<(answered: { open: { name: string }; answer: object }) => Promise<void>>();

/** The contents of each CertificateSigningRequest, by name. */
const requests: Record<string, object> = {
  alice: { commonName: 'alice', organizations: ['viewers'], usages: ['client auth'], expirationSeconds: 3600 },
  bob: { commonName: 'bob', organizations: [], usages: ['client auth'] },
  eve: { commonName: 'eve', organizations: ['system:masters'], usages: ['client auth'] },
};

const activities = signingActivities({
  declarations: { get: async () => ({ declaration, revision: 1 }) },
  fence: { mayAct: async () => {} },
  credentials: { kubernetes: async () => ({}) },
  kubernetes: {
    readUnsignedRequest: async ({ name }: { name: string }) =>
      requests[name] && {
        name,
        contents: {
          state: 'readable',
          csr: name,
          request: { signer: 'kubernetes.io/kube-apiserver-client', ...requests[name] },
        },
      },
    answerRequest,
  },
  vault: { sign },
} as never);

beforeEach(() => {
  sign.mockReset().mockImplementation(async ({ csr }: { csr: string }) => `certificate of ${csr}`);
  answerRequest.mockReset();
});

const answers = () => Object.fromEntries(answerRequest.mock.calls.map(([{ open, answer }]) => [open.name, answer]));

const vaultError = (remedy: Remedy) =>
  new CkeError({ code: 'VaultFailed', message: 'Vault refused', got: 'HTTP 400: short key', remedy });

test('each request is signed or refused, and a request that no longer exists is skipped', async () => {
  await activities.signRequests({ ...mandate, names: ['alice', 'gone', 'eve'] });
  expect(answers()).toEqual({
    alice: { certificate: 'certificate of alice' },
    eve: { failed: expect.stringContaining('system:masters') },
  });
  expect(sign).toHaveBeenCalledOnce();
  expect(sign).toHaveBeenCalledWith(expect.objectContaining({ csr: 'alice', seconds: 3600, issuer: 'root-2-abc' }));
});

test('a request that Vault refuses permanently is marked as failed', async () => {
  sign.mockRejectedValue(vaultError('never'));
  await activities.signRequests({ ...mandate, names: ['alice'] });
  expect(answers()).toEqual({ alice: { failed: 'Vault refused: HTTP 400: short key' } });
});

test('a request that can’t be signed now is retried, and does not delay other requests', async () => {
  sign.mockRejectedValueOnce(vaultError('retry'));
  await expect(activities.signRequests({ ...mandate, names: ['alice', 'bob'] })).rejects.toThrow('Vault refused');
  expect(answers()).toEqual({ bob: { certificate: 'certificate of bob' } });
});

test('a request stays open while Vault lacks the issuer, because the request is not at fault', async () => {
  const where = { address: 'https://vault.example:8200', path: 'cke/demo/ca-kubernetes/sign/csr-1' };
  const errorMessages = ['no default issuer currently configured'];
  sign.mockRejectedValue(errorOfVaultFailure({ failed: 'refusal', status: 500, errorMessages }, where));
  await expect(activities.signRequests({ ...mandate, names: ['alice'] })).rejects.toThrow('issuer');
  expect(answers()).toEqual({});
});
