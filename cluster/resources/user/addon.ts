import type { Addon } from '../../declaration/addons.ts';
import { isMapping, ownEntry } from '../../declaration/mapping.ts';
import type { Json } from '../../declaration/service-options.ts';
import type { KubernetesObject } from '../kubernetes-object.ts';

/**
 * Annotation on every object of an add-on; its value is the add-on's name. The annotation is stripped from objects that a person
 * defines, so that they are not deleted together with the add-on.
 */
export const addonAnnotation = 'cke.cybozu.com/addon';

/** Annotation on every object of an add-on. Its value identifies the add-on's manifest, its image overrides, and its number of objects. */
export const addonPinAnnotation = 'cke.cybozu.com/addon-pin';

/** The add-on that an object belongs to; undefined for an object that a person has defined. */
export function addonOf({ metadata }: Pick<KubernetesObject, 'metadata'>): string | undefined {
  return metadata.annotations?.[addonAnnotation];
}

export function addonPinOf({ metadata }: Pick<KubernetesObject, 'metadata'>): string | undefined {
  return metadata.annotations?.[addonPinAnnotation];
}

/** Returns the object with the add-on's annotations added, and its image overrides and environment variables applied. */
export function asAddonObject(
  object: KubernetesObject,
  { name, pin, ...overrides }: Pick<Addon, 'name' | 'images' | 'environment'> & { pin: string },
): KubernetesObject {
  const { metadata, ...rest } = withOverrides(object, overrides) as KubernetesObject;
  return {
    ...rest,
    metadata: {
      ...metadata,
      annotations: { ...metadata.annotations, [addonAnnotation]: name, [addonPinAnnotation]: pin },
    },
  };
}

/** Every mapping with an `image` counts as a container, so that those in custom resources are found too. */
function withOverrides(value: unknown, overrides: Pick<Addon, 'images' | 'environment'>): unknown {
  if (Array.isArray(value)) return value.map((one: unknown) => withOverrides(one, overrides));
  if (!isMapping(value)) return value;
  const fields = Object.fromEntries(Object.entries(value).map(([key, one]) => [key, withOverrides(one, overrides)]));
  const { image, name, env } = fields;
  if (typeof image !== 'string') return fields;
  const variables = typeof name === 'string' ? ownEntry(overrides.environment ?? {}, name) : undefined;
  return {
    ...fields,
    image: ownEntry(overrides.images, image) ?? image,
    ...(variables && { env: withVariables(Array.isArray(env) ? env : [], variables) }),
  };
}

/** Adds the variables that the manifest does not set itself. */
function withVariables(env: unknown[], variables: Readonly<Record<string, string>>): unknown[] {
  const names = new Set(env.map((entry) => (isMapping(entry) ? entry['name'] : undefined)));
  return [...env, ...Object.entries(variables).flatMap(([name, value]) => (names.has(name) ? [] : [{ name, value }]))];
}

/** Returns the value of every `image` field in `value`, at any depth. */
export function imagesIn(value: Json | object | undefined): string[] {
  if (Array.isArray(value)) return value.flatMap((one) => imagesIn(one));
  if (typeof value !== 'object' || value === null) return [];
  return Object.entries(value).flatMap(([key, one]: [string, Json]) =>
    key === 'image' && typeof one === 'string' ? [one] : imagesIn(one),
  );
}
