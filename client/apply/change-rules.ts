import { findChangeProblems, type DeclarationChange } from '../../activities/apply/change-rules.ts';
import type { Problem } from '../../cluster/declaration/problems/problem.ts';
import { askView } from '../session/ask-worker.ts';
import { askStatus } from '../reconcile/requests.ts';
import type { Session } from '../session/session.ts';

/**
 * Returns the reasons to refuse a change of the declaration, or an empty list if the change is acceptable. If a rule depends on the live
 * state of the cluster, a Temporal worker is asked to observe the cluster.
 */
export function changeProblems(session: Session, change: DeclarationChange): Promise<Problem[]> {
  const cluster = change.proposed.name;
  const deps = {
    store: session.store(),
    view: async () => askView(await session.temporal(), cluster),
    operation: async () => {
      const entity = await askStatus(await session.temporal(), cluster);
      return entity?.state === 'reconciling' ? ('running' as const) : ('none' as const);
    },
  };
  return findChangeProblems(deps, change);
}
