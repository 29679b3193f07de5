import { createHash } from 'node:crypto';
import { canonicalJson } from '../../cluster/canonical.ts';
import type { Addon } from '../../cluster/declaration/addons.ts';
import { addonOf, addonPinOf } from '../../cluster/resources/user/addon.ts';
import type { Definitions } from './wish.ts';

/** Annotation of each object of an add-on: a digest of the add-on's `sha256` and `images`, and the number of its objects. */
export function addonPin({ sha256, images }: Pick<Addon, 'sha256' | 'images'>, objects: number): string {
  const made = createHash('sha256').update(canonicalJson({ sha256, images })).digest('hex');
  return `${made.slice(0, 32)}-${objects}`;
}

/**
 * The add-ons whose objects are completely stored in the pinned version. They are not fetched again, so an apply works even if their
 * download server is down.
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
