import { newControlPlanesWithoutHostKey } from '../../activities/apply/change-rules.ts';
import { describePolicy, fingerprintCommand, hostKeyPolicy } from '../../activities/nodes/ssh/host-key.ts';
import type { Declaration, NodeDeclaration } from '../../cluster/declaration/declaration.ts';
import { CkeError } from '../../cluster/errors.ts';
import { askPlan } from '../session/ask-worker.ts';
import type { Session } from '../session/session.ts';
import { isYes } from '../cli/is-yes.ts';
import { askPerson, canAsk, stderr } from '../terminal/terminal.ts';

interface HostKeyConfirmation {
  /** The YAML text of the proposed declaration. */
  text: string;
  /** The proposed declaration. */
  proposed: Declaration;
  /** The currently accepted declaration; undefined for a new cluster. */
  accepted: Declaration | undefined;
  /** `yes` means that `--yes` was given, so the user is not prompted. */
  answer?: 'yes' | 'ask';
}

/**
 * Control planes receive the cluster's keys. So a person has to confirm the SSH host keys of new control planes that declare no key.
 * Without a terminal, or with `--yes`, nobody is asked, and the first key that each server presents is accepted.
 * If `ssh.require_host_keys` is set, the command fails instead. With that setting it also fails when a server does not answer, because
 * nobody can confirm a key that was not displayed.
 * @throws CkeError InvalidRequest when the answer is not yes, or when a required host key is missing
 */
export async function confirmHostKeys(
  session: Session,
  { text, proposed, accepted, answer = 'ask' }: HostKeyConfirmation,
): Promise<void> {
  const nodes = newControlPlanesWithoutHostKey({ accepted, proposed });
  if (nodes.length === 0) return;
  const skipsPrompt = answer === 'yes' || !canAsk();
  if (skipsPrompt && !proposed.ssh.require_host_keys) {
    stderr.write(`${proposed.name}: ${trustOnFirstUseText(nodes)}\n`);
    return;
  }
  const keys = await pinNewHostKeys(session, { text, cluster: proposed.name, nodes });
  if (skipsPrompt) throw hostKeysRequired(nodes, keys);
  const unreachable = nodes.filter(({ name }) => !keys.has(name));
  if (unreachable.length > 0 && proposed.ssh.require_host_keys) throw unseenHostKeys(unreachable);
  if (isYes(await askPerson(questionText(nodes, keys)))) return;
  throw new CkeError({
    code: 'InvalidRequest',
    message: 'nothing was changed: the host keys of new control planes were not confirmed',
    fix: `set ssh.host_key of the node to the key that ${fingerprintCommand} prints on the server`,
    remedy: 'never',
  });
}

/** Pins the host keys of new control planes, and returns the fingerprints by node name. Contacts no server if all keys are pinned. */
async function pinNewHostKeys(
  session: Session,
  { text, cluster, nodes }: { text: string; cluster: string; nodes: NodeDeclaration[] },
): Promise<Map<string, string>> {
  const known = await pinnedHostKeys(session, cluster, nodes);
  if (known.size === nodes.length) return known;
  stderr.write(`${cluster}: asking new control planes for their SSH host keys\n`);
  // Requesting a plan makes the Temporal worker contact these servers and pin their host keys. From then on, only those keys are accepted.
  await askPlan(await session.temporal(), { cluster, text }).catch(() => undefined);
  return pinnedHostKeys(session, cluster, nodes);
}

/** Fingerprints of the pinned host keys, by the name of the node. */
export async function pinnedHostKeys(
  session: Pick<Session, 'store'>,
  cluster: string,
  nodes: NodeDeclaration[],
): Promise<Map<string, string>> {
  const { hostKeys } = session.store();
  const keys = await Promise.all(
    nodes.map(async ({ name, address }) => ({ name, key: await hostKeys.get(cluster, address) })),
  );
  return new Map(
    keys.flatMap(({ name, key }) => (key === undefined ? [] : [[name, describePolicy(hostKeyPolicy(key))]])),
  );
}

/** Returns YAML lines that declare the host keys. Each line ends with its node's name as a comment. */
export function hostKeyLines(keys: ReadonlyMap<string, string>): string[] {
  return [...keys].map(([node, key]) => `    ssh: { host_key: "${key}" } # ${node}`);
}

/** The prompt that asks a person to confirm the host keys. */
export function questionText(nodes: NodeDeclaration[], keys: ReadonlyMap<string, string>): string {
  const lines = nodes.map(
    ({ name, address }) =>
      `  ${name} (${address})  ${keys.get(name) ?? 'not reached yet: the first host key it presents will be trusted'}`,
  );
  return `These control planes are new, and will get the cluster's keys. Their SSH host keys:
${lines.join('\n')}
Compare them on the console of each server: ${fingerprintCommand}
Are they right? Type yes to go on: `;
}

const namesOf = (nodes: NodeDeclaration[]): string => nodes.map(({ name }) => name).join(', ');

const trustOnFirstUseText = (nodes: NodeDeclaration[]): string =>
  `new control planes declare no ssh.host_key, so the first host key that each presents is trusted: ${namesOf(nodes)}`;

function unseenHostKeys(unreachable: NodeDeclaration[]): CkeError {
  return new CkeError({
    code: 'InvalidRequest',
    message: `nothing was changed: ssh.require_host_keys is true, and nobody has seen the SSH host keys of ${namesOf(unreachable)}`,
    got: 'no answer by SSH',
    fix: `repeat the command when the servers answer, or set ssh.host_key of each node to the key that ${fingerprintCommand} prints on it`,
    remedy: 'never',
  });
}

function hostKeysRequired(nodes: NodeDeclaration[], keys: ReadonlyMap<string, string>): CkeError {
  const unreachable = nodes.filter(({ name }) => !keys.has(name));
  return new CkeError({
    code: 'InvalidRequest',
    message: [
      `nothing was changed: ssh.require_host_keys is true, and new control planes have no ssh.host_key: ${namesOf(nodes)}`,
      ...hostKeyLines(keys),
    ].join('\n'),
    ...(unreachable.length > 0 && { got: `no answer by SSH from ${namesOf(unreachable)}` }),
    fix: `compare the keys on the console of each server (${fingerprintCommand}), and add each line above to its node in the declaration`,
    remedy: 'never',
  });
}
