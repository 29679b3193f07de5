import { describe, expect, test } from 'vitest';
import { optionsOf } from './pools.ts';
import { parseDeclaration } from './parse/parse.ts';
import { accepted, document, nodes } from './testing/minimal.ts';

const testNodes = nodes(
  'address: 10.0.0.11, hostname: cp-1, user: cke, control_plane: true',
  'address: 10.0.0.21, hostname: gpu-1, user: cke, pool: gpu, labels: {tier: front}, taints: [{key: a, value: own, effect: NoSchedule}]',
);
const kubeletConfig = 'apiVersion: kubelet.config.k8s.io/v1beta1, kind: KubeletConfiguration';
const proxyConfig = 'apiVersion: kubeproxy.config.k8s.io/v1alpha1, kind: KubeProxyConfiguration';

/** A declaration with the cluster-wide `options` and one pool, which contains gpu-1 and has the extra fields in `pool`. */
function declarationWithPool(options: string, pool: string) {
  return accepted(document({ ...testNodes, options: `options: {${options}}`, pools: `pools: [{name: gpu${pool}}]` }));
}

function nodeOptions(options: string, pool: string) {
  const declaration = declarationWithPool(options, pool);
  const [outsidePool, inPool] = declaration.nodes.map((node) => optionsOf(declaration, node));
  if (outsidePool === undefined || inPool === undefined) throw new Error('the test needs two declared nodes');
  return { declaration, outsidePool, inPool };
}

describe.each(['kubelet', 'kube-proxy'] as const)('a pool’s %s settings override the cluster’s', (name) => {
  const optionsWith = (options: string, pool: string) => nodeOptions(`${name}: {${options}}`, `, ${name}: {${pool}}`);

  test('extra_args: a flag replaces the cluster’s flag of the same name; hyphens and underscores count as equal', () => {
    const { outsidePool, inPool } = optionsWith(
      'extra_args: [--v=1, --feature-gates=A=true]',
      'extra_args: [--feature_gates=B=true]',
    );
    expect(inPool[name].extra_args).toEqual(['--v=1', '--feature_gates=B=true']);
    expect(outsidePool[name].extra_args).toEqual(['--v=1', '--feature-gates=A=true']);
  });

  test('extra_env: variables are merged by name', () => {
    const { inPool } = optionsWith('extra_env: {A: a, B: b}', 'extra_env: {B: of the pool, C: c}');
    expect(inPool[name].extra_env).toEqual({ A: 'a', B: 'of the pool', C: 'c' });
  });

  test('extra_binds: binds are merged by destination', () => {
    const { inPool } = optionsWith(
      'extra_binds: [{source: /a, destination: /opt/a}, {source: /b, destination: /opt/b}]',
      'extra_binds: [{source: /c, destination: /opt/b, read_only: true}]',
    );
    expect(inPool[name].extra_binds.map(({ source, destination }) => `${source}:${destination}`)).toEqual([
      '/a:/opt/a',
      '/c:/opt/b',
    ]);
  });

  test('config: mappings merge, lists are replaced', () => {
    const typeMeta = name === 'kubelet' ? kubeletConfig : proxyConfig;
    const { outsidePool, inPool } = optionsWith(
      `config: {${typeMeta}, deep: {a: 1, b: {c: 2}}, list: [1, 2]}`,
      `config: {${typeMeta}, deep: {b: {d: 3}}, list: [3]}`,
    );
    expect(inPool[name].config).toMatchObject({ deep: { a: 1, b: { c: 2, d: 3 } }, list: [3] });
    expect(outsidePool[name].config).toMatchObject({ deep: { a: 1, b: { c: 2 } }, list: [1, 2] });
  });

  test('config: if only the pool or only the cluster has a config, that config is used', () => {
    const config = `config: {${name === 'kubelet' ? kubeletConfig : proxyConfig}, field: 1}`;
    expect(optionsWith('', config).inPool[name].config).toMatchObject({ field: 1 });
    expect(optionsWith(config, '').inPool[name].config).toMatchObject({ field: 1 });
  });
});

describe('boot_taints, cri_endpoint, in_place_update and disable', () => {
  const clusterOptions =
    'kubelet: {boot_taints: [{key: a, effect: NoExecute}], cri_endpoint: /run/a.sock, in_place_update: false}';

  test('the cluster’s kubelet settings apply if the pool does not set them', () => {
    expect(nodeOptions(clusterOptions, ', kubelet: {extra_args: [--v=4]}').inPool.kubelet).toMatchObject({
      boot_taints: [{ key: 'a', value: '', effect: 'NoExecute' }],
      cri_endpoint: '/run/a.sock',
      in_place_update: false,
    });
  });

  test('the pool’s kubelet settings apply if the pool sets them', () => {
    const pool = 'boot_taints: [{key: b, effect: NoSchedule}], cri_endpoint: /run/b.sock, in_place_update: true';
    const { outsidePool, inPool } = nodeOptions(clusterOptions, `, kubelet: {${pool}}`);
    expect(inPool.kubelet).toMatchObject({
      boot_taints: [{ key: 'b', value: '', effect: 'NoSchedule' }],
      cri_endpoint: '/run/b.sock',
      in_place_update: true,
    });
    expect(outsidePool.kubelet).toMatchObject({ cri_endpoint: '/run/a.sock', in_place_update: false });
  });

  test('disabling kube-proxy for the cluster also disables it in a pool', () => {
    expect(nodeOptions('kube-proxy: {disable: true}', '').inPool['kube-proxy'].disable).toBe(true);
  });
});

describe('labels and taints of a pool', () => {
  const pool =
    ', labels: {tier: back, gpu: a100}, taints: [{key: a, value: pool, effect: NoSchedule}, {key: a, effect: NoExecute}]';

  test('are added to the pool’s nodes, and a node’s own labels and taints take precedence', () => {
    const [outsidePool, inPool] = declarationWithPool('', pool).nodes;
    expect(inPool).toMatchObject({
      labels: { tier: 'front', gpu: 'a100' },
      taints: [
        { key: 'a', value: '', effect: 'NoExecute' },
        { key: 'a', value: 'own', effect: 'NoSchedule' },
      ],
    });
    expect(outsidePool).toMatchObject({ labels: {}, taints: [] });
  });
});

const warningsOf = (pools: string) =>
  parseDeclaration(document({ ...testNodes, pools: `pools: [${pools}]` })).warnings.map(
    ({ code, path }) => `${code} ${path}`,
  );

describe('warnings', () => {
  test.each([
    ['a pool without a node', '{name: gpu}, {name: other}', ['idle-pool /pools/1/name']],
    [
      'a pool sets a field that the manager controls',
      `{name: gpu, kubelet: {config: {${kubeletConfig}, tlsCertFile: /a}}}`,
      ['managed-field /pools/0/kubelet/config/tlsCertFile'],
    ],
    [
      'a pool sets the control plane label: one warning, at the label’s path in the pool',
      '{name: gpu, labels: {cke.cybozu.com/master: "true"}}',
      ['managed-field /pools/0/labels/cke.cybozu.com~1master'],
    ],
  ])('%s', (_, pools, expected) => {
    expect(warningsOf(pools)).toEqual(expected);
  });
});
