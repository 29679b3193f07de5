import { X509Certificate } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import nodeVault from 'node-vault';
import { z } from 'zod';
import { CkeError } from '../../cluster/errors.ts';
import type { Complaint } from '../../cluster/errors.ts';
import { describeFileError } from '../../cluster/file-errors.ts';
import { readAnswer, UnreadableAnswer } from '../answer.ts';
import type { VaultSettings } from '../manager/settings.ts';
import { failureOf, hasNoActiveServer, mayTryNextServer, vaultError } from './failures.ts';
import { createTransport } from './transport.ts';

export interface VaultClientOptions {
  /** `https://host:port` of each Vault server. The next one is used when a server can't be reached or is sealed. */
  addresses: readonly string[];
  /** PEM file of the CA that signed Vault's certificate. If absent, the system's CAs are used. */
  caFile?: string | undefined;
  /** PEM files of a client certificate and its key. The certificate is signed by the CA in `caFile`. */
  certFile?: string | undefined;
  keyFile?: string | undefined;
  /** Timeout of one request in milliseconds; 10,000 by default. */
  timeoutMilliseconds?: number;
}

/** Maximum number of milliseconds that a call waits for Vault to elect a new active server. */
const electionMilliseconds = 20_000;

interface Call<T> {
  /** API path without `/v1/`: lower-case letters, digits and `- _ . /`. */
  path: string;
  token?: string;
  /** Schema of the answer. */
  shape: z.ZodType<T>;
  /** The error to throw for status 400, 403 or 404, instead of the general error. */
  whenRefused?: Complaint;
}

/**
 * A client for Vault's HTTP API. No other module uses node-vault, because its errors would leak the token and the request. Instead, all
 * methods throw CkeError VaultSealed, VaultUnreachable, VaultDenied or VaultFailed.
 */
export interface VaultClient {
  /** Returns undefined for a missing path. For a deleted version of a secret, returns the version's metadata if `shape` accepts it. */
  read<T>(call: Call<T>): Promise<T | undefined>;
  list<T>(call: Call<T>): Promise<T | undefined>;
  write<T>(call: Call<T> & { body: Record<string, unknown> }): Promise<T>;
  /** Deletes a path, if it exists. */
  remove(call: Omit<Call<unknown>, 'shape'>): Promise<void>;
}

/** Converts the Vault settings (addresses and certificate files) to client options. */
export function vaultClientOptionsOf({ addresses, ca_file, cert_file, key_file }: VaultSettings): VaultClientOptions {
  return { addresses, caFile: ca_file, certFile: cert_file, keyFile: key_file };
}

/** Throws CkeError SettingsInvalid when an address is not an https URL, or when the CA or client certificate cannot be read. */
export function createVaultClient(options: VaultClientOptions): VaultClient {
  const { addresses, caFile, certFile, keyFile, timeoutMilliseconds = 10_000 } = options;
  const tls = {
    ...(caFile !== undefined && { ca: readCaFile(caFile) }),
    ...(certFile !== undefined && { cert: readClientFile('cert_file', certFile) }),
    ...(keyFile !== undefined && { key: readClientFile('key_file', keyFile) }),
  };
  const transport = createTransport({
    tls,
    timeoutMilliseconds,
    connectTimeoutMilliseconds: Math.min(3_000, timeoutMilliseconds),
  });
  const servers = addresses.map((address) => serverAt(requireHttps(address), transport));
  let preferred = servers[0];

  async function requestWithRetry(method: Method, attempt: Attempt): Promise<unknown> {
    requirePath(attempt.path);
    const electionDeadline = performance.now() + electionMilliseconds;
    for (;;) {
      const outcome = await tryEachServer(method, attempt);
      if ('answer' in outcome) return outcome.answer;
      if (!outcome.awaitsElection || performance.now() > electionDeadline) throw outcome.error;
      await sleep(500);
    }
  }

  /**
   * Tries the servers in turn, but stops if trying another server could execute the request twice. `awaitsElection` is true if a
   * standby has no active server.
   */
  async function tryEachServer(
    method: Method,
    { path, token, body }: Attempt,
  ): Promise<{ answer: unknown } | { error: CkeError; awaitsElection: boolean }> {
    let errorToReport: CkeError | undefined;
    let awaitsElection = false;
    for (const server of servers.toSorted((a, b) => Number(b === preferred) - Number(a === preferred))) {
      try {
        const answer = await server.request({ method, path, ...(token === undefined ? {} : { token }), body });
        preferred = server;
        return { answer };
      } catch (error) {
        const failure = failureOf(error);
        if (failure.failed === 'refusal' && failure.status === 404 && method !== 'POST')
          return { answer: new NotFoundAnswer({ data: failure.data }) };
        const serverError = vaultError(failure, { address: server.address, path, caFile });
        errorToReport = errorToReport?.complaint.code === 'VaultSealed' ? errorToReport : serverError;
        if (mayTryNextServer(failure, method) === 'no') return { error: errorToReport, awaitsElection: false };
        awaitsElection ||= servers.length > 1 && hasNoActiveServer(failure);
      }
    }
    return { error: errorToReport ?? noAddressError(), awaitsElection };
  }

  async function call<T>(
    method: Method,
    { shape, whenRefused, ...attempt }: Call<T> & Attempt,
  ): Promise<T | undefined> {
    const answer = await requestWithRetry(method, attempt).catch((error: unknown) => {
      if (whenRefused !== undefined && isPermanentRefusal(error)) throw new CkeError(whenRefused);
      throw error;
    });
    // In a 404 answer, `null` stands for deleted data, so it must not be read as an empty map.
    if (answer instanceof NotFoundAnswer)
      return answer.body.data === undefined ? undefined : shape.safeParse(answer.body).data;
    try {
      return readAnswer(shape, answer);
    } catch (error) {
      throw error instanceof UnreadableAnswer ? unexpectedAnswerError(attempt.path, error.message) : error;
    }
  }

  return {
    read: (args) => call('GET', { ...args, body: undefined }),
    list: (args) => call('LIST', { ...args, body: undefined }),
    async write(args) {
      const answer = await call('POST', args);
      if (answer === undefined) throw unexpectedAnswerError(args.path, 'it is empty');
      return answer;
    },
    async remove(args) {
      await call('DELETE', { ...args, shape: z.unknown(), body: undefined });
    },
  };
}

/** A 404 answer. Its body may still hold data, such as the metadata of a deleted version. */
class NotFoundAnswer {
  readonly body: { data?: unknown };
  constructor(body: { data?: unknown }) {
    this.body = body;
  }
}

type Method = 'GET' | 'LIST' | 'POST' | 'DELETE';

interface Attempt {
  path: string;
  token?: string;
  body: Record<string, unknown> | undefined;
}

type Transport = ReturnType<typeof createTransport>;

interface Server {
  address: string;
  request(args: Attempt & { method: Method }): Promise<unknown>;
}

function serverAt(address: string, transport: Transport): Server {
  const client = nodeVault({
    endpoint: address,
    debug: () => undefined,
    'request-promise': { defaults: () => transport },
  });
  // node-vault reads VAULT_TOKEN, VAULT_NAMESPACE and VAULT_PREFIX from the environment, so these are cleared.
  Object.assign(client, { token: '', namespace: '', pathPrefix: '' });
  return {
    address,
    async request({ method, path, token, body }) {
      const answer: unknown = await client.request({
        method,
        path: `/${path}`,
        headers: token === undefined ? {} : { 'X-Vault-Token': token },
        ...(body === undefined ? {} : { json: body }),
      });
      return answer ?? {};
    },
  };
}

function isPermanentRefusal(error: unknown): boolean {
  if (!(error instanceof CkeError)) return false;
  const { code, remedy } = error.complaint;
  return (code === 'VaultFailed' || code === 'VaultDenied') && remedy === 'never';
}

function requirePath(path: string): void {
  const isValid = /^[a-z0-9_.-]+(\/[a-z0-9_.-]+)*$/.test(path) && !path.split('/').some((part) => /^\.+$/.test(part));
  if (isValid) return;
  throw new CkeError({
    code: 'InvalidRequest',
    message: 'a Vault path has characters that are not allowed',
    got: JSON.stringify(path.slice(0, 120)),
    want: 'lower-case letters, digits and - _ . between slashes',
    remedy: 'never',
  });
}

function requireHttps(address: string): string {
  const url = URL.canParse(address) ? new URL(address) : undefined;
  if (url?.protocol === 'https:' && url.username === '' && url.pathname === '/' && url.search === '') return url.origin;
  throw new CkeError({
    code: 'SettingsInvalid',
    message: 'an address of Vault in the settings is not usable',
    ...(url === undefined ? {} : { got: `${url.protocol}//${url.host}${url.pathname}` }),
    want: 'https://host:port and nothing else: the AppRole’s secret is sent to this address',
    fix: 'correct vault.addresses in the settings; give Vault’s listener a certificate',
    remedy: 'never',
  });
}

function readCaFile(caFile: string): string {
  try {
    const text = readFileSync(caFile, 'utf8');
    requireValidCaCertificates(text, Date.now());
    return text;
  } catch (error) {
    throw new CkeError({
      code: 'SettingsInvalid',
      message: `${caFile}: the CA of Vault cannot be used`,
      got: error instanceof InvalidCaFileError ? error.message : 'the file cannot be read',
      want: 'a file with PEM certificates of CAs that are valid now',
      fix: 'correct vault.ca_file in the settings',
      remedy: 'never',
    });
  }
}

function readClientFile(field: 'cert_file' | 'key_file', path: string): string {
  try {
    return readFileSync(path, 'utf8');
  } catch (error) {
    throw new CkeError({
      code: 'SettingsInvalid',
      message: `${path}: cannot read this file, which is vault.${field} in the settings`,
      got: describeFileError(error, 'read'),
      fix: `correct vault.${field} in the settings, or run as the user who may read the file`,
      remedy: 'never',
    });
  }
}

class InvalidCaFileError extends Error {}

/** Validates a CA file. Node.js silently skips the parts that it can't parse, and connections would then fail with a misleading error. */
function requireValidCaCertificates(text: string, now: number): void {
  const beginMarkers = text.match(/-----BEGIN CERTIFICATE-----/g) ?? [];
  const completePems = text.match(/-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g) ?? [];
  if (beginMarkers.length === 0) throw new InvalidCaFileError('there is no certificate in the file');
  if (completePems.length < beginMarkers.length) throw new InvalidCaFileError('a certificate in the file is truncated');
  for (const pem of completePems) {
    const certificate = readCertificate(pem);
    if (!certificate.ca) throw new InvalidCaFileError('a certificate in the file is not a CA certificate');
    if (certificate.validToDate.getTime() < now)
      throw new InvalidCaFileError(`a CA certificate in the file expired on ${certificate.validTo}`);
  }
}

function readCertificate(pem: string): X509Certificate {
  try {
    return new X509Certificate(pem);
  } catch {
    throw new InvalidCaFileError('a certificate in the file is damaged');
  }
}

function noAddressError(): CkeError {
  return new CkeError({
    code: 'SettingsInvalid',
    message: 'the settings contain no Vault address',
    fix: 'set vault.address or vault.addresses in the settings',
    remedy: 'never',
  });
}

function unexpectedAnswerError(path: string, got: string): CkeError {
  return new CkeError({
    code: 'VaultFailed',
    message: `Vault's answer for ${path} has an unexpected format`,
    got,
    want: 'Vault 1.17 or newer, or OpenBao 2',
    remedy: 'never',
  });
}
