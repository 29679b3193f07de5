import { phaseOf } from '../reconcile/step.ts';
import type { ClusterView } from '../view.ts';
import { decide } from '../reconcile/decide.ts';
import type { Facts } from '../reconcile/facts.ts';
import { whyRebootsAreQueued } from './decide-reboots.ts';
import { whyRepairsAreQueued } from './decide-repairs.ts';

type Queues = Pick<ClusterView, 'reboots' | 'repairs'>;

/** Whether a reboot or a repair waits in its queue. */
export const isAnyQueued = ({ reboots = [], repairs = [] }: Queues): boolean =>
  [...reboots, ...repairs].some(({ stage }) => stage === 'queued');

/**
 * Gives each queued reboot and repair the reason that the planning rules have. The records alone, which `viewReboots` and `viewRepairs`
 * read, know nothing of other work, unreachable nodes or the health of etcd. `pause` is set while the whole cluster is paused.
 */
export function explainQueues(
  facts: Facts,
  { reboots, repairs }: Queues,
  pause?: { by: string; because: string },
): Queues {
  const otherSteps = decide(facts).steps.filter((step) => phaseOf(step) !== 'reboots');
  const [ofReboots, ofRepairs] = [whyRebootsAreQueued(facts, otherSteps), whyRepairsAreQueued(facts)];
  const explain = <T extends { stage: string; because: string }>(entry: T, reason: string | undefined): T => {
    if (entry.stage !== 'queued' || reason === undefined) return entry;
    return { ...entry, because: pause ? `${pause.by} paused the cluster: ${pause.because}` : reason };
  };
  return {
    ...(reboots && { reboots: reboots.map((one) => explain(one, ofReboots.get(one.node))) }),
    ...(repairs && { repairs: repairs.map((one) => explain(one, ofRepairs.get(one.machine))) }),
  };
}
