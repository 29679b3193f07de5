import type { Declaration } from '../../cluster/declaration/declaration.ts';
import { loginAddress, loginFor, registryOf } from '../../cluster/declaration/private-registries.ts';
import type { PullOptions } from '../nodes/docker/image-calls.ts';
import { secretsMount } from '../vault/paths.ts';
import type { Vault } from '../vault/vault.ts';

/**
 * Returns the options for pulling an image: the declared registry login, and the fix to suggest if the registry refuses the pull. The
 * login is read from Vault for each pull.
 * @throws CkeError if the login can't be read from Vault
 */
export async function pullOptions(
  vault: Pick<Vault, 'registryLogin'>,
  declaration: Declaration,
  image: string,
): Promise<PullOptions> {
  const registry = loginFor(declaration, image);
  if (registry === undefined) return { cure: undeclaredRegistryFix(declaration.name, registryOf(image)) };
  const { credentials_secret: entry } = registry;
  const login = await vault.registryLogin({ cluster: declaration.name, entry });
  return {
    auth: { ...login, serveraddress: loginAddress(registry) },
    cure: `correct USERNAME:PASSWORD in Vault: vault kv patch -mount=${secretsMount(declaration.name)} registries ${entry}=@FILE, then: cke-client reconcile`,
  };
}

const undeclaredRegistryFix = (cluster: string, host: string): string =>
  `store the registry login as USERNAME:PASSWORD in Vault: vault kv patch -mount=${secretsMount(cluster)} registries LOGIN=@FILE (for the first login, use vault kv put), then declare private_registries: [{host: ${host}, credentials_secret: LOGIN}] and run: cke-client apply cluster.yaml`;
