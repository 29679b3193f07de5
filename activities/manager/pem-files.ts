import { readFileSync } from 'node:fs';
import type { TLSConfig } from '@temporalio/client';
import { CkeError } from '../../cluster/errors.ts';
import { describeFileError } from '../../cluster/file-errors.ts';
import type { EtcdCredentials } from '../etcd/client.ts';
import type { ManagementEtcdSettings, TemporalTls } from './settings.ts';

/** Reads the TLS files for the management etcd. @throws CkeError SettingsInvalid when a file is unreadable or has the wrong content */
export const etcdCredentials = ({ ca_file, cert_file, key_file }: ManagementEtcdSettings): EtcdCredentials => ({
  ca: readPemFile('etcd.ca_file', ca_file),
  certificate: readPemFile('etcd.cert_file', cert_file),
  privateKey: readPemFile('etcd.key_file', key_file),
});

/**
 * Reads the TLS files for Temporal, and returns them in the format of the Temporal SDK.
 * @throws CkeError SettingsInvalid when a file is unreadable or has the wrong content
 */
export function temporalTls({ ca_file, cert_file, key_file, server_name }: TemporalTls): TLSConfig {
  return {
    ...(ca_file !== undefined && { serverRootCACertificate: temporalFile('ca_file', ca_file) }),
    ...(server_name !== undefined && { serverNameOverride: server_name }),
    ...(cert_file !== undefined &&
      key_file !== undefined && {
        clientCertPair: { crt: temporalFile('cert_file', cert_file), key: temporalFile('key_file', key_file) },
      }),
  };
}

const temporalFile = (field: string, path: string): Buffer => Buffer.from(readPemFile(`temporal.tls.${field}`, path));

/**
 * Reads the PEM file at `path`. `field` is the setting that contains the path, such as `etcd.key_file`.
 * @throws CkeError SettingsInvalid when the file cannot be read, or lacks the expected private key or certificate
 */
export function readPemFile(field: string, path: string): string {
  const text = readConfiguredFile(field, path);
  const wanted = field.endsWith('key_file') ? 'private key' : 'certificate';
  if (hasPemBlock(text, wanted)) return text;
  throw new CkeError({
    code: 'SettingsInvalid',
    message: `${path}: the setting ${field} names a file without a ${wanted}`,
    got:
      text.trim() === ''
        ? 'an empty file'
        : (pemBlockTypes.find((content) => hasPemBlock(text, content)) ?? 'no PEM file'),
    want: `a ${wanted} in PEM`,
    fix: `in the settings, set ${field} to the file that contains the ${wanted}`,
    remedy: 'never',
  });
}

const pemBlockTypes = ['private key', 'certificate'] as const;

const hasPemBlock = (text: string, blockType: (typeof pemBlockTypes)[number]): boolean =>
  new RegExp(`^-----BEGIN ([A-Z0-9]+ )*${blockType.toUpperCase()}-----`, 'm').test(text);

function readConfiguredFile(field: string, path: string): string {
  try {
    return readFileSync(path, 'utf8');
  } catch (error) {
    throw new CkeError({
      code: 'SettingsInvalid',
      message: `${path}: this file is configured in the settings, but cannot be read`,
      got: describeFileError(error, 'read'),
      fix: `correct ${field} in the settings, or run as the user who may read the file`,
      remedy: 'never',
    });
  }
}
