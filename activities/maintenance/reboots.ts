import { CkeError, describeOnOneLine } from '../../cluster/errors.ts';
import { escapedLine } from '../../cluster/foreign-text.ts';
import type { Postponement, RebootRecord } from '../../cluster/observation.ts';
import { bootTimeoutSeconds } from '../../cluster/maintenance/reboot.ts';
import { requireProgram, runCommand } from '../command.ts';
import type { OwnCredentials } from '../access/own-credentials.ts';
import type { Kubernetes } from '../kubernetes/kubernetes.ts';
import { serversOf } from '../kubernetes/servers-of.ts';
import type { RebootActivities } from '../../cluster/reconcile/step-activities.ts';
import type { NodeMandate } from '../../cluster/reconcile/mandates.ts';
import type { Fence } from '../fence.ts';
import type { Store } from '../store/store.ts';
import type { NodeAccess, NodeLookup } from '../nodes/node-lookup.ts';
import { isPostponed, nextPostponement } from './postponement.ts';

interface RebootDeps {
  nodeLookup: NodeLookup;
  fence: Fence;
  store: Pick<Store, 'reboots'>;
  kubernetes: Pick<Kubernetes, 'deleteOnDeletePods'>;
  credentials: OwnCredentials;
  /** Sleeps. Unrelated to pausing a cluster or a node. */
  pause: (seconds: number) => Promise<unknown>;
}

/** Seconds allowed for a machine to shut down. systemd gives services 90 s to stop. */
const shutdownSeconds = 120;

/** Seconds to wait for a machine to go down before the reboot is requested again. A power controller may be slow. */
function shutdownWaitSeconds({ declaration }: NodeAccess): number {
  return declaration.reboot?.reboot_command.length ? bootTimeoutSeconds(declaration) : shutdownSeconds;
}

/**
 * Time limits in seconds for one run of a command when `command_timeout_seconds` is 0. A limit is needed because other work on the cluster
 * waits for the command. The reboot limit is long because a reboot_command may block until the machine is back. The boot check limit is
 * short because the check is repeated anyway.
 */
const defaultCommandTimeoutSeconds = { reboot: 1800, check: 60 };

export function rebootActivities(deps: RebootDeps): RebootActivities {
  const { nodeLookup, fence, store, pause } = deps;
  const updateReboot = (mandate: NodeMandate, record: RebootRecord) =>
    store.reboots.update(mandate.cluster, mandate.node, record, mandate);

  /** An earlier attempt may have requested the reboot before the Temporal worker crashed. Waits to see whether the machine goes down. */
  const isAlreadyRebooting = async (nodeAccess: NodeAccess, { begun }: RebootRecord): Promise<boolean> => {
    if (begun === undefined) return false;
    for (
      let secondsLeft = shutdownWaitSeconds(nodeAccess) - (Date.now() - Date.parse(begun.at)) / 1000;
      ;
      secondsLeft -= 5
    ) {
      if (await isDownOrRebooted(nodeAccess, begun.bootId)) return true;
      if (secondsLeft <= 0) return false;
      await pause(5);
    }
  };

  return {
    async rebootMachine(mandate) {
      const record = await store.reboots.get(mandate.cluster, mandate.node);
      if (record === undefined || isPostponed(record)) return;
      const nodeAccess = await nodeLookup.declared(mandate);
      if (await isAlreadyRebooting(nodeAccess, record)) return;
      const bootId = await nodeAccess.machine.bootId();
      await fence.mayAct(mandate);
      const { told: requestBeforePostponement } = record.postponed ?? {};
      const hasRebooted = requestBeforePostponement !== undefined && requestBeforePostponement.bootId !== bootId;
      const begun = hasRebooted ? requestBeforePostponement : { bootId, at: new Date().toISOString() };
      if ((await updateReboot(mandate, { ...record, begun })) === 'taken back' || hasRebooted) return;
      await deleteOnDeletePods(deps, nodeAccess);
      try {
        await requestReboot(nodeAccess, bootId);
      } catch (error) {
        // A command may fail, or take too long, although the machine reboots.
        if (await isDownOrRebooted(nodeAccess, bootId)) return;
        const because =
          error instanceof CkeError ? describeOnOneLine(error.complaint) : 'the command that reboots it failed';
        await updateReboot(mandate, postponedRebootRecord({ ...record, begun }, { because, needs: 'person' }));
        // The recorded postponement schedules the next attempt, so Temporal must not retry.
        throw error instanceof CkeError ? new CkeError({ ...error.complaint, remedy: 'never' }) : error;
      }
    },

    async checkBoot(mandate) {
      const record = await store.reboots.get(mandate.cluster, mandate.node);
      if (record?.begun === undefined) return;
      const nodeAccess = await nodeLookup.declared(mandate);
      await fence.mayAct(mandate);
      const { begun } = record;
      const limitSeconds = bootTimeoutSeconds(nodeAccess.declaration);
      if (await hasBooted(nodeAccess, begun)) await store.reboots.conclude(mandate.cluster, mandate.node, mandate);
      else if (
        Date.now() - Date.parse(begun.at) > limitSeconds * 1000 &&
        !(await isDownOrRebooted(nodeAccess, begun.bootId))
      )
        await updateReboot(
          mandate,
          postponedRebootRecord(record, { because: stillUpMessage(limitSeconds), needs: 'person' }),
        );
      else await updateReboot(mandate, { ...record, begun: { ...begun, askedAt: new Date().toISOString() } });
    },

    async postponeReboot({ because, ...mandate }) {
      const record = await store.reboots.get(mandate.cluster, mandate.node);
      if (record === undefined || isPostponed(record)) return;
      await fence.mayAct(mandate);
      await updateReboot(mandate, postponedRebootRecord(record, { because }));
    },
  };
}

/**
 * Checks before a drain that the reboot command can be run, so that the node is not drained for nothing.
 * @throws CkeError if the command can't be run; the reboot is postponed first
 */
export async function requireRebootCommand(
  { fence, store }: Pick<RebootDeps, 'fence' | 'store'>,
  mandate: NodeMandate,
  { declaration: { reboot } }: Pick<NodeAccess, 'declaration'>,
): Promise<void> {
  if (reboot === undefined || reboot.reboot_command.length === 0) return;
  try {
    await requireProgram(reboot.reboot_command, { field: 'reboot.reboot_command', machine: mandate.node });
  } catch (error) {
    const record = await store.reboots.get(mandate.cluster, mandate.node);
    const because = error instanceof CkeError ? describeOnOneLine(error.complaint) : 'its command can’t be run';
    await fence.mayAct(mandate);
    if (record && !isPostponed(record))
      await store.reboots.update(
        mandate.cluster,
        mandate.node,
        postponedRebootRecord(record, { because, needs: 'person' }),
        mandate,
      );
    throw error;
  }
}

const stillUpMessage = (seconds: number): string =>
  `the machine was still up ${seconds} s after the reboot was requested`;

const unreachableBootId = (): string => 'unreachable';

/**
 * Deletes the node's pods that belong to DaemonSets with the OnDelete strategy, so that the pods come back updated after the reboot. The
 * reboot does not wait for pods that can't be deleted.
 */
async function deleteOnDeletePods({ kubernetes, credentials }: RebootDeps, nodeAccess: NodeAccess): Promise<void> {
  const node = nodeAccess.node.name;
  try {
    await kubernetes.deleteOnDeletePods({ ...(await serversOf(credentials, nodeAccess.declaration)), node });
  } catch (error) {
    if (!(error instanceof CkeError)) throw error;
    const because = escapedLine(describeOnOneLine(error.complaint));
    console.warn(`${node} reboots without updating its OnDelete DaemonSet pods: ${because}`);
  }
}

/**
 * Returns the record of a postponed reboot. The record keeps the boot id that the machine had when the reboot was requested. If the boot
 * id differs later, the machine has rebooted after all, and is not rebooted again.
 */
function postponedRebootRecord(
  { by, at, begun, postponed: previous }: RebootRecord,
  { because, ...needs }: Pick<Postponement, 'because' | 'needs'>,
): RebootRecord {
  const lastRequest = begun ? { at: begun.at, bootId: begun.bootId } : previous?.told;
  return {
    by,
    at,
    postponed: { ...nextPostponement(previous, because), ...needs, ...(lastRequest && { told: lastRequest }) },
  };
}

/** Whether the machine is down, or has booted since it had this boot id. */
const isDownOrRebooted = async ({ machine }: NodeAccess, bootId: string): Promise<boolean> =>
  (await machine.bootId().catch(unreachableBootId)) !== bootId;

/**
 * Runs the declared reboot command, with the node's address as its last argument. If no command is declared, runs `systemctl reboot` on
 * the machine.
 */
async function requestReboot(nodeAccess: NodeAccess, bootId: string): Promise<void> {
  const {
    declaration: { reboot },
    node,
    machine,
  } = nodeAccess;
  if (reboot === undefined || reboot.reboot_command.length === 0) return machine.reboot();
  await runCommand([...reboot.reboot_command, node.address], {
    field: 'reboot.reboot_command',
    machine: node.name,
    timeoutSeconds: reboot.command_timeout_seconds || defaultCommandTimeoutSeconds.reboot,
    timeoutField: 'reboot.command_timeout_seconds',
    retries: reboot.command_retries,
    intervalSeconds: reboot.command_interval,
    isDone: () => isDownOrRebooted(nodeAccess, bootId),
  });
}

/** Whether the machine is up, and has booted since it had this boot id. */
async function hasNewBootId({ machine }: NodeAccess, bootId: string): Promise<boolean> {
  const currentBootId = await machine.bootId().catch(unreachableBootId);
  return currentBootId !== unreachableBootId() && currentBootId !== bootId;
}

async function hasBooted(nodeAccess: NodeAccess, { at, bootId }: NonNullable<RebootRecord['begun']>): Promise<boolean> {
  const { reboot } = nodeAccess.declaration;
  if (reboot === undefined || reboot.boot_check_command.length === 0) return hasNewBootId(nodeAccess, bootId);
  const since = String(Math.floor(Date.parse(at) / 1000));
  const output = await runCommand([...reboot.boot_check_command, nodeAccess.node.address, since], {
    field: 'reboot.boot_check_command',
    timeoutSeconds: reboot.command_timeout_seconds || defaultCommandTimeoutSeconds.check,
    retries: 0,
    intervalSeconds: 0,
  }).catch(() => '');
  return output.trim() === 'true';
}
