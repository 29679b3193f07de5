import type { Declaration } from './declaration.ts';
import { parseImageReference } from './image-reference.ts';

/** A registry that requires a login. The credentials are stored in Vault. */
export type PrivateRegistry = Declaration['private_registries'][number];

/** The registry of an image whose name contains no registry host. */
const dockerHub = 'docker.io';

/** Host of the registry that an image comes from. */
export function registryOf(image: string): string {
  return parseImageReference(image)?.registry ?? dockerHub;
}

/** The declared login for an image; undefined if its registry has no declared login. */
export function loginFor(
  { private_registries }: Pick<Declaration, 'private_registries'>,
  image: string,
): PrivateRegistry | undefined {
  const host = registryOf(image);
  return private_registries.find((one) => one.host === host);
}

/** The key under which Docker and the kubelet look up the login of a registry. */
export function loginAddress({ host }: PrivateRegistry): string {
  return host === dockerHub ? 'https://index.docker.io/v1/' : host;
}
