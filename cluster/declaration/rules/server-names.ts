import { canonicalAddress, nodeAddressFinding } from './address-rules.ts';
import type { PathFinding } from '../schema/field.ts';
import { isDnsSubdomain } from '../kubernetes-names.ts';
import type { Finding } from '../problems/problem.ts';

/** Validates an additional name or address (SAN) for the certificates of the API servers. */
export function serverNameFinding(text: string): Finding | undefined {
  if (canonicalAddress(text) !== undefined || /^[\d.]+$/.test(text)) return nodeAddressFinding(text);
  if (isDnsSubdomain(text)) return undefined;
  return {
    code: 'invalid-name',
    want: 'a DNS name such as k8s.example.com, or an IP address',
    hint: invalidNameHint(text),
  };
}

function invalidNameHint(text: string): string {
  if (text.startsWith('*')) return 'wildcards are not supported: list each name';
  if (text.includes('/') || /:\d+$/.test(text)) return 'write only the name, without https://, port or path';
  return /[A-Z]/.test(text)
    ? 'write it in lower case'
    : 'use only letters, digits, hyphens and dots, and at most 253 characters';
}

/** Reports names that repeat an earlier entry. */
export function repeatedNames(names: readonly string[]): PathFinding[] {
  return names.flatMap((name, index) => {
    const first = names.indexOf(name);
    const finding = { code: 'duplicate', want: 'each name once', hint: `entry ${first} has the same name` };
    return first === index ? [] : [{ at: [index], finding }];
  });
}
