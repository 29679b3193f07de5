import type { ApprovalRecord } from '../../../activities/approvals/approval-store.ts';
import type { Authority } from '../../../cluster/certificates/certificate.ts';
import { kmsPluginAuthority } from '../../../cluster/certificates/certificate.ts';
import { rotatables, type Rotatable } from '../../../cluster/certificates/trust.ts';

/** The state that the simulation needs for certificate and key rotations, in addition to its hosts and containers. */
export interface RotationState {
  vault: ModelVaultState;
  /** How each Secret is encrypted. The map key is the Secret's etcd path below /registry/secrets/. */
  secrets: Map<string, StoredValue>;
  /** Service account tokens in use. `key` names the signing key, and `until` is when the use ends, in simulated seconds. */
  tokens: { key: string; until: number }[];
  /** The data keys that API servers use with the KMS plugin, by container id and start time. */
  dataKeys: Map<string, DataKey>;
  /** The version of the encryption record in the management etcd. */
  recordVersion: number;
  approvals: ApprovalRecord[];
  /** The time, in simulated seconds, up to which `tickClusterUse` has simulated cluster use. */
  simulatedUntil: number;
  /** Texts that people can read in a workflow history or in logs. */
  visibleTexts: string[];
}

export interface ModelVaultState {
  /** For each CA, its issuer names; for the service account token signer, its key pair names. The default comes first in each list. */
  issuers: Map<Rotatable | Authority, string[]>;
  /** The issuers that Vault trusts when a KMS plugin logs in with its certificate. */
  login: string[];
  /** Names of the keys that encrypt Secrets. */
  keys: Set<string>;
  /** The versions of the transit key. `since` is when the newest version was created, in simulated seconds. */
  transit: { latest: number; oldest: number; since: number };
  /** Serial number of the last issued certificate. */
  serial: number;
}

export type StoredValue =
  { provider: 'identity' } | { provider: 'secretbox' | 'aescbc'; key: string } | ({ provider: 'kms' } & DataKey);

/** An API server's data key. */
export interface DataKey {
  /** The transit key version that the KMS plugin reported. */
  reportedVersion: number;
  /** The transit key version that really wrapped the data key. */
  wrappedBy: number;
}

export const firstKey = 'key-1';

/** A cluster whose Secrets are encrypted, and in which nothing has been rotated yet. */
export function freshRotationState(now: number): RotationState {
  const names: (Rotatable | Authority)[] = [...rotatables, kmsPluginAuthority];
  const firstIssuer = (name: Rotatable | Authority) => (name === 'service-account-signer' ? firstKey : 'root-1');
  const stored: StoredValue = { provider: 'secretbox', key: firstKey };
  return {
    vault: {
      issuers: new Map(names.map((name) => [name, [firstIssuer(name)]])),
      login: [firstIssuer(kmsPluginAuthority)],
      keys: new Set([firstKey]),
      transit: { latest: 1, oldest: 1, since: 0 },
      serial: 0,
    },
    secrets: new Map(['default/a', 'default/b', 'kube-system/c', 'kube-system/d'].map((key) => [key, stored])),
    tokens: [],
    dataKeys: new Map(),
    recordVersion: 1,
    approvals: [],
    simulatedUntil: now,
    visibleTexts: [],
  };
}
