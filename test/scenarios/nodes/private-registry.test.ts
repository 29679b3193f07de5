import type { Document } from 'yaml';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { currentVersions } from '../../../lab/versions.ts';
import { allContainers, containerIds, dockerOf, changedContainers } from '../support/containers.ts';
import { declaredNames, workerNames, writeDeclaration } from '../support/declaration.ts';
import { startRegistry } from './registry.ts';
import type { Registry } from './registry.ts';
import { ensureCluster } from '../support/cluster-setup.ts';
import { apply, cke, cluster, kubectl, lab, run } from '../support/harness.ts';

const proxyNameAndTag = `kube-proxy:v${currentVersions.kubernetes}`;
const upstreamProxyImage = `registry.k8s.io/${proxyNameAndTag}`;
const vaultKey = 'lab';
const node = workerNames[0] ?? '';

let registry: Registry;
let firstImage: string;
let secondImage: string;
let echoImage: string;

const withImage = (image: string) => (document: Document) => {
  document.setIn(['images', 'kube-proxy'], image);
  document.set('private_registries', document.createNode([{ host: registry.host, credentials_secret: vaultKey }]));
};

/** Stores the login in Vault as an operator would: through standard input, never as a command-line argument. */
async function storeLogin(login: string): Promise<void> {
  const { code, stderr } = await lab.run(
    'vault',
    ['kv', 'put', '-mount=cke/story/secrets', 'registries', `${vaultKey}=-`],
    login,
  );
  if (code !== 0) throw new Error(stderr);
}

describe('images come from a registry that requires a login', () => {
  beforeAll(async () => {
    await ensureCluster();
    registry = await startRegistry();
    firstImage = await registry.push(upstreamProxyImage, proxyNameAndTag);
    secondImage = await registry.push(upstreamProxyImage, `again/${proxyNameAndTag}`);
    echoImage = await registry.push('cke.lab/echo:1', 'echo:1');
  });
  afterAll(async () => {
    await kubectl('delete', 'pod', 'pulled', '--ignore-not-found', '--grace-period=0', '--force');
    await restoreOriginalTag();
    await ensureCluster();
    registry?.stop();
  });

  test('with a wrong login no container is replaced, and the error says where the login is stored without revealing it', async () => {
    await storeLogin('robot:wrong-password');
    const before = await containerIds();
    const report = await apply(writeDeclaration(withImage(firstImage)));
    expect(report.outcome).toMatch(/^(failed|blocked)$/);
    const reportText = JSON.stringify(report);
    expect(reportText).toContain('RegistryRefused');
    expect(reportText).toContain(registry.host);
    expect(reportText).toContain(`registries ${vaultKey}=`);
    expect(reportText).not.toContain('wrong-password');
    expect(
      changedContainers(before, await containerIds()).filter((container) => container.endsWith('/kube-proxy')),
    ).toEqual([]);
  });

  test('with the right login every node pulls the image, and the password is in Vault but not in the management etcd', async () => {
    await storeLogin(registry.login);
    // Docker gets the login with each pull. A kubelet gets it only when recreated, and rotating its certificate recreates the kubelet.
    await run('cke-client', 'certificates', 'rotate', '--kind', 'kubelet', '--cluster', cluster);
    const { stdout } = await cke('reconcile', '--wait', '--cluster', cluster, '--output', 'json');
    expect(JSON.parse(stdout)).toMatchObject({ outcome: 'converged', failed: [], blockers: [] });
    expect(await imagesOfProxies()).toEqual(declaredNames.map(() => firstImage));
    const stored = await run('etcdctl', 'get', '--prefix', 'cke/story/');
    const [, password = ''] = registry.login.split(':');
    expect(stored.includes(password), 'the password in the management etcd').toBe(false);
  });

  test('pods pull from the registry without an image pull secret', async () => {
    const overrides = { spec: { nodeName: node, terminationGracePeriodSeconds: 0 } };
    const pull = ['--image-pull-policy=Always', `--overrides=${JSON.stringify(overrides)}`];
    await run('kubectl', 'run', 'pulled', `--image=${echoImage}`, ...pull);
    await kubectl('wait', 'pod/pulled', '--for=condition=Ready', '--timeout=60s');
    const file = '/etc/kubernetes/kubelet/registries/.docker/config.json';
    const mode = await lab.node(node).exec(['stat', '--dereference', '--format=%a %u', file]);
    expect(mode).toBe('600 0\n');
  });

  test('a node keeps the current image and the previous image, and older images are removed', async () => {
    await apply(writeDeclaration(withImage(secondImage)));
    expect(await imagesOfProxies()).toEqual(declaredNames.map(() => secondImage));
    for (const name of declaredNames) expect(await proxyImagesOn(name), name).toEqual([secondImage, firstImage].sort());
  });
});

async function imagesOfProxies(): Promise<string[]> {
  const all = await allContainers(declaredNames.map((name) => lab.node(name)));
  const proxies = all.filter(({ name }) => name === 'kube-proxy');
  return Promise.all(
    proxies.map(
      async ({ node: where, id }) => (await dockerOf(lab.node(where)).getContainer(id).inspect()).Config.Image,
    ),
  );
}

async function proxyImagesOn(name: string): Promise<string[]> {
  const images = await dockerOf(lab.node(name)).listImages();
  return images
    .flatMap(({ RepoTags }) => RepoTags ?? [])
    .filter((tag) => tag.endsWith(`/${proxyNameAndTag}`))
    .sort();
}

/** Restores kube-proxy's original image tag, which image cleanup removes. Other test files expect it on the nodes. */
async function restoreOriginalTag(): Promise<void> {
  const [repo = '', tag = ''] = upstreamProxyImage.split(':');
  for (const name of declaredNames)
    for (const image of await proxyImagesOn(name)) await dockerOf(lab.node(name)).getImage(image).tag({ repo, tag });
}
