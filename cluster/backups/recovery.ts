import { allowed, refused, type Verdict } from '../etcd/verdict.ts';

/** The data of one member, after the loss of the quorum. */
export interface Survivor {
  node: string;
  /** `gone`: the data directory is missing or empty. `unknown`: the node can't be reached. */
  data: 'there' | 'gone' | 'unknown';
  /** Path of the data on the node. */
  directory?: string;
  /** Why `data` is `unknown`. */
  because?: string;
  /** Whether etcd runs. The database of a stopped member may lack committed writes, until etcd starts again and replays its log. */
  process?: 'runs' | 'stopped';
  /** The member's raft index, decimal. Absent if etcd does not answer clients, for example after a restart without a quorum. */
  raftIndex?: string;
  /** The revision of the member's etcd data (not of the declaration), decimal. */
  revision?: string;
}

/** Rule W-11: whether etcd may be restored from the data of one member. `mayRestore` checks separately that the quorum is lost. */
export function mayRecoverFrom(from: string, survivors: readonly Survivor[]): Verdict {
  const chosen = survivors.find(({ node }) => node === from);
  if (chosen === undefined) return refused('W-11', `${from} has no etcd member`);
  if (chosen.data === 'unknown') return refused('W-11', `${from} can't be inspected: ${chosen.because}`);
  if (chosen.data === 'gone') return refused('W-11', `${from} has no data: its directory is missing or empty`);
  if (chosen.process === 'stopped')
    return refused(
      'W-11',
      `etcd on ${from} is stopped, so some writes may be only in its log; start it first: docker start etcd`,
    );
  const [newest] = survivors
    .filter(({ raftIndex = '0' }) => BigInt(raftIndex) > BigInt(chosen.raftIndex ?? '0'))
    .toSorted((a, b) => Number(BigInt(b.raftIndex ?? '0') - BigInt(a.raftIndex ?? '0')));
  if (newest === undefined) return allowed;
  const chosenIndexText = chosen.raftIndex === undefined ? 'does not report its raft index' : `has ${chosen.raftIndex}`;
  return refused(
    'W-11',
    `${newest.node} is ahead: it has raft index ${newest.raftIndex}, and ${from} ${chosenIndexText}`,
  );
}
