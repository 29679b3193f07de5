/** The reason of a queued reboot or repair if the records show none. An observation of the cluster tells more (`explainQueues`). */
export const reasonNotRecorded = 'it waits for a reconcile; cke-client status shows what holds it up';

/** The reason of a queued reboot or repair that nothing holds up. */
export const reasonWhenNext = 'it is next, and begins with the next reconcile';

/** Names up to five machines. */
export const machineList = (names: readonly string[]): string =>
  `${names.slice(0, 5).join(', ')}${names.length > 5 ? ` and ${names.length - 5} more` : ''}`;

/** Why no further reboot or repair may begin, if the machines `ahead` have reached the declared limit. */
export function whyNoFreeSlot(queue: 'reboot' | 'repair', ahead: readonly string[], limit = 1): string | undefined {
  return ahead.length < limit
    ? undefined
    : `${machineList(ahead)} first: ${queue}.max_concurrent_${queue}s is ${limit}`;
}
