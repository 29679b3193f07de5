import type { Declaration } from '../../cluster/declaration/declaration.ts';
import { acceptedDeclaration } from '../access/kubeconfig.ts';
import type { ExitCode } from '../cli/exit-codes.ts';
import type { ClusterOptions, OutputOptions } from '../cli/options.ts';
import { ensureInventorySchedule, ensureSchedules } from '../manager/schedules.ts';
import { submitReconcileRequest } from '../reconcile/reconcile.ts';
import { addonChangeText, prepareAddons } from '../resources/addon-changes.ts';
import { startCampaign } from '../session/campaign.ts';
import { operatorName } from '../session/operator.ts';
import type { Session } from '../session/session.ts';
import { requireWorker } from '../session/temporal.ts';
import { print } from '../terminal/output.ts';
import { stderr } from '../terminal/terminal.ts';
import { chosenClusterAndTemplate } from './inventory-cluster.ts';
import { inventoryExitCode, inventoryRunText } from './inventory-text.ts';
import { validateTemplateFile } from './validated-template.ts';

type Options = ClusterOptions & OutputOptions;

/**
 * `cke-client inventory run`: updates the declaration from the inventory without waiting for the schedule. If the cluster has no
 * declaration yet, this creates the first one. The exit code is 3 if a person has to act, otherwise 0.
 */
export async function runInventory(session: Session, options: Options & { approve?: string }): Promise<ExitCode> {
  const { cluster } = await chosenClusterAndTemplate(session, options);
  const by = operatorName(session);
  const client = await session.temporal();
  await requireWorker(client);
  const handle = await startCampaign(client, 'applyInventory', {
    cluster,
    by,
    ...(options.approve !== undefined && { approved: options.approve }),
  });
  const result = await handle.result();
  if (result.outcome === 'changed') {
    await syncAddonsAndSchedules(session, await acceptedDeclaration(session, cluster));
    // Request a reconcile explicitly: a new cluster has no running workflow yet that would notice the first declaration.
    await submitReconcileRequest(session, {
      cluster,
      request: { requestedBy: by, because: `${by} ran an update from the inventory` },
    });
  }
  print({ data: { cluster, ...result }, format: options.output, asText: () => inventoryRunText(result, cluster) });
  return inventoryExitCode(result);
}

/** `cke-client inventory set FILE`: stores a template. From then on, the cluster's nodes are generated from it and the inventory. */
export async function setTemplate(session: Session, file: string, { output }: OutputOptions): Promise<void> {
  const { text, template, latest } = await validateTemplateFile(session, file);
  const { declaration, inventory } = template;
  const { name } = declaration;
  await session
    .store()
    .inventory.setTemplate(name, { text, replaces: latest?.revision ?? 0, by: operatorName(session) });
  if (latest !== undefined) await syncAddonsAndSchedules(session, declaration);
  await ensureInventorySchedule(await session.temporal(), { cluster: name, everyMinutes: inventory.every_minutes });
  const asText = () =>
    `${name}: the template is stored; the inventory is queried every ${inventory.every_minutes} min.\n` +
    `Next: cke-client inventory plan --cluster ${name}`;
  print({ data: { cluster: name, everyMinutes: inventory.every_minutes }, format: output, asText });
}

/**
 * Stores the add-on manifests and sets up the Temporal schedules for a declaration that was generated from an inventory. The client does
 * this because a worker can't.
 */
async function syncAddonsAndSchedules(session: Session, declaration: Declaration): Promise<void> {
  const addons = await prepareAddons(session, declaration);
  await addons.store(operatorName(session));
  for (const change of addons.changes) stderr.write(`${declaration.name}: add-on ${addonChangeText(change)}\n`);
  await ensureSchedules(await session.temporal(), declaration);
}
