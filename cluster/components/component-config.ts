import type { ConfigDocument, Json } from '../declaration/service-options.ts';
import { blockYaml } from './yaml-text.ts';

type JsonObject = { [field: string]: Json };

interface ConfigLayers {
  apiVersion: string;
  kind: string;
  /** Our defaults, which the user's document overrides. */
  defaults: JsonObject;
  /** The user's document. */
  declared: ConfigDocument | undefined;
  /** Values that override the user's document. */
  forced: JsonObject;
}

/**
 * Returns the text of a component's configuration file. As in Cybozu's CKE, the user's document overrides our defaults, and the forced
 * values override both. Objects are merged; all other values are replaced.
 */
export function configText({ apiVersion, kind, defaults, declared, forced }: ConfigLayers): string {
  const merged = overlay(overlay(defaults, declared ?? {}), forced);
  return blockYaml({ apiVersion, kind, ...merged });
}

/** Merges `overrides` over `base`. Objects are merged; arrays and scalars are replaced. */
export function overlay(base: JsonObject, overrides: JsonObject): JsonObject {
  const result: JsonObject = { ...base };
  for (const [field, value] of Object.entries(overrides)) {
    const baseValue = result[field];
    result[field] = isObject(baseValue) && isObject(value) ? overlay(baseValue, value) : value;
  }
  return result;
}

export function isObject(value: Json | undefined): value is JsonObject {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}
