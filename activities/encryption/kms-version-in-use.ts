import { createHash } from 'node:crypto';
import type { Declaration } from '../../cluster/declaration/declaration.ts';
import { controlPlanes } from '../../cluster/declaration/nodes.ts';
import type { OwnCredentials } from '../access/own-credentials.ts';
import type { Kubernetes } from '../kubernetes/kubernetes.ts';

interface KmsVersionCheck {
  declaration: Declaration;
  /** Version of the transit key; vault-kms reports it as the key id. */
  version: number;
  /** Control planes that are not checked, because a person has excluded them from the key change. */
  excludedNodes: readonly string[];
  kubernetes: Pick<Kubernetes, 'kmsKeyId'>;
  credentials: OwnCredentials;
}

/**
 * Returns why an API server might not encrypt with this version of the transit key yet, or undefined if all API servers use it. Each API
 * server polls its KMS plugin once a minute, and exposes the hash of the key id in its metrics.
 */
export async function whyKmsVersionNotInUse(input: KmsVersionCheck): Promise<string | undefined> {
  const { declaration, version, excludedNodes, kubernetes } = input;
  const credentials = await input.credentials.kubernetes(declaration);
  const wanted = keyIdHash(version);
  const reasons = controlPlanes(declaration)
    .filter(({ name }) => !excludedNodes.includes(name))
    .map(async ({ name, address }) => {
      const seen = await kubernetes.kmsKeyId({ address, credentials });
      if (seen.state === 'unknown')
        return `can't check whether the API server on ${name} knows kms v${version}: ${seen.because}`;
      if (seen.hash === wanted) return undefined;
      return `the API server on ${name} does not know of kms v${version} yet: it polls its KMS plugin once a minute`;
    });
  return (await Promise.all(reasons)).find((reason) => reason !== undefined);
}

const keyIdHash = (version: number): string => `sha256:${createHash('sha256').update(String(version)).digest('hex')}`;
