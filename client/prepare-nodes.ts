import { type Complaint, describeComplaint } from '../cluster/errors.ts';
import { fixLines, type RequirementFix, type UnmetRequirement } from '../cluster/node-needs/unmet-requirement.ts';
import { count } from './output.ts';

/** The result of checking a node's prerequisites. `unknown` means that the node could not be checked. */
export type PrerequisiteCheck =
  { state: 'ready' } | { state: 'lacking'; lacks: UnmetRequirement[] } | { state: 'unknown'; error: Complaint };

/** The result for one node, and the commands that ran there. */
export type PreparedNode = { node: string; ran: string[] } & PrerequisiteCheck;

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
  const nodes = names.map((name) => ({ name, tried: new Set<string>(), ran: [] as string[] }));
  for (;;) {
    const checks = await Promise.all(nodes.map(async (node) => ({ node, check: await deps.check(node.name) })));
    deps.print(prerequisitesText(checks.map(({ node, check }) => ({ node: node.name, ...check }))));
    const todo = checks
      .map(({ node, check }) => ({
        ...node,
        fixes: fixCommandsOf(check, fixKinds).filter((cure) => !node.tried.has(cure.join('\n'))),
      }))
      .filter(({ fixes }) => fixes.length > 0);
    if (todo.length === 0 || !(await deps.confirm(`Run these as root on ${todo.map(({ name }) => name).join(', ')}?`)))
      return checks.map(({ node: { name, ran }, check }) => ({ node: name, ran, ...check }));
    await Promise.all(todo.map((node) => runNodeFixes(node, deps)));
  }
}

interface NodeToFix {
  name: string;
  /** The fixes that were already tried, each as its commands joined by newlines. */
  tried: Set<string>;
  /** The commands that have run on the node. */
  ran: string[];
  /** The fixes to run, each a list of commands. */
  fixes: (readonly string[])[];
}

/** Runs the fixes one after the other. A failed command aborts only the fix that it belongs to. */
async function runNodeFixes({ name, tried, ran, fixes }: NodeToFix, { run, print }: PrepareDeps): Promise<void> {
  for (const fixCommands of fixes) {
    tried.add(fixCommands.join('\n'));
    for (const command of fixCommands) {
      print(`${name} # ${command}`);
      ran.push(command);
      const failure = await run(name, command);
      if (failure === undefined) continue;
      print(`${name}: the command failed: ${failure}`);
      break;
    }
  }
}

function fixCommandsOf(check: PrerequisiteCheck, kinds: readonly RequirementFix['by'][]): (readonly string[])[] {
  if (check.state !== 'lacking') return [];
  return check.lacks.flatMap(({ cure }) => (cure.by !== 'person' && kinds.includes(cure.by) ? [cure.commands] : []));
}

/** Whether a node has to be drained before it can be fixed. */
export function needsDrain(check: PrerequisiteCheck): boolean {
  return fixCommandsOf(check, ['commands on a drained node']).length > 0;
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
  const drainNote = cure.by === 'commands on a drained node' ? ' (needs a drained node: use --upgrade-runtime)' : '';
  return [`  ${what}${drainNote}`, ...fixLines(cure).map((line) => `      ${line}`)];
}
