import type { Etcd3 } from 'etcd3';
import type { Outcome } from './history.ts';

/** A value and its version. A write succeeds only if the stored version is still the same. */
export interface VersionedValue {
  readonly value: string;
  readonly version: string;
}

/** A key-value store, accessed through one server. If a call throws, its outcome counts as unknown. */
export interface Store {
  /** A linearizable read. Returns undefined if the object does not exist. */
  read(object: string): Promise<VersionedValue | undefined>;
  /** Fails if the object has changed since `previous` was read. Creates the object if `previous` is undefined. */
  write(object: string, previous: VersionedValue | undefined, value: string): Promise<Exclude<Outcome, 'unknown'>>;
}

/** A store of etcd keys. Each write is a transaction that compares the key's revision. */
export function etcdStore(client: Etcd3): Store {
  const keyOf = (object: string) => `workload/${object}`;
  return {
    async read(object) {
      const { kvs } = await client.get(keyOf(object)).exec();
      const [kv] = kvs;
      return kv && { value: kv.value.toString(), version: kv.mod_revision };
    },
    async write(object, previous, value) {
      const { succeeded } = await client
        .if(keyOf(object), 'Mod', '==', Number(previous?.version ?? 0))
        .then(client.put(keyOf(object)).value(value))
        .commit();
      return succeeded ? 'ok' : 'failed';
    },
  };
}
