import type { Client } from '@temporalio/client';
import type { Person } from '../../activities/access/new-login-text.ts';
import type { Store } from '../../activities/store/store.ts';
import type { WriteForPersonInput } from '../../workflows/contracts.ts';
import { askToWrite } from './ask-worker.ts';
import { operatorName } from './operator.ts';

interface Caller {
  /** The logged-in user; undefined if the command runs on the manager itself. */
  person: Person | undefined;
  temporal: () => Promise<Client>;
}

/**
 * Wraps the store (the management etcd) to record who requests each change that may need an approval. The approval policy may require
 * that somebody other than the requester approves the change.
 * For a logged-in user, the worker writes the change and records the name in the user's certificate as the requester. On the manager
 * itself, the client writes directly.
 */
export function storeWithRequester(store: Store, { person, temporal }: Caller): Store {
  const by = operatorName({ person });
  const { declarations, inventory, reboots, repairs, resources } = store;
  if (person === undefined)
    return {
      ...store,
      resources: { ...resources, change: (cluster, change) => resources.change(cluster, { ...change, by }) },
    };

  const write = async <Result = void>(input: WriteForPersonInput): Promise<Result> =>
    (await askToWrite(await temporal(), input)) as Result;

  return {
    ...store,
    declarations: {
      ...declarations,
      async put(cluster, text, { expectedRevision: baseRevision = 0 }) {
        const input = { write: 'declaration', cluster, text, baseRevision, by } as const;
        return (await write<{ revision: number }>(input)).revision;
      },
    },
    inventory: {
      ...inventory,
      setTemplate: (cluster, { text, replaces }) => write({ write: 'inventory template', cluster, text, replaces, by }),
    },
    resources: {
      ...resources,
      async change(cluster, { put, remove }) {
        if (put.size > 0) await resources.change(cluster, { put, remove: [] });
        if (remove.length > 0) await write({ write: 'deletion of resources', cluster, keys: [...remove], by });
      },
    },
    reboots: {
      ...reboots,
      async cancel(cluster, node) {
        const entry = await reboots.get(cluster, node);
        if (entry !== undefined) await write({ write: 'end of a reboot', cluster, node, by });
        return entry;
      },
    },
    repairs: {
      ...repairs,
      async cancel(cluster, address) {
        const entry = await repairs.get(cluster, address);
        if (entry === undefined || entry.over) return undefined;
        await write({ write: 'end of a repair', cluster, machine: address, by });
        return repairs.get(cluster, address);
      },
      async delete(cluster, address) {
        const entry = await repairs.get(cluster, address);
        if (entry?.over === undefined) return undefined;
        await write({ write: 'deletion of a repair', cluster, address, by });
        return entry;
      },
    },
  };
}
