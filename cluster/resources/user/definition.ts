import { isObject } from '../../components/component-config.ts';
import type { KubernetesObject } from '../kubernetes-object.ts';
import { addonAnnotation, addonPinAnnotation } from './addon.ts';
import { isNamespaced } from './scope.ts';

/** Label on all user-defined objects, so that one list call per kind finds exactly these objects. */
export const resourceLabel = 'cke.cybozu.com/resource';
export const resourceLabelValue = 'user';

/** If this annotation is `disabled` or `false`, the object is kept when its definition is deleted. */
const pruneAnnotation = 'cke.cybozu.com/prune';
/** Annotation that requests a certificate for a Secret. Its value is the name of the Service that the certificate is for. */
export const issueCertAnnotation = 'cke.cybozu.com/issue-cert';

/** Fields that an API server writes. `kubectl get --output yaml` prints them, too. */
const serverFields = [
  'creationTimestamp',
  'deletionTimestamp',
  'generation',
  'managedFields',
  'resourceVersion',
  'selfLink',
  'uid',
];

/** The annotation in which kubectl keeps a copy of the whole object, including the data of a Secret. */
const lastAppliedAnnotation = 'kubectl.kubernetes.io/last-applied-configuration';

/**
 * Returns the object in the form that we store. Fields that only an API server or an add-on may set are removed, and the namespace is
 * defaulted as kubectl would default it.
 */
export function definitionOf(object: KubernetesObject): KubernetesObject {
  const { status: _status, metadata, ...rest } = withoutAggregatedRules(object);
  const { namespace = 'default', annotations, ...otherMetadata } = metadata;
  const userMetadata = Object.fromEntries(
    Object.entries(otherMetadata).filter(([field]) => !serverFields.includes(field)),
  );
  const {
    [lastAppliedAnnotation]: _lastApplied,
    [addonAnnotation]: _addon,
    [addonPinAnnotation]: _pin,
    ...userAnnotations
  } = annotations ?? {};
  const namespaced = isNamespaced(object);
  const namespaceField =
    namespaced === false || (namespaced === undefined && metadata.namespace === undefined) ? {} : { namespace };
  return {
    ...rest,
    apiVersion: object.apiVersion,
    kind: object.kind,
    metadata: {
      ...userMetadata,
      name: metadata.name,
      ...namespaceField,
      ...(Object.keys(userAnnotations).length > 0 && { annotations: userAnnotations }),
    },
  };
}

/**
 * Removes the rules of an aggregated ClusterRole, because a controller owns them. Applying the definition's rules (usually an empty list)
 * would conflict with that controller.
 */
function withoutAggregatedRules(object: KubernetesObject): KubernetesObject {
  if (object.kind !== 'ClusterRole' || object['aggregationRule'] === undefined) return object;
  const { rules: _aggregated, ...rest } = object;
  return rest;
}

/** Adds the label that marks user-defined objects. The object is applied in this form. */
export function withResourceLabel(object: KubernetesObject): KubernetesObject {
  const { labels, ...metadata } = object.metadata;
  return { ...object, metadata: { ...metadata, labels: { ...labels, [resourceLabel]: resourceLabelValue } } };
}

export const isSecret = ({ apiVersion, kind }: Pick<KubernetesObject, 'apiVersion' | 'kind'>): boolean =>
  apiVersion === 'v1' && kind === 'Secret';

/** Whether the object stays in the cluster after its definition is deleted. */
export const isExemptFromPruning = ({ metadata }: KubernetesObject): boolean =>
  ['disabled', 'false'].includes(metadata.annotations?.[pruneAnnotation] ?? '') ||
  metadata.annotations?.['helm.sh/resource-policy'] === 'keep';

/**
 * Whether the cluster itself removes the object once the object has finished, as with a Job that has a time to live. Such an object is not
 * recreated.
 */
export function isSelfDeleting({ apiVersion, kind, spec }: KubernetesObject): boolean {
  return apiVersion.startsWith('batch/') && kind === 'Job' && isObject(spec) && 'ttlSecondsAfterFinished' in spec;
}

/** The Service that a Secret's `issue-cert` annotation requests a certificate for. Undefined for other objects. */
export function serviceToCertify(object: KubernetesObject): { namespace: string; name: string } | undefined {
  const name = isSecret(object) ? object.metadata.annotations?.[issueCertAnnotation] : undefined;
  return name === undefined ? undefined : { namespace: object.metadata.namespace ?? 'default', name };
}
