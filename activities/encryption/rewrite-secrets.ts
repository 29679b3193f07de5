import type { Declaration } from '../../cluster/declaration/declaration.ts';
import {
  hasStaleWrappedKey,
  isWrittenWith,
  kmsCipher,
  kmsVersion,
  type Cipher,
} from '../../cluster/encryption/cipher.ts';
import type { OwnCredentials } from '../access/own-credentials.ts';
import type { RewriteInput } from '../contracts/campaigns.ts';
import type { EtcdClusters } from '../etcd/clusters.ts';
import { etcdAccessOf } from '../etcd/steps/access.ts';
import type { Kubernetes } from '../kubernetes/kubernetes.ts';
import { serversOf } from '../kubernetes/servers-of.ts';
import type { AcceptedDeclarations } from '../reconcile/declarations.ts';
import type { ClusterObserver } from '../reconcile/observe/deps.ts';
import type { Store } from '../store/store.ts';
import type { Vault } from '../vault/vault.ts';

export interface KeyChangeDeps {
  store: Store;
  declarations: AcceptedDeclarations;
  look: ClusterObserver;
  now: () => Date;
  vault: Vault;
  etcd: EtcdClusters;
  kubernetes: Kubernetes;
  credentials: OwnCredentials;
}

/** Prefix of Secrets in etcd; `<namespace>/<name>` follows. */
const secretsKeyPrefix = '/registry/secrets/';

/** Keys per etcd request. The page is small because a Secret can be 1 MiB, and a response is limited to 64 MiB. */
const pageSize = 50;
/** How many Secrets are rewritten in parallel. */
const parallelRewrites = 8;

/** Milliseconds after which the activity returns with its progress so far. */
const timeBudgetMilliseconds = 10_000;

/**
 * Rewrites the Secrets that are not encrypted with the new key yet, starting after the etcd key `after`. The work can be interrupted
 * anywhere, because the values in etcd show which Secrets are left. The content of Secrets is never kept: a value is read only to find out
 * which key encrypted it. An empty patch then makes the API server rewrite the Secret.
 * @throws CkeError KubernetesRefused with the Secret's name, EtcdUnavailable and others
 */
export async function rewriteSecrets(deps: KeyChangeDeps, input: RewriteInput): Promise<RewriteInput> {
  const { store, declarations, etcd } = deps;
  const { cluster } = input;
  const change = (await store.encryption.get(cluster))?.value.change;
  if (change?.stage !== 'rewriting') return { cluster, looked: 0, rewritten: 0 };
  const { declaration } = await declarations.get(cluster, 'latest');
  const access = await etcdAccessOf(deps, declaration);
  const rewrite = await rewriter(deps, declaration);
  const deadline = Date.now() + timeBudgetMilliseconds;
  let { after, looked, rewritten } = input;
  for (;;) {
    const query = {
      prefix: secretsKeyPrefix,
      limit: pageSize,
      mark: encryptionClassifierFor(change.to),
      ...(after !== undefined && { after }),
    };
    const { entries, left, more } = await etcd.page({ ...access, query });
    if (entries.some(({ mark }) => mark === 'mislabelled')) {
      await rotateTransitKeyAgain(deps, cluster);
      return { cluster, looked, rewritten };
    }
    const stale = entries.filter(({ mark }) => mark === 'old');
    await rewrite(stale.map(({ key }) => key));
    const total = looked + left;
    [looked, rewritten, after] = [looked + entries.length, rewritten + stale.length, entries.at(-1)?.key];
    const isLast = more === 'no' || after === undefined;
    if (!isLast && Date.now() < deadline) continue;
    await noteProgress(deps, cluster, { done: looked, of: total });
    return { cluster, looked, rewritten, ...(!isLast && after !== undefined && { after }) };
  }
}

/**
 * Classifies a stored Secret: `new` if `to` encrypted it, otherwise `old`. `mislabelled` means that the Secret has the key id of the new
 * transit key version, although the old version wrapped its data key. See `rotateTransitKeyAgain`.
 */
const encryptionClassifierFor = (to: Cipher) => (value: Uint8Array) =>
  hasStaleWrappedKey(to, value) ? 'mislabelled' : isWrittenWith(to, value) ? 'new' : 'old';

/**
 * Returns a function that rewrites Secrets through the API servers, several at a time. If a rewrite fails, the error names the Secret, and
 * the retry repeats the whole page.
 */
async function rewriter({ kubernetes, credentials }: KeyChangeDeps, declaration: Declaration) {
  const servers = await serversOf(credentials, declaration);
  return async (keys: string[]): Promise<void> => {
    const queue = keys.map((key) => key.slice(secretsKeyPrefix.length).split('/'));
    const rewriteUntilQueueIsEmpty = async () => {
      for (let next = queue.shift(); next !== undefined; next = queue.shift()) {
        const [namespace = '', name = ''] = next;
        await kubernetes.rewriteSecret({ ...servers, namespace, name });
      }
    };
    await Promise.all(Array.from({ length: Math.min(parallelRewrites, queue.length) }, rewriteUntilQueueIsEmpty));
  };
}

/** Records the progress for `status`. After a conflict with another writer the activity is retried, which does no harm. */
async function noteProgress(
  { store }: KeyChangeDeps,
  cluster: string,
  progress: { done: number; of: number },
): Promise<void> {
  const stored = await store.encryption.get(cluster);
  const change = stored?.value.change;
  if (stored === undefined || change?.stage !== 'rewriting') return;
  const record = {
    ...stored.value,
    change: { ...change, progress: { ...progress, done: Math.max(progress.done, change.progress?.done ?? 0) } },
  };
  await store.encryption.put(cluster, record, { version: stored.version });
}

interface TransitRotationDeps {
  store: Pick<Store, 'encryption'>;
  vault: Pick<Vault, 'ensureTransitVersionAfter'>;
}

/**
 * Rotates the transit key a second time during a key change, to repair a race. Vault may wrap an API server's data key with the old
 * transit key version just before the first rotation. The API server then labels that data key with the new version's key id, although
 * the old version is needed to unwrap it. Only another rotation repairs this, because the API server replaces its data key only when the
 * key id changes.
 * @throws CkeError StoreConflict, or an error from Vault
 */
export async function rotateTransitKeyAgain({ store, vault }: TransitRotationDeps, cluster: string): Promise<void> {
  const stored = await store.encryption.get(cluster);
  const change = stored?.value.change;
  const version = change && kmsVersion(change.to);
  if (stored === undefined || change === undefined || version === undefined) return;
  const next = await vault.ensureTransitVersionAfter({ cluster, than: version });
  const { progress: _progress, ...rest } = change;
  const restartedChange = { ...rest, to: kmsCipher(next), stage: 'leading' as const };
  await store.encryption.put(cluster, { ...stored.value, change: restartedChange }, { version: stored.version });
}
