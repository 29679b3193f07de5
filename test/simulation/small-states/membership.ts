import { etcdStates, type EtcdState } from './etcd-states.ts';
import { possibleCallsIn, receiverOf, type MembershipCall } from './membership-calls.ts';
import { ruleBrokenBy } from './broken-rules.ts';

export interface UnsafeCall {
  rule: string;
  call: MembershipCall;
  state: EtcdState;
}

/**
 * Tries every membership change in every state of a small etcd cluster, using the real activities. Returns the calls that reached etcd
 * although they break a rule. Stops after `enough` such calls.
 */
export async function unsafeMembershipCalls({ enough }: { enough: number }) {
  const unsafe: UnsafeCall[] = [];
  let [states, sent] = [0, 0];
  for (const state of etcdStates()) {
    states += 1;
    for (const call of possibleCallsIn(state)) {
      const receiver = await receiverOf(state, call);
      if (receiver === undefined) continue;
      sent += 1;
      const rule = ruleBrokenBy(call, state, receiver);
      if (rule !== undefined) unsafe.push({ rule, call, state });
      if (unsafe.length >= enough) return { states, sent, unsafe };
    }
  }
  return { states, sent, unsafe };
}
