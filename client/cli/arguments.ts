import { isIP } from 'node:net';
import { InvalidArgumentError } from 'commander';
import { hostKeyPolicy } from '../../activities/nodes/ssh/host-key.ts';
import { CkeError } from '../../cluster/errors.ts';

/** Parsers for command-line arguments. They reject invalid values before any server is contacted, and return valid text unchanged. */

export function ipAddressArgument(text: string): string {
  return requireValidArgument(text, isIP(text) !== 0, 'want an IP address, such as 10.0.0.17.');
}

export function networkArgument(text: string): string {
  const [address = '', bits = '0', ...rest] = text.split('/');
  const maxBits = isIP(address) === 6 ? 128 : 32;
  const isNetwork = isIP(address) !== 0 && /^\d{1,3}$/u.test(bits) && Number(bits) <= maxBits && rest.length === 0;
  return requireValidArgument(text, isNetwork, 'want a network, such as 10.0.0.0/28.');
}

export function apiAddressArgument(text: string): string {
  // kubectl also accepts HOST:PORT without a scheme.
  const isAddress = URL.canParse(text.includes('://') ? text : `https://${text}`) && !/\s/u.test(text);
  return requireValidArgument(text, isAddress, 'want an API server address, such as https://k8s.example.com:6443.');
}

export function fingerprintArgument(text: string): string {
  return requireValidArgument(
    text,
    /^[0-9a-f]{8,}$/iu.test(text),
    'want at least the first 8 digits of a fingerprint from cke-client status.',
  );
}

export function snapshotArgument(text: string): string {
  return requireValidArgument(
    text,
    /^(s3:\/\/[^/]+|(?!s3:)[^/:]+:)?\/./u.test(text),
    'want machine:/path or s3://bucket/key, as shown by cke-client etcd backups.',
  );
}

export function hostKeyArgument(text: string): string {
  try {
    hostKeyPolicy(text);
    return text;
  } catch (error) {
    if (error instanceof CkeError) throw new InvalidArgumentError(`want ${error.complaint.want ?? 'a host key'}.`);
    throw error;
  }
}

function requireValidArgument(text: string, isValid: boolean, want: string): string {
  if (isValid) return text;
  throw new InvalidArgumentError(want);
}

/** Splits a list of addresses that are separated by commas or whitespace. */
export const addressesIn = (text: string): string[] => text.split(/[\s,]+/u).filter((one) => one !== '');
