import { isObject, overlay } from '../../components/component-config.ts';
import type { Json } from '../../declaration/service-options.ts';
import type { KubernetesObject } from '../kubernetes-object.ts';

/** Annotation of an object whose servers have certificates from our webhook CA. That CA is injected into the object. */
const injectAnnotation = 'cke.cybozu.com/inject-cacert';

type JsonObject = { [field: string]: Json };

type Trusting = (object: KubernetesObject, caBundle: string) => KubernetesObject;

/** Kinds that make API servers call another server, such as a webhook. Each maps to the function that sets its `caBundle`. */
const places: Readonly<Record<string, Trusting>> = {
  ValidatingWebhookConfiguration: webhooksTrusting,
  MutatingWebhookConfiguration: webhooksTrusting,
  APIService: (object, caBundle) => specWith(object, { caBundle }),
  CustomResourceDefinition: conversionTrusting,
};

/** Whether our webhook CA is injected into the object. */
export const wantsAuthority = ({ kind, metadata }: KubernetesObject): boolean =>
  Object.hasOwn(places, kind) && metadata.annotations?.[injectAnnotation] === 'true';

/** The object with this CA (base64 of PEM) in every `caBundle` field that its kind has. */
export function trusting(object: KubernetesObject, caBundle: string): KubernetesObject {
  return places[object.kind]?.(object, caBundle) ?? object;
}

function webhooksTrusting(object: KubernetesObject, caBundle: string): KubernetesObject {
  const webhooks = Array.isArray(object['webhooks']) ? object['webhooks'] : [];
  const withAuthority = (webhook: Json): Json =>
    isObject(webhook) ? overlay(webhook, { clientConfig: { caBundle } }) : webhook;
  return { ...object, webhooks: webhooks.map(withAuthority) };
}

/** A conversion without a webhook has no place for a CA. */
function conversionTrusting(object: KubernetesObject, caBundle: string): KubernetesObject {
  const { conversion } = specOf(object);
  if (!isObject(conversion) || !isObject(conversion['webhook'])) return object;
  return specWith(object, { conversion: { webhook: { clientConfig: { caBundle } } } });
}

function specWith(object: KubernetesObject, more: JsonObject): KubernetesObject {
  return { ...object, spec: overlay(specOf(object), more) };
}

function specOf(object: KubernetesObject): JsonObject {
  return isObject(object['spec']) ? object['spec'] : {};
}
