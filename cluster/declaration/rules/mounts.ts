import type { Finding } from '../problems/problem.ts';
import type { ServiceName } from './service-flags.ts';

/**
 * Host paths that would give a container control of the machine. Mounting such a path, a parent of it, or anything inside it is refused
 * (rule D-12 in docs/reference/rules.md).
 */
const forbiddenHostPaths = [
  '/run/docker.sock',
  '/var/run/docker.sock',
  '/etc/shadow',
  '/etc/gshadow',
  '/etc/sudoers',
  '/etc/ssh',
  '/root/.ssh',
  '/proc',
];

/** For each component, the container paths at which the manager mounts files and directories. */
const managedDestinations: Record<ServiceName, string[]> = {
  etcd: ['/var/lib/etcd', '/etc/etcd'],
  rivers: ['/etc/rivers'],
  'etcd-rivers': ['/etc/rivers', '/etc/etcd'],
  'kube-api': ['/etc/kubernetes', '/etc/machine-id', '/run/kubernetes', '/run/cke-kms'],
  'vault-kms': ['/etc/kubernetes', '/run/cke-kms', '/tmp'],
  'kube-controller-manager': ['/etc/kubernetes', '/etc/machine-id'],
  'kube-scheduler': ['/etc/kubernetes', '/etc/machine-id'],
  'kube-proxy': ['/etc/kubernetes', '/etc/machine-id', '/lib/modules', '/run'],
  kubelet: [
    '/etc/kubernetes',
    '/etc/machine-id',
    '/etc/os-release',
    '/opt/cni/bin',
    '/etc/cni/net.d',
    '/var/lib/kubelet',
    '/var/log/pods',
    '/var/log/containers',
    '/run',
    '/sys',
    '/dev',
    '/var/lib/cni',
  ],
};

/** Validates the form of a mount's host path or container path. */
export function pathFinding(text: string): Finding | undefined {
  if (!text.startsWith('/'))
    return { code: 'path-not-absolute', want: 'an absolute path', hint: 'begin the path with a slash' };
  if (/[:,]/.test(text))
    return { code: 'path-delimiter', want: 'a path without : and ,', hint: 'Docker reads : and , as delimiters' };
  if (/\p{Cc}/u.test(text))
    return { code: 'control-character', want: 'printable text', hint: 'remove the control character' };
  if (text.split('/').some((part) => part === '..' || part === '.'))
    return { code: 'path-not-clean', want: 'a path without . and ..', hint: 'write the resolved path' };
  if (text.length > 1 && /\/$|\/\//.test(text))
    return {
      code: 'path-not-clean',
      want: text.replaceAll(/\/+/g, '/').replace(/\/$/, ''),
      hint: 'remove repeated slashes and the trailing slash',
    };
  return undefined;
}

/** Validates the host path of a mount. Refuses a path that would give the container control of the machine. */
export function mountSourceFinding(text: string): Finding | undefined {
  const syntaxFinding = pathFinding(text);
  if (syntaxFinding !== undefined) return syntaxFinding;
  const exposedPath = forbiddenHostPaths.find((path) => contains(text, path) || contains(path, text));
  if (exposedPath === undefined) return undefined;
  return {
    code: 'forbidden-mount',
    want: 'a directory that only this component uses',
    hint: `forbidden mount: this path exposes ${exposedPath}`,
  };
}

/** Validates the container path of a mount. Refuses a path that would hide one of the manager's mounts. */
export function mountDestinationFinding(component: ServiceName, text: string): Finding | undefined {
  const syntaxFinding = pathFinding(text);
  if (syntaxFinding !== undefined) return syntaxFinding;
  const hiddenPath = managedDestinations[component].find(
    (path) => contains(text, path) || (contains(path, text) && holdsKeysOrData(path)),
  );
  if (hiddenPath === undefined) return undefined;
  return {
    code: 'forbidden-mount',
    want: 'another path in the container',
    hint: `${hiddenPath} is managed: a mount there would hide it`,
  };
}

/** Whether one of the manager's mounts holds keys or data. Nothing may be mounted inside such a directory. */
function holdsKeysOrData(path: string): boolean {
  return path.startsWith('/etc/') || path === '/var/lib/etcd';
}

function contains(outer: string, inner: string): boolean {
  return outer === '/' || inner === outer || inner.startsWith(`${outer}/`);
}
