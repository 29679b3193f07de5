import { mayStartEmpty, mayWipe, type WipeFacts } from '../../../cluster/etcd/directory.ts';
import type { EtcdRecord } from '../../../cluster/observation.ts';
import { etcdStates, peerUrlOf, type EtcdState } from './etcd-states.ts';

/**
 * For every enumerated etcd state, asks whether a data directory may be wiped and whether etcd may start without data. Returns how
 * many cases were checked (`states`) and allowed, and the ids of the rules in docs/reference/rules.md that the allowed actions would break.
 */
export function brokenDirectoryRules(): { states: number; allowed: number; broken: string[] } {
  const broken = new Set<string>();
  let [states, allowed] = [0, 0];
  for (const state of statesUpToThreeMembers())
    for (const wipe of wipeCasesFor(state)) {
      states += 1;
      if (mayWipe(wipe).kind !== 'allowed') continue;
      allowed += 1;
      const rule = ruleBrokenByWiping(wipe);
      if (rule !== undefined) broken.add(rule);
    }
  for (const { etcd } of statesUpToThreeMembers())
    for (const record of records)
      for (const member of [undefined, ...etcd.members]) {
        states += 1;
        if (mayStartEmpty({ record, ...(member && { member }) }).kind !== 'allowed') continue;
        allowed += 1;
        const isNewLearner = member?.role === 'learner' && member.name === '';
        if (!isNewLearner && !(record.state === 'started' && member === undefined)) broken.add('W-04');
      }
  return { states, allowed, broken: [...broken] };
}

const records: EtcdRecord[] = [
  { state: 'never' },
  { state: 'started', token: 't', memberships: {} },
  { state: 'done', token: 't', memberships: {} },
];

/** States with at most three members are enough. The directory rules do not depend on the wanted size or on elapsed time. */
function* statesUpToThreeMembers(): Generator<EtcdState> {
  for (const state of etcdStates())
    if (state.etcd.members.length <= 3 && state.wantedSize === 3 && state.seconds === 0) yield state;
}

function* wipeCasesFor({ etcd }: EtcdState): Generator<WipeFacts> {
  for (const memberId of [undefined, '1', '6', '99'])
    for (const clusterId of [undefined, '77', '66'])
      for (const container of ['stopped', 'absent', 'running', 'unknown'] as const)
        for (const dataLossApproved of ['yes', 'no'] as const)
          for (const number of [1, 9])
            yield {
              directory: { state: 'intact', ...(memberId && { memberId }), ...(clusterId && { clusterId }) },
              container,
              etcd,
              peerUrl: peerUrlOf(number),
              dataLossApproved,
            };
}

/** Returns the id of the rule that wiping this directory would break (W-01, W-03 or W-07), or undefined if wiping is safe. */
function ruleBrokenByWiping({ directory, container, etcd, peerUrl, dataLossApproved }: WipeFacts): string | undefined {
  if (container === 'running' || container === 'unknown') return 'W-07';
  const { memberId, clusterId } = directory;
  if (memberId === undefined) {
    const hasMemberAtPeerUrl = etcd.members.some(({ peerUrls }) => peerUrls.includes(peerUrl));
    return hasMemberAtPeerUrl || dataLossApproved === 'no' ? 'W-03' : undefined;
  }
  if (etcd.members.some(({ id }) => id === memberId)) return 'W-01';
  return clusterId !== etcd.clusterId && dataLossApproved === 'no' ? 'W-01' : undefined;
}
