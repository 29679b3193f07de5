import type { IPermission } from 'etcd3';
import { CkeError } from '../../cluster/errors.ts';
import type { EtcdGateway } from '../etcd/gateway.ts';
import { ensureRole, ensureUser, type Grant } from '../etcd/grants.ts';
import { type PersonRole, personRoles } from '../access/vault/person-roles.ts';
import type { StoreConnection } from './connection.ts';
import { clusterKeys, clusterOfKey, rootPrefix } from './keys.ts';
import { newEtcdUserName, personOf } from './people.ts';

/** Manages people's permissions in the management etcd. etcd identifies a user by the common name of the client certificate. */
export interface Access {
  /**
   * Creates the etcd users that this program itself needs. `managerUser` gets all permissions, and the Temporal worker's user gets access
   * to the keys of all clusters. Also updates people's roles to the permissions that this release defines. Idempotent.
   */
  setUp(managerUser: string): Promise<void>;
  /**
   * Returns the state of etcd's authentication. While it is `off`, every certificate signed by the manager's CA has all permissions.
   * `no roles` means that `setUp` was never called for this etcd, so whoever runs the etcd is responsible for its authentication.
   */
  state(): Promise<EtcdAuthState>;
  /** Enables etcd's authentication. */
  enableAuth(): Promise<void>;
  /**
   * Grants a role to a person, and revokes the person's other roles. `clusters` lists the clusters that operators and administrators may
   * change. Returns the common name to use in the person's certificates. Changes nothing if `setUp` was never called for this etcd.
   * @throws CkeError InvalidRequest if `person` is the name of one of the manager's own certificates
   */
  grantRole(person: string, role: PersonRole, clusters: readonly string[]): Promise<string>;
  /**
   * Returns the role of the person whose certificate has this common name, or undefined if the login does not exist or was revoked. The
   * manager itself counts as an administrator.
   */
  roleOf(user: string): Promise<PersonRole | undefined>;
  /** Returns the etcd permissions of the user with this common name. The list is empty if the login does not exist or was revoked. */
  rightsOf(user: string): Promise<IPermission[]>;
  /**
   * Deletes a person's etcd users, which permanently locks out all of the person's certificates, and returns `ended`. Returns `unknown`
   * if there is no such person. Returns `open` if etcd's authentication is off: the certificates then still work.
   */
  revoke(person: string): Promise<'ended' | 'unknown' | 'open'>;
}

export type EtcdAuthState = 'on' | 'off' | 'no roles';

const etcdRole = (role: PersonRole | 'worker'): string => `cke-${role}`;

/** The common name that deploy/prepare.sh gives to the worker's certificate. */
const workerUser = 'worker';

/**
 * The common name of the manager's own certificate in earlier releases. `setUp` deletes this etcd user, because a copy of that certificate
 * would otherwise keep root access for up to two years.
 */
const legacyManagerUser = 'client';

/**
 * The Temporal worker may write the keys of all clusters, since one worker manages them all. It can't create users, add permissions to
 * roles, switch authentication off or change etcd's members.
 */
const workerGrants: Grant[] = [{ may: 'Readwrite', prefix: rootPrefix }];

/** Whether a user with these roles is the manager itself or its worker, and not a person. */
const isManagerUser = (roles: readonly string[]): boolean =>
  roles.includes('root') || roles.includes(etcdRole('worker'));

/**
 * The management etcd holds no secrets, so every role may read all keys; `status`, `plan` and `history` rely on that. Only the worker may
 * write the records that approvals depend on, such as declarations and approval answers. These records name their author, and the worker
 * takes that name from the author's certificate. A person who could write the records directly could forge the name.
 */
function grantsOf(role: PersonRole, clusters: readonly string[]): Grant[] {
  switch (role) {
    case 'viewer':
    case 'approver':
      return [{ may: 'Read', prefix: rootPrefix }];
    case 'operator':
      return [{ may: 'Read', prefix: rootPrefix }, ...clusters.flatMap(operatorGrants)];
    case 'administrator':
      return [...grantsOf('operator', clusters), ...clusters.map(sshKeyRotationsGrant)];
  }
}

function operatorGrants(cluster: string): Grant[] {
  const { pause, rebootPause, repairPause, leases, drains, ...keys } = clusterKeys(cluster);
  const resourceKeys = [keys.resources, keys.resourcesChanged];
  const prefixes = [pause, rebootPause, repairPause, leases, drains, ...resourceKeys, keys.hostKeys, keys.issuedAll];
  return prefixes.map((prefix) => ({ may: 'Readwrite', prefix }));
}

/** Write access to the records of SSH key rotations. Only administrators can rotate the key. */
const sshKeyRotationsGrant = (cluster: string): Grant => ({ may: 'Readwrite', prefix: clusterKeys(cluster).loginKeys });

export function storeAccess(connection: StoreConnection): Access {
  const auth: EtcdGateway['auth'] = (call) => connection.write((client) => call(client.auth));
  /** Sends a read-only call to etcd's auth API. Unlike `auth`, tries the next etcd member if a member does not answer. */
  const readAuth: EtcdGateway['auth'] = (call) => connection.read((client) => call(client.auth));
  const users = async () => (await readAuth((client) => client.userList())).users;
  const usersOf = async (person: string) => (await users()).filter((user) => personOf(user) === person);
  const rolesOf = async (user: string) =>
    (await users()).includes(user) ? (await readAuth((client) => client.userGet({ name: user }))).roles : [];

  /** The clusters that a role may change: those that existed when the role was last granted. */
  const clustersOf = async (role: PersonRole) => {
    const { perm } = await auth((client) => client.roleGet({ role: etcdRole(role) }));
    return [...new Set(perm.flatMap(({ key }) => clusterOfKey(key.toString()) ?? []))];
  };

  const state = async () => {
    if (!(await hasOurRoles(auth))) return 'no roles';
    return (await auth((client) => client.authStatus())).enabled ? 'on' : 'off';
  };

  return {
    state,
    enableAuth: async () => void (await auth((client) => client.authEnable())),
    async setUp(managerUser) {
      await ensureRole({ auth }, 'root', []);
      await ensureRole({ auth }, etcdRole('worker'), workerGrants);
      await ensureRole({ auth }, etcdRole('viewer'), grantsOf('viewer', []));
      const { roles } = await auth((client) => client.roleList());
      for (const role of personRoles)
        if (roles.includes(etcdRole(role)))
          await ensureRole({ auth }, etcdRole(role), grantsOf(role, await clustersOf(role)));
      for (const user of ['root', managerUser]) await ensureUser({ auth }, user, ['root']);
      await ensureUser({ auth }, workerUser, [etcdRole('worker')]);
      if (managerUser !== legacyManagerUser && isManagerUser(await rolesOf(legacyManagerUser)))
        await auth((client) => client.userDelete({ name: legacyManagerUser }));
    },
    async grantRole(person, role, clusters) {
      if (!(await hasOurRoles(auth))) return person;
      const [user = newEtcdUserName(person)] = await usersOf(person);
      if (isManagerUser(await rolesOf(user))) throw reservedNameError(person);
      const name = etcdRole(role);
      await ensureRole({ auth }, name, grantsOf(role, clusters));
      const previousRoles = await ensureUser({ auth }, user, [name]);
      for (const other of previousRoles)
        if (other !== name) await auth((client) => client.userRevokeRole({ name: user, role: other }));
      return user;
    },
    async roleOf(user) {
      const roles = await rolesOf(user);
      return roles.includes('root') ? 'administrator' : personRoles.find((role) => roles.includes(etcdRole(role)));
    },
    async rightsOf(user) {
      const roles = await rolesOf(user);
      const found = await Promise.all(roles.map((role) => readAuth((client) => client.roleGet({ role }))));
      return found.flatMap(({ perm }) => perm);
    },
    async revoke(person) {
      if (!(await hasOurRoles(auth))) return 'unknown';
      const personUsers = await usersOf(person);
      if (personUsers.length === 0) return 'unknown';
      for (const name of personUsers) {
        if (isManagerUser(await rolesOf(name))) throw reservedNameError(person);
        await auth((client) => client.userDelete({ name }));
      }
      return (await state()) === 'on' ? 'ended' : 'open';
    },
  };
}

/**
 * Whether `setUp` was called for this etcd. Also returns false if etcd refuses to list its roles, which can happen if whoever runs the etcd
 * has set up their own authentication.
 */
async function hasOurRoles(auth: EtcdGateway['auth']): Promise<boolean> {
  try {
    return (await auth((client) => client.roleList())).roles.includes(etcdRole('viewer'));
  } catch (error) {
    if (error instanceof CkeError && error.complaint.code === 'StoreUnavailable' && error.complaint.remedy === 'never')
      return false;
    throw error;
  }
}

function reservedNameError(name: string): CkeError {
  return new CkeError({
    code: 'InvalidRequest',
    message: `${name} is the name of a certificate of the manager itself`,
    fix: 'choose another name for the person',
    remedy: 'never',
  });
}
