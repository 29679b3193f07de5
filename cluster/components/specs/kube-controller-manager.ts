import { certificateRequest } from '../../certificates/catalogue.ts';
import type { Declaration } from '../../declaration/declaration.ts';
import { fileRootMount } from '../container.ts';
import { type ComponentDefinition, tlsHealthPort } from '../definition.ts';
import { ports } from '../endpoint.ts';
import { authorityFile, certificatePair, kubeconfigFile, tokenSignerFile } from '../files.ts';

const directory = '/etc/kubernetes/controller-manager';
const kubeconfig = `${directory}/kubeconfig`;
const keyPairBasePath = `${directory}/controller-manager`;

/** The kube-controller-manager of a control plane. One certificate is both its client certificate and its health port's certificate. */
export const kubeControllerManager: ComponentDefinition = {
  runs: 'always',
  healthPort: ({ declaration }) =>
    tlsHealthPort(ports.controllerManager, declaration.options['kube-controller-manager']),
  parts({ declaration, node }) {
    const certificate = certificateRequest({ kind: 'controller-manager', declaration, node });
    return {
      container: {
        binary: 'kube-controller-manager',
        args: [...args(declaration), ...nodeCidrArgs(declaration)],
        mounts: [fileRootMount('/etc/kubernetes')],
      },
      root: '/etc/kubernetes',
      files: [
        authorityFile(`${directory}/ca.crt`, 'kubernetes', declaration),
        kubeconfigFile(kubeconfig, declaration, certificate),
        ...certificatePair(keyPairBasePath, certificate),
        tokenSignerFile(`${directory}/service-account.key`, declaration),
      ],
    };
  },
};

function args({ name, service_subnet }: Declaration): string[] {
  return [
    `--authentication-kubeconfig=${kubeconfig}`,
    `--authorization-kubeconfig=${kubeconfig}`,
    `--cluster-name=${name}`,
    `--kubeconfig=${kubeconfig}`,
    '--profiling=false',
    `--root-ca-file=${directory}/ca.crt`,
    `--service-account-private-key-file=${directory}/service-account.key`,
    `--service-cluster-ip-range=${service_subnet}`,
    `--tls-cert-file=${keyPairBasePath}.crt`,
    `--tls-private-key-file=${keyPairBasePath}.key`,
    '--tls-min-version=VersionTLS12',
    '--use-service-account-credentials=true',
  ];
}

function nodeCidrArgs({ pod_subnet, node_cidr_mask_size }: Declaration): string[] {
  if (pod_subnet === undefined) return [];
  return ['--allocate-node-cidrs=true', `--cluster-cidr=${pod_subnet}`, `--node-cidr-mask-size=${node_cidr_mask_size}`];
}
