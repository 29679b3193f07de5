import { shouldRunComponent } from '../components/component-spec.ts';
import type { NodeDeclaration } from '../declaration/declaration.ts';
import { controlPlanes } from '../declaration/nodes.ts';
import { kmsServerCipher } from './cipher.ts';
import { apiServerCiphers } from './key-change.ts';
import { configuredCiphers } from './cipher-rollout.ts';
import type { Block } from '../reconcile/blocks.ts';
import {
  placements,
  usableNode,
  type Facts,
  type FoundBlocker,
  type FoundWait,
  type PlanningRule,
} from '../reconcile/facts.ts';
import { hasWantedSpec, describeContainerHealth } from '../components/rollout/placement.ts';
import { rollOut } from '../components/rollout/rollout.ts';

/**
 * Runs vault-kms on the control planes, before the API servers that need it. While Vault refuses the plugin's login, the plugin exits and
 * Docker restarts it. This is reported as a wait, not as a crash loop.
 */
export const kmsPlugins: PlanningRule = (facts) => {
  const nodes = controlPlanes(facts.declaration).filter((node) =>
    shouldRunComponent(facts.declaration, node, 'vault-kms'),
  );
  const { blockers, waits, ...rest } = rollOut(placements(facts, 'vault-kms', nodes), { atOnce: 1 });
  return { ...rest, blockers: [], waits: [...waits, ...blockers.map(asWait)] };
};

const asWait = ({ node = '', gate, because, quote }: FoundBlocker): FoundWait => ({
  on: `vault-kms on ${node}`,
  kind: gate,
  because,
  quote,
});

/**
 * An API server that uses the plugin is not started until the plugin on its node is healthy. Without the plugin, the API server
 * could not read any Secret.
 */
export const untilKmsPluginServes: Block = (facts) => (server) => {
  if (hasWantedSpec(server) || !doCiphersNeedPlugin(facts)) return undefined;
  const { node } = server;
  const [plugin] = placements(facts, 'vault-kms', [node]);
  if (plugin?.condition === 'healthy' && hasWantedSpec(plugin)) return undefined;
  const lastLine = plugin?.container?.lastLog?.at(-1);
  const state = plugin === undefined ? 'it is not there' : (plugin.drift ?? describeContainerHealth(plugin));
  const logSuffix = lastLine === undefined ? '' : `; its last log line: ${lastLine}`;
  const because = `waiting for vault-kms on ${node.name}: ${state}${logSuffix}${isPluginDeclared(facts, node) ? '' : vaultUndeclaredHint}`;
  return { kind: 'kms-plugin', because, quote: lastLine };
};

const isPluginDeclared = ({ declaration }: Facts, node: NodeDeclaration): boolean =>
  shouldRunComponent(declaration, node, 'vault-kms');

/** Vault's address is only in the declaration; without it the plugin can't be recreated. */
const vaultUndeclaredHint =
  '; Secrets still need vault-kms, but secrets_encryption.vault is no longer declared: declare it again with provider kms, and wait until vault-kms runs; then, to stop using kms, declare another provider and run: cke-client secrets rotate-key';

/** Whether the API server of this node uses the plugin, or is about to. If so, the plugin is kept even if it is no longer declared. */
export function isPluginInUse(facts: Facts, node: NodeDeclaration): boolean {
  const server = usableNode(facts, node.name)?.containers['kube-apiserver'];
  const ciphers = server && configuredCiphers(server);
  return (node.control_plane && doCiphersNeedPlugin(facts)) || (ciphers?.split(',').includes(kmsServerCipher) ?? false);
}

function doCiphersNeedPlugin({ observation: { records } }: Facts): boolean {
  return records.encryption !== undefined && apiServerCiphers(records.encryption).includes(kmsServerCipher);
}
