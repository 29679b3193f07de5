import { createHash, timingSafeEqual } from 'node:crypto';
import type { ServerHostKeyAlgorithm } from 'ssh2';
import { CkeError } from '../../../cluster/errors.ts';

/** The expected host key of a server. */
export type HostKeyPolicy =
  { kind: 'fingerprint'; sha256: Buffer } | { kind: 'key'; blob: Buffer; algorithm: string } | { kind: 'unknown' };

const ed25519: ServerHostKeyAlgorithm[] = ['ssh-ed25519'];
const ecdsa: ServerHostKeyAlgorithm[] = ['ecdsa-sha2-nistp256', 'ecdsa-sha2-nistp384', 'ecdsa-sha2-nistp521'];
const rsa: ServerHostKeyAlgorithm[] = ['rsa-sha2-512', 'rsa-sha2-256'];
const families = [ed25519, ecdsa, rsa];

/**
 * Maps a fingerprint to its key type. An entry is added once a server has proved that it owns the key. The next login then requests the
 * right type first, which matters because sshd penalises our address for failed handshakes.
 */
const knownKeyTypes = new Map<string, string>();

/** Remembers the type of a server's host key. */
export function rememberHostKey(blob: Buffer): void {
  knownKeyTypes.set(fingerprintOf(blob), keyType(blob));
}

/**
 * Parses `SHA256:…` or an OpenSSH public key line (`ssh-ed25519 AAAA… comment`). Pass undefined for a server that was never contacted.
 * Throws CkeError DeclarationRefused for any other text.
 */
export function hostKeyPolicy(text: string | undefined): HostKeyPolicy {
  if (text === undefined) return { kind: 'unknown' };
  const fingerprint = /^SHA256:([A-Za-z0-9+/]{43})=?$/.exec(text.trim())?.[1];
  if (fingerprint !== undefined) return { kind: 'fingerprint', sha256: Buffer.from(fingerprint, 'base64') };
  const [algorithm = '', encoded = ''] = text.trim().split(/\s+/);
  const blob = Buffer.from(encoded, 'base64');
  if (algorithm === '' || keyType(blob) !== algorithm) {
    throw new CkeError({
      code: 'DeclarationRefused',
      message: 'A host key could not be read',
      got: text.slice(0, 80),
      want: 'SHA256:<43 characters>, or a line of an OpenSSH public key file',
      fix: 'ssh-keyscan -t ed25519 ADDRESS prints such a line (check the key on the server console before you trust it)',
      remedy: 'never',
    });
  }
  return { kind: 'key', blob, algorithm };
}

/** Whether the server's key is the expected one. If no key is expected yet, any key is accepted, and is pinned after the login. */
export function acceptsHostKey(policy: HostKeyPolicy, blob: Buffer): boolean {
  if (policy.kind === 'unknown') return true;
  return policy.kind === 'key' ? sameBytes(policy.blob, blob) : sameBytes(policy.sha256, sha256(blob));
}

/**
 * Returns lists of host key algorithms to try in turn, one list per handshake. Several handshakes may be needed, because a fingerprint
 * does not reveal the key type and a server presents only one key per handshake. No list contains an algorithm based on SHA-1.
 */
export function hostKeyAlgorithms(policy: HostKeyPolicy): ServerHostKeyAlgorithm[][] {
  if (policy.kind === 'unknown') return [families.flat()];
  if (policy.kind === 'fingerprint') {
    const knownFamily = familyOf(knownKeyTypes.get(formatFingerprint(policy.sha256)));
    return knownFamily === undefined ? families : [knownFamily, ...families.filter((one) => one !== knownFamily)];
  }
  const family = familyOf(policy.algorithm);
  if (family === rsa) return [rsa];
  return [family?.filter((name) => name === policy.algorithm) ?? []];
}

function familyOf(type: string | undefined): ServerHostKeyAlgorithm[] | undefined {
  return type === 'ssh-rsa' ? rsa : families.find((algorithms) => algorithms.some((name) => name === type));
}

/** Command that prints the fingerprint of a server's host key, to be run on the server's console. */
export const fingerprintCommand = 'ssh-keygen -lf /etc/ssh/ssh_host_ed25519_key.pub';

/** `SHA256:…` as ssh-keygen -l prints it. */
export function fingerprintOf(blob: Buffer): string {
  return formatFingerprint(sha256(blob));
}

function formatFingerprint(digest: Buffer): string {
  return `SHA256:${digest.toString('base64').replace(/=+$/, '')}`;
}

/** The key as an OpenSSH public key line without a comment. */
export function publicKeyLine(blob: Buffer): string {
  return `${keyType(blob)} ${blob.toString('base64')}`;
}

/** Describes the expected key for an error message, as a fingerprint in the format of ssh-keygen. */
export function describePolicy(policy: HostKeyPolicy): string {
  if (policy.kind === 'unknown') return 'any key, pinned on first contact';
  return policy.kind === 'key' ? fingerprintOf(policy.blob) : formatFingerprint(policy.sha256);
}

function keyType(blob: Buffer): string {
  if (blob.length < 4) return '';
  const length = blob.readUInt32BE(0);
  return length > 64 || blob.length < 4 + length ? '' : blob.subarray(4, 4 + length).toString('latin1');
}

function sha256(bytes: Buffer): Buffer {
  return createHash('sha256').update(bytes).digest();
}

function sameBytes(a: Buffer, b: Buffer): boolean {
  return a.length === b.length && timingSafeEqual(a, b);
}
