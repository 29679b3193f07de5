import { existsSync, readFileSync } from 'node:fs';
import type { IncomingMessage } from 'node:http';
import { networkInterfaces } from 'node:os';
import { CkeError } from '../../cluster/errors.ts';
import { fileTrouble } from '../../cluster/file-trouble.ts';
import type { PayloadKeyring } from './keyring.ts';
import { isPass, isSame } from './pass.ts';

/** Who may use the codec server, by the settings of `temporal`. */
export interface CodecCallers {
  /** The setting `codec_server`. Requests may name its host, or a loopback host. */
  address: string;
  /** The setting `ui`. Only pages of this website may call the codec server from a browser. */
  ui?: string | undefined;
  /** The token in `codec_token_file`. It gives access to the codec server, as a pass does. */
  token?: string | undefined;
  /**
   * The setting `codec_login`. If true, only callers with a pass or the token get an answer. Otherwise any program on this machine may
   * decrypt payloads, unless a token is configured.
   */
  login?: boolean | undefined;
}

export interface CodecRequest {
  path: string;
  /** The pass or the token in the path or in `Authorization`. */
  token?: string | undefined;
}

/**
 * Parses a request for `/decode` or `/TOKEN/decode`: the Web UI and the temporal CLI put their endpoint before the path. `/TOKEN` alone is
 * the login link that a person opens.
 */
export function codecRequest({ url = '', headers }: IncomingMessage): CodecRequest {
  const [, inPath, path = ''] = /^(?:\/([\w.-]{16,}))?(\/\w*)?(?:\?.*)?$/u.exec(url) ?? [];
  return { path, token: inPath ?? headers.authorization?.replace(/^Bearer /iu, '') };
}

export const cookieName = 'cke-codec';

const cookieOf = ({ headers }: IncomingMessage): string | undefined =>
  headers.cookie
    ?.split('; ')
    .find((cookie) => cookie.startsWith(`${cookieName}=`))
    ?.slice(cookieName.length + 1);

/**
 * Why a request is refused, with the command or the setting that allows it; undefined when it may be answered. A CORS preflight carries no
 * token in its headers.
 */
export async function codecRefusal(
  asked: IncomingMessage,
  { address, ui, token, login }: CodecCallers,
  keyring: PayloadKeyring,
): Promise<string | undefined> {
  const { origin, host = '' } = asked.headers;
  const name = hostOf(host);
  if (!loopback.includes(name) && name !== hostOf(address))
    return `the request names the host ${name}: use 127.0.0.1, or the host in temporal.codec_server of the settings`;
  if (origin !== undefined && !isSiteOf(ui, origin))
    return `pages of ${origin} may not ask: temporal.ui of the settings names the Web UI`;
  if (asked.method === 'OPTIONS') return undefined;
  const { token: given, path } = codecRequest(asked);
  if (given !== undefined && (await isPass(given, 'link', keyring))) return undefined;
  if (given !== undefined && token !== undefined && isSame(given, token)) return undefined;
  const cookie = cookieOf(asked);
  if (cookie !== undefined && asked.method === 'POST' && (await isPass(cookie, 'cookie', keyring))) return undefined;
  if (login) return `what Temporal stores is encrypted. To read it, ${howToLogIn}`;
  if (token !== undefined)
    return `the token is missing or wrong: temporal.codec_token_file of the settings names the file with it; or ${howToLogIn}`;
  if (!isThisMachine(asked.socket.remoteAddress))
    return `the request comes from ${asked.socket.remoteAddress}, not from this machine: ${howToLogIn}`;
  if (path === '/encode') return `encrypting requires a login: ${howToLogIn}`;
  return undefined;
}

const howToLogIn = 'open the link that this command prints: cke-client web-ui';

const loopback = ['localhost', '127.0.0.1', '[::1]'];

const hostOf = (address: string): string => address.replace(/:\d+$/u, '');

/** Whether a page belongs to the Web UI. A browser on this machine may use any loopback name for it. */
export function isSiteOf(ui: string | undefined, page: string): boolean {
  if (ui === undefined) return false;
  const { origin, hostname } = new URL(ui);
  const names = loopback.includes(hostname) ? loopback : [hostname];
  return names.some((name) => page === origin.replace(hostname, name));
}

/** In a container, requests to a published port come from the gateway: that is the machine on which the container runs. */
function isThisMachine(peer = ''): boolean {
  const address = peer.replace(/^::ffff:/u, '');
  const own = Object.values(networkInterfaces()).flatMap((addresses = []) => addresses.map((one) => one.address));
  return (
    own.includes(address) || (isInContainer() && address === defaultGateway(readFileSync('/proc/net/route', 'utf8')))
  );
}

const isInContainer = (): boolean => existsSync('/.dockerenv') || existsSync('/run/.containerenv');

/** The gateway of the default route, from the kernel's routing table in hexadecimal, last byte first. Pure. */
export function defaultGateway(routes: string): string | undefined {
  const [, , gateway] =
    routes
      .split('\n')
      .map((line) => line.split('\t'))
      .find(([, to]) => to === '00000000') ?? [];
  return gateway && [...Buffer.from(gateway, 'hex')].toReversed().join('.');
}

/** @throws CkeError SettingsInvalid when the file can't be read, or its token is too short or has characters that don't fit into a URL */
export function readCodecToken(path: string): string {
  const token = textOf(path).trim();
  if (/^[\w-]{16,}$/u.test(token)) return token;
  throw unusable(path, token === '' ? 'an empty file' : 'a text that is too short, or has other characters');
}

function textOf(path: string): string {
  try {
    return readFileSync(path, 'utf8');
  } catch (error) {
    throw unusable(path, fileTrouble(error, 'read'));
  }
}

function unusable(path: string, got: string): CkeError {
  return new CkeError({
    code: 'SettingsInvalid',
    message: `${path}: temporal.codec_token_file of the settings names a file without a token`,
    got,
    want: 'at least 16 letters, digits, - and _',
    fix: `openssl rand -hex 32 > ${path}`,
    remedy: 'never',
  });
}
