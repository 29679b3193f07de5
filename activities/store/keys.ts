import { CkeError } from '../../cluster/errors.ts';

/** Prefix of all keys in the management etcd. */
export const rootPrefix = 'cke/';

/** The etcd keys of one cluster. The worker watches the keys below `intent/`, which record what people request. */
export function clusterKeys(cluster: string) {
  const prefix = `${rootPrefix}${segment(cluster)}/`;
  return {
    prefix,
    intent: `${prefix}intent/`,
    latestDeclaration: `${prefix}intent/declaration`,
    pause: `${prefix}intent/pause`,
    destruction: `${prefix}intent/destruction`,
    inventoryTemplate: `${prefix}intent/inventory`,
    /** Rewritten whenever a user-defined object is defined, changed or deleted. */
    resourcesChanged: `${prefix}intent/resources`,
    resources: `${prefix}resources/`,
    /** Prefix of the records of user-defined objects that we have applied, or tried to apply. */
    applied: `${prefix}applied/`,
    /** Prefix of the records of who deleted the definition of a user-defined object. */
    deletions: `${prefix}deletions/`,
    declarations: `${prefix}declarations/`,
    declaration: (revision: number) => `${prefix}declarations/${padded(revision)}`,
    epoch: `${prefix}epoch`,
    records: `${prefix}records/`,
    etcdRecord: `${prefix}records/etcd`,
    encryption: `${prefix}records/encryption`,
    backups: `${prefix}backups`,
    inventoryRun: `${prefix}inventory-run`,
    ownedAttributes: (node: string) => `${prefix}records/owned-attributes/${segment(node)}`,
    cniConfiguration: (node: string) => `${prefix}records/cni-configuration/${segment(node)}`,
    enrolledNode: (node: string) => `${prefix}records/nodes/${segment(node)}`,
    /** Requests to reissue certificates. These are not CA rotations. */
    rotations: `${prefix}records/rotations`,
    reloadedCertificates: (component: string, node: string) =>
      `${prefix}records/certificates/${segment(component)}/${segment(node)}`,
    /** Prefix of the records of paused nodes. These are not etcd leases. */
    leases: `${prefix}records/leases/`,
    lease: (node: string) => `${prefix}records/leases/${segment(node)}`,
    reboot: (node: string) => `${prefix}records/reboots/${segment(node)}`,
    rebootPause: `${prefix}records/reboot-pause`,
    repair: (address: string) => `${prefix}records/repairs/${segment(address)}`,
    repairPause: `${prefix}records/repair-pause`,
    drains: `${prefix}records/drains/`,
    drain: (node: string) => `${prefix}records/drains/${segment(node)}`,
    hostKeys: `${prefix}host-keys/`,
    hostKey: (address: string) => `${prefix}host-keys/${segment(address)}`,
    history: `${prefix}history/`,
    /** Prefix of the records of client certificates that were issued to people. */
    issuedAll: `${prefix}issued/`,
    issued: (at: string, serial: string) => `${prefix}issued/${segment(at)}-${segment(serial)}`,
    /** Prefix of the records of SSH key rotations. */
    loginKeys: `${prefix}login-keys/`,
    loginKey: (at: string) => `${prefix}login-keys/${segment(at)}`,
    approvals: `${prefix}approvals/`,
    approvalPolicy: `${prefix}approval-policy`,
    approval: (fingerprint: string) => `${prefix}approvals/${segment(fingerprint)}`,
    historyEntry: (epoch: number) => `${prefix}history/${padded(epoch)}`,
  };
}

/** The cluster to which a key belongs; undefined for `rootPrefix` itself, and for keys outside `rootPrefix`. */
export const clusterOfKey = (key: string): string | undefined =>
  key.startsWith(rootPrefix) ? key.slice(rootPrefix.length).split('/')[0] || undefined : undefined;

/** Pads to ten digits, so that keys sort in numeric order. */
const padded = (number: number): string => String(number).padStart(10, '0');

/** Validates one segment of a key. Slashes are refused, because a name with a slash could address another cluster's keys. */
function segment(name: string): string {
  if (name !== '' && !name.includes('/')) return name;
  throw new CkeError({
    code: 'InvalidRequest',
    message: `"${name}" cannot be used as part of a key in the management etcd`,
    want: 'a name that is not empty and has no slash',
    remedy: 'never',
  });
}
