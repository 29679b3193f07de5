import { coerce, gte } from 'semver';
import type { NodeFacts } from './facts.ts';
import { advice, commands, cureText, shellWord, type Lack } from './lack.ts';
import { installDocker } from './packages.ts';

const minimumDockerVersion = '20.10.0';

/**
 * The reasons why Docker can't run our containers on a node. User namespaces and SELinux are not checked, because our containers set
 * their own options for both.
 */
export function dockerLacks({ docker, system, programs }: NodeFacts): Lack[] {
  switch (docker.state) {
    case 'silent':
      return programs.includes('dockerd')
        ? [{ what: 'Docker is not running', cure: commands('systemctl enable --now docker') }]
        : [{ what: 'Docker is not installed', cure: installDocker(system) }];
    case 'denied':
      return [
        {
          what: `user ${docker.user} may not use Docker`,
          cure: commands(`usermod --append --groups docker ${shellWord(docker.user)}`),
        },
      ];
    case 'not forwarded':
      return [
        {
          what: 'sshd does not forward to Docker’s socket',
          cure: advice(forwardingCure(docker.user)),
        },
      ];
    case 'answers':
      return engineLacks(docker, system);
  }
}

/** Advice for when sshd does not forward to Docker's socket. With SELinux, sshd forwards to that socket only for users other than root. */
export function forwardingCure(user: string): string {
  const sshdAdvice =
    'set AllowStreamLocalForwarding yes and no DisableForwarding in /etc/ssh/sshd_config, then: systemctl reload ssh (on RHEL: sshd)';
  return user === 'root'
    ? `if getenforce says Enforcing, declare another user than root; else ${sshdAdvice}`
    : sshdAdvice;
}

type RespondingDocker = Extract<NodeFacts['docker'], { state: 'answers' }>;

function engineLacks(docker: RespondingDocker, system: NodeFacts['system']): Lack[] {
  const install = cureText(installDocker(system));
  if (docker.engine === 'Podman')
    return [
      {
        what: 'Podman answers on /var/run/docker.sock, and can’t stand in for Docker',
        cure: advice(`remove the package podman-docker, then: ${install}`),
      },
    ];
  if (docker.securityOptions.includes('rootless'))
    return [
      {
        what: 'Docker runs rootless, and the kubelet needs root',
        cure: advice(
          'as the user who runs it: dockerd-rootless-setuptool.sh uninstall; then as root: systemctl enable --now docker',
        ),
      },
    ];
  if (docker.rootDirectory.startsWith('/var/snap/'))
    return [
      {
        what: 'Docker is a snap, which can’t see /etc/kubernetes',
        cure: advice(`snap remove docker && ${install}`),
      },
    ];
  const version = coerce(docker.version);
  if (version !== null && gte(version, minimumDockerVersion)) return [];
  return [{ what: `Docker is ${docker.version}, want ${minimumDockerVersion} or newer`, cure: advice(install) }];
}
