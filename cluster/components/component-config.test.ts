import { describe, expect, test } from 'vitest';
import { parse } from 'yaml';
import type { Json } from '../declaration/service-options.ts';
import { accepted, document, options } from '../declaration/testing/minimal.ts';
import { componentSpec } from './component-spec.ts';
import type { ComponentSpec } from './spec.ts';

type Config = Record<string, Json>;

/** The configuration file that a component gets when its declared `config: {…}` contains `fields`. */
function configOf(component: 'kube-scheduler' | 'kube-proxy', fields: string): Config {
  const [group, kind] =
    component === 'kube-scheduler'
      ? ['kubescheduler.config.k8s.io/v1', 'KubeSchedulerConfiguration']
      : ['kubeproxy.config.k8s.io/v1alpha1', 'KubeProxyConfiguration'];
  const declaration = accepted(document(options(component, `config: {apiVersion: ${group}, kind: ${kind}${fields}}`)));
  const [node] = declaration.nodes;
  if (node === undefined) throw new Error('no node');
  return parseConfigFile(componentSpec({ declaration, node, component }));
}

function parseConfigFile({ files }: ComponentSpec): Config {
  const file = files.find(({ path }) => path.endsWith('config.yml'));
  const parsed: Config = parse(file?.content === 'text' ? file.text : '');
  return parsed;
}

describe('the configuration of kube-scheduler', () => {
  const kubeconfig = '/etc/kubernetes/scheduler/kubeconfig';

  test('declared profiles and extenders are passed through unchanged', () => {
    const profiles = [
      { schedulerName: 'default-scheduler' },
      {
        schedulerName: 'packing',
        plugins: { score: { disabled: [{ name: 'ImageLocality' }] } },
        pluginConfig: [{ name: 'NodeResourcesFit', args: { scoringStrategy: { type: 'MostAllocated' } } }],
      },
    ];
    const extenders = [
      {
        urlPrefix: 'http://10.0.0.9:8888',
        filterVerb: 'filter',
        prioritizeVerb: 'prioritize',
        weight: 5,
        nodeCacheCapable: true,
        ignorable: true,
        managedResources: [{ name: 'example.com/disk', ignoredByScheduler: true }],
      },
    ];
    const fields = JSON.stringify({ profiles, extenders }).slice(1, -1);
    expect(configOf('kube-scheduler', `, ${fields}`)).toMatchObject({ profiles, extenders });
  });

  test('the user can’t change the kubeconfig or disable leader election', () => {
    const fields =
      ', clientConnection: {kubeconfig: /tmp/mine, qps: 99}, leaderElection: {leaderElect: false, leaseDuration: 30s}';
    expect(configOf('kube-scheduler', fields)).toMatchObject({
      clientConnection: { kubeconfig, qps: 99 },
      leaderElection: { leaderElect: true, leaseDuration: '30s' },
    });
  });

  test('profiling is off unless the declaration enables it', () => {
    expect(configOf('kube-scheduler', '')['enableProfiling']).toBe(false);
    expect(configOf('kube-scheduler', ', enableProfiling: true')['enableProfiling']).toBe(true);
  });
});

describe('the configuration of kube-proxy', () => {
  test.each(['iptables', 'ipvs', 'nftables', ''])('the mode "%s" is passed through', (mode) => {
    expect(configOf('kube-proxy', `, mode: "${mode}"`)).toMatchObject({
      mode,
      hostnameOverride: 'cp-1',
      clientConnection: { kubeconfig: '/etc/kubernetes/proxy/kubeconfig' },
    });
  });

  test('no mode is set unless one is declared, so Kubernetes’ default applies', () => {
    expect(configOf('kube-proxy', '')).not.toHaveProperty('mode');
  });

  test('declaring one field of an object keeps our defaults for its other fields', () => {
    const { conntrack, hostnameOverride } = configOf('kube-proxy', ', conntrack: {maxPerCore: 0}');
    expect(conntrack).toEqual({ maxPerCore: 0, tcpEstablishedTimeout: '24h', tcpCloseWaitTimeout: '1h' });
    expect(hostnameOverride).toBe('cp-1');
  });
});
