import { type Complaint, describeComplaint } from '../../cluster/errors.ts';
import {
  type CommandFix,
  fixLines,
  type RequirementFix,
  type UnmetRequirement,
} from '../../cluster/nodes/needs/unmet-requirement.ts';
import { count } from '../terminal/output.ts';

/** The result of checking a node's prerequisites. `unknown` means that the node could not be checked. */
export type PrerequisiteCheck =
  { state: 'ready' } | { state: 'lacking'; lacks: UnmetRequirement[] } | { state: 'unknown'; error: Complaint };

/** The result for one node, and the commands that ran there. `failed` is the command at which a fix that stops containers broke off. */
export type PreparedNode = { node: string; ran: string[]; failed?: string } & PrerequisiteCheck;

export interface PrepareDeps {
  /** Checks a node's prerequisites. */
  check: (node: string) => Promise<PrerequisiteCheck>;
  /** Runs a command as root on a node. Returns the error text if the command failed, otherwise undefined. */
  run: (node: string, command: string) => Promise<string | undefined>;
  confirm: (question: string) => Promise<boolean>;
  /** Prints a message for the user. */
  print: (text: string) => void;
}

/**
 * Checks the nodes, shows what is missing, and asks for confirmation. Then applies the fixes and checks again, because a newly installed
 * package may need a fix of its own. No fix is tried twice on a node.
 */
export async function prepareNodes(
  names: string[],
  deps: PrepareDeps,
  fixKinds: readonly RequirementFix['by'][] = ['commands'],
): Promise<PreparedNode[]> {
  const nodes = names.map((name): NodeProgress => ({ name, tried: new Set(), ran: [] }));
  for (;;) {
    const checks = await Promise.all(
      nodes.map(async (node) => ({ node, check: node.failure ?? (await deps.check(node.name)) })),
    );
    deps.print(prerequisitesText(checks.map(({ node, check }) => ({ node: node.name, ...check }))));
    const todo = checks
      .map(({ node, check }) => ({
        node,
        fixes: fixesOf(check, fixKinds).filter(({ commands }) => !node.tried.has(commands.join('\n'))),
      }))
      .filter(({ fixes }) => fixes.length > 0);
    const question = `Run these as root on ${todo.map(({ node }) => node.name).join(', ')}?`;
    if (todo.length === 0 || nodes.some(({ failure }) => failure) || !(await deps.confirm(question)))
      return checks.map(({ node: { name, ran }, check }) => ({ node: name, ran, ...check }));
    await Promise.all(todo.map(({ node, fixes }) => runNodeFixes(node, fixes, deps)));
  }
}

type Failure = Extract<PrerequisiteCheck, { state: 'unknown' }> & { failed: string };

interface NodeProgress {
  name: string;
  /** The fixes that were already tried, each as its commands joined by newlines. */
  tried: Set<string>;
  /** The commands that have run on the node. */
  ran: string[];
  /** Replaces all further checks, which could take a half-installed runtime for a good one. */
  failure?: Failure;
}

/** Runs the fixes one after the other. A failed command aborts only the fix that it belongs to, unless that fix stops containers. */
async function runNodeFixes(node: NodeProgress, fixes: CommandFix[], deps: PrepareDeps): Promise<void> {
  for (const { commands, harmless } of fixes) {
    node.tried.add(commands.join('\n'));
    const failure = await runCommands(node, commands, deps);
    if (failure === undefined) continue;
    if (harmless !== undefined) {
      node.failure = failure;
      return;
    }
    deps.print(`${node.name}: the command failed: ${failure.error.got}`);
  }
}

/** Runs commands up to the first that fails, and adds them to `ran`. */
export async function runCommands(
  { name, ran }: Pick<NodeProgress, 'name' | 'ran'>,
  commands: readonly string[],
  { run, print }: Pick<PrepareDeps, 'run' | 'print'>,
): Promise<Failure | undefined> {
  for (const command of commands) {
    print(`${name} # ${command}`);
    ran.push(command);
    const got = await run(name, command);
    if (got === undefined) continue;
    const error: Complaint = {
      code: 'PreflightFailed',
      message: `${name}: a command that changes its container runtime failed`,
      node: name,
      got,
      fix: `remove the cause, run this as root on ${name} until it succeeds, then repeat nodes prepare: ${command}`,
      remedy: 'never',
    };
    return { state: 'unknown', failed: command, error };
  }
  return undefined;
}

/** The fixes of the given kinds that a node needs. */
export function fixesOf(check: PrerequisiteCheck, kinds: readonly RequirementFix['by'][]): CommandFix[] {
  if (check.state !== 'lacking') return [];
  return check.lacks.flatMap(({ cure }) => (cure.by !== 'person' && kinds.includes(cure.by) ? [cure] : []));
}

/** Whether a node has to be drained before it can be fixed. */
export function needsDrain(check: PrerequisiteCheck): boolean {
  return fixesOf(check, ['commands on a drained node']).length > 0;
}

/** Lists unmet requirements and the commands that fix them. Nodes with the same results are listed together. Pure. */
export function prerequisitesText(checks: ({ node: string } & PrerequisiteCheck)[]): string {
  const byResult = Map.groupBy(checks, ({ node: _node, ...check }) => JSON.stringify(check));
  return [...byResult.values()]
    .map((group) => {
      const [first] = group;
      return first === undefined ? '' : `${group.map(({ node }) => node).join(', ')}: ${prerequisiteCheckText(first)}`;
    })
    .join('\n');
}

function prerequisiteCheckText(check: PrerequisiteCheck): string {
  switch (check.state) {
    case 'ready':
      return 'has all it needs';
    case 'unknown':
      return describeComplaint(check.error);
    case 'lacking':
      return [count(check.lacks.length, 'problem'), ...check.lacks.flatMap(unmetRequirementLines)].join('\n');
  }
}

function unmetRequirementLines({ what, cure }: UnmetRequirement): string[] {
  const drainNote = cure.by === 'commands on a drained node' ? ' (needs a drained node: use --drain)' : '';
  return [`  ${what}${drainNote}`, ...fixLines(cure).map((line) => `      ${line}`)];
}
