import type { PayloadCodec } from '@temporalio/common';
import { CkeError } from '../../../cluster/errors.ts';
import type { Settings } from '../settings.ts';
import { anyCluster } from '../../vault/login.ts';
import { namespaceSlug } from '../../vault/paths.ts';
import type { Vault } from '../../vault/vault.ts';
import { createPayloadCodec } from './codec.ts';
import { clustersWithCredentials, readKeyFile, writeKeyFile, type PayloadKeys } from './key-file.ts';
import { createPayloadKeyring, type PayloadKeyring } from './keyring.ts';

interface PayloadDeps {
  settings: Pick<Settings, 'temporal' | 'vault' | 'credentials_directory'>;
  vault: Pick<Vault, 'payloadKeys'>;
}

/** Creates the payload codec for the Temporal namespace in the settings. No key is read until the first payload needs it. */
export const openPayloadCodec = (deps: PayloadDeps): PayloadCodec => createPayloadCodec(openPayloadKeyring(deps));

/** Creates the payload keyring for the Temporal namespace in the settings. */
export function openPayloadKeyring({
  settings: {
    temporal,
    vault: { cert_file: certificate },
    credentials_directory: directory,
  },
  vault,
}: PayloadDeps): PayloadKeyring {
  const clusters = async () => (certificate === undefined ? await clustersWithCredentials(directory) : [anyCluster]);
  const location = { directory, namespace: namespaceSlug(temporal.namespace) };
  return createPayloadKeyring({
    fromFile: () => readKeyFile(location),
    toFile: (keys) => writeKeyFile(location, keys),
    fromVault: async () => readKeysFromVault({ clusters: await clusters(), namespace: temporal.namespace, vault }),
  });
}

/** Reads the namespace's keys from Vault. The credentials of any cluster grant access to these keys, so each cluster is tried in turn. */
async function readKeysFromVault({
  clusters,
  namespace,
  vault,
}: {
  clusters: string[];
  namespace: string;
  vault: PayloadDeps['vault'];
}) {
  let failure: CkeError | undefined;
  for (const cluster of clusters) {
    try {
      const found: PayloadKeys | undefined = await vault.payloadKeys({ cluster, namespace });
      if (found !== undefined) return found;
    } catch (error) {
      if (!(error instanceof CkeError)) throw error;
      failure = error;
    }
  }
  if (failure !== undefined) throw failure;
  return undefined;
}
