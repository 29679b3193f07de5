/** Patterns of well-known secrets, with their names. Regex quantifiers are bounded, to keep the search of a 2 MiB text fast. */
const knownSecretPatterns: { name: string; pattern: RegExp }[] = [
  { name: 'a private key', pattern: /-----BEGIN [A-Z0-9 ]{0,40}PRIVATE KEY/ },
  { name: 'a JSON Web Token', pattern: /\beyJ[\w-]{8,400}\.eyJ[\w-]{8,}\./ },
  { name: 'a Vault token', pattern: /\bhv[sbr]\.[\w-]{20,}/ },
  { name: 'a Vault token', pattern: /\bs\.[A-Za-z0-9]{24}\b/ },
  { name: 'a GitHub token', pattern: /\b(gh[pousr]_[A-Za-z0-9]{20,}|github_pat_\w{20,})/ },
  { name: 'a GitLab token', pattern: /\bglpat-[\w-]{20}/ },
  { name: 'an AWS access key', pattern: /\b(AKIA|ASIA)[0-9A-Z]{16}\b/ },
  { name: 'a Google API key', pattern: /\bAIza[\w-]{35}/ },
  { name: 'a Slack token', pattern: /\bxox[abeprs]-[\w-]{10,}/ },
  { name: 'a webhook address with its secret', pattern: /hooks\.slack\.com\/(services|workflows)\/\w/ },
  { name: 'an age key', pattern: /AGE-SECRET-KEY-1[0-9A-Z]{20,}/ },
  { name: 'a bootstrap token', pattern: /^[a-z0-9]{6}\.[a-z0-9]{16}$/ },
  { name: 'a password in an address', pattern: /:\/\/[^\s/:@]{0,100}:[^\s/@]{1,200}@/ },
];

const secretNamePattern =
  /(^|[_.-])(password|passwd|passphrase|secret|secrets|token|credential|credentials|encryption[_.-]?key|private[_.-]?key|api[_.-]?key|access[_.-]?key|ssh[_.-]?key)$/i;

/** Fields whose values look random but are public, such as fingerprints and references. */
const publicNames = new Set([
  'host_key',
  'credentials_secret',
  'url_secret',
  'secret_name',
  'images',
  'audit_log_policy',
]);

/** Certificates look random, but are public. */
const pemCertificatePattern = /-----BEGIN CERTIFICATE-----[A-Za-z0-9+/=\s]*-----END CERTIFICATE-----/g;

/** Matches the beginning of a file path. A whole path can look random, so its segments are checked one by one. */
const filePathStart = /^\/[a-z][a-z_-]+\//;

/** Whether a field's name suggests that it holds a secret. */
export function isSecretName(name: string): boolean {
  return secretNamePattern.test(name) && !publicNames.has(name);
}

/**
 * The kind of secret that a text contains; undefined if it contains none. A secret is recognised by a known pattern or by its randomness.
 */
export function kindOfSecretIn(text: string, fieldPath: readonly PropertyKey[] = []): string | undefined {
  const known = knownSecretPatterns.find(({ pattern }) => pattern.test(text));
  if (known !== undefined) return known.name;
  if (fieldPath.some((step) => typeof step === 'string' && publicNames.has(step))) return undefined;
  const withoutCertificates = text.replaceAll(pemCertificatePattern, '');
  const words = withoutCertificates
    .split(/[\s"'`=:,;(){}[\]]+/)
    .flatMap((word) => (filePathStart.test(word) ? word.split('/') : word));
  return words.some(looksRandom) ? 'a long random text' : undefined;
}

/** Whether a value must not be printed: it is a secret, or the name of its field suggests a secret. */
export function looksSecret(value: unknown, fieldPath: readonly PropertyKey[] = []): boolean {
  const name = fieldPath.findLast((step) => typeof step === 'string');
  if (typeof name === 'string' && isSecretName(name)) return true;
  return typeof value === 'string' && kindOfSecretIn(value, fieldPath) !== undefined;
}

function looksRandom(word: string): boolean {
  if (word.length < 32 || !/^[A-Za-z0-9+/_-]+$/.test(word)) return false;
  if (!/[a-z]/.test(word) || !/[A-Z]/.test(word) || !/\d/.test(word)) return false;
  return entropy(word) >= 4.3;
}

/** Shannon entropy in bits per character. */
function entropy(word: string): number {
  const counts = new Map<string, number>();
  for (const character of word) counts.set(character, (counts.get(character) ?? 0) + 1);
  return [...counts.values()].reduce((sum, count) => {
    const share = count / word.length;
    return sum - share * Math.log2(share);
  }, 0);
}
