import type { ApprovalRecord } from '../../../activities/store/approvals.ts';
import type { Authority } from '../../../cluster/certificates/certificate.ts';
import { kmsPluginAuthority } from '../../../cluster/certificates/certificate.ts';
import { rotatables, type Rotatable } from '../../../cluster/certificates/trust.ts';

/** The model's state, beyond hosts and containers, for schedules about certificates and keys. */
export interface RotationState {
  vault: VaultTruth;
  /** How each Secret in etcd is encrypted, by its key below /registry/secrets/. */
  secrets: Map<string, StoredValue>;
  /** Service account tokens in use. `until` is in simulated seconds. */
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

export interface VaultTruth {
  /** Names of issuers, and of key pairs for tokens. The default signer comes first. */
  issuers: Map<Rotatable | Authority, string[]>;
  /** The issuers that Vault trusts when a KMS plugin logs in with its certificate. */
  login: string[];
  keys: Set<string>;
  /** The versions of the transit key. `since` is when the newest version was created, in simulated seconds. */
  transit: { latest: number; oldest: number; since: number };
  serial: number;
}

export type StoredValue =
  { provider: 'identity' } | { provider: 'secretbox' | 'aescbc'; key: string } | ({ provider: 'kms' } & DataKey);

/** An API server's data key. `reportedVersion` is the key version that the plugin reported; `wrappedBy` is the version that really wrapped it. */
export interface DataKey {
  reportedVersion: number;
  wrappedBy: number;
}

export const firstKey = 'key-1';

/** A cluster whose Secrets are encrypted, and in which nothing has been rotated yet. */
export function freshRotationState(now: number): RotationState {
  const names: (Rotatable | Authority)[] = [...rotatables, kmsPluginAuthority];
  const firstIssuer = (of: Rotatable | Authority) => (of === 'service-account-signer' ? firstKey : 'root-1');
  const stored: StoredValue = { provider: 'secretbox', key: firstKey };
  return {
    vault: {
      issuers: new Map(names.map((of) => [of, [firstIssuer(of)]])),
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
