import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { retryingApiClient } from '../support/api-client.ts';
import { certificateKeyPairsOn } from './certificates.ts';
import { containerIds } from '../support/containers.ts';
import { declaredNames, writeDeclaration } from '../support/declaration.ts';
import { issueFromUntrustedCa, issueFromClusterCa, type CertificateAndKey } from './issue-certificates.ts';
import { ensureCluster } from '../support/cluster-setup.ts';
import {
  apply,
  cke,
  cluster,
  stepsDoneSince,
  printMeasurement,
  lab,
  formatSeconds,
  until,
} from '../support/harness.ts';
import { countVaultRequests } from './vault-requests.ts';

const controlPlanes = declaredNames.filter((name) => name.startsWith('cp-'));
const etcdPkiDirectory = '/etc/etcd/pki';
const kubernetesDirectory = '/etc/kubernetes';

/** One way to damage a certificate or key, and the reason that `cke-client history` should show. No two cases damage the same files. */
interface Case {
  readonly what: string;
  readonly node: string;
  /** The path of the files, without the extension. */
  readonly path: string;
  readonly damage: (context: {
    address: string;
    read: (file: string) => Promise<string>;
  }) => Promise<Partial<CertificateAndKey>>;
  readonly because: RegExp;
}

const cases: readonly Case[] = [
  {
    what: 'an expired API server certificate',
    node: 'cp-2',
    path: `${kubernetesDirectory}/pki/apiserver`,
    damage: ({ address }) =>
      issueFromClusterCa({
        authority: 'kubernetes',
        role: 'apiserver',
        commonName: 'kubernetes',
        address,
        ttl: '1s',
      }),
    because: /kube-apiserver on cp-2.*pki\/apiserver\.crt has expired at 20/u,
  },
  {
    what: 'a kubelet certificate that is not valid yet',
    node: 'worker-1',
    path: `${kubernetesDirectory}/pki/kubelet`,
    damage: ({ address }) =>
      issueFromUntrustedCa({ commonName: 'system:node:worker-1', addresses: [address], from: '20500101000000Z' }),
    because: /kubelet on worker-1.*pki\/kubelet\.crt is not valid before 2050-/u,
  },
  {
    what: 'an etcd peer certificate from another CA',
    node: 'cp-3',
    path: `${etcdPkiDirectory}/peer`,
    damage: ({ address }) => issueFromUntrustedCa({ commonName: 'cp-3', addresses: ['127.0.0.1', address] }),
    because: /etcd on cp-3.*pki\/peer\.crt was not issued by the etcd-peer CA/u,
  },
  {
    what: 'an etcd server certificate with the names of another node',
    node: 'cp-1',
    path: `${etcdPkiDirectory}/server`,
    damage: () =>
      issueFromClusterCa({
        authority: 'server',
        role: 'etcd-server',
        commonName: 'cp-2',
        address: lab.node('cp-2').address,
      }),
    because: /etcd on cp-1.*pki\/server\.crt has the wrong names/u,
  },
  {
    what: 'a kubelet key that does not match its certificate',
    node: 'worker-2',
    path: `${kubernetesDirectory}/pki/kubelet`,
    damage: async ({ address }) => {
      const { key } = await issueFromUntrustedCa({ commonName: 'other', addresses: [address] });
      return { key };
    },
    because: /kubelet on worker-2.*pki\/kubelet\.key is not the key of its certificate/u,
  },
  {
    what: 'a truncated scheduler certificate',
    node: 'cp-1',
    path: `${kubernetesDirectory}/scheduler/scheduler`,
    damage: async ({ read }) => ({ certificate: (await read('crt')).slice(0, 400) }),
    because: /kube-scheduler on cp-1.*scheduler\.crt is truncated or not a certificate/u,
  },
];

/** Overwrites a component's certificate or key on the node. */
async function applyDamage({ node: name, path, damage }: Case): Promise<void> {
  const node = lab.node(name);
  const read = (extension: string) => node.exec(['cat', `${path}.${extension}`]);
  const { certificate, key } = await damage({ address: node.address, read });
  const write = (extension: string, text: string) => node.exec(['sh', '-c', `cat > ${path}.${extension}`], text);
  if (certificate !== undefined) await write('crt', certificate);
  if (key !== undefined) await write('key', key);
}

describe('certificates on nodes', () => {
  beforeAll(async () => {
    await ensureCluster();
    await apply(
      writeDeclaration((document) => document.set('reconcile', { interval_seconds: 10, file_check_seconds: 10 })),
    );
  });
  afterAll(async () => {
    await apply(writeDeclaration());
  });

  test('are detected and recreated automatically when damaged, and history gives the reason', async () => {
    const client = retryingApiClient(controlPlanes);
    const begun = Date.now();
    for (const one of cases) await applyDamage(one);
    for (const { what, because } of cases)
      await until(
        `${what} in history`,
        async () => (await stepsDoneSince(begun)).some((step) => because.test(step)) || undefined,
        {
          seconds: 180,
          everyMilliseconds: 1000,
        },
      );
    printMeasurement('six damaged certificates found and repaired', formatSeconds(Date.now() - begun));
    await until('a passing certificates check', async () => (await checkPasses()) || undefined, {
      seconds: 180,
      everyMilliseconds: 1000,
    });
    expect(await mismatchedPairs()).toEqual([]);
    expect(await client.stop()).toBeGreaterThan(0);
    expect(client.failed, 'requests that failed despite retries').toEqual([]);
  });

  test('are all recreated when a person requests it, and no API request is lost', async () => {
    const before = await serials();
    const etcdContainersBefore = await etcdContainers();
    const client = retryingApiClient(controlPlanes);
    const begun = performance.now();
    const { requests, issued } = await countVaultRequests(async () => {
      const result = await cke('certificates', 'rotate', '--cluster', cluster);
      expect(result.code, result.stderr).toBe(0);
    });
    printMeasurement(
      'renewal of all certificates on 3 control planes and 2 workers',
      formatSeconds(performance.now() - begun),
    );
    printMeasurement(
      'Vault requests for each certificate',
      `${(requests / issued).toFixed(2)} (${requests} for ${issued})`,
    );
    printMeasurement('requests answered meanwhile', await client.stop());
    expect(client.failed, 'requests that failed despite retries').toEqual([]);
    const after = await serials();
    expect(after.length).toBe(before.length);
    expect(
      after.filter((serial) => before.includes(serial)),
      'certificates that were not renewed',
    ).toEqual([]);
    expect(await etcdContainers(), 'etcd is not restarted for a certificate').toEqual(etcdContainersBefore);
    expect(await mismatchedPairs()).toEqual([]);
  });
});

async function checkPasses(): Promise<boolean> {
  return (await cke('certificates', 'check', '--cluster', cluster)).code === 0;
}

async function certificateKeyPairs() {
  return (await Promise.all(declaredNames.map((name) => certificateKeyPairsOn(lab.node(name))))).flat();
}

async function mismatchedPairs() {
  return (await certificateKeyPairs()).filter(({ keyMatches }) => !keyMatches);
}

async function serials(): Promise<string[]> {
  return [...new Set((await certificateKeyPairs()).map(({ serial }) => serial))];
}

async function etcdContainers(): Promise<Record<string, string>> {
  return Object.fromEntries(Object.entries(await containerIds()).filter(([container]) => container.endsWith('/etcd')));
}
