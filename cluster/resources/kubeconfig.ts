import { blockYaml } from '../components/yaml-text.ts';

interface KubeconfigInput {
  /** Name of the cluster. */
  cluster: string;
  /** URL of the API. */
  server: string;
  /** The user name in the client certificate. */
  user: string;
  /** The next three fields are PEM: the CA that verifies the API server, the client certificate with its chain, and the client's key. */
  authority: string;
  certificate: string;
  privateKey: string;
}

/**
 * Renders a self-contained kubeconfig with one cluster, one user, and one context called `default`. The result is secret, because it
 * contains the private key.
 */
export function renderKubeconfig({
  cluster,
  server,
  user,
  authority,
  certificate,
  privateKey,
}: KubeconfigInput): string {
  return blockYaml({
    apiVersion: 'v1',
    kind: 'Config',
    clusters: [{ name: cluster, cluster: { server, 'certificate-authority-data': base64(authority) } }],
    users: [
      { name: user, user: { 'client-certificate-data': base64(certificate), 'client-key-data': base64(privateKey) } },
    ],
    contexts: [{ name: 'default', context: { cluster, user } }],
    'current-context': 'default',
  });
}

/** `btoa` is safe here, because PEM is ASCII. */
function base64(pem: string): string {
  return btoa(pem);
}
