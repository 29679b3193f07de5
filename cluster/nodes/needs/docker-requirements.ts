import { coerce, gte } from 'semver';
import type { NodeFacts } from './facts.ts';
import { advice, commands, fixText, shellWord, type UnmetRequirement } from './unmet-requirement.ts';
import { installDocker } from './packages.ts';

const minimumDockerVersion = '20.10.0';

/**
 * The reasons why Docker can't run our containers on a node. User namespaces and SELinux are not checked, because our containers set
 * their own options for both.
 */
export function unmetDockerRequirements({ docker, system, programs }: NodeFacts): UnmetRequirement[] {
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
          cure: advice(socketForwardingAdvice(docker.user)),
        },
      ];
    case 'answers':
      return unmetEngineRequirements(docker, system);
  }
}

/** Advice for when sshd does not forward to Docker's socket. With SELinux, sshd forwards to that socket only for users other than root. */
export function socketForwardingAdvice(user: string): string {
  const sshdAdvice =
    'set AllowStreamLocalForwarding yes and DisableForwarding no in /etc/ssh/sshd_config, then: systemctl reload ssh (on RHEL: sshd)';
  return user === 'root'
    ? `if getenforce says Enforcing, declare an SSH user other than root; else ${sshdAdvice}`
    : sshdAdvice;
}

type RespondingDocker = Extract<NodeFacts['docker'], { state: 'answers' }>;

function unmetEngineRequirements(docker: RespondingDocker, system: NodeFacts['system']): UnmetRequirement[] {
  const install = fixText(installDocker(system));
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
        what: 'Docker runs in rootless mode, but the kubelet needs root',
        cure: advice(
          'run dockerd-rootless-setuptool.sh uninstall as the user who runs Docker, then systemctl enable --now docker as root',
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
