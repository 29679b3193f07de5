import { readFileSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { env } from 'node:process';
import { parseDocument } from 'yaml';
import { z } from 'zod';
import { yamlValueOf } from '../../cluster/declaration/parse/yaml-value.ts';
import { CkeError } from '../../cluster/errors.ts';
import { describeFileError } from '../../cluster/file-errors.ts';
import { closestName } from '../../cluster/declaration/problems/suggestion.ts';

/**
 * The addresses of the manager's Temporal, etcd and Vault servers. Both the worker and cke-client read these settings. The settings
 * contain no secrets, only the paths of files that hold secrets.
 */
export type Settings = z.output<ReturnType<typeof schema>>;
export type TemporalSettings = Settings['temporal'];
export type TemporalTls = NonNullable<TemporalSettings['tls']>;
export type ManagementEtcdSettings = Settings['etcd'];
export type VaultSettings = Settings['vault'];

const DEFAULT_PATH = '/etc/cke/cke.yaml';

/** The file that holds the settings: CKE_CONFIG, or /etc/cke/cke.yaml. */
export function settingsPath(): string {
  return env['CKE_CONFIG'] || DEFAULT_PATH;
}

/**
 * Reads the settings file. Relative paths in the file are resolved against its directory.
 * @throws CkeError SettingsInvalid, which lists all problems at once
 */
export function loadSettings(path: string = settingsPath()): Settings {
  const absolute = resolve(path);
  const parsed = schema(dirname(absolute)).safeParse(documentOf(absolute), { reportInput: true });
  if (!parsed.success) throw invalidSettingsError(absolute, parsed.error.issues.map(describeIssue));
  return parsed.data;
}

function documentOf(path: string): unknown {
  const document = parseDocument(textOf(path), { uniqueKeys: true });
  const problems = document.errors.map(({ code, message }) =>
    code === 'MULTIPLE_DOCS'
      ? 'several YAML documents, want one: is this the settings file?'
      : (message.split('\n')[0] ?? ''),
  );
  if (problems.length > 0) throw invalidSettingsError(path, problems);
  if (document.has('nodes')) throw notSettingsFileError(path);
  const parsed = yamlValueOf(document);
  if ('problem' in parsed) throw invalidSettingsError(path, [parsed.problem]);
  return parsed.value ?? {};
}

function notSettingsFileError(path: string): CkeError {
  return new CkeError({
    code: 'SettingsInvalid',
    message: `${path} declares a cluster, but --config and CKE_CONFIG must name the settings file of the manager`,
    fix: 'omit --config and CKE_CONFIG, or point them to the settings file; to choose a cluster, use --cluster NAME',
    remedy: 'never',
  });
}

/** The fix to suggest when neither --config nor CKE_CONFIG names a settings file. */
const missingSettingsFix =
  'cke-client login FILE, with a login file from the manager; on the manager itself, set CKE_CONFIG to the settings file, or write /etc/cke/cke.yaml (docs/manager/settings.md shows one)';

function textOf(path: string): string {
  try {
    return readFileSync(path, 'utf8');
  } catch (error) {
    throw new CkeError({
      code: 'SettingsInvalid',
      message: `${path}: the settings file cannot be read`,
      got: describeFileError(error, 'read'),
      want: 'a YAML file with temporal, etcd, vault and credentials_directory',
      fix: path === DEFAULT_PATH ? missingSettingsFix : 'name the settings file with --config or CKE_CONFIG',
      remedy: 'never',
    });
  }
}

const hostAndPort = z
  .string()
  .regex(/^(\[[0-9a-fA-F:]+\]|[A-Za-z0-9.-]+):[0-9]{1,5}$/u, {
    error: 'want host:port, e.g. 127.0.0.1:7233',
    abort: true,
  })
  .refine(isPortInRange, 'want a port up to 65535, e.g. 127.0.0.1:7233');
/** A target can't begin with a dash, which ssh would read as an option. */
const sshTarget = z.string().regex(/^[A-Za-z0-9_][\w.@:%-]*$/u, 'want user@host, or a host name from your ssh config');
const httpsUrl = z.url({ protocol: /^https$/u, error: 'want an https:// address, e.g. https://10.0.0.5:2379' });
const vaultUrl = z
  .url({ protocol: /^https$/u, error: 'want an https:// address, e.g. https://10.0.0.5:8200', abort: true })
  .refine(hasNoCredentials, 'want an address without a user and password')
  .refine(
    isNoMetadataService,
    'want the address of your own Vault server: link-local addresses belong to the cloud provider',
  );

/** Whether the port is at most 65535. Port 0 is allowed: the worker then listens on any free port. */
function isPortInRange(address: string): boolean {
  return Number(address.split(':').at(-1)) <= 65_535;
}

function hasNoCredentials(text: string): boolean {
  const { username, password } = new URL(text);
  return username === '' && password === '';
}

/** Rejects addresses of cloud metadata services, such as 169.254.169.254. Such a service would receive the AppRole secret-id. */
function isNoMetadataService(text: string): boolean {
  return !/^(169\.254\.|\[fe[89ab]|\[::ffff:a9fe:|metadata\.)/u.test(new URL(text).hostname);
}

function schema(directory: string) {
  const file = z
    .string()
    .min(1)
    .transform((path) => resolve(directory, path));
  const tls = z.strictObject({
    ca_file: file.optional(),
    cert_file: file.optional(),
    key_file: file.optional(),
    server_name: z.string().optional(),
  });
  return z.strictObject({
    /** The SSH destination (user@host) through which cke-client reaches the servers below. */
    ssh: sshTarget.optional(),
    temporal: z.strictObject({
      /** `host:port` of the Temporal frontend. */
      address: hostAndPort,
      namespace: z.string().min(1).default('default'),
      /** URL of the Temporal Web UI. It is shown to users, and the codec server accepts browser requests only from this site. */
      ui: z.url().optional(),
      /**
       * Listen address (`host:port`) of the worker's codec server, which decrypts payloads for the Web UI. If
       * absent, no codec server runs.
       */
      codec_server: hostAndPort.optional(),
      /**
       * Whether the codec server requires a login. A caller logs in by opening the link from `cke-client web-ui`, or by sending the token
       * in `codec_token_file`.
       */
      codec_login: z.boolean().optional(),
      /** File with a token that gives access to the codec server. */
      codec_token_file: file.optional(),
      tls: tls.refine(hasCertAndKeyOrNeither, 'cert_file and key_file must be set together').optional(),
    }),
    etcd: z.strictObject({ endpoints: z.array(httpsUrl).min(1), ca_file: file, cert_file: file, key_file: file }),
    vault: z
      .strictObject({
        address: vaultUrl.optional(),
        addresses: z.array(vaultUrl).min(1).optional(),
        ca_file: file.optional(),
        /** If set, the manager logs in to Vault with this client certificate, and needs no AppRole secret-ids. */
        cert_file: file.optional(),
        key_file: file.optional(),
      })
      .refine(hasOneAddressField, 'want either address or addresses, but not both')
      .refine(hasCertAndKeyOrNeither, 'cert_file and key_file must be set together')
      .refine(hasCaIfCertIsSet, 'cert_file needs ca_file, the CA that signed it')
      .transform(({ address, addresses, ...others }) => ({ ...others, addresses: addresses ?? [address ?? ''] })),
    /** Directory with the AppRole files `<cluster>/role-id` and `<cluster>/secret-id`. The path is made absolute on loading. */
    credentials_directory: file,
    /** Where the worker serves its metrics and health, e.g. `127.0.0.1:9464`. */
    metrics: z.strictObject({ address: hostAndPort }).optional(),
  });
}

function hasCertAndKeyOrNeither(tls: { cert_file?: unknown; key_file?: unknown }): boolean {
  return (tls.cert_file === undefined) === (tls.key_file === undefined);
}

function hasCaIfCertIsSet({ ca_file, cert_file }: { ca_file?: unknown; cert_file?: unknown }): boolean {
  return cert_file === undefined || ca_file !== undefined;
}

function hasOneAddressField(vault: { address?: unknown; addresses?: unknown }): boolean {
  return (vault.address === undefined) !== (vault.addresses === undefined);
}

const knownKeys =
  'ssh temporal etcd vault credentials_directory metrics address addresses namespace ui codec_server codec_login codec_token_file tls endpoints ca_file cert_file key_file server_name'.split(
    ' ',
  );

function describeIssue(issue: z.core.$ZodIssue): string {
  const path = issue.path.length === 0 ? '/' : `/${issue.path.map(String).join('/')}`;
  if (issue.code === 'unrecognized_keys') return issue.keys.map((key) => `${path}: ${unknownKey(key)}`).join('; ');
  const missing = issue.code === 'invalid_type' && issue.input === undefined;
  return `${path}: ${missing ? 'is missing' : issue.message}`;
}

function unknownKey(key: string): string {
  const near = closestName(key, knownKeys);
  return `unknown key ${key}${near === undefined ? '' : `, did you mean ${near}?`}`;
}

function invalidSettingsError(path: string, problems: string[]): CkeError {
  return new CkeError({
    code: 'SettingsInvalid',
    message: `${path}: the settings file has ${problems.length} ${problems.length === 1 ? 'problem' : 'problems'}`,
    got: problems.join('\n         '),
    fix: `correct ${path} (docs/manager/settings.md explains each key), then run the command again`,
    remedy: 'never',
  });
}
