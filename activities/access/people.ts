import type { PeopleActivities } from '../contracts/people.ts';
import type { Store } from '../store/store.ts';

export function peopleActivities({
  store,
}: {
  store: Pick<Store, 'inventory' | 'resources' | 'repairs'>;
}): PeopleActivities {
  return {
    setInventoryTemplate: ({ cluster, text, replaces, by }) =>
      store.inventory.setTemplate(cluster, { text, replaces, by }),
    deleteDefinitions: ({ cluster, keys, by }) => store.resources.change(cluster, { put: new Map(), remove: keys, by }),
    deleteRepair: async ({ cluster, address }) => void (await store.repairs.delete(cluster, address)),
  };
}
