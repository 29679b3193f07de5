import { packagePort } from '../servers/packages.ts';
import type { System } from '../systems.ts';

interface InstalledOptions {
  readonly system: System;
  readonly gateway: string;
  readonly authorizedKey: string;
}

/**
 * The files of an `as-installed` node, by path. Such a node resembles a server on which only Docker's installation guide was followed:
 * sshd and Docker keep their default settings. The node's DNS server is the lab's gateway, so DNS works only while a test runs a DNS server
 * on that address. The gateway also proxies the Debian package archives that the host uses.
 */
export function asInstalledNodeFiles({
  system,
  gateway,
  authorizedKey,
}: InstalledOptions): Readonly<Record<string, string>> {
  const proxyUrl = `http://${gateway}:${packagePort}`;
  return {
    'home/cke/.ssh/authorized_keys': authorizedKey,
    'etc/containerd/config.toml': '# As the package containerd.io ships it.\ndisabled_plugins = ["cri"]\n',
    'etc/systemd/resolved.conf.d/lab.conf': `[Resolve]\nDNS=${gateway}\n`,
    'etc/apt/sources.list': [
      `deb ${proxyUrl}/debian ${system} main`,
      `deb ${proxyUrl}/debian ${system}-updates main`,
      `deb ${proxyUrl}/debian-security ${system}-security main`,
      '',
    ].join('\n'),
    // The Release file of an unreleased Debian suite expires after one week, and the mirror's copy may be older than that.
    'etc/apt/apt.conf.d/90lab': 'Acquire::Check-Valid-Until "false";\n',
  };
}
