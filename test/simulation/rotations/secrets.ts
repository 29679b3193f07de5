import { createHash } from 'node:crypto';
import type { EtcdClusters } from '../../../activities/etcd/clusters.ts';
import type { Kubernetes } from '../../../activities/kubernetes/kubernetes.ts';
import { isCipher, kmsServerCipher, splitCipher } from '../../../cluster/encryption/cipher.ts';
import { CkeError } from '../../../cluster/errors.ts';
import type { Run } from '../calls/calls.ts';
import { servingApiServers } from '../model/serving.ts';
import { isReachable, type Host, type ModelContainer, type World } from '../model/world.ts';
import { pick } from '../schedules.ts';
import type { Simulation } from '../simulation.ts';
import { bytesOf } from './stored-values.ts';
import type { DataKey, StoredValue, RotationState } from './rotation-state.ts';

const secretsPrefix = '/registry/secrets/';

/** The number of etcd keys that the model returns per page, regardless of the requested limit. */
const pageSize = 3;

/** The etcd query that a campaign uses to find Secrets not yet rewritten with the new key. */
export function modelEtcdKeys({ calls }: Simulation, rotationState: RotationState): EtcdClusters {
  const page: EtcdClusters['page'] = ({ query: { mark, after } }) =>
    calls.read(undefined, () => {
      const all = [...rotationState.secrets.keys()].map((key) => secretsPrefix + key).toSorted();
      const left = all.filter((key) => after === undefined || key > after);
      const entries = left.slice(0, pageSize).map((key) => {
        const stored = rotationState.secrets.get(key.slice(secretsPrefix.length));
        return { key, mark: stored === undefined ? '' : mark(bytesOf(stored)) };
      });
      return { entries, left: left.length, more: left.length > entries.length ? ('yes' as const) : ('no' as const) };
    });
  return { page } as EtcdClusters;
}

/** The Kubernetes calls that campaigns use. The model has no Pods, namespaces or webhooks. */
export function modelKubernetesOfCampaigns(
  { world, calls }: Simulation,
  rotationState: RotationState,
  run: Run,
): Kubernetes {
  const port: Partial<Kubernetes> = {
    namespacesWithOutdatedCa: async () => [],
    stalePods: async () => [],
    nonExpiringTokenSecrets: async () => [],
    unpublishClientCa: async () => 'not there',
    kmsKeyId: async ({ address }) => {
      const host = servingApiServers(world).find((one) => one.address === address && isReachable(one));
      const dataKey = host && dataKeyOf(world, rotationState, host);
      if (dataKey === undefined) return { state: 'unknown', because: 'it does not answer' };
      return {
        state: 'known',
        hash: `sha256:${createHash('sha256').update(String(dataKey.reportedVersion)).digest('hex')}`,
      };
    },
    rewriteSecret: ({ namespace, name }) =>
      calls.effect({
        what: `rewrite ${namespace}/${name}`,
        run,
        act: () => {
          const servers = servingApiServers(world).filter(isReachable);
          if (servers.length === 0) throw unavailable();
          writeSecret(world, rotationState, pick(servers, Math.floor(world.random() * 16)), `${namespace}/${name}`);
        },
      }),
  };
  return port as Kubernetes;
}

function unavailable(): CkeError {
  return new CkeError({ code: 'KubernetesUnavailable', message: 'no API server answers', remedy: 'retry' });
}

/** An API server encrypts a Secret with the first cipher in the configuration that it loaded at startup. */
export function writeSecret(world: World, rotationState: RotationState, host: Host, key: string): void {
  const [first] = host.containers.get('kube-apiserver')?.filesAtStart?.ciphers ?? [];
  const value = first === undefined ? undefined : encrypted(first, dataKeyOf(world, rotationState, host));
  if (value !== undefined) rotationState.secrets.set(key, value);
}

function encrypted(cipher: string, dataKey: DataKey | undefined): StoredValue | undefined {
  if (cipher === kmsServerCipher) return dataKey && { provider: 'kms', ...dataKey };
  const parts = isCipher(cipher) ? splitCipher(cipher) : undefined;
  if (parts === undefined || parts.provider === 'identity') return { provider: 'identity' };
  return parts.provider === 'kms' ? undefined : { provider: parts.provider, key: parts.key };
}

const processKeyOf = ({ id, startedAt }: ModelContainer): string => `${id} ${startedAt}`;

/** Returns the data key of the host's API server process. Each process gets a key at startup; `pollKmsPlugin` replaces that key. */
function dataKeyOf({ now }: World, { dataKeys, vault }: RotationState, host: Host): DataKey | undefined {
  const container = host.containers.get('kube-apiserver');
  if (!container?.filesAtStart?.ciphers?.includes(kmsServerCipher)) return undefined;
  const known = dataKeys.get(processKeyOf(container));
  if (known !== undefined) return known;
  const newDataKey = newWrappedDataKey(vault, now);
  dataKeys.set(processKeyOf(container), newDataKey);
  return newDataKey;
}

/** Creates a data key. Just after a transit key rotation, the old version wraps the data key, but the plugin reports the new version. */
function newWrappedDataKey({ transit: { latest, oldest, since } }: RotationState['vault'], now: number): DataKey {
  const isMismatched = latest > oldest && now - since <= 1 && latest > 1;
  return { reportedVersion: latest, wrappedBy: isMismatched ? latest - 1 : latest };
}

/** Models an API server's periodic poll of its KMS plugin. If the transit key version has changed, the server gets a new data key. */
export function pollKmsPlugin(world: World, rotationState: RotationState, host: Host): void {
  const container = host.containers.get('kube-apiserver');
  const dataKey = dataKeyOf(world, rotationState, host);
  if (
    container === undefined ||
    dataKey === undefined ||
    dataKey.reportedVersion === rotationState.vault.transit.latest
  )
    return;
  rotationState.dataKeys.set(processKeyOf(container), newWrappedDataKey(rotationState.vault, world.now));
}
