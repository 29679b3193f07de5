import { join } from 'node:path';
import { env } from 'node:process';
import type { Document } from 'yaml';
import { exampleDeclaration } from '../../../lab/demo/declaration.ts';
import { writeAtomically } from '../../../lab/state.ts';
import { cluster, lab } from './harness.ts';

/** The reconcile interval. It outlasts a test, so every fix that a test sees was triggered by an event and not by the timer. */
const intervalSeconds = 900;

interface NodeEntry {
  address: string;
  hostname: string;
  user: string;
  control_plane: boolean;
  labels?: Record<string, string>;
}

const controlPlaneNames = ['cp-1', 'cp-2', 'cp-3'];
export const workerNames = ['worker-1', 'worker-2'];
export const declaredNames = [...controlPlaneNames, ...workerNames];
export const spare = 'spare-1';

/** The exact Kubernetes version for the e2e tests. If unset, they use the default version of a new cluster. */
export const e2eKubernetesVersion = env['CKE_E2E_KUBERNETES'];

export function nodeEntry(name: string): NodeEntry {
  const { address } = lab.node(name);
  return { address, hostname: name, user: 'cke', control_plane: name.startsWith('cp-') };
}

/** Writes the example declaration with the lab's nodes and the test's `change` applied. Returns the file's path. */
export function writeDeclaration(
  change: (document: Document) => void = () => undefined,
  names = declaredNames,
): string {
  const document = exampleDeclaration();
  document.set('name', cluster);
  document.set('nodes', document.createNode(names.map(nodeEntry)));
  document.setIn(['reconcile', 'interval_seconds'], intervalSeconds);
  if (e2eKubernetesVersion !== undefined) document.set('kubernetes_version', e2eKubernetesVersion);
  change(document);
  const file = join(lab.paths.directory, `${String(document.get('name'))}.yaml`);
  writeAtomically(file, document.toString());
  return file;
}

/** Replaces Flannel with a CNI configuration of the cluster's own. Pods reach other nodes' pods only after `lab.setPodRoutes`. */
export function withOwnNetwork(document: Document): void {
  const ipam = { type: 'host-local', subnet: '$POD_CIDR', routes: [{ dst: '0.0.0.0/0' }] };
  const content = JSON.stringify({ cniVersion: '0.4.0', name: 'ptp', type: 'ptp', ipMasq: true, ipam });
  document.set('network', 'none');
  document.setIn(['options', 'kubelet', 'cni_conf_file'], document.createNode({ name: '10-ptp.conf', content }));
}

/** Adapts the declaration to release 0.1.0, which has no `network`: it gets no Kubernetes version, and the lab's image of Unbound. */
export function forFirstRelease(document: Document): void {
  withOwnNetwork(document);
  document.delete('network');
  document.delete('kubernetes_version');
  document.setIn(['options', 'kubelet', 'config', 'cgroupDriver'], 'cgroupfs');
  document.setIn(['images', 'unbound'], 'ghcr.io/cybozu/unbound:1.25.2.1');
}
