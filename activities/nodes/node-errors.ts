import { registryOf } from '../../cluster/declaration/private-registries.ts';
import { CkeError } from '../../cluster/errors.ts';
import type { Complaint, ErrorCode } from '../../cluster/errors.ts';
import { socketForwardingAdvice } from '../../cluster/nodes/needs/docker-requirements.ts';
import type { NodeTarget } from './target.ts';

interface NodeErrorDetails {
  code: ErrorCode;
  /** The error message, without the node's name and address. */
  sentence: string;
  got?: string | undefined;
  want?: string;
  fix?: string;
  slow?: Complaint['slow'];
  remedy?: Complaint['remedy'];
}

/** An error about one node: its message begins with the node's name and address. */
export function nodeError(target: NodeTarget, details: NodeErrorDetails): CkeError {
  const { code, sentence, got, want, fix, slow, remedy = 'retry' } = details;
  return new CkeError({
    code,
    message: `${target.name} (${target.address}): ${sentence}`,
    node: target.name,
    ...(got === undefined ? {} : { got: oneLine(got) }),
    ...(want === undefined ? {} : { want }),
    ...(fix === undefined ? {} : { fix }),
    ...(slow && { slow }),
    remedy,
  });
}

/** The node's SSH server does not answer, or has stopped answering. */
export function unreachable(target: NodeTarget, got: string): CkeError {
  return nodeError(target, {
    code: 'NodeUnreachable',
    sentence: `the node cannot be reached over SSH: ${oneLine(got)}`,
    got,
    want: `sshd answering at ${target.address} port ${target.port}`,
    fix: `check power, network and firewall; try: ssh -p ${target.port} ${target.user}@${target.address}`,
  });
}

const loadAdvice = ({ port, user, address }: NodeTarget): string =>
  `check the node's load, memory and disk: ssh -p ${port} ${user}@${address} vmstat 1 5`;

/** The machine accepts TCP connections, so it is on and its network works, but sshd does not answer in time. */
export function sshTimedOut(
  target: NodeTarget,
  phase: 'SSH handshake' | 'SSH request',
  milliseconds: number,
): CkeError {
  const seconds = Math.round(milliseconds / 1000);
  return nodeError(target, {
    code: 'NodeUnreachable',
    sentence: `the node accepts connections, but ${phase === 'SSH request' ? 'an' : 'the'} ${phase} timed out after ${seconds} s`,
    fix: `${loadAdvice(target)}; if that hangs too, look at its console`,
    slow: { in: phase, seconds },
  });
}

/** sshd answers, but Docker does not answer in time. */
export function dockerTimedOut(target: NodeTarget, action: string, milliseconds: number): CkeError {
  const seconds = milliseconds / 1000;
  return nodeError(target, {
    code: 'DockerFailed',
    sentence: `SSH works, but the request to Docker to ${action} timed out after ${seconds} s`,
    got: `no answer within ${seconds} s`,
    fix: `${loadAdvice(target)}; if the node is idle, run there: journalctl -u docker -n 50`,
    slow: { in: 'Docker call', seconds },
  });
}

/**
 * The error for a connection that sshd closed at once. sshd does this after failed logins from the same address (PerSourcePenalties), or
 * while too many logins are in progress.
 */
export function closedBeforeBannerError(target: NodeTarget, got: string): CkeError {
  return nodeError(target, {
    code: 'NodeUnreachable',
    sentence: 'sshd closes the connection before anybody can log in',
    got,
    want: "no failed logins from the manager's address: after several failures sshd blocks the address for up to 10 minutes",
    fix: `to find the failed logins, run on ${target.name}: journalctl -t sshd -t sshd-session -n 50`,
  });
}

export function authenticationRefused(target: NodeTarget, got: string): CkeError {
  return nodeError(target, {
    code: 'NodeAuthentication',
    sentence: `sshd refused user ${target.user}`,
    got,
    want: `the public half of the cluster's SSH key in ${target.user}'s authorized_keys`,
    fix: `install the key for ${target.user} on ${target.name} (or store the right key in Vault: cke-client init ${target.cluster} --ssh-key FILE), then: cke-client reconcile; or correct the node's user in the declaration`,
    remedy: 'never',
  });
}

export function unusableKey(target: NodeTarget): CkeError {
  return nodeError(target, {
    code: 'NodeAuthentication',
    sentence: 'the SSH private key in Vault cannot be used',
    want: 'an unencrypted private key, PEM or OpenSSH',
    fix: `cke-client init ${target.cluster} --ssh-key FILE, then: cke-client reconcile`,
    remedy: 'never',
  });
}

export function hostKeyChanged(target: NodeTarget, keys: { presented: string[]; want: string }): CkeError {
  const got = keys.presented.join(', ') || 'no host key of the known type';
  const [presentedKey = 'FINGERPRINT'] = keys.presented;
  const acceptKeyAdvice =
    target.hostKey === undefined
      ? `check that its console shows the same key, then: cke-client ssh accept-host-key ${target.name} ${presentedKey}`
      : 'declare its new key as ssh.host_key';
  return nodeError(target, {
    code: 'NodeHostKeyChanged',
    sentence: 'the host key differs from the known key: the node is quarantined, and nothing was sent to the server',
    got,
    want: keys.want,
    fix: `find out which machine answers at ${target.address} with ${got}; if ${target.name} was reinstalled, ${acceptKeyAdvice}`,
    remedy: 'never',
  });
}

export function dockerMissing(target: NodeTarget, got: string): CkeError {
  return nodeError(target, {
    code: 'DockerMissing',
    sentence: 'Docker is not running',
    got,
    want: 'dockerd listening on /var/run/docker.sock',
    fix: `cke-client nodes prepare cluster.yaml ${target.name}; or on the node: systemctl enable --now docker`,
  });
}

export function dockerDenied(target: NodeTarget, got: string): CkeError {
  return nodeError(target, {
    code: 'DockerDenied',
    sentence: `user ${target.user} may not use Docker`,
    got,
    want: `user ${target.user} in group docker`,
    fix: `usermod -aG docker ${target.user} on ${target.name}, then: cke-client reconcile`,
    remedy: 'never',
  });
}

export function dockerForwardingOff(target: NodeTarget): CkeError {
  return nodeError(target, {
    code: 'DockerForwardingOff',
    sentence: 'sshd refuses to forward to the Docker socket',
    got: 'Docker is listening and the user may access its socket, but the forwarded channel was refused',
    want: 'AllowStreamLocalForwarding yes (or local) for this user, and DisableForwarding no',
    fix: `on ${target.name}: ${socketForwardingAdvice(target.user)}`,
    remedy: 'never',
  });
}

/** Docker answered with an error. `got` is usually Docker's own message. */
export function dockerFailed(target: NodeTarget, action: string, got: string): CkeError {
  return nodeError(target, {
    code: 'DockerFailed',
    sentence: `Docker could not ${action}`,
    got,
    fix: `for more details, run on ${target.name}: journalctl -u docker -n 50`,
  });
}

/** Docker answered, but not in the expected form. `because` names the field. */
export function dockerUnreadable(target: NodeTarget, action: string, because: string): CkeError {
  return nodeError(target, {
    code: 'DockerFailed',
    sentence: `Docker's answer to the request to ${action} can't be read: ${because}`,
    fix: `report this line, with the output of this command on ${target.name}: docker version`,
  });
}

/** The image could not be pulled. Pass `fix` to replace the default advice when Docker's message points to a different cause. */
export function imageMissing(
  target: NodeTarget,
  { image, got, fix }: { image: string; got: string; fix?: string },
): CkeError {
  return nodeError(target, {
    code: 'ImageMissing',
    sentence: `image ${image} is not on the node and could not be pulled`,
    got,
    want: 'the image on the node, or a registry that has it',
    fix: fix ?? `check the name and the mirror in the declaration; try on ${target.name}: docker pull ${image}`,
  });
}

/** The registry is reachable, but denies the pull: the credentials are missing or insufficient. */
export function registryRefused(target: NodeTarget, { image, got, cure }: RegistryRefusal): CkeError {
  return nodeError(target, {
    code: 'RegistryRefused',
    sentence: `the registry ${registryOf(image)} refuses image ${image}`,
    got,
    want: 'a registry login that may pull the image',
    ...(cure !== undefined && { fix: cure }),
    remedy: 'never',
  });
}

export interface RegistryRefusal {
  image: string;
  /** Docker's error message, which includes the registry's error message. */
  got: string;
  /** What the operator has to do to get access to the image. */
  cure?: string | undefined;
}

/** Shortens another program's output to one line of at most 400 characters. */
export function oneLine(text: string): string {
  const line = text.replace(/\s+/g, ' ').trim();
  return line.length > 400 ? `${line.slice(0, 397)}…` : line;
}
