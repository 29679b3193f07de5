import { flagValue } from '../declaration/extra-args.ts';
import type { NodeDeclaration } from '../declaration/declaration.ts';
import type { ServiceParams } from '../declaration/service-options.ts';
import { fileRoot, type ContainerParts } from './container.ts';
import { endpoint } from './endpoint.ts';

interface ProxyConfiguration {
  /** Name of the proxy in HAProxy's log. */
  name: string;
  /** Port on 127.0.0.1. */
  listen: number;
  upstreams: NodeDeclaration[];
  upstreamPort: number;
  /**
   * Path, expected status (regular expression), CA file, name in the server's certificate, and our client certificate if one is needed.
   */
  check: { path: string; status: string; interval: string; authority: string; host: string; certificate?: string };
  params: ServiceParams;
}

/** A container of HAProxy, which reads all of its settings from this file. */
export const proxyContainer = (configuration: string): ContainerParts => ({
  binary: 'haproxy',
  args: ['-db', '-f', configuration],
  extraArgs: 'into its configuration',
  mounts: [fileRoot('/etc/rivers')],
});

/**
 * A TCP proxy for HAProxy 2.6 and later. Each new connection goes to a random upstream that passes its check; while no upstream passes, it
 * goes to any upstream that accepts the connection. `extra_args` are the flags of CKE's rivers, and keep their meaning.
 *
 * A failed check never ends a connection: a busy upstream can fail checks and still answer requests. A connection ends when the upstream
 * closes it, or when the upstream's kernel stops acknowledging packets (`tcp-ut`): connections to a machine without power are closed after
 * 5 s.
 *
 * Only the checks verify an upstream's certificate; clients do their own verification. In the foreground HAProxy logs to standard error
 * which upstreams go down and come up; a log target would log each event twice.
 */
export function proxyConfiguration(proxy: ProxyConfiguration): string {
  const { name, listen, upstreams, upstreamPort, check } = proxy;
  const settings = settingsOf(proxy);
  // Servers don't inherit `tcp-ut` from `default-server`.
  const at = ({ address }: NodeDeclaration) => `${endpoint(address, upstreamPort)} tcp-ut ${settings.silence}`;
  return [
    'global',
    // By default HAProxy derives maxconn from the limit on open files, and reserves memory for that many connections.
    '  maxconn 4096',
    '  nbthread 2',
    `  hard-stop-after ${settings.shutdown}`,
    // Keys are read as root before `uid` and `gid` take effect.
    '  uid 65534',
    '  gid 65534',
    '  ssl-load-extra-del-ext',
    '',
    'defaults',
    '  mode tcp',
    `  timeout connect ${settings.connect}`,
    '  timeout check 5s',
    // Long timeouts, because a watch can be idle for a long time. TCP keepalive detects dead peers instead.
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
    // HAProxy limits a check's TLS handshake to `inter`, so an upstream is down only after four failed checks in a row.
    `  default-server check check-ssl verify required ca-file ${check.authority} verifyhost ${check.host}${client(check)}` +
      ` inter ${settings.interval} fastinter 250ms fall 4 rise 1`,
    ...upstreams.map((node) => `  server ${node.name} ${at(node)}`),
    // Backup servers, used when no check passes. Their names can't collide with node names, which have no underscore.
    ...upstreams.map((node) => `  server ${node.name}_unchecked ${at(node)} no-check backup`),
    '',
  ].join('\n');
}

function client({ certificate }: ProxyConfiguration['check']): string {
  return certificate === undefined ? '' : ` crt ${certificate}`;
}

function settingsOf({ check, params: { extra_args } }: ProxyConfiguration) {
  const keepAlive = flagValue(extra_args, 'dial-keep-alive') ?? '2s';
  return {
    interval: flagValue(extra_args, 'check-interval') ?? check.interval,
    connect: flagValue(extra_args, 'dial-timeout') ?? '1s',
    keepAlive,
    // Leaves time for three keepalive probes, so that one lost probe does not close the connection.
    silence: `${milliseconds(keepAlive) + 3000}ms`,
    shutdown: flagValue(extra_args, 'shutdown-timeout') ?? '1s',
  };
}

/** Converts a duration from `extra_args` (a whole number followed by `ms`, `s` or `m`) to milliseconds. */
function milliseconds(duration: string): number {
  const unit = duration.endsWith('ms') ? 1 : duration.endsWith('s') ? 1000 : 60_000;
  return Number.parseInt(duration, 10) * unit;
}
