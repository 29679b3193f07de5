import { createMembershipClient, type MembershipClient } from '../../../activities/etcd/members.ts';
import type { FailureCause } from '../../../cluster/etcd/membership/removal.ts';
import { CkeError } from '../../../cluster/errors.ts';
import type { EtcdMember, Membership } from '../../../cluster/observation.ts';
import { peerUrlOf, type EtcdState } from './etcd-states.ts';

/**
 * A requested change to the member list. `directory` says whether the data directory on the learner's node belongs to that learner.
 * `recordedMemberId` is the member id in the node's membership record.
 */
export type MembershipCall =
  | { kind: 'add'; peerUrl: string }
  | { kind: 'promote'; memberId: string; directory: 'matches' | 'differs' | 'unknown'; caughtUpSeconds: number }
  | { kind: 'remove healthy'; memberId: string }
  | { kind: 'remove failed'; memberId: string; cause: FailureCause | 'none' }
  | { kind: 'remove learner'; memberId: string; recordedMemberId: string };

/** Every call that could be requested in a state. One call deliberately identifies its member by name instead of by id (I-11). */
export function possibleCallsIn({ etcd }: EtcdState): MembershipCall[] {
  const ids = etcd.members.map(({ id }) => id);
  const [first] = etcd.members;
  return [
    ...[1, 6, 7].map((number) => ({ kind: 'add' as const, peerUrl: peerUrlOf(number) })),
    ...(['matches', 'differs', 'unknown'] as const).map((directory) => ({
      kind: 'promote' as const,
      memberId: '6',
      directory,
      caughtUpSeconds: 60,
    })),
    { kind: 'promote', memberId: '6', directory: 'matches', caughtUpSeconds: 1 },
    { kind: 'remove failed', memberId: first?.name ?? '', cause: 'not-declared' },
    ...ids.flatMap((memberId): MembershipCall[] => [
      { kind: 'remove healthy', memberId },
      { kind: 'remove failed', memberId, cause: 'not-declared' },
      { kind: 'remove failed', memberId, cause: 'none' },
      { kind: 'remove learner', memberId, recordedMemberId: memberId },
      { kind: 'remove learner', memberId, recordedMemberId: 'another' },
    ]),
  ];
}

const graceSeconds = 10;

/**
 * Makes the call through the real membership client, and returns the id of the member that receives the call. Returns `any` if any
 * member may receive the call, and undefined if a rule refuses the call.
 */
export async function receiverOf({ etcd, wantedSize, seconds }: EtcdState, call: MembershipCall) {
  let receiver: string | undefined;
  const gateway = (id: string) => {
    const send = async () => {
      receiver = id;
    };
    return { addLearner: send, promote: send, remove: send };
  };
  const deps = {
    observe: async () => etcd,
    gatewayOf: (_target: unknown, { id }: EtcdMember) => gateway(id),
    syncedGateway: () => gateway('any'),
  };
  const client = createMembershipClient(deps as unknown as Parameters<typeof createMembershipClient>[0]);
  try {
    await sendMembershipCall(client, { wantedSize, seconds }, call);
  } catch (error) {
    if (!(error instanceof CkeError)) throw error;
  }
  return receiver;
}

const membershipOf = (memberId: string): Membership => ({ directory: 'm-1', state: 'settled', memberId });

const fakeTarget = { cluster: 'model', nodes: [], credentials: {}, knownMembers: [] };

function sendMembershipCall(
  client: MembershipClient,
  { wantedSize, seconds }: Omit<EtcdState, 'etcd'>,
  call: MembershipCall,
) {
  const target = fakeTarget as unknown as Parameters<MembershipClient['removeLearner']>[0];
  switch (call.kind) {
    case 'add':
      return client.addLearner({ ...target, ...call, wantedSize, stableSeconds: seconds });
    case 'promote':
      return client.promote({ ...target, ...call });
    case 'remove healthy':
      return client.removeHealthyVoter({ ...target, ...call, wantedSize, stableSeconds: seconds });
    case 'remove failed':
      return client.removeFailedVoter({ ...target, ...call, failedSeconds: seconds, graceSeconds });
    case 'remove learner':
      return client.removeLearner({
        ...target,
        memberId: call.memberId,
        recorded: membershipOf(call.recordedMemberId),
      });
  }
}
