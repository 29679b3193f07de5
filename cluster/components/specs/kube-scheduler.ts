import { certificateRequest } from '../../certificates/catalogue.ts';
import { configText } from '../component-config.ts';
import { fileRootMount } from '../container.ts';
import { type ComponentDefinition, tlsHealthPort } from '../definition.ts';
import { ports } from '../endpoint.ts';
import { certificatePair, kubeconfigFile, textFile } from '../files.ts';

const directory = '/etc/kubernetes/scheduler';
const kubeconfig = `${directory}/kubeconfig`;
const configuration = `${directory}/config.yml`;
const keyPairBasePath = `${directory}/scheduler`;

/**
 * The kube-scheduler of a control plane. One certificate is both its client certificate and the serving certificate of its health port.
 */
export const kubeScheduler: ComponentDefinition = {
  runs: 'always',
  healthPort: ({ declaration }) => tlsHealthPort(ports.scheduler, declaration.options['kube-scheduler']),
  parts({ declaration, node }) {
    const certificate = certificateRequest({ kind: 'scheduler', declaration, node });
    const options = declaration.options['kube-scheduler'];
    const config = configText({
      apiVersion: 'kubescheduler.config.k8s.io/v1',
      kind: 'KubeSchedulerConfiguration',
      defaults: { enableProfiling: false },
      declared: options.config,
      forced: { clientConnection: { kubeconfig }, leaderElection: { leaderElect: true } },
    });
    return {
      container: {
        binary: 'kube-scheduler',
        args: [
          `--authentication-kubeconfig=${kubeconfig}`,
          `--authorization-kubeconfig=${kubeconfig}`,
          `--config=${configuration}`,
          `--tls-cert-file=${keyPairBasePath}.crt`,
          `--tls-private-key-file=${keyPairBasePath}.key`,
          '--tls-min-version=VersionTLS12',
        ],
        mounts: [fileRootMount('/etc/kubernetes')],
      },
      root: '/etc/kubernetes',
      files: [
        kubeconfigFile(kubeconfig, declaration, certificate),
        ...certificatePair(keyPairBasePath, certificate),
        textFile(configuration, config),
      ],
    };
  },
};
