import { expect, test } from 'vitest';
import { declaredCniPrograms } from '../components/specs/cni.ts';
import { builtInObjects } from '../resources/built-in/built-in-objects.ts';
import { asAddonObject } from '../resources/user/addon.ts';
import { validateChange } from './rules/changes.ts';
import { parseDeclaration } from './parse/parse.ts';
import { addonsToInstall, calicoManifest } from './pod-network.ts';
import { accepted, document } from './testing/minimal.ts';

const text = (network: string, more = '', subnet = 'pod_subnet: 172.31.0.0/16') =>
  document({ network: `network: ${network}`, subnet, more });
const sha256 = 'a'.repeat(64);
const cniFile = `cni_conf_file: {name: 10-a.conf, content: '{"name": "a", "type": "ptp"}'}`;

test('flannel follows pod_subnet, and brings its CNI programs', () => {
  const declaration = accepted(text('flannel', 'images: {registry_mirror: mirror.example.com}'));
  const objects = builtInObjects({ declaration, upstreams: [] }).filter(({ metadata }) => metadata.name === 'flannel');
  expect(objects.map(({ kind }) => kind)).toEqual(['ServiceAccount', 'ConfigMap', 'DaemonSet']);
  expect(JSON.stringify(objects[1])).toContain('172.31.0.0/16');
  expect(JSON.stringify(objects[2])).toContain('"mirror.example.com/flannel-io/flannel:');
  expect(declaredCniPrograms({ declaration, node: {} })).toEqual(['bridge', 'flannel', 'host-local', 'portmap']);
});

test('a file without the field gets no network', () => {
  const declaration = accepted(document({ subnet: 'pod_subnet: 172.31.0.0/16' }));
  expect(declaration).toMatchObject({ network: 'none', addons: [] });
  expect(JSON.stringify(builtInObjects({ declaration, upstreams: [] }))).not.toContain('flannel');
  expect(declaredCniPrograms({ declaration, node: {} })).toEqual([]);
});

test.each([
  ['its pinned manifest', '', calicoManifest.source],
  ['a local copy', `addons: [{name: calico, source: calico.yaml, sha256: ${calicoManifest.sha256}}]`, 'calico.yaml'],
])('calico gets pod_subnet and the mirror with %s', (_, addons, source) => {
  const [addon, ...others] = addonsToInstall(
    accepted(text('calico', `images: {registry_mirror: mirror.example.com}\n${addons}`)),
  );
  if (addon === undefined) throw new Error('no add-on');
  expect([addon.source, others]).toEqual([source, []]);
  const [image] = Object.keys(addon.images);
  const containers = [
    { name: 'calico-node', image: image ?? '', env: [{ name: 'IP_AUTODETECTION_METHOD', value: 'own' }] },
    { name: 'other', image: 'other:1' },
  ];
  const daemonSet = { apiVersion: 'apps/v1', kind: 'DaemonSet', metadata: { name: 'a' }, spec: { containers } };
  expect(asAddonObject(daemonSet, { ...addon, pin: '' })['spec']).toEqual({
    containers: [
      {
        name: 'calico-node',
        image: expect.stringMatching(/^mirror\.example\.com\/calico\//) as string,
        env: [
          { name: 'IP_AUTODETECTION_METHOD', value: 'own' },
          { name: 'CALICO_IPV4POOL_CIDR', value: '172.31.0.0/16' },
        ],
      },
      { name: 'other', image: 'other:1' },
    ],
  });
});

test.each([
  [text('calico', 'defaults: 2'), 'needs-defaults /network'],
  [text('flannel', '', ''), 'required /pod_subnet'],
  [text('calico', `options: {kubelet: {${cniFile}}}`), 'second-network /options/kubelet/cni_conf_file'],
  [text('flannel', `pools: [{name: a, kubelet: {${cniFile}}}]`), 'second-network /pools/0/kubelet/cni_conf_file'],
  [text('flannel', `addons: [{name: flannel, sha256: ${sha256}}]`), 'second-network /addons/0/name'],
  [text('flannel', `addons: [{name: calico, sha256: ${sha256}}]`), 'second-network /addons/0/name'],
  [text('flannel', '', 'pod_subnet: "fd00::/56"'), 'address-family /network'],
  [text('flannel', 'images: {require_digests: true}'), 'digest-required /images/cni-plugins'],
  [text('flannel', 'images: {require_digests: true}'), 'digest-required /images/flannel'],
])('a network that can’t work is refused (%#)', (source, problem) => {
  const result = parseDeclaration(source);
  expect(result.outcome === 'refused' && result.problems.map(({ code, path }) => `${code} ${path}`)).toContain(problem);
});

test.each(['flannel', 'calico'])('the add-on %s, which ignores pod_subnet, gets a warning', (name) => {
  expect(parseDeclaration(text('none', `addons: [{name: ${name}, sha256: ${sha256}}]`))).toMatchObject({
    outcome: 'accepted',
    warnings: [{ code: 'network-subnet' }],
  });
});

test.each([
  ['none', 'flannel', []],
  ['flannel', 'none', []],
  ['flannel', 'calico', ['second-network']],
  ['calico', 'flannel', ['second-network']],
])('a change from %s to %s', (from, to, codes) => {
  expect(validateChange(accepted(text(from)), accepted(text(to))).map(({ code }) => code)).toEqual(codes);
});

test.each([
  ['', undefined],
  ['images: {registry_mirror: mirror.example.com}', 'mirror.example.com/pause:3.10'],
  ['images: {registry_mirror: mirror.example.com}\ndefaults: 2', undefined],
  ['images: {pause: own.example.com/pause:1}', 'own.example.com/pause:1'],
])('the pause image with "%s"', (images, pause) => {
  expect(accepted(text('none', images)).images.pause).toBe(pause);
});
