import type { Declaration } from '../../declaration/declaration.ts';
import { booleanFlag } from '../../declaration/extra-args.ts';
import { controlPlanes } from '../../declaration/nodes.ts';
import type { ComponentDefinition } from '../definition.ts';
import { ports, readyPath } from '../endpoint.ts';
import { authorityFile, textFile } from '../files.ts';
import { proxyConfiguration, proxyContainer } from './haproxy.ts';

const caFile = '/etc/rivers/rivers/ca.crt';
const configFile = '/etc/rivers/rivers/haproxy.cfg';

/** rivers proxies 127.0.0.1:16443 on each node to an API server that is ready. */
export const rivers: ComponentDefinition = {
  runs: 'always',
  healthPort: 'none',
  parts({ declaration }) {
    const text = proxyConfiguration({
      name: 'kube-apiserver',
      listen: ports.rivers,
      upstreams: controlPlanes(declaration),
      upstreamPort: ports.apiServer,
      check: {
        path: readyPath,
        status: expectedStatus(declaration),
        interval: '1s',
        authority: caFile,
        host: 'kubernetes',
      },
      params: declaration.options.rivers,
    });
    return {
      container: proxyContainer(configFile),
      root: '/etc/rivers',
      files: [authorityFile(caFile, 'kubernetes', declaration), textFile(configFile, text)],
    };
  },
};

/** If the user disabled anonymous requests, a 401 also passes the check: it shows that the API server answers. */
function expectedStatus({ options }: Declaration): string {
  return booleanFlag(options['kube-api'].extra_args, 'anonymous-auth') === 'false' ? '200|401' : '200';
}
