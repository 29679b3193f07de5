import { expect, test, vi } from 'vitest';
import { declare } from '../../cluster/reconcile/testing/fleet.ts';
import { CkeError } from '../../cluster/errors.ts';
import { unpublishOldClientCa } from './kubernetes-trust.ts';

type Deps = Parameters<typeof unpublishOldClientCa>[0];
type Input = Parameters<typeof unpublishOldClientCa>[1];

const input = { declaration: declare(), of: 'kubernetes', rotation: { from: 'root-1', to: 'root-2' } } as Input;

function portsWith(issuers: string[], authorityBundle: () => Promise<string>) {
  const unpublishClientCa = vi.fn();
  const deps = {
    vault: { issuers: async () => issuers, authorityBundle },
    kubernetes: { unpublishClientCa },
    credentials: { kubernetes: async () => ({}) },
  };
  return { deps: deps as unknown as Deps, unpublishClientCa };
}

const serverError = () => Promise.reject(new CkeError({ code: 'VaultFailed', message: 'HTTP 500', remedy: 'retry' }));

test('the old client CA is removed from Kubernetes if Vault still has its issuer', async () => {
  const { deps, unpublishClientCa } = portsWith(['root-2', 'root-1'], async () => 'old CA');
  await unpublishOldClientCa(deps, input);
  expect(unpublishClientCa).toHaveBeenCalledWith(expect.objectContaining({ certificate: 'old CA' }));
});

test('nothing is removed from Kubernetes if the old issuer is already deleted', async () => {
  const { deps, unpublishClientCa } = portsWith(['root-2'], serverError);
  await unpublishOldClientCa(deps, input);
  expect(unpublishClientCa).not.toHaveBeenCalled();
});

test('an error from Vault is not mistaken for a deleted issuer, which would leave the old CA trusted', async () => {
  const { deps } = portsWith(['root-2', 'root-1'], serverError);
  await expect(unpublishOldClientCa(deps, input)).rejects.toThrow('HTTP 500');
});
