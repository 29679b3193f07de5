import { packagePort } from '../packages.ts';
import type { System } from '../systems.ts';

interface InstalledOptions {
  readonly system: System;
  readonly gateway: string;
  readonly authorizedKey: string;
}

/**
 * The files of an `as-installed` node, by path; such a node is as Docker's installation pages leave it. sshd and Docker have no settings
 * of ours. The gateway is the node's DNS server, which answers only when a test listens there. The gateway also serves the host's own
 * Debian packages.
 */
export function installedFiles({ system, gateway, authorizedKey }: InstalledOptions): Readonly<Record<string, string>> {
  const site = `http://${gateway}:${packagePort}`;
  return {
    'home/cke/.ssh/authorized_keys': authorizedKey,
    'etc/containerd/config.toml': '# As the package containerd.io ships it.\ndisabled_plugins = ["cri"]\n',
    'etc/systemd/resolved.conf.d/lab.conf': `[Resolve]\nDNS=${gateway}\n`,
    'etc/apt/sources.list': [
      `deb ${site}/debian ${system} main`,
      `deb ${site}/debian ${system}-updates main`,
      `deb ${site}/debian-security ${system}-security main`,
      '',
    ].join('\n'),
    // The mirror's copy of a suite that is not released yet may be past its one week of validity.
    'etc/apt/apt.conf.d/90lab': 'Acquire::Check-Valid-Until "false";\n',
  };
}
