import { describe, expect, test } from 'vitest';
import { validateChange } from './changes.ts';
import { accepted, document, fleet, nodes, options } from '../testing/minimal.ts';

const cp = (lastOctet: number) => `address: 10.0.0.${lastOctet}, user: cke, control_plane: true`;
const threeControlPlanes = document(nodes(cp(1), cp(2), cp(3)));
const kubeletDomain = (domain: string) =>
  options(
    'kubelet',
    `config: {apiVersion: kubelet.config.k8s.io/v1beta1, kind: KubeletConfiguration, clusterDomain: ${domain}}`,
  );
const version = (text: string) => document({ x: `kubernetes_version: ${text}` });
const etcd = (tag: string) => document({ x: `images: {etcd: 'quay.io/coreos/etcd:${tag}'}` });
const podSubnet = (text: string) => document({ x: `pod_subnet: ${text}` });

// prettier-ignore
const refusals = [
  { change: 'service subnet changed', from: document(), to: document({ service_subnet: 'service_subnet: 10.97.0.0/16' }), code: 'immutable-field', path: '/service_subnet', says: /10\.96\.0\.0\/16 → 10\.97\.0\.0\/16/ },
  { change: 'cluster domain changed', from: document(kubeletDomain('cluster.local')), to: document(kubeletDomain('example.com')), code: 'immutable-field', path: '/options/kubelet/config/clusterDomain', says: /cluster\.local → example\.com/ },
  { change: 'cluster domain changed from the default', from: document(), to: document(kubeletDomain('example.com')), code: 'immutable-field', path: '/options/kubelet/config/clusterDomain', says: /cluster\.local → example\.com/ },
  { change: 'a minor version skipped', from: version('1.33.5'), to: version('1.35.0'), code: 'minor-skipped', path: '/kubernetes_version', says: /1\.33 → 1\.34 → 1\.35/ },
  { change: 'three minor versions skipped', from: version('1.33.5'), to: version('1.37.3'), code: 'minor-skipped', path: '/kubernetes_version', says: /1\.33 → 1\.34 → 1\.35 → 1\.36 → 1\.37$/ },
  { change: 'a minor version downgrade', from: version('1.34.4'), to: version('1.33.9'), code: 'downgrade', path: '/kubernetes_version', says: /downgrade refused/ },
  { change: 'a patch downgrade', from: version('1.34.4'), to: version('1.34.3'), code: 'downgrade', path: '/kubernetes_version', says: /downgrade refused/ },
  { change: 'a patch downgrade of etcd', from: etcd('v3.6.16'), to: etcd('v3.6.15'), code: 'downgrade', path: '/images/etcd', says: /v3\.6\.16 → v3\.6\.15.* images: \{etcd: "quay\.io\/coreos\/etcd:v3\.6\.16"\}$/ },
  { change: 'a minor version downgrade of etcd without etcdctl downgrade enable', from: etcd('v3.7.4'), to: etcd('v3.6.16'), code: 'downgrade', path: '/images/etcd', says: /etcdctl downgrade enable 3\.6/ },
  { change: 'etcd pinned to an older patch than the default', from: version('1.36.8'), to: `${etcd('v3.6.15')}kubernetes_version: 1.36.8\n`, code: 'downgrade', path: '/images/etcd', says: /v3\.6\.16 → v3\.6\.15/ },
  { change: 'removes 2 of 3 control planes', from: threeControlPlanes, to: document(nodes(cp(1))), code: 'control-plane-majority', path: '/nodes', says: /only 1 would stay, but a quorum needs 2/ },
  { change: 'demotes 2 of 3 control planes', from: threeControlPlanes, to: document(nodes(cp(1), 'address: 10.0.0.2, user: cke', 'address: 10.0.0.3, user: cke')), code: 'control-plane-majority', path: '/nodes', says: /10\.0\.0\.2, 10\.0\.0\.3/ },
  { change: 'replaces all 3 control planes at once', from: threeControlPlanes, to: document(nodes(cp(4), cp(5), cp(6))), code: 'control-plane-majority', path: '/nodes', says: /a majority.*rolling/ },
  { change: 'replaces the only control plane', from: document(fleet(1)), to: document(nodes(cp(7))), code: 'control-plane-majority', path: '/nodes', says: /only 0 would stay, but a quorum needs 1/ },
  { change: 'the cluster’s name changed', from: document(), to: document({ name: 'name: other' }), code: 'immutable-field', path: '/name', says: /demo → other/ },
  { change: 'the pod subnet changed', from: podSubnet('10.244.0.0/16'), to: podSubnet('10.245.0.0/16'), code: 'immutable-field', path: '/pod_subnet', says: /10\.244/ },
  { change: 'the pod subnet removed', from: podSubnet('10.244.0.0/16'), to: document(), code: 'immutable-field', path: '/pod_subnet', says: /→ nothing/ },
  { change: 'a hostname moves to another machine', from: document(nodes(cp(1), 'address: 10.0.0.8, hostname: w-1, user: cke')), to: document(nodes(cp(1), 'address: 10.0.0.9, hostname: w-1, user: cke')), code: 'node-identity', path: '/nodes/1/address', says: /moves from 10\.0\.0\.8 to 10\.0\.0\.9/ },
  { change: 'a machine gets another hostname', from: document(nodes(cp(1), 'address: 10.0.0.8, hostname: w-1, user: cke')), to: document(nodes(cp(1), 'address: 10.0.0.8, hostname: w-2, user: cke')), code: 'node-identity', path: '/nodes/1/hostname', says: /w-1 becomes w-2/ },
  { change: 'etcd’s data moved', from: document(), to: document(options('etcd', 'volume_name: other')), code: 'immutable-field', path: '/options/etcd/volume_name', says: /without its data/ },
];

const acceptedChanges = [
  { change: 'nothing changed', from: threeControlPlanes, to: threeControlPlanes },
  {
    change: 'one of three control planes replaced',
    from: threeControlPlanes,
    to: document(nodes(cp(1), cp(2), cp(4))),
  },
  { change: 'from three control planes to five', from: document(fleet(3)), to: document(fleet(5)) },
  { change: 'from five control planes to three', from: document(fleet(5)), to: document(fleet(3)) },
  { change: 'a patch upgrade of etcd', from: etcd('v3.6.15'), to: etcd('v3.6.16') },
  { change: 'an upgrade of etcd by one minor version', from: etcd('v3.6.16'), to: etcd('v3.7.4') },
  { change: 'an upgrade of Kubernetes by one minor version', from: version('1.33.5'), to: version('1.34.4') },
  { change: 'a pod subnet declared for the first time', from: document(), to: podSubnet('10.244.0.0/16') },
  { change: 'a worker node removed', from: document(fleet(1, 2)), to: document(fleet(1, 1)) },
];

describe('which changes to a declaration are allowed', () => {
  test.each(refusals)('$change: refused', ({ from, to, code, path, says }) => {
    const problems = validateChange(accepted(from), accepted(to));
    const found = problems.find((problem) => problem.code === code && problem.path === path);
    expect(found, JSON.stringify(problems)).toBeDefined();
    expect(`${found?.got} ${found?.want} ${found?.hint}`).toMatch(says);
  });

  test.each(acceptedChanges)('$change: accepted', ({ from, to }) => {
    expect(validateChange(accepted(from), accepted(to))).toEqual([]);
  });
});
