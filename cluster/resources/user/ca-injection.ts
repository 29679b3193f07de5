import { isObject, overlay } from '../../components/component-config.ts';
import type { Json } from '../../declaration/service-options.ts';
import type { KubernetesObject } from '../kubernetes-object.ts';

/**
 * Annotation that requests injection of our webhook CA into the object's `caBundle` fields. Users set it when the object refers to servers
 * with certificates from that CA.
 */
const injectAnnotation = 'cke.cybozu.com/inject-cacert';

type JsonObject = { [field: string]: Json };

type CaBundleSetter = (object: KubernetesObject, caBundle: string) => KubernetesObject;

/** Kinds that make API servers call another server, such as a webhook. Each maps to the function that sets its `caBundle`. */
const caBundleSetters: Readonly<Record<string, CaBundleSetter>> = {
  ValidatingWebhookConfiguration: withWebhookCaBundles,
  MutatingWebhookConfiguration: withWebhookCaBundles,
  APIService: (object, caBundle) => withSpecPatch(object, { caBundle }),
  CustomResourceDefinition: withConversionCaBundle,
};

/** Whether the object requests injection of our webhook CA, and its kind supports that. */
export const wantsCaInjection = ({ kind, metadata }: KubernetesObject): boolean =>
  Object.hasOwn(caBundleSetters, kind) && metadata.annotations?.[injectAnnotation] === 'true';

/** Returns the object with every `caBundle` field set to the given value (base64-encoded PEM). */
export function withCaBundle(object: KubernetesObject, caBundle: string): KubernetesObject {
  return caBundleSetters[object.kind]?.(object, caBundle) ?? object;
}

function withWebhookCaBundles(object: KubernetesObject, caBundle: string): KubernetesObject {
  const webhooks = Array.isArray(object['webhooks']) ? object['webhooks'] : [];
  const injectBundle = (webhook: Json): Json =>
    isObject(webhook) ? overlay(webhook, { clientConfig: { caBundle } }) : webhook;
  return { ...object, webhooks: webhooks.map(injectBundle) };
}

/** Leaves a CRD without a conversion webhook unchanged, because it has no `caBundle` field. */
function withConversionCaBundle(object: KubernetesObject, caBundle: string): KubernetesObject {
  const { conversion } = specOf(object);
  if (!isObject(conversion) || !isObject(conversion['webhook'])) return object;
  return withSpecPatch(object, { conversion: { webhook: { clientConfig: { caBundle } } } });
}

function withSpecPatch(object: KubernetesObject, patch: JsonObject): KubernetesObject {
  return { ...object, spec: overlay(specOf(object), patch) };
}

function specOf(object: KubernetesObject): JsonObject {
  return isObject(object['spec']) ? object['spec'] : {};
}
