/** Placeholders in help texts and messages, each with a sample value. */
const values: [placeholder: RegExp, value: string][] = [
  [/\$\{(?:of|ca)\}|(?<=rotate-ca )NAME/gu, 'etcd-peer'],
  [/\$\{queue\}/gu, 'reboot'],
  [/\$\{here\}|\bPLACE\b/gu, 'bastion:/x.db'],
  [/\$\{presentedKey\}|SHA256:(?:Jd0yQ)?…|\bKEY\b/gu, `SHA256:${'A'.repeat(43)}`],
  [/"…"/gu, 'TEXT'],
  // A `${…}` directly after a letter stands for an optional flag or sentence, so replace it with a space.
  [/(?<=[a-z])\$\{[^}]*\}/gu, ' '],
  [/\$\{[^}]*\}/gu, 'abcdef12'],
  [/\b(?:ADDRESS|NEW)\b|(?<=--with )…/gu, '10.0.0.17'],
  [/\bCIDR\b/gu, '10.0.0.0/28'],
];

/** Replaces the placeholders in a command with sample values, so that the command can be parsed. */
export function fillPlaceholders(text: string): string {
  return values.reduce((filled, [placeholder, value]) => filled.replaceAll(placeholder, value), text);
}
