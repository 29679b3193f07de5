import type { RepairOperation } from '../../cluster/declaration/maintenance.ts';
import { CkeError, describeOnOneLine } from '../../cluster/errors.ts';
import type { Postponement, RepairRecord } from '../../cluster/observation.ts';
import { repairAfterFailedCheck, machineAddress, repairOperationOf } from '../../cluster/maintenance/repair.ts';
import { runCommand } from '../command.ts';
import type { NodeMandate } from '../../cluster/reconcile/mandates.ts';
import type { RepairActivities } from '../../cluster/reconcile/step-activities.ts';
import type { AcceptedDeclarations } from '../reconcile/declarations.ts';
import type { Fence } from '../fence.ts';
import type { Store } from '../store/store.ts';
import { isPostponed, nextPostponement } from './postponement.ts';

interface RepairDeps {
  declarations: AcceptedDeclarations;
  fence: Fence;
  store: Pick<Store, 'repairs'>;
}

/** Activities that repair machines with the declared commands. The commands run on the Temporal worker's machine. */
export function repairActivities({ declarations, fence, store }: RepairDeps): RepairActivities {
  /**
   * Returns the repair's record and its declared repair operation. Returns undefined if the repair has ended, was deleted, or is no longer
   * declared.
   */
  const activeRepair = async ({ cluster, revision, node }: NodeMandate) => {
    const { declaration } = await declarations.get(cluster, revision);
    const address = machineAddress(declaration, node);
    const record = await store.repairs.get(cluster, address);
    const operation = record && record.over === undefined && repairOperationOf(declaration, record);
    return operation ? { address, record, operation } : undefined;
  };
  const updateRepair = (
    mandate: NodeMandate,
    address: string,
    next: (record: RepairRecord) => RepairRecord | undefined,
  ) => store.repairs.change(mandate.cluster, address, next, mandate);
  const finishRepair = (mandate: NodeMandate, address: string, result: 'succeeded' | 'failed', because: string) =>
    updateRepair(mandate, address, (record) => ({ ...record, over: { result, at: now(), because } }));

  return {
    async checkRepair(mandate) {
      const found = await activeRepair(mandate);
      if (found === undefined) return;
      const { address, operation } = found;
      await fence.mayAct(mandate);
      const healthy = await isHealthy(operation, address).catch(async (error: unknown) => {
        await updateRepair(mandate, address, (record) => postponeForUnrunnableCheck(record, describeError(error)));
        throw error;
      });
      if (!healthy) {
        await updateRepair(mandate, address, (record) =>
          repairAfterFailedCheck(clearOperatorPostponement(record), operation, now()),
        );
        return;
      }
      const failure = await runSuccessCommand(operation, address).catch(describeError);
      if (failure === undefined) await finishRepair(mandate, address, 'succeeded', 'the machine is healthy');
      else await finishRepair(mandate, address, 'failed', `the machine is healthy, but ${failure}`);
    },

    async repairMachine(mandate) {
      const found = await activeRepair(mandate);
      const step = found?.operation.repair_steps[found.record.step];
      if (found === undefined || step === undefined) return;
      const { address, record } = found;
      await fence.mayAct(mandate);
      // Record the command before running it. If the Temporal worker crashes during the command, the repair then waits for the machine
      // to recover before it runs another command.
      const begun = await updateRepair(mandate, address, (current) =>
        current.command === undefined && current.step === record.step
          ? { ...current, command: { at: now() } }
          : undefined,
      );
      if (begun === undefined) return;
      try {
        await runCommand([...step.repair_command, address], {
          field: 'repair_command',
          machine: mandate.node,
          timeoutSeconds: step.command_timeout_seconds,
          timeoutField: 'command_timeout_seconds',
          retries: step.command_retries,
          intervalSeconds: step.command_interval,
        });
      } catch (error) {
        await finishRepair(mandate, address, 'failed', describeError(error));
        throw error instanceof CkeError ? new CkeError({ ...error.complaint, remedy: 'never' }) : error;
      }
      await updateRepair(mandate, address, ({ command, ...current }) =>
        command === undefined ? undefined : { ...current, command: { ...command, endedAt: now() } },
      );
    },

    async postponeRepair({ because, ...mandate }) {
      const found = await activeRepair(mandate);
      if (found === undefined || isPostponed(found.record)) return;
      await fence.mayAct(mandate);
      await updateRepair(mandate, found.address, (record) =>
        requeuedRepairRecord(record, nextPostponement(record.postponed, because)),
      );
    },
  };
}

function requeuedRepairRecord(record: RepairRecord, postponed: Postponement): RepairRecord {
  const { unhealthyAt: _, ...waiting } = record;
  return { ...waiting, postponed };
}

/**
 * Postpones a repair whose health check can't be run, because the machine's health is then unknown. If a repair command has already run,
 * the repair stays in progress (see `hasTurn`); otherwise it is requeued, and other repairs may go first.
 */
function postponeForUnrunnableCheck(record: RepairRecord, because: string): RepairRecord {
  const postponed = { ...nextPostponement(record.postponed, because), needs: 'person' as const };
  return record.command ? { ...record, postponed } : requeuedRepairRecord(record, postponed);
}

/** Drops a postponement that was waiting for an operator to make the health check runnable. Call it after the check has run. */
function clearOperatorPostponement(record: RepairRecord): RepairRecord {
  const { postponed, ...rest } = record;
  return postponed?.needs ? rest : record;
}

const now = (): string => new Date().toISOString();

const describeError = (error: unknown): string =>
  error instanceof CkeError ? describeOnOneLine(error.complaint) : 'a command of its repair could not be run';

/**
 * Runs the health check. If the check fails or hangs, the machine counts as unhealthy.
 * @throws CkeError if the Temporal worker can't run the command at all
 */
async function isHealthy(operation: RepairOperation, address: string): Promise<boolean> {
  const output = await runCommand([...operation.health_check_command, address], {
    field: 'health_check_command',
    timeoutSeconds: operation.command_timeout_seconds,
    retries: 0,
    intervalSeconds: 0,
  }).catch((error: unknown) => {
    if (error instanceof CkeError && error.complaint.remedy === 'retry') return '';
    throw error;
  });
  return output.trim() === 'true';
}

async function runSuccessCommand(operation: RepairOperation, address: string): Promise<undefined> {
  if (operation.success_command.length === 0) return;
  await runCommand([...operation.success_command, address], {
    field: 'success_command',
    timeoutSeconds: operation.success_command_timeout,
    timeoutField: 'success_command_timeout',
    retries: 0,
    intervalSeconds: 0,
  });
}
