import { flagValue } from '../../declaration/extra-args.ts';
import type { NodeDeclaration } from '../../declaration/declaration.ts';
import type { ServiceParams } from '../../declaration/service-options.ts';
import { fileRootMount, type ContainerParts } from '../container.ts';
import { endpoint } from '../endpoint.ts';

interface ProxyOptions {
  /** Name of the proxy in HAProxy's log. */
  name: string;
  /** The port on 127.0.0.1 on which the proxy listens. */
  listen: number;
  upstreams: NodeDeclaration[];
  upstreamPort: number;
  /**
   * The health check. `status` is a regular expression for the expected HTTP status, `authority` is the CA file, and `host` is the name
   * expected in the server's certificate. `certificate` is our client certificate, if the server requires one.
   */
  check: { path: string; status: string; interval: string; authority: string; host: string; certificate?: string };
  params: ServiceParams;
}

/** Returns an HAProxy container that reads all its settings from the given file. */
export const proxyContainer = (configPath: string): ContainerParts => ({
  binary: 'haproxy',
  args: ['-db', '-f', configPath],
  extraArgs: 'into its configuration',
  mounts: [fileRootMount('/etc/rivers')],
});

/**
 * Returns the configuration of a TCP proxy for HAProxy 2.6 and later. Each new connection goes to a random upstream that passes its health
 * check. If no upstream passes, the connection goes to any upstream that accepts it. `extra_args` takes the flags of the original CKE's
 * rivers proxy, with the same meaning.
 *
 * A failed check never closes a connection, because a busy upstream can fail checks and still answer requests. A connection ends when the
 * upstream closes it, or when the upstream's kernel stops acknowledging packets (`tcp-ut`). By default, connections to a machine that has
 * lost power are closed after 5 s.
 *
 * HAProxy verifies an upstream's certificate only in health checks; clients do their own verification.
 *
 * No log target is configured, because each event would be logged twice. In the foreground, HAProxy already reports on standard error when
 * an upstream goes down or comes up.
 */
export function proxyConfiguration(proxy: ProxyOptions): string {
  const { name, listen, upstreams, upstreamPort, check } = proxy;
  const settings = settingsOf(proxy);
  // Servers don't inherit `tcp-ut` from `default-server`.
  const serverAddress = ({ address }: NodeDeclaration) =>
    `${endpoint(address, upstreamPort)} tcp-ut ${settings.tcpUserTimeout}`;
  return [
    'global',
    // By default HAProxy derives maxconn from the limit on open files, and reserves memory for that many connections.
    '  maxconn 4096',
    '  nbthread 2',
    `  hard-stop-after ${settings.shutdown}`,
    // HAProxy reads its private keys as root, before `uid` and `gid` take effect.
    '  uid 65534',
    '  gid 65534',
    '  ssl-load-extra-del-ext',
    '',
    'defaults',
    '  mode tcp',
    `  timeout connect ${settings.connect}`,
    '  timeout check 5s',
    // Long timeouts, because a Kubernetes or etcd watch can be idle for a long time. TCP keepalive detects dead peers instead.
    '  timeout client 24h',
    '  timeout server 24h',
    '  timeout tunnel 24h',
    '  timeout client-fin 30s',
    '  timeout server-fin 30s',
    '  option clitcpka',
    '  option srvtcpka',
    `  srvtcpka-idle ${settings.keepAlive}`,
    '  srvtcpka-intvl 1s',
    '  option redispatch 1',
    '  retries 5',
    '',
    `listen ${name}`,
    `  bind 127.0.0.1:${listen}`,
    '  balance random',
    '  option allbackups',
    '  option httpchk',
    `  http-check send meth GET uri ${check.path} ver HTTP/1.1 hdr Host localhost`,
    `  http-check expect rstatus ^(${check.status})$`,
    // A check fails if its TLS handshake takes longer than `inter`. To tolerate slow handshakes, an upstream is marked down only
    // after four failed checks in a row.
    `  default-server check check-ssl verify required ca-file ${check.authority} verifyhost ${check.host}${clientCertificateOption(check)}` +
      ` inter ${settings.interval} fastinter 250ms fall 4 rise 1`,
    ...upstreams.map((node) => `  server ${node.name} ${serverAddress(node)}`),
    // Backup servers, used when no check passes. Their names can't collide with node names, which have no underscore.
    ...upstreams.map((node) => `  server ${node.name}_unchecked ${serverAddress(node)} no-check backup`),
    '',
  ].join('\n');
}

function clientCertificateOption({ certificate }: ProxyOptions['check']): string {
  return certificate === undefined ? '' : ` crt ${certificate}`;
}

function settingsOf({ check, params: { extra_args } }: ProxyOptions) {
  const keepAlive = flagValue(extra_args, 'dial-keep-alive') ?? '2s';
  return {
    interval: flagValue(extra_args, 'check-interval') ?? check.interval,
    connect: flagValue(extra_args, 'dial-timeout') ?? '1s',
    keepAlive,
    // Allows three keepalive probes, so that one lost probe does not close the connection.
    tcpUserTimeout: `${milliseconds(keepAlive) + 3000}ms`,
    shutdown: flagValue(extra_args, 'shutdown-timeout') ?? '1s',
  };
}

/** Converts a duration from `extra_args` (a whole number followed by `ms`, `s` or `m`) to milliseconds. */
function milliseconds(duration: string): number {
  const unit = duration.endsWith('ms') ? 1 : duration.endsWith('s') ? 1000 : 60_000;
  return Number.parseInt(duration, 10) * unit;
}
