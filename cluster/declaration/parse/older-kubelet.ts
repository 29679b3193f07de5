import { isMapping, rename } from '../mapping.ts';
import type { Mapping, ReportOldSyntax } from '../mapping.ts';

/** Old fields of options.kubelet that have moved into the kubelet's configuration document. */
const moved: [older: string, replacement: string, convert: (value: unknown) => unknown][] = [
  ['domain', 'clusterDomain', (value) => value],
  ['allow_swap', 'failSwapOn', (value) => (typeof value === 'boolean' ? !value : value)],
  ['container_log_max_size', 'containerLogMaxSize', (value) => (typeof value === 'number' ? String(value) : value)],
  ['container_log_max_files', 'containerLogMaxFiles', (value) => value],
];

/** Converts kubelet options from the syntax of CKE 1.14–1.17 to the current syntax. */
export function convertKubelet(options: Mapping, report: ReportOldSyntax): void {
  const { kubelet } = options;
  if (!isMapping(kubelet)) return;
  for (const [oldName, replacement, convert] of moved) {
    if (!(oldName in kubelet)) continue;
    const config = configOf(kubelet);
    if (replacement in config) continue;
    report(['options', 'kubelet', oldName], kubelet[oldName], `options.kubelet.config.${replacement}`);
    config[replacement] = convert(kubelet[oldName]);
    delete kubelet[oldName];
  }
  convertRuntime(kubelet, report);
}

function convertRuntime(kubelet: Mapping, report: ReportOldSyntax): void {
  if (kubelet['container_runtime'] === 'remote') {
    report(
      ['options', 'kubelet', 'container_runtime'],
      'remote',
      'nothing here',
      'remove this field; the kubelet always uses a remote (CRI) runtime',
    );
    delete kubelet['container_runtime'];
  }
  if (!('container_runtime_endpoint' in kubelet) || 'cri_endpoint' in kubelet) return;
  report(['options', 'kubelet', 'container_runtime_endpoint'], kubelet['container_runtime_endpoint'], 'cri_endpoint');
  rename(kubelet, 'container_runtime_endpoint', 'cri_endpoint');
}

function configOf(kubelet: Mapping): Mapping {
  const { config } = kubelet;
  if (isMapping(config)) return config;
  const emptyConfig: Mapping = { apiVersion: 'kubelet.config.k8s.io/v1beta1', kind: 'KubeletConfiguration' };
  kubelet['config'] = emptyConfig;
  return emptyConfig;
}
