import { createHash } from 'node:crypto';
import { z } from 'zod';
import { canonicalJson } from '../../cluster/canonical.ts';
import type { KubernetesObject } from '../../cluster/resources/kubernetes-object.ts';
import { isOurApplyEntry } from '../../cluster/resources/object-drift.ts';
import { resourceLabel, resourceLabelValue } from '../../cluster/resources/user/definition.ts';
import type { LiveResource } from '../../cluster/resources/user/findings.ts';
import { groupOf, resourceKeyOfName, type ResourceKey } from '../../cluster/resources/user/resource-key.ts';
import { readAnswer } from '../answer.ts';
import { pathOf } from '../kubernetes/discovery.ts';
import { classifyKubernetesError, describeFailure, isMissing } from '../kubernetes/failure.ts';
import type { ApiServer } from '../kubernetes/servers.ts';

/** Returns an Accept header that requests only the metadata of objects, so that the data of a Secret is never read. */
export const metadataOnlyAccept = (kind: 'PartialObjectMetadata' | 'PartialObjectMetadataList') =>
  `application/json;as=${kind};g=meta.k8s.io;v=v1`;

const pageSize = '1000';

export const objectMetadataSchema = z.object({
  metadata: z.object({
    name: z.string(),
    namespace: z.string().optional(),
    uid: z.string().optional(),
    deletionTimestamp: z.string().optional(),
    managedFields: z
      .array(
        z.object({
          manager: z.string().exactOptional(),
          operation: z.string().exactOptional(),
          subresource: z.string().optional(),
          time: z.string().optional(),
          fieldsV1: z.unknown().optional(),
        }),
      )
      .optional(),
  }),
});
const pageSchema = z.object({
  metadata: z.object({ continue: z.string().optional() }).optional(),
  items: z.array(objectMetadataSchema),
});

type Metadata = z.infer<typeof objectMetadataSchema>['metadata'];

/**
 * Hashes the names of the fields that we manage in a live object. The names are enough to detect drift: a client that changes a value
 * becomes that field's manager, so the field drops out of our set.
 */
export function ownershipOf({ managedFields = [] }: Pick<Metadata, 'managedFields'>): LiveResource {
  const ourEntry = managedFields.find(isOurApplyEntry);
  const otherEntries = managedFields.filter(
    (one) => one !== ourEntry && one.subresource === undefined && one.time !== undefined,
  );
  const [last] = otherEntries.toSorted((a, b) => ((a.time ?? '') > (b.time ?? '') ? -1 : 1));
  const fields = createHash('sha256')
    .update(canonicalJson(ourEntry?.fieldsV1 ?? null))
    .digest('hex')
    .slice(0, 16);
  return { fields, ...(last?.manager !== undefined && { lastWriter: last.manager }) };
}

export interface ListedResources {
  live: Map<ResourceKey, LiveResource>;
  /** Kinds that could not be listed, as `group/kind`, with the reason. */
  unknown: Map<string, string>;
}

/** Lists all user-defined objects of these kinds, with one list call per kind. */
export async function listResourcesAt(
  server: ApiServer,
  kinds: readonly Pick<KubernetesObject, 'apiVersion' | 'kind'>[],
): Promise<ListedResources> {
  const unknown = new Map<string, string>();
  const lists = await Promise.all(
    kinds.map((one) =>
      listKindAt(server, one).catch((error: unknown) => {
        const failure = classifyKubernetesError(error);
        // A 50x status or an unreadable answer fails only this resource kind. An API server that is otherwise unavailable fails them all.
        const { kind, status = 0 } = failure;
        if (kind === 'unavailable' && (status < 500 || status > 509)) throw error;
        unknown.set(`${groupOf(one.apiVersion)}/${one.kind}`, describeFailure(server.address, failure));
        return [];
      }),
    ),
  );
  return { live: new Map(lists.flatMap((list) => [...list])), unknown };
}

/** Lists all user-defined objects of one kind. The result is empty if the API server does not know the kind. */
async function listKindAt(
  { send, locate }: ApiServer,
  { apiVersion, kind }: Pick<KubernetesObject, 'apiVersion' | 'kind'>,
): Promise<Map<ResourceKey, LiveResource>> {
  const found = new Map<ResourceKey, LiveResource>();
  const resource = await locate(apiVersion, kind);
  if (resource === undefined) return found;
  const path = pathOf({ apiVersion, plural: resource.plural });
  const selection = { labelSelector: `${resourceLabel}=${resourceLabelValue}`, limit: pageSize };
  let continueToken: string | undefined;
  do {
    const page = readAnswer(
      pageSchema,
      await send({
        method: 'GET',
        path,
        query: { ...selection, ...(continueToken && { continue: continueToken }) },
        accept: metadataOnlyAccept('PartialObjectMetadataList'),
      }).catch(emptyListIfNotFound),
    );
    for (const { metadata } of page.items) {
      const { name, namespace } = metadata;
      const key = resourceKeyOfName({
        group: groupOf(apiVersion),
        kind,
        name,
        ...(namespace !== undefined && { namespace }),
      });
      found.set(key, ownershipOf(metadata));
    }
    continueToken = page.metadata?.continue;
  } while (continueToken);
  return found;
}

/** Turns a 404 into an empty list. A 404 means that the kind was removed after discovery. */
function emptyListIfNotFound(error: unknown): unknown {
  if (isMissing(error)) return { items: [] };
  throw error;
}
