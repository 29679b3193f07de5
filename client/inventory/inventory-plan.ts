import type { InventoryRun } from '../../cluster/inventory/inventory-run.ts';
import { shellWord } from '../../cluster/nodes/needs/unmet-requirement.ts';
import { requireSameClusterName } from '../session/cluster-name.ts';
import { exitCodes, type ExitCode } from '../cli/exit-codes.ts';
import { type FileOptions, givenFile } from '../cli/given-file.ts';
import { chosenClusterAndTemplate } from './inventory-cluster.ts';
import { inventoryExitCode, inventoryRunText } from './inventory-text.ts';
import { validateTemplateFile } from './validated-template.ts';
import { askInventoryPlan, askTemplatePlan } from '../session/ask-worker.ts';
import { operatorName } from '../session/operator.ts';
import type { ClusterOptions, OutputOptions } from '../cli/options.ts';
import { print } from '../terminal/output.ts';
import type { Session } from '../session/session.ts';

type Options = ClusterOptions & OutputOptions & FileOptions;

interface Preview {
  cluster: string;
  run: InventoryRun;
  /** The command to suggest next; undefined when there is nothing to do. */
  next: string | undefined;
}

/**
 * `cke-client inventory plan [TEMPLATE]`: previews an update of the declaration from the inventory, using the stored template or a
 * template file. Exit code 0 if nothing would change, 2 if there are changes, 3 if a person has to act.
 */
export async function planInventory(session: Session, file: string | undefined, options: Options): Promise<ExitCode> {
  const template = givenFile(file, options);
  const { cluster, run, next } = await (template === undefined
    ? previewStored(session, options)
    : previewFile(session, template, options));
  const asText = () => [inventoryRunText(run, cluster), ...(next === undefined ? [] : [`Next: ${next}`])].join('\n');
  print({ data: { cluster, ...run }, format: options.output, asText });
  return run.outcome === 'changed' ? exitCodes.changesPending : inventoryExitCode(run);
}

async function previewStored(session: Session, options: Options): Promise<Preview> {
  const { cluster } = await chosenClusterAndTemplate(session, options);
  const run = await askInventoryPlan(await session.temporal(), { cluster, by: operatorName(session) });
  return {
    cluster,
    run,
    next: run.outcome === 'changed' ? `cke-client inventory run --cluster ${cluster}` : undefined,
  };
}

async function previewFile(session: Session, file: string, options: Options): Promise<Preview> {
  const { text, template } = await validateTemplateFile(session, file);
  const cluster = requireSameClusterName(template.declaration, options);
  const run = await askTemplatePlan(await session.temporal(), { cluster, text, by: operatorName(session) });
  const isUsable = run.outcome === 'changed' || run.outcome === 'unchanged';
  return { cluster, run, next: isUsable ? `cke-client inventory set ${shellWord(file)}` : undefined };
}
