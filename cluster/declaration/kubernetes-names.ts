import type { Finding } from './problems/problem.ts';

const dnsLabelPattern = /^[a-z0-9]([a-z0-9-]*[a-z0-9])?$/;
const qualifiedNamePattern = /^[A-Za-z0-9]([A-Za-z0-9_.-]*[A-Za-z0-9])?$/;

/** Whether a text is a DNS label of RFC 1123: lower-case letters, digits, hyphens, at most 63 characters. */
export function isDnsLabel(text: string): boolean {
  return text.length <= 63 && dnsLabelPattern.test(text);
}

/** Whether a text is a DNS subdomain of RFC 1123: labels joined by dots, at most 253 characters. */
export function isDnsSubdomain(text: string): boolean {
  return text.length <= 253 && text.split('.').every((part) => dnsLabelPattern.test(part));
}

/** Validates a node name (RFC 1123 subdomain, each label at most 63 characters). */
export function hostNameFinding(text: string): Finding | undefined {
  const reason = hostNameReason(text);
  return reason === undefined
    ? undefined
    : { code: 'invalid-hostname', want: 'a host name of RFC 1123: a-z, 0-9, hyphens and dots', hint: reason };
}

function hostNameReason(text: string): string | undefined {
  if (text === '') return 'leave the field out to use the address as the name';
  const invalidCharacter = /[^a-z0-9.-]/u.exec(text)?.[0];
  if (invalidCharacter !== undefined && /[A-Z]/.test(invalidCharacter)) return 'Kubernetes node names are lower-case';
  if (invalidCharacter !== undefined) return `invalid character ${characterName(invalidCharacter)}`;
  if (text.endsWith('.')) return 'a trailing dot is not allowed';
  if (text.length > 253) return `${text.length} characters, at most 253 are allowed`;
  const longLabel = text.split('.').find((part) => part.length > 63);
  if (longLabel !== undefined) return `a label of ${longLabel.length} characters, at most 63 are allowed`;
  return isDnsSubdomain(text) ? undefined : 'each part between dots must begin and end with a letter or a digit';
}

/** Formats a character for a message: printable ASCII stays as it is, any other character becomes its code point. */
export function characterName(character: string): string {
  const code = character.codePointAt(0) ?? 0;
  return code > 0x20 && code < 0x7f ? character : `U+${code.toString(16).toUpperCase().padStart(4, '0')}`;
}

/** Validates the key of a label, annotation or taint: `[prefix/]name`. */
export function qualifiedNameFinding(text: string): Finding | undefined {
  const [name = '', prefix, ...extraParts] = text.split('/').toReversed();
  if (extraParts.length > 0) return keyFinding('at most one slash');
  if (prefix !== undefined && !isDnsSubdomain(prefix))
    return keyFinding('the part before the slash must be a DNS name');
  if (name.length > 63) return keyFinding(`the name has ${name.length} characters, at most 63 are allowed`);
  return qualifiedNamePattern.test(name)
    ? undefined
    : keyFinding('letters, digits, -, _ and ., beginning and ending with a letter or digit');
}

const keyFinding = (hint: string): Finding => ({ code: 'invalid-key', want: 'a Kubernetes key: [prefix/]name', hint });

/** Validates the value of a label or a taint. */
export function labelValueFinding(text: string): Finding | undefined {
  const want = 'a Kubernetes label value';
  if (text.length > 63)
    return { code: 'invalid-label-value', want, hint: `${text.length} characters, at most 63 are allowed` };
  if (text === '' || qualifiedNamePattern.test(text)) return undefined;
  const hint = 'letters, digits, -, _ and ., beginning and ending with a letter or digit; or empty';
  return { code: 'invalid-label-value', want, hint };
}
