/** One sample of the etcd cluster's state, taken from outside. */
export interface MemberSample {
  /** When the sample was taken, in milliseconds. Any clock will do, as long as all samples use the same one. */
  readonly at: number;
  /** The member list according to a quorum. Absent if no member could return the list. */
  readonly members?: readonly { readonly id: string; readonly address: string; readonly role: 'voter' | 'learner' }[];
  /** The start time of each running member's process, by address, as the container engine reports it. Read before the member list. */
  readonly runningSince: Readonly<Record<string, string>>;
  /** Addresses of the members that answered. */
  readonly answering: readonly string[];
  /** Addresses of the members that the test itself took out of service. These outages are not counted against the manager. */
  readonly excused: readonly string[];
}

/**
 * A running member counts as out of service after this many consecutive samples without an answer. Several are needed because any
 * member on a busy machine can be briefly unresponsive.
 */
const maxSilentSamples = 8;

/**
 * Checks that the manager never has more than one voter out of service, that it never causes a loss of quorum, and that no machine has two
 * members. Returns the violations. A voter is out of service from the exit of its process until its first answer after the restart.
 */
export function checkMembers(samples: readonly MemberSample[]): string[] {
  const startTimeAtLastAnswer = new Map(Object.entries(samples[0]?.runningSince ?? {}));
  const silentSamples = new Map<string, number>();
  return samples.flatMap((sample) => {
    const { at, members = [], runningSince, answering, excused } = sample;
    for (const address of answering)
      startTimeAtLastAnswer.set(address, runningSince[address] ?? startTimeAtLastAnswer.get(address) ?? '');
    for (const address of Object.keys(runningSince))
      silentSamples.set(address, answering.includes(address) ? 0 : (silentSamples.get(address) ?? 0) + 1);
    const isInService = (address: string) => {
      const since = runningSince[address];
      return (
        since !== undefined &&
        startTimeAtLastAnswer.get(address) === since &&
        (silentSamples.get(address) ?? 0) < maxSilentSamples
      );
    };
    const voters = members.filter(({ role }) => role === 'voter').map(({ address }) => address);
    const takenOutByManager = voters.filter((address) => !isInService(address) && !excused.includes(address));
    const inService = voters.filter(isInService).length;
    const quorum = Math.floor(voters.length / 2) + 1;
    const when = `${Math.round(at / 1000)} s`;
    return [
      ...(takenOutByManager.length > 1 ? [`${when}: ${takenOutByManager.join(' and ')} are out at the same time`] : []),
      ...(takenOutByManager.length > 0 && inService < quorum
        ? [`${when}: ${takenOutByManager.join(', ')} is out, and ${inService} of ${voters.length} voters are left`]
        : []),
      ...(new Set(members.map(({ address }) => address)).size < members.length
        ? [`${when}: two members at one address: ${members.map(({ address }) => address).join(', ')}`]
        : []),
    ];
  });
}
