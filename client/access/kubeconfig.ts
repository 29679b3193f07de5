import { stringify } from 'yaml';
import type { ClientCredentials } from '../../activities/access/own-credentials.ts';
import { openResponse } from '../../activities/http.ts';
import { declarationOf } from '../../activities/reconcile/declarations.ts';
import { certificateRequest } from '../../cluster/certificates/catalogue.ts';
import { trustedIssuers } from '../../cluster/certificates/trust.ts';
import { endpoint, ports } from '../../cluster/components/endpoint.ts';
import type { Declaration } from '../../cluster/declaration/declaration.ts';
import { administratorsGroup, defaultsOf } from '../../cluster/declaration/defaults.ts';
import { controlPlanes } from '../../cluster/declaration/nodes.ts';
import { CkeError } from '../../cluster/errors.ts';
import type { ClusterOptions } from '../cli/options.ts';
import { chosenCluster } from '../session/cluster-name.ts';
import { operatorName } from '../session/operator.ts';
import type { Session } from '../session/session.ts';
import { stderr, stdout } from '../terminal/terminal.ts';

type KubeconfigOptions = ClusterOptions & { user: string; group?: string[]; ttl: number; server?: string };

/** `cke-client kubeconfig`: prints a kubeconfig with a short-lived certificate to standard output. Writes no file. */
export async function issueKubeconfig(session: Session, options: KubeconfigOptions): Promise<void> {
  const cluster = await chosenCluster(session, options);
  const declaration = await acceptedDeclaration(session, cluster);
  const vault = session.vault();
  const { administrators } = defaultsOf(declaration.defaults);
  const { user, group: groups = [administrators], ttl: ttlHours } = options;
  const request = certificateRequest({ kind: 'admin', declaration, user, groups, ttlHours });
  const issuers = trustedIssuers(declaration.trust, 'kubernetes');
  const [authority, pair] = await Promise.all([
    vault.authorityBundle({ cluster, authority: 'kubernetes', ...(issuers && { issuers }) }),
    vault.issue({ cluster, request }),
  ]);
  // Record the certificate before printing it, so that nobody obtains a certificate that is missing from the history.
  const { serial, notAfter } = pair.issued;
  const issuance = { at: new Date().toISOString(), by: operatorName(session), user, groups };
  await session.store().issued.append(cluster, { ...issuance, serial, notAfter });
  const server = options.server ?? defaultServer(declaration);
  const warning = missingSanWarning(declaration, server);
  if (warning !== undefined) stderr.write(`warning: ${warning}\n`);
  const { record } = await session.store().records.getEtcdRecord(cluster);
  if (record.state === 'never')
    stderr.write(
      `warning: ${cluster} is not built yet, so kubectl cannot connect. See: cke-client status --cluster ${cluster}\n`,
    );
  stdout.write(kubeconfigText({ cluster, server, user, authority, ...pair }));
  if (administrators === administratorsGroup && groups.includes(administrators)) {
    const rightsWarning = await missingRightsWarning(server, { ca: authority, ...pair });
    if (rightsWarning !== undefined) stderr.write(`warning: ${rightsWarning}\n`);
  }
  if (stdout.isTTY)
    stderr.write(`valid until ${pair.issued.notAfter}. To keep it: umask 077; cke-client kubeconfig > FILE\n`);
}

/** Returns the latest accepted declaration, including its list of trusted CAs (`trust`). @throws CkeError DeclarationMissing */
export async function acceptedDeclaration(session: Session, cluster: string): Promise<Declaration> {
  const stored = await session.store().declarations.get(cluster, 'latest');
  if (stored !== undefined) return declarationOf(cluster, stored);
  throw new CkeError({
    code: 'DeclarationMissing',
    message: `cluster ${cluster} has no declaration`,
    fix: 'cke-client apply cluster.yaml',
    remedy: 'never',
  });
}

function defaultServer(declaration: Declaration): string {
  const address = controlPlanes(declaration)[0]?.address ?? '127.0.0.1';
  return `https://${endpoint(address, ports.apiServer)}`;
}

/** Returns a warning if no API server's certificate names the host of `server`, since kubectl would refuse the connection. */
export function missingSanWarning(declaration: Declaration, server: string): string | undefined {
  const host = URL.canParse(server) ? new URL(server).hostname.replace(/^\[|\]$/g, '') : '';
  if (host === '') return undefined;
  const isInSans = controlPlanes(declaration).some((node) => {
    const { dnsNames, ipAddresses } = certificateRequest({ kind: 'apiserver', declaration, node });
    return [...dnsNames, ...ipAddresses].includes(host);
  });
  if (isInSans) return undefined;
  return (
    `the certificates of the API servers do not name ${host}, so kubectl will refuse the connection. ` +
    `Add this to the declaration, then apply it: certificates: {sans: [${host}]}`
  );
}

interface Kubeconfig {
  cluster: string;
  server: string;
  user: string;
  /** The CA bundle that verifies the API server. In PEM, like `certificate` and `privateKey`. */
  authority: string;
  certificate: string;
  privateKey: string;
}

/** Renders a kubeconfig as YAML. Pure. */
export function kubeconfigText({ cluster, server, user, authority, certificate, privateKey }: Kubeconfig): string {
  const context = `${user}@${cluster}`;
  return stringify(
    {
      apiVersion: 'v1',
      kind: 'Config',
      clusters: [{ name: cluster, cluster: { server, 'certificate-authority-data': base64(authority) } }],
      users: [
        {
          name: context,
          user: { 'client-certificate-data': base64(certificate), 'client-key-data': base64(privateKey) },
        },
      ],
      contexts: [{ name: context, context: { cluster, user: context } }],
      'current-context': context,
    },
    { lineWidth: 0 },
  );
}

function base64(text: string): string {
  return Buffer.from(text).toString('base64');
}

/** Milliseconds to wait for the API server, which may be unreachable from this machine. */
const timeoutMs = 2_000;

const bindingPath = `/apis/rbac.authorization.k8s.io/v1/clusterrolebindings/${administratorsGroup}`;

/**
 * Tests the rights of a client certificate in the group `cke:administrators`: tries to read the group's ClusterRoleBinding with it.
 * Returns a warning if the request is forbidden. Returns undefined otherwise, including when no API server answers at `server`.
 */
export async function missingRightsWarning(
  server: string,
  credentials: ClientCredentials,
): Promise<string | undefined> {
  const request = { tls: credentials, timeoutMilliseconds: timeoutMs };
  const response = await openResponse(new URL(bindingPath, server), request).catch(() => undefined);
  return response?.resume().statusCode === 403 ? missingBindingWarning : undefined;
}

const missingBindingWarning =
  `this kubeconfig has no rights: the ClusterRoleBinding ${administratorsGroup} is missing, or names other groups. ` +
  'The manager creates the binding as soon as an API server is up, and restores it at each reconcile. ' +
  'Until then, use: cke-client kubeconfig --group system:masters';
