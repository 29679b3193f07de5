import { describe, expect, test } from 'vitest';
import { accepted, document, nodes } from '../declaration/testing/minimal.ts';
import type { Component } from './component.ts';
import { componentSpec } from './component-spec.ts';

const declared = nodes(
  'address: 10.0.0.11, hostname: cp-1, user: cke, control_plane: true',
  'address: 10.0.0.21, hostname: plain, user: cke',
  'address: 10.0.0.22, hostname: member, user: cke, pool: gpu',
);
const kubelet = 'apiVersion: kubelet.config.k8s.io/v1beta1, kind: KubeletConfiguration';
const proxy = 'apiVersion: kubeproxy.config.k8s.io/v1alpha1, kind: KubeProxyConfiguration';

/** Returns a component's spec as JSON, both for a node in the pool and for a node outside it. */
function specs(component: Component, settings: string): { outsidePool: string; inPool: string } {
  const key = component === 'kubelet' ? 'kubelet' : 'kube-proxy';
  const pools = `pools: [{name: gpu, ${key}: {${settings}}}]`;
  const declaration = accepted(document({ ...declared, pools, defaults: 'defaults: 2' }));
  const specOn = (name: string) => {
    const node = declaration.nodes.find((one) => one.name === name);
    if (node === undefined) throw new Error(`no ${name}`);
    return JSON.stringify(componentSpec({ declaration, node, component }));
  };
  return { outsidePool: specOn('plain'), inPool: specOn('member') };
}

describe('a pool’s setting reaches the containers or files of that pool’s nodes only', () => {
  test.each<[Component, string, RegExp]>([
    ['kubelet', 'extra_args: [--v=7]', /"--v=7"/],
    ['kubelet', 'extra_env: {GODEBUG: x}', /"GODEBUG":"x"/],
    ['kubelet', 'extra_binds: [{source: /gpu, destination: /opt/gpu}]', /"source":"\/gpu"/],
    ['kubelet', 'boot_taints: [{key: booting, effect: NoExecute}]', /registerWithTaints:.*booting/],
    ['kubelet', `config: {${kubelet}, maxPods: 42}`, /maxPods: 42/],
    ['kubelet', 'cri_endpoint: /run/crio/crio.sock', /unix:\/\/\/run\/crio\/crio.sock/],
    ['kubelet', 'cri_endpoint: /run/crio/crio.sock', /"source":"\/var\/lib\/containers"/],
    ['kube-proxy', 'extra_args: [--v=7]', /"--v=7"/],
    ['kube-proxy', 'extra_env: {GODEBUG: x}', /"GODEBUG":"x"/],
    ['kube-proxy', 'extra_binds: [{source: /gpu, destination: /opt/gpu}]', /"source":"\/gpu"/],
    ['kube-proxy', `config: {${proxy}, mode: nftables}`, /mode: nftables/],
  ])('%s: %s', (component, settings, pattern) => {
    const { outsidePool, inPool } = specs(component, settings);
    expect(inPool).toMatch(pattern);
    expect(outsidePool).not.toMatch(pattern);
  });

  test('a pool can override a default (readOnlyPort), but not a value that this program enforces (tlsCertFile)', () => {
    const { inPool } = specs('kubelet', `config: {${kubelet}, tlsCertFile: /mine, readOnlyPort: 10255}`);
    expect(inPool).toMatch(/tlsCertFile: \/etc\/kubernetes\/pki\/kubelet.crt/);
    expect(inPool).toMatch(/readOnlyPort: 10255/);
  });
});
