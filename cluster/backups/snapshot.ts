import { allOf, allowed, refused, unknown } from '../etcd/verdict.ts';
import type { Verdict } from '../etcd/verdict.ts';

export interface SnapshotFacts {
  /** Size of the file, in bytes. */
  size: number;
  /** Whether the SHA-256 at the end of the file matches its content. */
  checksum: 'matches' | 'differs' | 'unknown';
  /** Revision of the snapshot, decimal; undefined when its status can't be read. */
  revision: string | undefined;
  /** Revision of the previous snapshot, decimal. */
  previousRevision?: string;
  /** Whether the cluster was restored since the previous snapshot. A restore may lower the revision. */
  restoredSince: 'yes' | 'no';
  /** Alarms at the time of the snapshot. */
  alarms: readonly string[];
  /** Whether a copy of the snapshot exists outside the node on which it was taken. */
  copy: 'elsewhere' | 'on-the-node';
}

/** The size of a database file is a multiple of this many bytes. */
const page = 512;

/** Size of the SHA-256 at the end of a snapshot, in bytes. */
export const checksumBytes = 32;

/** W-10: whether a file is a reliable snapshot. A plain copy of etcd's database file is not: it has no checksum, and may lack writes. */
export function isReliableSnapshot(facts: SnapshotFacts): Verdict {
  return allOf(
    endsInChecksum(facts.size),
    checksumMatches(facts.checksum),
    revisionVerdict(facts),
    facts.copy === 'elsewhere' ? allowed : refused('W-10', 'its only copy is on the node itself'),
    facts.alarms.length === 0
      ? allowed
      : refused('W-10', `it was taken while etcd had these alarms: ${facts.alarms.join(', ')}`),
  );
}

/** W-10: uses the size of a file to check that the file ends in a checksum. */
export function endsInChecksum(size: number): Verdict {
  return size % page === checksumBytes ? allowed : refused('W-10', `${size} bytes: there is no checksum at its end`);
}

/** W-10: checks that the checksum matches the content of the file. */
export function checksumMatches(checksum: SnapshotFacts['checksum']): Verdict {
  if (checksum === 'matches') return allowed;
  return checksum === 'unknown'
    ? unknown('W-10', 'its checksum was not verified')
    : refused('W-10', 'its checksum does not match its content');
}

function revisionVerdict({ revision, previousRevision, restoredSince }: SnapshotFacts): Verdict {
  if (revision === undefined) return unknown('W-10', 'its status cannot be read');
  if (previousRevision === undefined || restoredSince === 'yes') return allowed;
  if (BigInt(revision) >= BigInt(previousRevision)) return allowed;
  return refused(
    'W-10',
    `its revision ${revision} is below ${previousRevision}, the revision of the previous snapshot`,
  );
}
