import { canonicalAddress, nodeAddressFinding } from './address-rules.ts';
import type { PlacedFinding } from './field.ts';
import { isDnsSubdomain } from './kubernetes-names.ts';
import type { Finding } from './problem.ts';

/** What is wrong with an additional name or address (SAN) for the certificates of the API servers. */
export function serverNameFinding(text: string): Finding | undefined {
  if (canonicalAddress(text) !== undefined || /^[\d.]+$/.test(text)) return nodeAddressFinding(text);
  if (isDnsSubdomain(text)) return undefined;
  return { code: 'invalid-name', want: 'a DNS name such as k8s.example.com, or an IP address', hint: reason(text) };
}

function reason(text: string): string {
  if (text.startsWith('*')) return 'no wildcards: certificates carry whole names only, so list each name';
  if (text.includes('/') || /:\d+$/.test(text)) return 'the name alone: without https://, port and path';
  return /[A-Z]/.test(text) ? 'write it in lower case' : 'letters, digits, hyphens and dots, 253 characters at most';
}

/** Reports names that repeat an earlier entry. */
export function repeatedNames(names: readonly string[]): PlacedFinding[] {
  return names.flatMap((name, index) => {
    const first = names.indexOf(name);
    const finding = { code: 'duplicate', want: 'each name once', hint: `entry ${first} is the same` };
    return first === index ? [] : [{ at: [index], finding }];
  });
}
