import { status } from '../support/harness.ts';

/** Whether the last operation did not converge and has a blocker that names this node. */
export async function reportsNodeBlocker(node: string): Promise<true | undefined> {
  const report = (await status()).status?.lastReport;
  const named = report?.blockers.some((one) => one.node === node || one.because.includes(node));
  return (report?.outcome !== 'converged' && named) || undefined;
}
