import { z } from 'zod';
import { addonSource, knownAddons } from '../addons.ts';
import { withRule, patternSchema, withPathRule, duplicateFindings, strict } from './field.ts';
import { imageFinding } from '../image-reference.ts';
import { isDnsLabel } from '../kubernetes-names.ts';
import type { Finding } from '../problems/problem.ts';

const knownAddonNames = Object.keys(knownAddons).join(', ');

const addonSchema = withPathRule(
  strict({
    name: withRule(z.string(), nameFinding).describe(`Name of the add-on; ${knownAddonNames} have a default source.`),
    source: withRule(z.string(), sourceFinding)
      .exactOptional()
      .describe(
        'Location of the YAML or JSON manifests: an `https://…` URL, or a file on the machine that runs `apply`.',
      ),
    sha256: patternSchema(/^[0-9a-f]{64}$/, {
      want: '64 hexadecimal digits, lower case',
      hint: 'the output of sha256sum for the manifests',
    }).describe('SHA-256 of the manifests. Manifests with another hash are refused.'),
    images: z
      .record(z.string().min(1).max(512), withRule(z.string(), imageFinding))
      .default({})
      .describe('Image overrides. Each key is an image in the manifests, and the value is the image to use instead.'),
  }),
  (addon) => (addonSource(addon) === undefined ? [{ at: ['source'], finding: sourceMissing }] : []),
);

/** `addons`: a list of third-party manifests, each with a unique name. */
export const addonsSchema = withPathRule(z.array(addonSchema).max(50), (addons) =>
  duplicateFindings(addons, 'name', duplicateAddon),
);

const duplicateAddon: Finding = {
  code: 'duplicate',
  want: 'each name once',
  hint: 'the name identifies the objects that belong to an add-on',
};

const sourceMissing: Finding = {
  code: 'missing-field',
  want: `a source; only ${knownAddonNames} have a default one`,
  hint: 'a URL or a file; for a Helm chart such as cilium, a file with the output of helm template',
};

function nameFinding(text: string): Finding | undefined {
  return isDnsLabel(text)
    ? undefined
    : { code: 'invalid-name', want: 'a-z, 0-9 and hyphens', hint: 'the name becomes part of an annotation' };
}

function sourceFinding(text: string): Finding | undefined {
  const isUrl = text.includes('://');
  const valid = isUrl ? /^https?:\/\//.test(text) && URL.canParse(text) : !/\p{Cc}/u.test(text) && text !== '';
  return valid && text.length <= 2000
    ? undefined
    : { code: 'invalid-source', want: 'https://… or a path', hint: 'give the location of the manifests' };
}
