import { setTimeout as sleep } from 'node:timers/promises';
import { z } from 'zod';
import type { KubernetesObject } from '../../cluster/resources/kubernetes-object.ts';
import { fieldManager, isOurApplyEntry } from '../../cluster/resources/object-drift.ts';
import { withResourceLabel } from '../../cluster/resources/user/definition.ts';
import { parseResourceKey, type ResourceKey } from '../../cluster/resources/user/resource-key.ts';
import { readAnswer } from '../answer.ts';
import { pathOf, resolveObjectPath } from '../kubernetes/discovery.ts';
import { classifyKubernetesError, describeFailure, isMissing, isPathNotServed } from '../kubernetes/failure.ts';
import { metadataOnlyAccept, objectMetadataSchema, ownershipOf } from './listed-resources.ts';
import type { ApiServer } from '../kubernetes/servers.ts';

/** How long to wait for a new CRD to be established. */
const establishTimeoutMilliseconds = 10_000;

/**
 * Result of applying or deleting one object. A successful deletion also has the outcome `applied`. `fields` is a hash of the names of
 * the fields that we manage. It is empty after a deletion. A refusal is `unanswered` if no API server answered the request.
 */
export type ResourceOutcome =
  | { outcome: 'applied'; fields: string; namespace?: string }
  | { outcome: 'refused'; because: string; kind?: 'unanswered' };

/** Applies one object, and for a CRD waits until it is established. Throws only when the API server does not answer. */
export async function applyResourceAt(server: ApiServer, object: KubernetesObject): Promise<ResourceOutcome> {
  const { apiVersion, kind } = object;
  const unknownKind = { outcome: 'refused', because: `the cluster does not know ${kind} of ${apiVersion}` } as const;
  try {
    const resolved = await resolveObjectPath(server.locate, object);
    if (resolved === undefined) return unknownKind;
    const { path, ...namespaceField } = resolved;
    const { metadata: live } = readAnswer(
      objectMetadataSchema,
      await server.send({
        method: 'PATCH',
        path,
        query: { fieldManager, force: 'true', fieldValidation: 'Strict' },
        accept: metadataOnlyAccept('PartialObjectMetadata'),
        contentType: 'application/apply-patch+yaml',
        body: withResourceLabel(object),
      }),
    );
    if (kind === 'CustomResourceDefinition') await untilEstablished(server, object);
    return { outcome: 'applied', fields: ownershipOf(live).fields, ...namespaceField };
  } catch (error) {
    return isPathNotServed(error) ? unknownKind : refusalOf(server, error);
  }
}

/**
 * Turns an error into a refusal, or rethrows it if the API server is unavailable. Status 500 counts as a refusal of the object, because
 * unknown fields and failing webhooks cause that status.
 */
function refusalOf({ address }: ApiServer, error: unknown): ResourceOutcome {
  const failure = classifyKubernetesError(error);
  if (failure.kind === 'unavailable' && failure.status !== 500) throw error;
  return { outcome: 'refused', because: describeFailure(address, failure) };
}

const crdSchema = z.object({
  spec: z.object({
    group: z.string(),
    names: z.object({ kind: z.string() }),
    versions: z.array(z.object({ name: z.string(), served: z.boolean() })),
  }),
  status: z.object({ conditions: z.array(z.object({ type: z.string(), status: z.string() })).optional() }).optional(),
});

/** Waits until the API server serves a CRD. A timeout does not throw; applying the CRD's custom resources will fail instead. */
async function untilEstablished(
  { send, discover }: ApiServer,
  { apiVersion, metadata }: KubernetesObject,
): Promise<void> {
  const path = pathOf({ apiVersion, plural: 'customresourcedefinitions', name: metadata.name });
  for (const end = Date.now() + establishTimeoutMilliseconds; Date.now() < end; await sleep(100)) {
    const { spec, status } = readAnswer(crdSchema, await send({ method: 'GET', path }));
    const established = status?.conditions?.some(({ type, status: is }) => type === 'Established' && is === 'True');
    const version = spec.versions.find(({ served }) => served);
    if (version === undefined) return;
    if (established && (await discover(`${spec.group}/${version.name}`, spec.names.kind)) !== undefined) return;
  }
}

/**
 * Deletes an object that we applied. Does nothing if the object is gone, or if somebody else has recreated it. Throws only when the API
 * server does not answer.
 */
export async function deleteResourceAt(
  server: ApiServer,
  { key, apiVersion, namespace }: { key: ResourceKey; apiVersion: string; namespace?: string },
): Promise<ResourceOutcome> {
  const { kind, name } = parseResourceKey(key);
  const deleted: ResourceOutcome = { outcome: 'applied', fields: '' };
  try {
    // The namespace is recorded only after a successful apply. Without that record, use the namespace in the object's key.
    const objectNamespace = namespace ?? parseResourceKey(key).namespace;
    const object = {
      apiVersion,
      kind,
      metadata: { name, ...(objectNamespace !== undefined && { namespace: objectNamespace }) },
    };
    const path = (await resolveObjectPath(server.locate, object))?.path;
    if (path === undefined) return deleted;
    const { metadata } = readAnswer(
      objectMetadataSchema,
      await server.send({ method: 'GET', path, accept: metadataOnlyAccept('PartialObjectMetadata') }),
    );
    const isOurs = metadata.managedFields?.some(isOurApplyEntry);
    if (!isOurs || metadata.deletionTimestamp !== undefined) return deleted;
    const body = {
      apiVersion: 'v1',
      kind: 'DeleteOptions',
      propagationPolicy: 'Background',
      preconditions: { uid: metadata.uid },
    };
    await server.send({ method: 'DELETE', path, body });
    return deleted;
  } catch (error) {
    return isMissing(error) ? deleted : refusalOf(server, error);
  }
}
