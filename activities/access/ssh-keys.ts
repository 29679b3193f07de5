import type { Declaration } from '../../cluster/declaration/declaration.ts';
import { CkeError } from '../../cluster/errors.ts';
import type { SshKeyActivities } from '../contracts/access.ts';
import type { AcceptedDeclarations } from '../reconcile/declarations.ts';
import type { AuthorizedKeys } from '../nodes/ssh/authorized-keys.ts';
import type { Nodes } from '../nodes/nodes.ts';
import { bastionTarget, nodeTarget, type NodeTarget } from '../nodes/target.ts';
import { authorizedKeyLineOf, type SshKeys } from './vault/ssh-keys.ts';
import type { Vault } from '../vault/vault.ts';

interface SshKeyDeps {
  declarations: AcceptedDeclarations;
  nodes: Pick<Nodes, 'authorizedKeys'>;
  vault: Pick<Vault, 'sshKeys'>;
}

/**
 * Activities that change the authorized keys on the servers during a rotation of the SSH key. Each activity derives its work from the keys
 * in Vault, so it is idempotent.
 */
export function sshKeyActivities({ declarations, nodes, vault }: SshKeyDeps): SshKeyActivities {
  const getServer = async (cluster: string, server: string): Promise<SshServer> => {
    const { declaration } = await declarations.get(cluster, 'latest');
    const target = targetsOf(declaration).find(({ name }) => name === server);
    if (target === undefined) throw unknownServer(cluster, server);
    const keys = await vault.sshKeys({ cluster });
    return { target, keys, authorizedKeys: nodes.authorizedKeys(declaration, target) };
  };
  return {
    async serversOfSshKey({ cluster }) {
      const { declaration } = await declarations.get(cluster, 'latest');
      const { own: addressesWithOwnKey } = await vault.sshKeys({ cluster });
      const targets = targetsOf(declaration);
      return {
        servers: targets.flatMap(({ name, address }) => (addressesWithOwnKey.includes(address) ? [] : [name])),
        own: targets.flatMap(({ name, address }) => (addressesWithOwnKey.includes(address) ? [name] : [])),
      };
    },

    async authoriseNextKey({ cluster, node }) {
      const { target, keys, authorizedKeys } = await getServer(cluster, node);
      if (keys.next === undefined) return;
      await authorizedKeys.add(authorizedKeyLineOf(keys.next, `cke-${cluster}`));
      if ((await authorizedKeys.tryKey(keys.next)) === 'is refused')
        throw authorizedKeysFileError(
          target,
          'the new key was added, but sshd still refuses it: sshd reads a different authorized keys file',
        );
    },

    async withdrawPreviousKey({ cluster, node }) {
      const { target, keys, authorizedKeys } = await getServer(cluster, node);
      if (keys.previous === undefined) return;
      if ((await authorizedKeys.tryKey(keys.current)) === 'is refused')
        throw authorizedKeysFileError(target, 'sshd refuses the new key, so the old key was not removed');
      await authorizedKeys.remove(authorizedKeyLineOf(keys.previous, `cke-${cluster}`));
      if ((await authorizedKeys.tryKey(keys.previous)) === 'opens')
        throw authorizedKeysFileError(
          target,
          'the old key was removed, but sshd still accepts it: sshd also reads another authorized keys file',
        );
    },
  };
}

interface SshServer {
  target: NodeTarget;
  keys: SshKeys;
  /** Edits the server's authorized keys file, and tests whether sshd accepts a key. */
  authorizedKeys: AuthorizedKeys;
}

/** The SSH targets of all nodes and of the bastion. The bastion accepts the same SSH key as the nodes. */
function targetsOf(declaration: Declaration): NodeTarget[] {
  const targets = declaration.nodes.map((node) => nodeTarget(declaration, node));
  const [first] = targets;
  return first?.bastion === undefined ? targets : [bastionTarget(first, first.bastion), ...targets];
}

function unknownServer(cluster: string, server: string): CkeError {
  return new CkeError({
    code: 'InvalidRequest',
    message: `${server} is no longer a node of ${cluster}`,
    remedy: 'never',
  });
}

function authorizedKeysFileError({ name, address, user }: NodeTarget, problem: string): CkeError {
  return new CkeError({
    code: 'NodeAuthentication',
    message: `${name} (${address}): ${problem}`,
    node: name,
    fix: `check AuthorizedKeysFile in the server’s sshd_config: for ${user}, sshd must read only the file in ssh.authorized_keys_file`,
    remedy: 'never',
  });
}
