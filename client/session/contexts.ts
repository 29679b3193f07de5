import { X509Certificate } from 'node:crypto';
import {
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  readlinkSync,
  realpathSync,
  renameSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import { env } from 'node:process';
import { newLoginText } from '../../activities/access/new-login-text.ts';
import type { Person } from '../../activities/access/new-login-text.ts';
import { loadSettings, settingsPath, type Settings } from '../../activities/manager/settings.ts';
import { userFolder } from '../../activities/manager/user-folder.ts';
import { personOf } from '../../activities/store/people.ts';
import { closestName } from '../../cluster/declaration/problems/suggestion.ts';
import { CkeError, type Complaint } from '../../cluster/errors.ts';
import { placeholderPerson, type LoginFile } from '../access/login-file.ts';
import type { ConnectionOptions } from '../cli/options.ts';

/** A saved login to a manager (the installation that runs Temporal, Vault and the management etcd). */
export type Context = {
  name: string;
  /** Whether commands use this context by default. */
  current: boolean;
  /** Path of the context's settings file, which can be given to `--config` or CKE_CONFIG. */
  settings: string;
} & (
  | {
      /** When the login expires, in RFC 3339 format. */
      validUntil: string;
    }
  | {
      /** Why the login can't be used: one of its files is missing or damaged. */
      complaint: Complaint;
    }
);

const clientConfigFolder = (): string => join(userFolder('XDG_CONFIG_HOME', '.config'), 'cke-client');

const contextsFolder = (): string => join(clientConfigFolder(), 'contexts');
const settingsPathOf = (name: string): string => join(contextsFolder(), name, 'cke.yaml');
/** A symbolic link to the directory of the current context. */
const currentLink = (): string => join(clientConfigFolder(), 'current');

/** Path of the settings file. In order of precedence: `--config`, CKE_CONFIG, the current context, /etc/cke/cke.yaml. */
export function clientSettingsPath({ config }: ConnectionOptions): string {
  if (config !== undefined) return config;
  const current = (env['CKE_CONFIG'] ?? '') === '' ? currentContext() : undefined;
  return current === undefined ? settingsPath() : settingsPathOf(current);
}

/** Whether a command uses a person's login rather than the manager's own settings. */
export function usesLogin(options: ConnectionOptions): boolean {
  const settingsFolder = dirname(resolve(clientSettingsPath(options)));
  if (!existsSync(settingsFolder) || !existsSync(contextsFolder())) return false;
  return dirname(realpathSync(settingsFolder)) === realpathSync(contextsFolder());
}

/**
 * The person whose login is in use; undefined if the manager's own settings are in use. The person's `role` is the one that was given to
 * `cke-client login-file --role`.
 */
export function loggedInPerson(options: ConnectionOptions, { etcd }: Settings): Person | undefined {
  if (!usesLogin(options)) return undefined;
  return personInCertificate(etcd.cert_file);
}

function personInCertificate(certificatePath: string): Person {
  const { CN: name, OU: role } = new X509Certificate(readFileSync(certificatePath)).toLegacyObject().subject;
  return { name: personOf(String(name)), ...(role !== undefined && { role: String(role) }) };
}

/** Reads the settings. @throws CkeError SettingsInvalid if the settings are unusable, or if the login has expired or is damaged */
export function clientSettings(options: ConnectionOptions): Settings {
  const path = clientSettingsPath(options);
  if (!usesLogin(options)) return loadSettings(path);
  const login = openLogin(path);
  if ('complaint' in login) throw new CkeError(login.complaint);
  if (Date.parse(login.validUntil) > Date.now()) return login.settings;
  const message = `your login to the manager expired at ${login.validUntil}`;
  throw new CkeError(unusableLoginComplaint(message, path, personInCertificate(login.settings.etcd.cert_file)));
}

/** Returns the settings and the expiry time of a login, or the reason why the login is unusable. */
function openLogin(path: string): { settings: Settings; validUntil: string } | { complaint: Complaint } {
  try {
    const settings = loadSettings(path);
    const { validToDate } = new X509Certificate(readFileSync(settings.etcd.cert_file));
    return { settings, validUntil: validToDate.toISOString() };
  } catch (error) {
    const { message, got } =
      error instanceof CkeError ? error.complaint : { message: path, got: 'the login’s certificate can’t be read' };
    return {
      complaint: unusableLoginComplaint(`your login to ${basename(dirname(path))} is damaged`, `${message}: ${got}`),
    };
  }
}

function unusableLoginComplaint(message: string, got: string, person: Person = placeholderPerson): Complaint {
  return { code: 'SettingsInvalid', message, got, fix: newLoginText(person), remedy: 'never' };
}

export function listContexts(): Context[] {
  const current = currentContext();
  return namesOfContexts().map((name) => {
    const settings = settingsPathOf(name);
    const login = openLogin(settings);
    const state = 'complaint' in login ? login : { validUntil: login.validUntil };
    return { name, current: name === current, settings, ...state };
  });
}

/** Stores a login and makes it the current context. Replaces any earlier login to the same manager. */
export function saveContext({ context, files }: LoginFile): void {
  const directory = join(contextsFolder(), context);
  // Names of contexts have no dot, so a half-written `.new` directory is never listed as a context.
  const tempDirectory = `${directory}.new`;
  rmSync(tempDirectory, { recursive: true, force: true });
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(join(tempDirectory, path)), { recursive: true, mode: 0o700 });
    writeFileSync(join(tempDirectory, path), text, { mode: 0o600 });
  }
  rmSync(directory, { recursive: true, force: true });
  renameSync(tempDirectory, directory);
  useContext(context);
}

/** @throws CkeError InvalidRequest if the context does not exist */
export function useContext(name: string): void {
  requireContext(name);
  const tempLink = `${currentLink()}.new`;
  rmSync(tempLink, { force: true });
  symlinkSync(join('contexts', name), tempLink);
  renameSync(tempLink, currentLink());
}

/** @throws CkeError InvalidRequest if the context does not exist */
export function removeContext(name: string): void {
  requireContext(name);
  if (currentContext() === name) rmSync(currentLink());
  rmSync(join(contextsFolder(), name), { recursive: true });
}

function currentContext(): string | undefined {
  try {
    const name = basename(readlinkSync(currentLink()));
    return namesOfContexts().find((one) => one === name);
  } catch {
    return undefined;
  }
}

function namesOfContexts(): string[] {
  try {
    return readdirSync(contextsFolder())
      .filter((name) => !name.includes('.'))
      .toSorted();
  } catch {
    return [];
  }
}

function requireContext(name: string): void {
  const known = namesOfContexts();
  if (known.includes(name)) return;
  const suggestion = closestName(name, known);
  throw new CkeError({
    code: 'InvalidRequest',
    message: `there is no context ${name}${suggestion === undefined ? '' : `; did you mean ${suggestion}?`}`,
    got: known.length === 0 ? 'no login at all' : known.join(', '),
    fix: 'cke-client contexts lists them; cke-client login FILE adds one',
    remedy: 'never',
  });
}
