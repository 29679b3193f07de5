import { createHash } from 'node:crypto';
import { canonicalJson } from '../../cluster/canonical.ts';
import type { Addon } from '../../cluster/declaration/addons.ts';
import { addonOf, addonPinOf } from '../../cluster/resources/user/addon.ts';
import type { Definitions } from './given-resources.ts';

/**
 * Returns the annotation value that records an add-on's version on each of its objects. The value is a digest of the add-on's `sha256`,
 * `images` and `environment`, followed by the number of objects.
 */
export function addonPin(
  { sha256, images, environment }: Pick<Addon, 'sha256' | 'images' | 'environment'>,
  objectCount: number,
): string {
  const digest = createHash('sha256')
    .update(canonicalJson({ sha256, images, ...(environment && { environment }) }))
    .digest('hex');
  return `${digest.slice(0, 32)}-${objectCount}`;
}

/**
 * Splits the add-ons into `kept` and `toFetch`. An add-on is kept if all of its objects are already stored in the declared version. A kept
 * add-on is not fetched again, so `apply` works even if the add-on's download server is down.
 */
export function splitAddons(
  addons: readonly Addon[],
  stored: Definitions,
): { kept: ReadonlySet<string>; toFetch: Addon[] } {
  const isStored = (addon: Addon) => {
    const objects = [...stored.values()].flatMap(({ resource: { object } }) =>
      addonOf(object) === addon.name ? [object] : [],
    );
    const pin = addonPin(addon, objects.length);
    return objects.length > 0 && objects.every((object) => addonPinOf(object) === pin);
  };
  const kept = addons.filter(isStored);
  return { kept: new Set(kept.map(({ name }) => name)), toFetch: addons.filter((addon) => !kept.includes(addon)) };
}
