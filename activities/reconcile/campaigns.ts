import { decide } from '../../cluster/reconcile/decide.ts';
import { noteOnDeparted } from '../../cluster/nodes/departing.ts';
import { describePause } from '../../cluster/reconcile/leases.ts';
import { viewCertificates, type CertificatesView } from '../../cluster/certificates/view.ts';
import { nodeNamed } from '../../cluster/declaration/nodes.ts';
import { CkeError } from '../../cluster/errors.ts';
import type { RepairRecord } from '../../cluster/observation.ts';
import { viewReboots } from '../../cluster/maintenance/reboot.ts';
import {
  requireSameRepair,
  hasTurn,
  machineAddress,
  repairOperationOf,
  undeclaredRepairText,
  viewRepairs,
} from '../../cluster/maintenance/repair.ts';
import type { CampaignActivities, CampaignCheckResult } from '../contracts/campaigns.ts';
import { requireValidEdit, type AcceptedDeclarations } from './declarations.ts';
import { observeCluster } from './observe/observe-cluster.ts';
import type { ObserveDeps } from './observe/deps.ts';
import type { Store } from '../store/store.ts';

interface CampaignDeps {
  store: Pick<Store, 'declarations' | 'rotations' | 'records' | 'reboots' | 'repairs'>;
  declarations: AcceptedDeclarations;
  observe: ObserveDeps;
}

/**
 * Creates the activities of campaigns. A campaign is a long-running workflow, such as a reboot or a certificate renewal. It only changes
 * the cluster's desired state and watches the progress. Reconciliation alone acts on the cluster, so that the safety rules are checked in
 * one place.
 */
export function campaignActivities({ store, declarations, observe }: CampaignDeps): CampaignActivities {
  return {
    async acceptDeclaration({ cluster, text, baseRevision, by }) {
      const latest = await store.declarations.get(cluster, 'latest');
      if (latest?.text === text) return { revision: latest.revision };
      const { kubernetes_version: kubernetesVersion, defaults } = requireValidEdit({ cluster, latest, text });
      const putOptions = { by, kubernetesVersion, defaults, expectedRevision: baseRevision };
      return { revision: await store.declarations.put(cluster, text, putOptions) };
    },

    async askForRenewal({ cluster, kind, node, by, id }) {
      const { declaration } = await declarations.get(cluster, 'latest');
      if (node !== undefined && nodeNamed(declaration, node) === undefined) throw notDeclaredError(cluster, node);
      const request = {
        by,
        id,
        at: new Date().toISOString(),
        ...(kind && { kind }),
        ...(node !== undefined && { node }),
      };
      return { generation: await store.rotations.add(cluster, request) };
    },

    async lookAtRenewal({ cluster, generation, ...scope }) {
      const { declaration } = await declarations.get(cluster, 'latest');
      const observation = await observeCluster(observe, declaration);
      return renewalProgressOf(viewCertificates({ declaration, observation }, scope), generation);
    },

    async lookAtReplacement({ cluster, old, replacement }) {
      const { declaration } = await declarations.get(cluster, 'latest');
      if (nodeNamed(declaration, old) !== undefined || nodeNamed(declaration, replacement) === undefined)
        throw replacementSupersededError({ old, replacement });
      const observation = await observeCluster(observe, declaration);
      const facts = { declaration, observation, setAside: [] };
      const { steps, waits, blockers, pending = [] } = decide(facts);
      const remaining = steps.length + waits.length + blockers.length + pending.length;
      if (remaining === 0) {
        const lease = observation.records.leases?.[old];
        const note = noteOnDeparted(facts, old) ?? (lease && describePause(old, lease));
        return { state: 'done', because: note ?? `${old} is gone` };
      }
      const [because = `${steps.length} steps are left`] = [...blockers, ...pending, ...waits].map(
        (one) => one.because,
      );
      return { state: 'going on', because };
    },

    async askForReboot({ cluster, node, by }) {
      const { declaration } = await declarations.get(cluster, 'latest');
      if (nodeNamed(declaration, node) === undefined) throw notDeclaredError(cluster, node);
      await store.reboots.enqueue(cluster, node, by);
    },

    async lookAtReboot({ cluster, node }) {
      const { declaration } = await declarations.get(cluster, 'latest');
      const records = await store.records.all(cluster);
      const reboots = viewReboots({ declaration, observation: { records, at: new Date().toISOString() } });
      const reboot = reboots.find((other) => other.node === node);
      if (reboot === undefined) {
        const hasLeft = nodeNamed(declaration, node) === undefined;
        return { stage: 'done', because: hasLeft ? 'it has left the cluster' : 'it was rebooted', isNext: false };
      }
      const isAnyRebootActive = reboots.some(({ stage }) => stage === 'draining' || stage === 'rebooting');
      const isNext = !isAnyRebootActive && reboots.find(({ stage }) => stage === 'queued') === reboot;
      return { stage: reboot.stage, because: reboot.because, isNext };
    },

    async cancelReboot({ cluster, node }) {
      await store.reboots.cancel(cluster, node);
    },

    async askForRepair({ cluster, machine, ...request }) {
      const { declaration } = await declarations.get(cluster, 'latest');
      if (repairOperationOf(declaration, request) === undefined)
        throw new CkeError({
          code: 'InvalidRequest',
          message: `${cluster}: ${undeclaredRepairText(request)}`,
          remedy: 'never',
        });
      const address = machineAddress(declaration, machine);
      const queued = await store.repairs.enqueue(cluster, { ...request, address, source: 'person' });
      requireSameRepair({ cluster, machine }, queued, request);
    },

    async lookAtRepair({ cluster, machine }) {
      const { declaration } = await declarations.get(cluster, 'latest');
      const records = await store.records.all(cluster);
      const address = machineAddress(declaration, machine);
      const repairs = viewRepairs({ declaration, observation: { records, at: new Date().toISOString() } });
      const repair = repairs.find((other) => other.address === address);
      if (repair === undefined) return { stage: 'deleted', because: 'its entry was deleted', isNext: false };
      const isAnyRepairActive = Object.values(records.repairs ?? {}).some(hasTurn);
      const isFirst = !isAnyRepairActive && repairs.find(({ stage }) => stage === 'queued') === repair;
      const isNext = isFirst || isCheckOverdue(records.repairs?.[address]);
      return { stage: repair.stage, because: repair.because, isNext };
    },

    async cancelRepair({ cluster, machine, by }) {
      const { declaration } = await declarations.get(cluster, 'latest');
      await store.repairs.cancel(cluster, machineAddress(declaration, machine), by);
    },
  };
}

/**
 * Whether a machine under repair has had no health check for two minutes. If so, the cluster's workflow must be woken, because the next
 * periodic reconcile may be a long time away.
 */
function isCheckOverdue(record: RepairRecord | undefined): boolean {
  if (record === undefined || !hasTurn(record)) return false;
  return Date.now() - Date.parse(record.unhealthyAt ?? record.at) > 120_000;
}

function renewalProgressOf({ certificates, unknown }: CertificatesView, generation: number): CampaignCheckResult {
  const unrenewed = certificates.filter((one) => one.generation < generation);
  const [first] = unrenewed;
  if (first !== undefined)
    return {
      state: 'going on',
      because: `${certificates.length - unrenewed.length} of ${certificates.length} are new; next is ${first.kind} on ${first.node}`,
    };
  const [firstUnknown] = unknown;
  if (firstUnknown !== undefined) return { state: 'going on', because: firstUnknown.because };
  return { state: 'done', because: `${certificates.length} certificates are new` };
}

function notDeclaredError(cluster: string, node: string): CkeError {
  return new CkeError({
    code: 'InvalidRequest',
    message: `${cluster} has no node ${node}`,
    fix: 'cke-client nodes',
    remedy: 'never',
  });
}

function replacementSupersededError({ old, replacement }: { old: string; replacement: string }): CkeError {
  return new CkeError({
    code: 'StalePlan',
    message: `the declaration was changed during the replacement: it no longer replaces ${old} with ${replacement}`,
    fix: 'cke-client status shows the current desired state',
    remedy: 'never',
  });
}
