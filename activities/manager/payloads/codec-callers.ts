import { existsSync, readFileSync } from 'node:fs';
import type { IncomingMessage } from 'node:http';
import { networkInterfaces } from 'node:os';
import { CkeError } from '../../../cluster/errors.ts';
import { describeFileError } from '../../../cluster/file-errors.ts';
import type { PayloadKeyring } from './keyring.ts';
import { isValidPass, isSameSecret } from './pass.ts';

/** The settings in the `temporal` section that control who may use the codec server, which decrypts Temporal's payloads. */
export interface CodecAccessSettings {
  /** The setting `codec_server`. The Host header of a request must be the host of this address, or a loopback host. */
  address: string;
  /** The setting `ui`. The URL of the Web UI, which is the only origin that may call the codec server from a browser. */
  ui?: string | undefined;
  /** The token in `codec_token_file`. A caller can present it instead of a pass (a signed credential that expires; see `pass.ts`). */
  token?: string | undefined;
  /**
   * The setting `codec_login`. If true, only callers with a pass or the token are accepted. If false, any program on this machine may
   * decrypt payloads, unless a token is configured.
   */
  login?: boolean | undefined;
}

export interface CodecRequest {
  path: string;
  /** The caller's pass or token, taken from the URL path or else from the `Authorization` header. */
  token?: string | undefined;
}

/**
 * Parses a request path such as `/decode` or `/TOKEN/decode`. The second form works because the Web UI and the temporal CLI append
 * `/decode` to their configured endpoint. `/TOKEN` alone is the login link that a person opens.
 */
export function parseCodecRequest({ url = '', headers }: IncomingMessage): CodecRequest {
  const [, pathToken, path = ''] = /^(?:\/([\w.-]{16,}))?(\/\w*)?(?:\?.*)?$/u.exec(url) ?? [];
  return { path, token: pathToken ?? headers.authorization?.replace(/^Bearer /iu, '') };
}

export const cookieName = 'cke-codec';

const cookieOf = ({ headers }: IncomingMessage): string | undefined =>
  headers.cookie
    ?.split('; ')
    .find((cookie) => cookie.startsWith(`${cookieName}=`))
    ?.slice(cookieName.length + 1);

/**
 * Returns the reason for refusing a request, including the command or setting that would allow it. Returns undefined if the request is
 * allowed. A CORS preflight needs no token, because browsers do not send one.
 */
export async function codecRefusal(
  request: IncomingMessage,
  { address, ui, token, login }: CodecAccessSettings,
  keyring: PayloadKeyring,
): Promise<string | undefined> {
  const { origin, host = '' } = request.headers;
  const hostname = hostOf(host);
  if (!loopback.includes(hostname) && hostname !== hostOf(address))
    return `the request names the host ${hostname}: use 127.0.0.1, or the host in the setting temporal.codec_server`;
  if (origin !== undefined && !isWebUiOrigin(ui, origin))
    return `pages of ${origin} may not call the codec server: only the Web UI (setting temporal.ui) is allowed`;
  if (request.method === 'OPTIONS') return undefined;
  const { token: given, path } = parseCodecRequest(request);
  if (given !== undefined && (await isValidPass(given, 'link', keyring))) return undefined;
  if (given !== undefined && token !== undefined && isSameSecret(given, token)) return undefined;
  const cookie = cookieOf(request);
  if (cookie !== undefined && request.method === 'POST' && (await isValidPass(cookie, 'cookie', keyring)))
    return undefined;
  if (login) return `the payloads in Temporal are encrypted. To read them, ${howToLogIn}`;
  if (token !== undefined)
    return `the token is missing or wrong: use the token from the file in the setting temporal.codec_token_file, or ${howToLogIn}`;
  if (!isThisMachine(request.socket.remoteAddress))
    return `the request comes from ${request.socket.remoteAddress}, not from this machine: ${howToLogIn}`;
  if (path === '/encode') return `encrypting requires a login: ${howToLogIn}`;
  return undefined;
}

const howToLogIn = 'open the link that this command prints: cke-client web-ui';

const loopback = ['localhost', '127.0.0.1', '[::1]'];

const hostOf = (address: string): string => address.replace(/:\d+$/u, '');

/** Whether a page's origin is the Web UI. If the Web UI has a loopback address, all loopback names are accepted. */
export function isWebUiOrigin(ui: string | undefined, pageOrigin: string): boolean {
  if (ui === undefined) return false;
  const { origin, hostname } = new URL(ui);
  const names = loopback.includes(hostname) ? loopback : [hostname];
  return names.some((name) => pageOrigin === origin.replace(hostname, name));
}

/**
 * Whether a request comes from this machine. In a container, requests from the container's host arrive from the default gateway's address,
 * so that address counts too.
 */
function isThisMachine(peer = ''): boolean {
  const address = peer.replace(/^::ffff:/u, '');
  const localAddresses = Object.values(networkInterfaces()).flatMap((addresses = []) =>
    addresses.map((one) => one.address),
  );
  return (
    localAddresses.includes(address) ||
    (isInContainer() && address === defaultGateway(readFileSync('/proc/net/route', 'utf8')))
  );
}

const isInContainer = (): boolean => existsSync('/.dockerenv') || existsSync('/run/.containerenv');

/** Returns the default gateway from the text of /proc/net/route, where addresses are hexadecimal with the last byte first. */
export function defaultGateway(routes: string): string | undefined {
  const [, , gateway] =
    routes
      .split('\n')
      .map((line) => line.split('\t'))
      .find(([, to]) => to === '00000000') ?? [];
  return gateway && [...Buffer.from(gateway, 'hex')].toReversed().join('.');
}

/** @throws CkeError SettingsInvalid when the file can't be read, or its token is too short or has characters that are not URL-safe */
export function readCodecToken(path: string): string {
  const token = readTokenFile(path).trim();
  if (/^[\w-]{16,}$/u.test(token)) return token;
  throw invalidTokenFileError(
    path,
    token === '' ? 'an empty file' : 'a token that is too short or contains invalid characters',
  );
}

function readTokenFile(path: string): string {
  try {
    return readFileSync(path, 'utf8');
  } catch (error) {
    throw invalidTokenFileError(path, describeFileError(error, 'read'));
  }
}

function invalidTokenFileError(path: string, got: string): CkeError {
  return new CkeError({
    code: 'SettingsInvalid',
    message: `${path}: the file in the setting temporal.codec_token_file contains no valid token`,
    got,
    want: 'at least 16 letters, digits, - and _',
    fix: `openssl rand -hex 32 > ${path}`,
    remedy: 'never',
  });
}
