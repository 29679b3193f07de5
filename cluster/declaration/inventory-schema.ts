import { z } from 'zod';
import { argv, checked, placed, strict, whole } from './field.ts';
import { nodeSchema, sshPort } from './node-schema.ts';
import type { Finding } from './problem.ts';

/** The source that lists the machines, and how much one run may change. */
export const inventorySchema = placed(
  strict({
    sabakan: strict({
      url: checked(z.string(), serverFinding),
      /** The variables `having` and `notHaving` of the query to sabakan. */
      variables: z.record(z.string(), z.unknown()).exactOptional(),
    }).exactOptional(),
    url: checked(z.string(), (text) => serverFinding(text) ?? plainFinding(text)).exactOptional(),
    command: argv.min(1).exactOptional(),
    every_minutes: whole({ least: 1, most: 1440 }).default(5),
    maximum_removals: whole({ least: 0, most: 5000 }).default(5),
  }),
  ({ sabakan, url, command }) =>
    [sabakan, url, command].filter((source) => source !== undefined).length === 1
      ? []
      : [{ at: [], finding: oneSource }],
);

export type InventorySettings = z.output<typeof inventorySchema>;

const oneSource: Finding = {
  code: 'one-of',
  want: 'one of sabakan, url and command',
  hint: 'one inventory lists the machines of a cluster',
};

/**
 * `nodes` of a template: as in cluster.yaml, but without the fields that identify a single machine. (CKE's templates have an empty
 * address.)
 */
export const nodeTemplateSchema = nodeSchema.omit({ address: true, hostname: true, ssh: true }).extend({
  address: checked(z.string(), (text) => (text === '' ? undefined : noAddress)).exactOptional(),
  ssh: strict({ port: sshPort.exactOptional() }).exactOptional(),
});

const noAddress: Finding = {
  code: 'invalid-template',
  want: 'no address',
  hint: 'the inventory names the machines; this node is a template for them',
};

function serverFinding(text: string): Finding | undefined {
  const url = URL.canParse(text) ? new URL(text) : undefined;
  if (url === undefined || !/^https?:$/.test(url.protocol))
    return { code: 'invalid-url', want: 'an https:// address', hint: 'with its port, such as https://10.0.0.5:10443' };
  if (url.username === '' && url.password === '') return undefined;
  return {
    code: 'secret-literal',
    want: 'an address without credentials',
    hint: 'use a command that reads them from a file on the manager',
    got: '(redacted)',
  };
}

/** Without TLS, an attacker on the network path could add machines to the cluster. */
function plainFinding(text: string): Finding | undefined {
  if (/^https:/i.test(text)) return undefined;
  return {
    code: 'invalid-url',
    want: 'an https:// address',
    hint: 'an unencrypted answer could name foreign machines',
  };
}
