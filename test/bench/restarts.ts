import { readFileSync } from 'node:fs';
import { parseDocument } from 'yaml';
import { writeDeclaration } from '../../lab/demo/declaration.ts';
import { writeAtomically } from '../../lab/state.ts';
import { requestCountsText, gapsBetweenWrites, applyWithClients, type ApplyMeasurement } from './clients.ts';
import { quantile, secondsText, roundedText, type Figure } from './figures.ts';
import type { BenchLab } from './bench-lab.ts';

/** Maximum number of changes to etcd's flags. Each change restarts all three members. */
const maxFlagChanges = 4;

/** Measures rolling restarts, first of the etcd members and then of the API servers, triggered by changing a harmless flag. */
export async function restarts(site: BenchLab, rounds: number): Promise<Figure[]> {
  const gaps: number[] = [];
  const requests: ApplyMeasurement['requests'] = [];
  for (let change = 0; change < Math.min(rounds, maxFlagChanges); change++) {
    await site.waitUntilConverged();
    const measured = await applyWithClients(site, withFlag(site, 'etcd', `--max-txn-ops=${200 + change}`));
    gaps.push(...longestGaps(measured));
    requests.push(...measured.requests);
  }
  await site.waitUntilConverged();
  const apiServerRestart = await applyWithClients(site, withFlag(site, 'kube-api', '--max-requests-inflight=401'));
  return [
    {
      what: `planned restart of an etcd member, ${gaps.length} times: longest gap in a client's writes, p50 / p99 / longest`,
      ours: [0.5, 0.99, 1].map((share) => roundedText(quantile(gaps, share), 'ms')).join(' / '),
      goal: 'p99 < 250 ms',
    },
    {
      what: '… requests through rivers: all, tried again, failed',
      ours: requestCountsText(requests),
      goal: '0 failed',
    },
    { what: 'restart of three API servers, one by one', ours: secondsText(apiServerRestart.durationMs) },
    {
      what: '… requests through rivers: all, tried again, failed',
      ours: requestCountsText(apiServerRestart.requests),
      goal: '0 failed',
    },
  ];
}

/** Writes the demo's declaration with `flag` as the component's only extra argument. Returns the path of the file. */
function withFlag({ lab }: BenchLab, component: 'etcd' | 'kube-api', flag: string): string {
  const file = writeDeclaration(lab);
  const document = parseDocument(readFileSync(file, 'utf8'));
  document.setIn(['options', component, 'extra_args'], [flag]);
  writeAtomically(file, document.toString());
  return file;
}

/** The activities that make up a member's restart, from its preparation until the member is in sync again. */
const restartActivityNames = ['moveLeaderAway', 'restartMember', 'awaitMemberSynced'];

/** For each restart of a member, the longest time without an acknowledged write, in milliseconds. */
function longestGaps({ operations, writes }: ApplyMeasurement): number[] {
  const restartActivities = operations
    .flatMap(({ activities }) => activities)
    .filter(({ name }) => restartActivityNames.includes(name));
  const gaps = gapsBetweenWrites(writes).map((durationMs, index) => ({ durationMs, began: writes[index] ?? 0 }));
  return [...Map.groupBy(restartActivities, ({ target }) => target.node).values()].map((runs) => {
    const began = Math.min(...runs.map(({ scheduledAt }) => scheduledAt));
    const ended = Math.max(...runs.map(({ endedAt }) => endedAt));
    return Math.max(
      ...gaps.flatMap((gap) => (gap.began + gap.durationMs > began && gap.began < ended ? [gap.durationMs] : [])),
    );
  });
}
