import { fingerprintCommand } from '../../activities/nodes/ssh/host-key.ts';
import type { ConnectionDeps } from '../../activities/nodes/ssh/login.ts';
import { declaredCgroupDriver } from '../../cluster/components/specs/kubelet-config.ts';
import type { Declaration } from '../../cluster/declaration/declaration.ts';
import { nodeNamed } from '../../cluster/declaration/nodes.ts';
import { optionsOf } from '../../cluster/declaration/pools.ts';
import { CkeError } from '../../cluster/errors.ts';
import type { ClusterRecords } from '../../cluster/observation.ts';
import { advice, shellWord } from '../../cluster/nodes/needs/unmet-requirement.ts';
import { requireDeclaredNode } from './declared-node.ts';
import { isDrainLease, type DrainDeps } from './drained-node.ts';
import { exitCodes, type ExitCode } from '../cli/exit-codes.ts';
import { hostKeyLines, pinnedHostKeys } from './confirm-host-keys.ts';
import { type FileOptions, throwMissingFile } from '../cli/given-file.ts';
import { offerHostKeys } from './host-keys-in-file.ts';
import type { ConnectionOptions, OutputOptions, YesOptions } from '../cli/options.ts';
import { count, print } from '../terminal/output.ts';
import { needsDrain, type PreparedNode, type PrepareDeps, prepareNodes, prerequisitesText } from './prepare-nodes.ts';
import { type GivenDeclaration, validateDeclarationFile, readGivenDeclaration } from '../declaration/validated-file.ts';
import { inSession, type Session } from '../session/session.ts';
import { isYes } from '../cli/is-yes.ts';
import { requireWorker } from '../session/temporal.ts';
import { askPerson, stderr, stdout } from '../terminal/terminal.ts';
import { upgradeRuntimes } from './upgrade-runtimes.ts';
import { readPrivateKeyFile } from '../manager/init.ts';
import { acceptedDeclaration } from '../access/kubeconfig.ts';

type PrepareOptions = ConnectionOptions &
  OutputOptions &
  FileOptions &
  YesOptions & { sshKey?: string; upgradeRuntime?: true; drain?: true };

/**
 * `cke-client nodes prepare FILE [NODE…]`: shows what each server lacks for Kubernetes, asks for confirmation, and runs the commands that
 * fix the servers. Exit code 0 when nothing is missing, else 3.
 */
export async function prepareServers(
  first: string | undefined,
  otherArguments: string[],
  options: PrepareOptions,
): Promise<ExitCode> {
  const { file, names } = fileAndNames(first, otherArguments, options);
  const input = { given: await readGivenDeclaration(file), names, options };
  return inSession(options, (session) => prepare(session, input));
}

/** With `-f FILE` all arguments are names of nodes. */
function fileAndNames(
  first: string | undefined,
  otherArguments: string[],
  { file }: FileOptions,
): { file: string; names: string[] } {
  if (file === undefined) return { file: first ?? throwMissingFile(), names: otherArguments };
  return { file, names: first === undefined ? [] : [first, ...otherArguments] };
}

interface PrepareInput {
  given: GivenDeclaration;
  names: string[];
  options: PrepareOptions;
}

async function prepare(session: Session, { given, names, options }: PrepareInput): Promise<ExitCode> {
  const privateKey = privateKeyGetter(session, options);
  const { declaration } = await validateDeclarationFile(session, given);
  const chosen = names.length === 0 ? declaration.nodes.map(({ name }) => name) : [...new Set(names)];
  for (const name of chosen) requireDeclaredNode(declaration, name);
  // Loaded here, because the SSH and Docker libraries would delay every other command by a third of a second.
  const { sshPrepareDeps } = await import('./ssh-prepare-deps.ts');
  const upgradeRuntime = options.upgradeRuntime === true;
  const drain = options.drain === true;
  const sshDeps = sshPrepareDeps(declaration, {
    privateKey,
    hostKeys: session.store().hostKeys,
    wishes: { drain, upgradeRuntime },
  });
  const deps: PrepareDeps = {
    ...sshDeps,
    confirm: async (question) => options.yes === true || isYes(await askPerson(`${question} Type yes to go on: `)),
    print: (line) => void (options.output === 'table' ? stdout : stderr).write(`${line}\n`),
  };
  const firstPass = await prepareNodes(chosen, deps);
  const toDrain = firstPass.filter(needsDrain).map(({ node }) => node);
  if (drain && toDrain.length > 0) await requireReconciles(session, declaration.name);
  const changed =
    (drain || upgradeRuntime) && toDrain.length > 0
      ? await upgradeRuntimes(firstPass, { ...deps, ...(await drainDeps(session, declaration, toDrain)) })
      : firstPass;
  const prepared = withUnfinishedDrains(changed, await session.store().records.all(declaration.name), declaration.name);
  const unfinished = prepared.filter((one) => !changed.includes(one));
  if (unfinished.length > 0) deps.print(prerequisitesText(unfinished));
  // Offer to declare host keys only for nodes that were reached. An unreachable node may be a replaced machine with a new host key, and
  // declaring the stored key would lock that machine out.
  const reached = prepared.filter(({ state }) => state !== 'unknown').map(({ node }) => node);
  const nodesWithoutHostKey = declaration.nodes.filter(
    ({ name, ssh }) => reached.includes(name) && ssh.host_key === undefined,
  );
  const pinnedKeys = await pinnedHostKeys(session, declaration.name, nodesWithoutHostKey);
  // `--yes` does not confirm host keys, because a person has to verify them.
  const wereKeysWritten = options.yes !== true && (await offerHostKeys(given, pinnedKeys)) === 'written';
  const hostKeys = wereKeysWritten ? new Map<string, string>() : pinnedKeys;
  print({
    data: prepared.map((one) => withHostKey(one, hostKeys.get(one.node))),
    format: options.output,
    asText: (data) => preparedText(data, { ...options, file: given.file, cluster: declaration.name }),
  });
  return prepared.every(({ state }) => state === 'ready') ? exitCodes.ok : exitCodes.attention;
}

/** A change of the cgroup driver removes the node's kubelet, and only a reconcile creates the new one. */
async function requireReconciles(session: Session, cluster: string): Promise<void> {
  await requireWorker(await session.temporal());
  const pause = await session.store().pauses.get(cluster);
  if (pause === undefined) return;
  throw new CkeError({
    code: 'InvalidRequest',
    message: `no node is drained: ${cluster} is paused, so a drained node would get no new kubelet`,
    got: `paused by ${pause.by}: ${pause.because}`,
    fix: `cke-client resume --cluster ${cluster}, then repeat this command`,
    remedy: 'never',
  });
}

/** A node that an interrupted run has left drained and paused is not ready, even if its runtime is as wanted. Pure. */
export function withUnfinishedDrains(
  nodes: PreparedNode[],
  { leases = {} }: Pick<ClusterRecords, 'leases'>,
  cluster: string,
): PreparedNode[] {
  return nodes.map((one) => {
    if (one.state !== 'ready' || !isDrainLease(leases[one.node])) return one;
    const cure = advice(`if that command has ended: cke-client resume --node ${one.node} --cluster ${cluster}`);
    return { ...one, state: 'lacking', lacks: [{ what: 'an earlier nodes prepare keeps it out of service', cure }] };
  });
}

/** Imports `drain-deps.ts` on demand, because only a drain needs the Kubernetes client. */
async function drainDeps(session: Session, given: Declaration, nodes: string[]): Promise<Omit<DrainDeps, 'print'>> {
  const accepted = await acceptedDeclaration(session, given.name);
  for (const node of nodes) requireAppliedDriver({ given, accepted }, node);
  const { createDrainDeps } = await import('./drain-deps.ts');
  return createDrainDeps(session, accepted);
}

/** Throws if the runtime would get a cgroup driver with which the accepted declaration could start no kubelet after the drain. */
export function requireAppliedDriver(
  { given, accepted }: Record<'given' | 'accepted', Declaration>,
  name: string,
): void {
  const [wanted, applied] = [given, accepted].map((declaration) => {
    const node = nodeNamed(declaration, name);
    return node && declaredCgroupDriver(optionsOf(declaration, node).kubelet);
  });
  if (applied === undefined || applied === wanted) return;
  throw new CkeError({
    code: 'InvalidRequest',
    message: `${name} is not drained: its cgroupDriver in the file has not been applied`,
    node: name,
    got: `${wanted ?? 'none'} in the file, ${applied} in the cluster’s declaration`,
    fix: 'cke-client apply, which leaves the running kubelets alone; then repeat this command',
    remedy: 'never',
  });
}

function privateKeyGetter(session: Session, { sshKey }: PrepareOptions): ConnectionDeps['privateKey'] {
  if (sshKey === undefined) return (cluster, address) => session.vault().sshPrivateKey({ cluster, address });
  const key = readPrivateKeyFile(sshKey);
  return () => Promise.resolve(key);
}

/** A prepared node. `hostKey` is the node's host key as stored in the management etcd. It is set only if `cluster.yaml` lacks the key. */
export type NodeWithHostKey = PreparedNode & { hostKey?: string };

const withHostKey = (one: PreparedNode, hostKey: string | undefined): NodeWithHostKey =>
  hostKey === undefined ? one : { ...one, hostKey };

/** Returns the host key lines that the user should add to `cluster.yaml`, so that no other server can impersonate these nodes. */
function hostKeyAdviceLines(nodes: NodeWithHostKey[], file: string): string[] {
  const keys = nodes.flatMap(({ node, hostKey }): [string, string][] =>
    hostKey === undefined ? [] : [[node, hostKey]],
  );
  if (keys.length === 0) return [];
  return [
    `Add these host keys to ${file}, once you have compared them with the output of: ${fingerprintCommand}`,
    ...hostKeyLines(new Map(keys)),
  ];
}

/**
 * Formats the summary and the command to run next. If `--ssh-key` was given, `init` has probably not run yet, so the text also suggests
 * `init`. Pure.
 */
export function preparedText(
  nodes: NodeWithHostKey[],
  {
    file,
    cluster,
    sshKey,
    upgradeRuntime,
    drain,
  }: Pick<PrepareOptions, 'sshKey' | 'upgradeRuntime' | 'drain'> & { file: string; cluster: string },
): string {
  const ready = nodes.filter(({ state }) => state === 'ready').length;
  const summary = [
    ...hostKeyAdviceLines(nodes, file),
    `${ready} of ${count(nodes.length, 'node')} ready for Kubernetes.`,
  ].join('\n');
  const keyFlag = sshKey === undefined ? '' : ` --ssh-key ${shellWord(sshKey)}`;
  const applyCommand = `cke-client apply ${shellWord(file)}`;
  const drainFlag = drain || (!upgradeRuntime && nodes.some(needsDrain)) ? ' --drain' : '';
  const rerun = `cke-client nodes prepare ${shellWord(file)}${keyFlag}${upgradeRuntime ? ' --upgrade-runtime' : ''}${drainFlag}`;
  if (ready < nodes.length) return `${summary}\nNext: fix the remaining problems, then rerun: ${rerun}`;
  return `${summary}\nNext: ${keyFlag === '' ? applyCommand : `cke-client init ${cluster}${keyFlag} (if not yet run), then ${applyCommand}`}`;
}
