import { z } from 'zod';
import { cniConfFindings } from '../rules/cni-conf.ts';
import { kubeletConfig, proxyConfig } from './component-config.ts';
import { withRule, patternSchema, withPathRule, strict } from './field.ts';
import type { PathFinding } from './field.ts';
import { pathFinding } from '../rules/mounts.ts';
import { taintSchema } from './node-schema.ts';
import type { Finding } from '../problems/problem.ts';
import { serviceParams } from './service-schema.ts';

const bootTaints = z
  .array(taintSchema)
  .max(100)
  .describe(
    'Taints that a node gets when it registers. They are set again after each boot, before the kubelet starts.',
  );
const criEndpoint = withRule(z.string(), criFinding).describe('Socket of the container runtime for pods.');
const inPlaceUpdate = z
  .boolean()
  .describe('Whether a running kubelet is restarted when its image or configuration is outdated.');
export const cniConfFields = strict({
  name: patternSchema(/^[0-9A-Za-z_.-]{1,128}$/, { want: 'a file name', hint: 'letters, digits, _, . and -' }).describe(
    'File name in /etc/cni/net.d.',
  ),
  content: z.string().describe('JSON of the file; `$POD_CIDR` stands for the node’s pod CIDR.'),
});
const cniConfFile = withPathRule(cniConfFields, cniConfFindings).describe(
  'CNI configuration that each node gets, with `network: none`.',
);

/** `options.kubelet`. */
export const kubeletSchema = strict({
  ...serviceParams('kubelet'),
  boot_taints: bootTaints.default([]),
  cni_conf_file: cniConfFile.exactOptional(),
  config: kubeletConfig.exactOptional().describe('Partial KubeletConfiguration, merged over our defaults.'),
  /** A path or a `unix://` URL, as declared. */
  cri_endpoint: criEndpoint.default('/run/containerd/containerd.sock'),
  /** In the original CKE, the default is false. */
  in_place_update: inPlaceUpdate.default(true),
});

/** `options.kube-proxy`. */
export const kubeProxySchema = strict({
  ...serviceParams('kube-proxy'),
  disable: z
    .boolean()
    .default(false)
    .describe('Whether to run without kube-proxy, for a network plug-in that replaces it.'),
  config: proxyConfig.exactOptional().describe('Partial KubeProxyConfiguration, merged over our defaults.'),
});

/** `pools[].kubelet`: absent fields are taken from `options.kubelet`. */
export const poolKubeletSchema = strict({
  ...serviceParams('kubelet'),
  boot_taints: bootTaints.exactOptional(),
  cni_conf_file: cniConfFile.exactOptional(),
  config: withPathRule(kubeletConfig, domainFindings)
    .exactOptional()
    .describe('Partial KubeletConfiguration, merged over `options.kubelet.config`.'),
  cri_endpoint: criEndpoint.exactOptional(),
  in_place_update: inPlaceUpdate.exactOptional(),
});

/** `pools[].kube-proxy`: absent fields are taken from `options.kube-proxy`. kube-proxy can be disabled only for the whole cluster. */
export const poolKubeProxySchema = strict({
  ...serviceParams('kube-proxy'),
  config: proxyConfig
    .exactOptional()
    .describe('Partial KubeProxyConfiguration, merged over `options.kube-proxy.config`.'),
});

function domainFindings({ clusterDomain }: z.output<typeof kubeletConfig>): PathFinding[] {
  return clusterDomain === undefined ? [] : [{ at: ['clusterDomain'], finding: clusterDomainInPoolFinding }];
}

const clusterDomainInPoolFinding: Finding = {
  code: 'managed-field',
  want: 'no clusterDomain in a pool',
  hint: 'a cluster has one domain, which its certificates and DNS use: set it in options.kubelet.config.clusterDomain',
};

function criFinding(text: string): Finding | undefined {
  const path = text.replace(/^unix:\/\//, '');
  return (
    pathFinding(path) && {
      code: 'invalid-socket',
      want: 'an absolute path, or unix:///path',
      hint: 'for example /run/containerd/containerd.sock',
    }
  );
}
