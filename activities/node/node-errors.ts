import { registryOf } from '../../cluster/declaration/private-registries.ts';
import { CkeError } from '../../cluster/errors.ts';
import type { Complaint, ErrorCode } from '../../cluster/errors.ts';
import { forwardingCure } from '../../cluster/node-needs/docker-lacks.ts';
import type { NodeTarget } from './target.ts';

interface About {
  code: ErrorCode;
  sentence: string;
  got?: string | undefined;
  want?: string;
  fix?: string;
  remedy?: Complaint['remedy'];
}

/** An error about one node: its message begins with the node's name and address. */
export function nodeError(target: NodeTarget, about: About): CkeError {
  const { code, sentence, got, want, fix, remedy = 'retry' } = about;
  return new CkeError({
    code,
    message: `${target.name} (${target.address}): ${sentence}`,
    node: target.name,
    ...(got === undefined ? {} : { got: oneLine(got) }),
    ...(want === undefined ? {} : { want }),
    ...(fix === undefined ? {} : { fix }),
    remedy,
  });
}

/** The server does not answer, or has stopped answering. */
export function unreachable(target: NodeTarget, got: string): CkeError {
  return nodeError(target, {
    code: 'NodeUnreachable',
    sentence: 'the node cannot be reached over SSH',
    got,
    want: `sshd answering at ${target.address} port ${target.port}`,
    fix: `check power, network and firewall; try: ssh -p ${target.port} ${target.user}@${target.address}`,
  });
}

/** sshd closes connections at once: after failed logins from the same address (PerSourcePenalties), or while too many are logging in. */
export function turnedAway(target: NodeTarget, got: string): CkeError {
  return nodeError(target, {
    code: 'NodeUnreachable',
    sentence: 'sshd closes the connection before anybody can log in',
    got,
    want: "no failed logins from the manager's address: sshd shuts it out after some, for up to 10 minutes",
    fix: `see who fails to log in, on ${target.name}: journalctl -t sshd -t sshd-session -n 50`,
  });
}

export function authenticationRefused(target: NodeTarget, got: string): CkeError {
  return nodeError(target, {
    code: 'NodeAuthentication',
    sentence: `sshd refused user ${target.user}`,
    got,
    want: `the public half of the cluster's SSH key in ${target.user}'s authorized_keys`,
    fix: `install the key for ${target.user} on ${target.name} (or give Vault the right one: cke-client init ${target.cluster} --ssh-key FILE), then: cke-client reconcile; or correct the node's user in the declaration`,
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

export function hostKeyChanged(target: NodeTarget, keys: { got: string; want: string }): CkeError {
  const [shown = ''] = keys.got.split(', ');
  const accept =
    target.hostKey === undefined
      ? `and shows this key on its console: cke-client ssh accept-host-key ${target.name} ${shown}`
      : 'declare its new key as ssh.host_key';
  return nodeError(target, {
    code: 'NodeHostKeyChanged',
    sentence: 'the host key is not the one that is known: it is quarantined, nothing was sent to that server',
    ...keys,
    fix: `find out who answers at ${target.address} with ${keys.got}; if ${target.name} was reinstalled, ${accept}`,
    remedy: 'never',
  });
}

export function dockerMissing(target: NodeTarget, got: string): CkeError {
  return nodeError(target, {
    code: 'DockerMissing',
    sentence: 'Docker is not running',
    got,
    want: 'dockerd listening on /var/run/docker.sock',
    fix: `cke-client nodes prepare cluster.yaml ${target.name}; or on it: systemctl enable --now docker`,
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

export function forwardingOff(target: NodeTarget): CkeError {
  return nodeError(target, {
    code: 'DockerForwardingOff',
    sentence: 'sshd refuses to forward to the Docker socket',
    got: 'Docker listens and the socket may be used, but the forwarded channel was refused',
    want: 'AllowStreamLocalForwarding yes (or local) for this user, and DisableForwarding no',
    fix: `on ${target.name}: ${forwardingCure(target.user)}`,
    remedy: 'never',
  });
}

/** Docker answered with an error, or not in time. `got` is mostly Docker's own message. */
export function dockerFailed(target: NodeTarget, doing: string, got: string): CkeError {
  return nodeError(target, {
    code: 'DockerFailed',
    sentence: `Docker could not ${doing}`,
    got,
    fix: `if that does not explain it, on ${target.name}: journalctl -u docker -n 50`,
  });
}

/** @param fix replaces the usual fix, when Docker's message calls for another */
export function imageMissing(
  target: NodeTarget,
  { image, got, fix }: { image: string; got: string; fix?: string },
): CkeError {
  return nodeError(target, {
    code: 'ImageMissing',
    sentence: `image ${image} is not there and could not be pulled`,
    got,
    want: 'the image on the node, or a registry that has it',
    fix: fix ?? `check the name and the mirror in the declaration; try on ${target.name}: docker pull ${image}`,
  });
}

/** The registry answers, but refuses the image with this login, or without one. */
export function registryRefused(target: NodeTarget, { image, got, cure }: RegistryRefusal): CkeError {
  return nodeError(target, {
    code: 'RegistryRefused',
    sentence: `the registry ${registryOf(image)} refuses image ${image}`,
    got,
    want: 'a login that may pull it',
    ...(cure !== undefined && { fix: cure }),
    remedy: 'never',
  });
}

export interface RegistryRefusal {
  image: string;
  /** Docker's message, which includes the registry's. */
  got: string;
  /** Completes "to get it, …". */
  cure?: string | undefined;
}

/** Shortens another program's output to one line of at most 400 characters. */
export function oneLine(text: string): string {
  const line = text.replace(/\s+/g, ' ').trim();
  return line.length > 400 ? `${line.slice(0, 397)}…` : line;
}
