import { declaredNames, nodeEntry, writeDeclaration } from '../support/declaration.ts';
import { apply, printMeasurement, formatSeconds, untilConverged } from '../support/harness.ts';

/** An extra lab machine for tests with five control planes. */
export const secondSpare = 'spare-2';

interface ControlPlaneOptions {
  /** `rolling` sets `update_strategy.rolling_replace`, which allows one change to remove half or more of the control planes. */
  readonly replaced?: 'rolling';
}

/** Writes a declaration with these machines as control planes, plus the usual worker nodes; returns the file's path. */
export function withControlPlanes(names: readonly string[], { replaced }: ControlPlaneOptions = {}): string {
  const workers = declaredNames.filter((name) => name.startsWith('worker-'));
  const nodes = [
    ...names.map((name) => ({ ...nodeEntry(name), control_plane: true })),
    ...workers.map((name) => nodeEntry(name)),
  ];
  return writeDeclaration((document) => {
    document.set('nodes', document.createNode(nodes));
    if (replaced === 'rolling') document.setIn(['update_strategy', 'rolling_replace'], true);
  }, workers);
}

/**
 * Applies a declaration and waits until the cluster converges. On a busy machine the first operation may give up on a step. A later
 * operation completes the work automatically.
 */
export async function applyUntilConverged(what: string, file: string): Promise<void> {
  const begun = performance.now();
  const report = await apply(file);
  if (report.outcome !== 'converged') await untilConverged(300);
  printMeasurement(`${what}: ${report.outcome}`, formatSeconds(performance.now() - begun));
}
