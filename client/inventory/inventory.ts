import { startCampaign } from '../session/campaign.ts';
import type { ExitCode } from '../cli/exit-codes.ts';
import { syncAddonsAndSchedules } from './sync-addons-and-schedules.ts';
import { chosenClusterAndTemplate } from './inventory-cluster.ts';
import { inventoryExitCode, inventoryRunText } from './inventory-text.ts';
import { operatorName } from '../session/operator.ts';
import type { ClusterOptions, OutputOptions } from '../cli/options.ts';
import { print } from '../terminal/output.ts';
import type { Session } from '../session/session.ts';
import { requireWorker } from '../session/temporal.ts';
import { acceptedDeclaration } from '../access/kubeconfig.ts';
import { submitReconcileRequest } from '../reconcile/reconcile.ts';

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
