import type { Declaration } from '../../cluster/declaration/declaration.ts';
import { addonsToInstall } from '../../cluster/declaration/pod-network.ts';
import { addonOf } from '../../cluster/resources/user/addon.ts';
import type { ResourceKey } from '../../cluster/resources/user/resource-key.ts';
import { undeclaredAddonKeys, readAddons } from './addons.ts';
import { storeDefinitions } from './store-definitions.ts';
import { splitAddons } from './stored-addons.ts';
import { diffDefinitions } from './given-resources.ts';
import { count } from '../terminal/output.ts';
import type { Session } from '../session/session.ts';

/** How many objects of one add-on are added, changed and removed. */
export interface AddonChange {
  name: string;
  added: number;
  changed: number;
  removed: number;
}

export interface PreparedAddons {
  changes: AddonChange[];
  /** Stores the changes. */
  store: (by: string) => Promise<void>;
}

/**
 * Fetches the declared add-ons whose pinned version is not stored, and compares them with the stored objects. Changes nothing yet.
 * @throws CkeError InvalidRequest on a SHA-256 mismatch, or if an object is already defined by a user or by another add-on
 */
export async function prepareAddons(session: Session, declaration: Declaration): Promise<PreparedAddons> {
  const cluster = declaration.name;
  const stored = await session.store().resources.definitions(cluster);
  const { kept, toFetch } = splitAddons(addonsToInstall(declaration), stored);
  const desired = await readAddons(toFetch);
  const remove = undeclaredAddonKeys(desired, stored, kept);
  const changes = await diffDefinitions(session, { cluster, desired, stored });
  const ownerOf = (key: ResourceKey) => {
    const object = desired.get(key) ?? stored.get(key)?.resource.object;
    return (object && addonOf(object)) ?? '';
  };
  const changed = changes.changed.map(({ key }) => key);
  const names = [...new Set([...changes.created, ...changed, ...remove].map(ownerOf))];
  return {
    changes: names.map((name) => {
      const countOwned = (keys: ResourceKey[]) => keys.filter((key) => ownerOf(key) === name).length;
      return { name, added: countOwned(changes.created), changed: countOwned(changed), removed: countOwned(remove) };
    }),
    store: async (by) => {
      await storeDefinitions(session, { cluster, desired, stored, changes, remove, by });
    },
  };
}

/** Formats a change, such as `metrics-server: 8 objects added`. */
export function addonChangeText({ name, added, changed, removed }: AddonChange): string {
  const parts = [
    [added, 'added'],
    [changed, 'changed'],
    [removed, 'removed'],
  ] as const;
  const counts = parts
    .filter(([objects]) => objects > 0)
    .map(([objects, what]) => `${count(objects, 'object')} ${what}`);
  return `${name}: ${counts.join(', ')}`;
}
