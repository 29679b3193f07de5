import { z } from 'zod';
import { argv, withRule, withPathRule, strict, intBetween } from './field.ts';
import { nodeSchema, sshPort } from './node-schema.ts';
import type { Finding } from '../problems/problem.ts';

/** Schema of `inventory`: the source that lists the machines, how often it is read, and how many worker nodes may be removed at once. */
export const inventorySchema = withPathRule(
  strict({
    sabakan: strict({
      url: withRule(z.string(), serverUrlFinding),
      /** The variables `having` and `notHaving` of the GraphQL query to sabakan, Cybozu's machine inventory service. */
      variables: z.record(z.string(), z.unknown()).exactOptional(),
    }).exactOptional(),
    url: withRule(z.string(), (text) => serverUrlFinding(text) ?? unencryptedFinding(text)).exactOptional(),
    command: argv.min(1).exactOptional(),
    every_minutes: intBetween({ least: 1, most: 1440 }).default(5),
    maximum_removals: intBetween({ least: 0, most: 5000 }).default(5),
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
  hint: 'a cluster gets its machines from exactly one inventory source',
};

/**
 * Schema of a node in an inventory template: a node of cluster.yaml without the fields that identify a single machine. An empty address is
 * accepted, because the templates of Cybozu CKE contain an empty address.
 */
export const nodeTemplateSchema = nodeSchema.omit({ address: true, hostname: true, ssh: true }).extend({
  address: withRule(z.string(), (text) => (text === '' ? undefined : noAddress)).exactOptional(),
  ssh: strict({ port: sshPort.exactOptional() }).exactOptional(),
});

const noAddress: Finding = {
  code: 'invalid-template',
  want: 'no address',
  hint: 'this node is only a template; the addresses come from the inventory',
};

function serverUrlFinding(text: string): Finding | undefined {
  const url = URL.canParse(text) ? new URL(text) : undefined;
  if (url === undefined || !/^https?:$/.test(url.protocol))
    return {
      code: 'invalid-url',
      want: 'an https:// address',
      hint: 'include the port, such as https://10.0.0.5:10443',
    };
  if (url.username === '' && url.password === '') return undefined;
  return {
    code: 'secret-literal',
    want: 'an address without credentials',
    hint: 'use a command that reads the credentials from a file on the manager',
    got: '(redacted)',
  };
}

/** Without TLS, an attacker on the network path could add machines to the cluster. */
function unencryptedFinding(text: string): Finding | undefined {
  if (/^https:/i.test(text)) return undefined;
  return {
    code: 'invalid-url',
    want: 'an https:// address',
    hint: 'without TLS, an attacker could add machines to the response',
  };
}
