import { certificateRequest } from '../../certificates/catalogue.ts';
import { controlPlanes } from '../../declaration/nodes.ts';
import type { ComponentDefinition } from '../definition.ts';
import { ports } from '../endpoint.ts';
import { authorityFile, certificatePair, textFile } from '../files.ts';
import { proxyConfiguration, proxyContainer } from './haproxy.ts';

const directory = '/etc/rivers/etcd-rivers';

/**
 * etcd-rivers proxies 127.0.0.1:12379 to an etcd voter that can serve linearizable reads. The health checks use a client certificate that
 * belongs to no etcd user, because the proxy may run on worker nodes. A worker node must never hold a certificate that can read
 * Kubernetes' data in etcd.
 */
export const etcdRivers: ComponentDefinition = {
  runs: ({ options }, node) => node.control_plane || options['etcd-rivers'].on_workers,
  healthPort: 'none',
  parts({ declaration }) {
    const text = proxyConfiguration({
      name: 'etcd',
      listen: ports.etcdRivers,
      upstreams: controlPlanes(declaration),
      upstreamPort: ports.etcdClient,
      check: {
        path: '/readyz',
        status: '200',
        interval: '1s',
        authority: `${directory}/ca.crt`,
        host: 'localhost',
        certificate: `${directory}/client.crt`,
      },
      params: declaration.options['etcd-rivers'],
    });
    return {
      container: proxyContainer(`${directory}/haproxy.cfg`),
      root: '/etc/rivers',
      files: [
        authorityFile(`${directory}/ca.crt`, 'server', declaration),
        ...certificatePair(`${directory}/client`, certificateRequest({ kind: 'etcd-rivers', declaration })),
        textFile(`${directory}/haproxy.cfg`, text),
      ],
    };
  },
};
