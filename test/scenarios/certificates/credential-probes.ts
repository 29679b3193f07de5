import { X509Certificate } from 'node:crypto';
import { kmsPluginAuthority } from '../../../cluster/certificates/certificate.ts';
import { tokenSigner, type Rotatable } from '../../../cluster/certificates/trust.ts';
import { decodeBase64, requestStatus, newIdentity, type Identity } from '../support/api-client.ts';
import { fromJson } from '../support/json.ts';
import { cluster, kubectl, lab } from '../support/harness.ts';
import {
  identityOf,
  probeTlsEndpoint,
  frontProxyHeaders,
  startConnectionSampler,
  type ConnectionSampler,
} from './tls-connections.ts';

/** A certificate or token, with a function that checks whether it is still accepted. */
export interface CapturedCredential {
  readonly what: string;
  /** Returns `yes` if it is accepted, otherwise the response or error. */
  readonly check: () => Promise<string>;
}

const pki = '/etc/kubernetes/pki';
const kmsPluginDirectory = '/etc/kubernetes/vault-kms';

/** Captures certificates or tokens signed by the authority's current key, so that a test can check later whether they are accepted. */
export async function captureCredentials(authority: Rotatable): Promise<CapturedCredential[]> {
  const target = lab.node('cp-2');
  const currentIdentity = (pair: string, ca: string) => identityOf({ node: 'cp-1', files: { ca, pair } });
  switch (authority) {
    case 'server':
      return [await captureServerCertificate('/etc/etcd/pki/server.crt', `${pki}/etcd-ca.crt`)];
    case 'etcd-peer': {
      const url = `https://${target.address}:2380/version`;
      return [
        await captureClientCertificate(
          url,
          () => currentIdentity('/etc/etcd/pki/peer', '/etc/etcd/pki/ca-peer.crt'),
          probeFromEtcdMember,
        ),
      ];
    }
    case 'etcd-client': {
      const url = `https://${target.address}:2379/version`;
      return [
        await captureClientCertificate(
          url,
          () => currentIdentity(`${pki}/apiserver-etcd-client`, `${pki}/etcd-ca.crt`),
          probeWithGet,
        ),
      ];
    }
    case 'kubernetes':
      return [
        await captureClientCertificate(`https://${target.address}:6443/api/v1/namespaces`, newIdentity, probeWithGet),
        await captureClientCertificate(`https://${target.address}:10250/pods`, newIdentity, probeWithGet),
      ];
    case 'kubernetes-aggregation': {
      const endpoint = {
        node: 'cp-2',
        port: 6443,
        how: { path: '/api/v1/namespaces/default', headers: frontProxyHeaders },
      };
      const probeAsFrontProxy = (_: string, identity: Identity) => probeTlsEndpoint(endpoint, identity);
      return [
        await captureClientCertificate(
          'the API server of cp-2',
          () => currentIdentity(`${pki}/aggregation`, `${pki}/ca.crt`),
          probeAsFrontProxy,
        ),
      ];
    }
    case 'kubernetes-webhook':
      return [await captureWebhookCertificate()];
    case tokenSigner:
      return [await captureToken()];
    case kmsPluginAuthority:
      return [
        await captureClientCertificate(
          kmsLoginUrl(),
          () => currentIdentity(`${kmsPluginDirectory}/client`, `${kmsPluginDirectory}/vault-ca.crt`),
          probeWithVaultLogin,
        ),
      ];
  }
  return authority satisfies never;
}

type CredentialProbe = (url: string, identity: Identity) => Promise<string>;

const probeWithGet: CredentialProbe = async (url, identity) => {
  const answer = await requestStatus(url, identity);
  return answer === 200 ? 'yes' : String(answer);
};

/** Captures a client certificate. Each check verifies the server with the current CAs, so only the client certificate can fail. */
async function captureClientCertificate(
  url: string,
  identity: () => Promise<Identity>,
  probe: CredentialProbe,
): Promise<CapturedCredential> {
  const { cert, key } = await identity();
  return {
    what: `a client of ${url}`,
    check: async () => probe(url, { ca: (await identity()).ca, cert, key }),
  };
}

function kmsLoginUrl(): string {
  const { gateway, ports } = lab.record();
  return `https://${gateway}:${ports.vault}/v1/auth/cke/${cluster}/vault-kms/login`;
}

/** Logs in to Vault from the lab's network bridge. Vault allows this login from only one network, which includes the bridge's address. */
const probeWithVaultLogin: CredentialProbe = async (url, identity) => {
  const answer = await requestStatus(url, identity, { method: 'POST', body: '{"name":"vault-kms"}' });
  return answer === 200 ? 'yes' : String(answer);
};

/** Connects from cp-1, because an etcd member only accepts a peer whose address is in the peer's certificate. */
async function probeFromEtcdMember(url: string, { ca, cert, key }: Identity): Promise<string> {
  const { host, pathname } = new URL(url);
  const script = `d=$(mktemp -d); trap 'rm -rf "$d"' EXIT
    printf %s "$1" > "$d/ca"; printf %s "$2" > "$d/cert"; printf %s "$3" > "$d/key"
    (printf 'GET %s HTTP/1.0\r\n\r\n' "$5"; sleep 1) |
      openssl s_client -quiet -verify_return_error -connect "$4" -CAfile "$d/ca" -cert "$d/cert" -key "$d/key" 2>&1`;
  const { stdout } = await lab.node('cp-1').tryExec(['sh', '-c', script, 'knock', ca, cert, key, host, pathname]);
  return stdout.includes(' 200 OK') ? 'yes' : stdout.slice(-200);
}

/** Captures a server certificate. Each check verifies it against the CAs that clients on the same node trust. */
async function captureServerCertificate(certificate: string, caBundlePath: string): Promise<CapturedCredential> {
  const leaf = await lab.node('cp-1').exec(['cat', certificate]);
  const check = async () => verifyAgainstBundle(leaf, await lab.node('cp-1').exec(['cat', caBundlePath]));
  return { what: `a server with ${certificate}`, check };
}

const verifyAgainstBundle = (leaf: string, bundle: string): string => {
  const pems = bundle.match(/-----BEGIN[^]+?END CERTIFICATE-----/gu) ?? [];
  const isSigned = pems.some((pem) => new X509Certificate(leaf).verify(new X509Certificate(pem).publicKey));
  return isSigned ? 'yes' : 'none of the CAs has signed it';
};

interface WebhookTlsSecret {
  data: { 'tls.crt': string };
}

interface WebhookConfiguration {
  webhooks: { clientConfig: { caBundle: string } }[];
}

async function captureWebhookCertificate(): Promise<CapturedCredential> {
  const { data } = fromJson<WebhookTlsSecret>(await kubectl('get', 'secret', 'hook-tls', '--output', 'json'));
  const leaf = decodeBase64(data['tls.crt']);
  return {
    what: 'the certificate of a webhook',
    check: async () => {
      const text = await kubectl('get', 'validatingwebhookconfiguration', 'hook', '--output', 'json');
      return verifyAgainstBundle(
        leaf,
        decodeBase64(fromJson<WebhookConfiguration>(text).webhooks[0]?.clientConfig.caBundle),
      );
    },
  };
}

/** Creates a service account token. Each check sends a TokenReview for the token to every API server. */
async function captureToken(): Promise<CapturedCredential> {
  const token = (await kubectl('create', 'token', 'default')).trim();
  return {
    what: 'a token of a service account',
    check: async () => {
      for (const node of ['cp-1', 'cp-2', 'cp-3']) {
        const review = { apiVersion: 'authentication.k8s.io/v1', kind: 'TokenReview', spec: { token } };
        const text = await submitTokenReview(node, review);
        if (!text.includes('"authenticated":true')) return `${node}: ${text.slice(0, 200)}`;
      }
      return 'yes';
    },
  };
}

async function submitTokenReview(node: string, review: object): Promise<string> {
  const { address } = lab.node(node);
  const flags = ['--server', `https://${address}:6443`, 'create', '--raw'];
  const path = '/apis/authentication.k8s.io/v1/tokenreviews';
  const { stdout, stderr } = await lab.run('kubectl', [...flags, path, '-f', '-'], JSON.stringify(review));
  return stdout + stderr;
}

/**
 * Repeatedly captures the authority's current certificates or tokens, and checks that they are accepted. Use this if none of our own
 * components holds a certificate from the authority. A connection failure is recorded as `away`.
 */
export function sampleCredentials(authority: Rotatable): ConnectionSampler {
  return startConnectionSampler(async (record) => {
    try {
      for (const { what, check } of await captureCredentials(authority)) {
        const result = await check();
        record(what, isConnectionFailure(result) ? 'away' : result);
      }
    } catch (error) {
      record('kubectl', isConnectionFailure(String(error)) ? 'away' : String(error));
    }
  });
}

const isConnectionFailure = (text: string): boolean =>
  /refused|EOF|connection|timeout|TLS handshake|unavailable|shut/iu.test(text);
