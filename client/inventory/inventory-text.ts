import { needsNoAction, type InventoryRun } from '../../cluster/inventory/inventory-run.ts';
import { exitCodes, type ExitCode } from '../cli/exit-codes.ts';
import { count } from '../terminal/output.ts';

/** Maximum number of changes (`reasons`) to print; `--output json` lists all of them. */
const maxReasonsShown = 30;

export function inventoryExitCode(run: InventoryRun): ExitCode {
  return needsNoAction(run) ? exitCodes.ok : exitCodes.attention;
}

/** Formats the result of an inventory run as human-readable text. */
export function inventoryRunText(run: InventoryRun, cluster: string): string {
  if (run.outcome === 'failed') return `the inventory was not read: ${run.because}`;
  if (run.outcome === 'refused') {
    const { message, got, want, fix } = run.refusal;
    return `Nothing is changed: ${message}\n  got    ${got}\n  want   ${want}\n  fix    ${fix}`;
  }
  const { machines, reasons, revision, withheld, repairs } = run;
  const omitted = reasons.length - maxReasonsShown;
  return [
    `${count(machines, 'machine')} in the inventory: ${reasons.length === 0 ? 'nothing to change' : count(reasons.length, 'change')}`,
    ...reasons.slice(0, maxReasonsShown).map((reason) => `  ${reason}`),
    ...(omitted > 0 ? [`  and ${omitted} more`] : []),
    ...(revision === undefined
      ? []
      : [`Accepted as revision ${revision}. Next: cke-client status --watch --cluster ${cluster}`]),
    ...(repairs === undefined ? [] : repairTexts(repairs)),
    ...(withheld === undefined ? [] : [withheldRemovalsText(withheld, cluster)]),
  ].join('\n');
}

function repairTexts({ added, tooMany }: { added: string[]; tooMany: number }): string[] {
  if (tooMany === 0) return [`Added to the repair queue: ${added.join(', ')}`];
  return [
    `No machine is added to the repair queue: the queue would exceed constraints.maximum_repair_queue_entries by ${tooMany}`,
  ];
}

function withheldRemovalsText(
  { nodes, because, fingerprint }: NonNullable<Extract<InventoryRun, { machines: number }>['withheld']>,
  cluster: string,
): string {
  const shown = nodes.slice(0, 5).join(', ');
  return [
    `Not removed without a person's approval: ${shown}${nodes.length > 5 ? ` and ${nodes.length - 5} more` : ''}`,
    ...because.map((limit) => `  ${limit}`),
    `To approve the removal: cke-client inventory run --approve ${fingerprint} --cluster ${cluster}`,
  ].join('\n');
}
