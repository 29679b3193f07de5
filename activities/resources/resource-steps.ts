import { CkeError } from '../../cluster/errors.ts';
import { rankOf } from '../../cluster/resources/user/rank.ts';
import { describeResource, type ResourceKey } from '../../cluster/resources/user/resource-key.ts';
import type { Mandate } from '../../cluster/reconcile/mandates.ts';
import type { ResourceActivities } from '../../cluster/reconcile/step-activities.ts';
import type { OwnCredentials } from '../access/own-credentials.ts';
import type { Declaration } from '../../cluster/declaration/declaration.ts';
import type { AcceptedDeclarations } from '../reconcile/declarations.ts';
import type { Fence } from '../fence.ts';
import type { Kubernetes } from '../kubernetes/kubernetes.ts';
import type { ResourceOutcome } from './resources.ts';
import type { ApiServers } from '../kubernetes/servers.ts';
import { serversOf } from '../kubernetes/servers-of.ts';
import { mapWithConcurrency } from '../concurrency.ts';
import type { StoredResource } from './resource-store.ts';
import type { Store } from '../store/store.ts';
import type { Vault } from '../vault/vault.ts';
import { fillFromVault, type FilledResource } from './filled-resource.ts';
import { recordBeforeAttempt, recordAfterAttempt, refusedRecord, type ApplyAttempt } from './resource-record.ts';

interface ResourceDeps {
  declarations: AcceptedDeclarations;
  fence: Fence;
  store: Pick<Store, 'resources'>;
  kubernetes: Pick<Kubernetes, 'applyResource' | 'deleteResource' | 'listResources'>;
  credentials: OwnCredentials;
  vault: Pick<Vault, 'resourceSecret' | 'authorityBundle' | 'issue'>;
}

/** Maximum number of concurrent requests to the API server. */
const maxConcurrentRequests = 16;

/**
 * Activities that apply and delete user-defined objects. Temporal payloads carry only the objects' keys; the definitions are read from the
 * store. Each object is recorded in the store before the first attempt to apply it, so no applied object goes untracked. If an object
 * can't be applied or deleted, the reason is recorded as a refusal, and the other objects are not affected.
 */
export function resourceActivities(deps: ResourceDeps): ResourceActivities {
  const { declarations, fence, store, kubernetes } = deps;
  return {
    async applyResources({ keys, ...mandate }) {
      const { cluster } = mandate;
      const { declaration } = await declarations.get(cluster, mandate.revision);
      const [definitions, applied] = await Promise.all([
        store.resources.definitions(cluster, keys),
        store.resources.applied(cluster),
      ]);
      const servers = await serversOf(deps.credentials, declaration);
      await fence.mayAct(mandate);
      const unrecorded = [...definitions].filter(([key]) => !applied.has(key));
      const initialRecords = unrecorded.map(
        ([key, { resource }]) => [key, recordBeforeAttempt(resource.object)] as const,
      );
      if (initialRecords.length > 0) await store.resources.putApplied(cluster, new Map(initialRecords), mandate);
      for (const group of groupByRank([...definitions.keys()])) {
        const attempts = await mapWithConcurrency(
          group,
          maxConcurrentRequests,
          async (key): Promise<[ResourceKey, ApplyAttempt]> => {
            const { resource, revision } = definitions.get(key) ?? throwNotDefined(key);
            return [key, { revision, ...(await applyOne(deps, resource, { servers, declaration, mandate })) }];
          },
        );
        await requireApiServerReachable(deps, servers, attempts);
        const records = attempts.map(([key, one]) => [key, recordAfterAttempt(one, applied.get(key))] as const);
        await store.resources.putApplied(cluster, new Map(records), mandate);
      }
    },

    async deleteResources({ keys, ...mandate }) {
      const { cluster } = mandate;
      const { declaration } = await declarations.get(cluster, mandate.revision);
      const [definedRevisions, applied] = await Promise.all([
        store.resources.revisions(cluster),
        store.resources.applied(cluster),
      ]);
      const servers = await serversOf(deps.credentials, declaration);
      await fence.mayAct(mandate);
      const toDelete = keys.flatMap((key) => {
        const record = applied.get(key);
        // Somebody may have defined the object again since the step was planned.
        return record === undefined || definedRevisions.has(key) ? [] : [{ key, record }];
      });
      const outcomes = await mapWithConcurrency(toDelete, maxConcurrentRequests, async ({ key, record }) => {
        if (record.kept) return [key, 'forget'] as const;
        await fence.mayAct(mandate);
        const { apiVersion, namespace } = record;
        const objectRef = { key, apiVersion, ...(namespace !== undefined && { namespace }) };
        const outcome = await kubernetes.deleteResource({ ...servers, ...objectRef }).catch(refusalOf);
        return [key, outcome.outcome === 'refused' ? refusedRecord(record, outcome.because) : 'forget'] as const;
      });
      await store.resources.putApplied(cluster, new Map(outcomes), mandate);
    },
  };
}

interface ApplyContext {
  servers: ApiServers;
  declaration: Declaration;
  mandate: Mandate;
}

/**
 * Completes one object with data from Vault, and applies it. An error that concerns only this object is returned as a refusal. All other
 * errors are thrown.
 */
async function applyOne(
  { fence, kubernetes, vault }: ResourceDeps,
  resource: StoredResource,
  { servers, declaration, mandate }: ApplyContext,
): Promise<Omit<ApplyAttempt, 'revision'>> {
  let filled: FilledResource = { object: resource.object };
  try {
    await fence.mayAct(mandate);
    filled = await fillFromVault({ vault, declaration }, resource);
    await fence.mayAct(mandate);
    return { filled, outcome: await kubernetes.applyResource({ ...servers, object: filled.object }) };
  } catch (error) {
    return { filled, outcome: refusalOf(error) };
  }
}

/**
 * Turns an error that concerns only one object into a refusal. There are two such errors: no API server answers the request (for example,
 * because a webhook hangs), or Vault refuses or lacks the object's data. Errors that concern all objects are rethrown, for example when a
 * newer operation has taken over or Vault is sealed.
 */
function refusalOf(error: unknown): ResourceOutcome {
  if (!(error instanceof CkeError)) throw error;
  const { code, message, got } = error.complaint;
  if (code === 'KubernetesUnavailable')
    return { outcome: 'refused', kind: 'unanswered', because: `no API server answered: ${got ?? message}` };
  if (code === 'VaultFailed')
    return { outcome: 'refused', because: got === undefined ? message : `${message}: ${got}` };
  throw error;
}

/**
 * If the API servers answered none of the requests, probes them with a simple list request. If the probe fails too, the activity fails and
 * is retried.
 */
async function requireApiServerReachable(
  { kubernetes }: ResourceDeps,
  servers: ApiServers,
  attempts: [ResourceKey, ApplyAttempt][],
): Promise<void> {
  const gotNoAnswer = ({ outcome }: ApplyAttempt) => outcome.outcome === 'refused' && outcome.kind === 'unanswered';
  if (attempts.every(([, one]) => gotNoAnswer(one)))
    await kubernetes.listResources({ ...servers, kinds: [{ apiVersion: 'v1', kind: 'Namespace' }] });
}

function throwNotDefined(key: ResourceKey): never {
  throw new CkeError({ code: 'NotHealthy', message: `${describeResource(key)} is not defined`, remedy: 'retry' });
}

/** Groups objects by rank, lowest rank first. The objects of one group are applied concurrently. */
function groupByRank(keys: ResourceKey[]): ResourceKey[][] {
  const groups = Map.groupBy(keys, rankOf);
  return [...groups].toSorted(([a], [b]) => a - b).map(([, group]) => group);
}
