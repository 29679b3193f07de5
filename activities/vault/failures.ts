import { CkeError } from '../../cluster/errors.ts';
import type { Complaint } from '../../cluster/errors.ts';
import { fieldOf } from '../answer.ts';
import { TransportFailure } from './transport.ts';

/** Why a request to one server failed. `errorMessages` holds the error messages in Vault's answer. */
export type Failure =
  | { failed: 'connection'; reason: string; sent: 'no' | 'perhaps' }
  | { failed: 'refusal'; status: number; errorMessages: string[]; data?: unknown };

/** Classifies an error thrown by node-vault. The original error is discarded, because it may contain the token and the request. */
export function failureOf(error: unknown): Failure {
  if (error instanceof TransportFailure) {
    return { failed: 'connection', reason: error.reason, sent: error.phase === 'connecting' ? 'no' : 'perhaps' };
  }
  const response = fieldOf(error, 'response');
  const status = fieldOf(response, 'statusCode');
  if (typeof status !== 'number') return { failed: 'connection', reason: 'unknown', sent: 'perhaps' };
  const body = fieldOf(response, 'body');
  const [errors, data] = [fieldOf(body, 'errors'), fieldOf(body, 'data')];
  return {
    failed: 'refusal',
    status,
    errorMessages: Array.isArray(errors) ? errors.filter((message) => typeof message === 'string') : [],
    ...(status === 404 && { data }),
  };
}

/** Whether the next server may be tried without executing the request twice. */
export function mayTryNextServer(failure: Failure, method: string): 'yes' | 'no' {
  if (failure.failed === 'connection')
    return failure.sent === 'no' || method === 'GET' || method === 'LIST' ? 'yes' : 'no';
  return hasNoActiveServer(failure) || failure.status === 503 ? 'yes' : 'no';
}

/** Whether a standby found no active server. If so, the request was not carried out. */
export function hasNoActiveServer(failure: Failure): boolean {
  if (failure.failed === 'connection') return false;
  return (
    isRedirect(failure) || failure.errorMessages.some((message) => message.includes('active cluster node not found'))
  );
}

/**
 * Whether the answer is a redirect. Only an attacker or a standby that does not forward requests sends a redirect. Either way, the request
 * was not carried out. 472 and 473 are Vault's codes for a disaster recovery secondary and a performance standby.
 */
function isRedirect({ status }: { status: number }): boolean {
  return (status >= 300 && status < 400) || status === 472 || status === 473;
}

export interface VaultRequestTarget {
  /** `https://host:port`. */
  address: string;
  /** API path, without a query. */
  path: string;
  /** PEM file of the CA that signed the server's certificate. If absent, the system's CAs are used. */
  caFile?: string | undefined;
}

/**
 * Builds the error that is shown to users. It never contains the token or the request. It quotes Vault's message only for the PKI
 * endpoints `issue`, `sign`, `roles` and `root`, because their messages contain no secrets.
 */
export function vaultError(failure: Failure, where: VaultRequestTarget): CkeError {
  return new CkeError(failure.failed === 'connection' ? unreachable(failure.reason, where) : refused(failure, where));
}

/** Flags with which the vault CLI reaches this server. */
function flagsFor({ address, caFile }: VaultRequestTarget): string {
  return `-address=${address}${caFile === undefined ? '' : ` -ca-cert=${caFile}`}`;
}

function unreachable(reason: string, where: VaultRequestTarget): Complaint {
  const known = connectionFailureTexts[reason];
  return {
    code: 'VaultUnreachable',
    message: `Vault at ${where.address} cannot be reached`,
    got: known?.got ?? reason,
    fix: known?.fix ?? 'start Vault (docker compose up --detach vault), or correct vault.addresses in the settings',
    remedy: known?.fix === undefined ? 'retry' : 'never',
  };
}

const wrongCaTexts = {
  got: 'its certificate is not signed by the configured CA',
  fix: 'in the settings, point vault.ca_file to the CA that signed Vault’s certificate',
};

const connectionFailureTexts: Record<string, { got: string; fix?: string }> = {
  deadline: { got: 'no answer within the deadline' },
  ECONNREFUSED: { got: 'connection refused' },
  ECONNRESET: { got: 'it closed the connection' },
  EHOSTUNREACH: { got: 'no route to host' },
  ENOTFOUND: { got: 'the host name is not known' },
  EPROTO: { got: 'the server at this address does not speak TLS' },
  UNABLE_TO_VERIFY_LEAF_SIGNATURE: wrongCaTexts,
  UNABLE_TO_GET_ISSUER_CERT_LOCALLY: wrongCaTexts,
  SELF_SIGNED_CERT_IN_CHAIN: wrongCaTexts,
  DEPTH_ZERO_SELF_SIGNED_CERT: wrongCaTexts,
  CERT_SIGNATURE_FAILURE: wrongCaTexts,
  CERT_HAS_EXPIRED: { got: 'its certificate has expired', fix: 'renew the certificate of Vault’s listener' },
  ERR_TLS_CERT_ALTNAME_INVALID: {
    got: 'its certificate is for other names',
    fix: 'add the host from vault.addresses to the subject alternative names of Vault’s listener certificate',
  },
};

function refused(failure: Extract<Failure, { failed: 'refusal' }>, where: VaultRequestTarget): Complaint {
  const { status, errorMessages } = failure;
  const server = `Vault at ${where.address}`;
  if (status === 503 && errorMessages.some((message) => message.includes('sealed'))) {
    return {
      code: 'VaultSealed',
      message: `${server} is sealed`,
      got: 'it answers no request until it is unsealed',
      fix: `docker compose exec vault vault operator unseal; without docker compose: vault operator unseal ${flagsFor(where)}`,
      remedy: 'retry',
    };
  }
  if (status === 403) {
    return {
      code: 'VaultDenied',
      message: `${server} denied access to ${where.path}`,
      got: 'HTTP 403',
      want: 'a valid token whose policy allows it',
      fix: 'cke-client init CLUSTER, which brings the cluster’s policy and AppRole up to date',
      remedy: 'never',
    };
  }
  return missingIssuerComplaint(errorMessages, where) ?? otherRefusal(failure, where);
}

const wantedIssuer = 'the issuer (CA certificate and key) that the cluster uses';

/** Vault answers a request for a missing issuer with HTTP 500, so only the message shows that the failure is not transient. */
function missingIssuerComplaint(messages: string[], { address, path }: VaultRequestTarget): Complaint | undefined {
  const [, mount, cluster] = /^(cke\/([^/]+)\/ca-[a-z-]+)\//.exec(path) ?? [];
  const missing = /no default issuer currently configured|unable to find PKI issuer for reference: ([\w.-]{1,80})/.exec(
    messages.join('\n'),
  );
  if (mount === undefined || missing === null) return undefined;
  const [, name] = missing;
  return {
    code: 'VaultFailed',
    message: `Vault at ${address} lacks the issuer for ${path}`,
    got: `the PKI mount ${mount} has ${name === undefined ? 'no default issuer' : `no issuer ${name}`}`,
    want: wantedIssuer,
    // In an empty mount, `init` creates a new CA, which the nodes of an existing cluster don't trust.
    fix: `restore Vault from a backup that has the issuer; only if the cluster is not built yet: cke-client init ${cluster}`,
    remedy: 'never',
  };
}

/** Whether Vault lacks an issuer. In that case neither the request nor its PKI role is at fault. */
export function isIssuerMissing({ complaint }: CkeError): boolean {
  return complaint.want === wantedIssuer;
}

function otherRefusal(failure: Extract<Failure, { failed: 'refusal' }>, where: VaultRequestTarget): Complaint {
  const { status, errorMessages } = failure;
  const server = `Vault at ${where.address}`;
  return {
    code: 'VaultFailed',
    message: isRedirect(failure)
      ? `${server} redirects to another address, which is not followed`
      : `${server} refused ${where.path}`,
    got: [`HTTP ${status}`, ...quotableMessages(errorMessages, where.path)].join(': '),
    ...(isRedirect(failure) ? { fix: 'list every Vault server in vault.addresses' } : {}),
    remedy: status >= 500 || status === 429 || isRedirect(failure) ? 'retry' : 'never',
  };
}

function quotableMessages(messages: string[], path: string): string[] {
  if (!/\/ca-[a-z-]+\/(issuer\/[^/]+\/)?(issue|roles|root|sign)\//.test(path)) return [];
  return messages.slice(0, 1).map((message) => message.replaceAll(/[^\x20-\x7e]+/g, ' ').slice(0, 200));
}
