import type { Vault } from '../../../activities/vault/vault.ts';
import { kmsPluginAuthority, type Authority } from '../../../cluster/certificates/certificate.ts';
import { tokenSigner, type Rotatable } from '../../../cluster/certificates/trust.ts';
import { splitCipher } from '../../../cluster/encryption/cipher.ts';
import { CkeError } from '../../../cluster/errors.ts';
import type { Run } from '../calls/calls.ts';
import type { Simulation } from '../simulation.ts';
import type { RotationState } from './rotation-state.ts';

/** Marks every simulated secret. If the marker appears in a plan, report, record, label, log or history, a secret has leaked (P12). */
export const secretMark = 'TOP-SECRET';

const secret = (what: string): string => `${secretMark} ${what}\n`;

/** A fake Vault for the activities. Its certificates and keys are plain-text descriptions, which model/file-sets.ts parses. */
export function modelVault({ world, calls }: Simulation, rotationState: RotationState, run: Run): Vault {
  const { vault } = rotationState;
  const effect = <T>(what: string, act: () => T) => calls.effect({ what: `Vault: ${what}`, run, act });
  const issuersOf = (of: Rotatable | Authority) => vault.issuers.get(of) ?? [];
  const requireIssuers = (of: Rotatable | Authority, names: readonly string[] | undefined): string[] => {
    const missing = names?.find((name) => !issuersOf(of).includes(name));
    if (missing !== undefined) throw missingInVaultError(`${of} has no ${missing}`);
    return [...(names ?? issuersOf(of))];
  };
  const fakeVault: Partial<Vault> = {
    issue: async ({ request }) => {
      const [issuer = ''] = requireIssuers(
        request.authority,
        request.issuer === undefined ? undefined : [request.issuer],
      );
      const serial = String((vault.serial += 1));
      const at = (seconds: number) => new Date((world.now + seconds) * 1000).toISOString();
      return {
        certificate: `leaf ${request.authority} ${issuer}\n`,
        privateKey: secret(`key ${serial}`),
        issued: { kind: request.kind, serial, notBefore: at(-300), notAfter: at(request.lifetimeHours * 3600) },
      };
    },
    authorityBundle: async ({ authority, issuers }) =>
      requireIssuers(authority, issuers)
        .map((issuer) => `ca ${authority} ${issuer}\n`)
        .join(''),
    serviceAccountKeys: async ({ names }) =>
      requireIssuers(tokenSigner, names ?? issuersOf(tokenSigner).slice(0, 1)).map((name) => ({
        publicKey: `verifies ${name}\n`,
        privateKey: `signs ${name}\n${secret(`pair ${name}`)}`,
      })),
    encryptionConfiguration: async ({ ciphers = [] }) => {
      const keys = ciphers.map(splitCipher).flatMap((one) => ('key' in one && one.provider !== 'kms' ? [one.key] : []));
      const missing = keys.find((key) => !vault.keys.has(key));
      if (missing !== undefined) throw missingInVaultError(`no key ${missing}`);
      return `ciphers ${ciphers.join()}\n${secret(`keys ${keys.join()}`)}`;
    },
    registryLogin: async () => ({ username: 'robot', password: secret('password') }),
    issuers: async ({ authority }) => [...issuersOf(authority)],
    currentIssuer: async ({ of }) => issuersOf(of)[0] ?? '',
    prepareIssuer: ({ of, name }) =>
      effect(`make ${name} of ${of}`, () => {
        if (!issuersOf(of).includes(name)) vault.issuers.set(of, [...issuersOf(of), name]);
      }),
    retireIssuer: ({ of, name, successor }) =>
      effect(`delete ${name} of ${of}`, () => {
        const others = issuersOf(of).filter((one) => one !== name && one !== successor);
        vault.issuers.set(of, [successor, ...others]);
      }),
    kmsLoginDrift: async ({ issuers = issuersOf(kmsPluginAuthority) }) =>
      vault.login.toSorted().join() === issuers.toSorted().join()
        ? undefined
        : `the login trusts ${vault.login.join()}`,
    ensureKmsLoginTrust: ({ issuers }) =>
      effect(`make the login trust ${issuers.join()}`, () => {
        vault.login = requireIssuers(kmsPluginAuthority, issuers);
      }),
    ensureEncryptionKey: ({ key }) => effect(`make ${key}`, () => void vault.keys.add(key)),
    transitKey: async () => vault.transit,
    ensureTransitVersionAfter: ({ than }) =>
      effect(`a version after ${than}`, () => {
        if (vault.transit.latest <= than) Object.assign(vault.transit, { latest: than + 1, since: world.now });
        return vault.transit.latest;
      }),
    dropTransitVersionsBefore: ({ version }) =>
      effect(`drop versions before ${version}`, () => {
        vault.transit.oldest = Math.max(vault.transit.oldest, version);
      }),
  };
  return fakeVault as Vault;
}

function missingInVaultError(message: string): CkeError {
  return new CkeError({ code: 'NotInitialised', message: `Vault: ${message}`, remedy: 'retry' });
}
