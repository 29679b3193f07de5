import { defaultDeadlines as deadlines } from '../../activities/nodes/deadlines.ts';
import type { ConnectionDeps } from '../../activities/nodes/ssh/login.ts';
import { createNodes } from '../../activities/nodes/nodes.ts';
import { createRefusedLogins } from '../../activities/nodes/ssh/refused-logins.ts';
import { openRootShell } from '../../activities/nodes/ssh/root-shell.ts';
import { collectServerFacts } from '../../activities/nodes/needs/server-facts.ts';
import { nodeTarget } from '../../activities/nodes/target.ts';
import type { Declaration } from '../../cluster/declaration/declaration.ts';
import { describeComplaint } from '../../cluster/errors.ts';
import { type PrepareWishes, requirementsToPrepareFor } from '../../cluster/nodes/needs/requirements.ts';
import { withManualFix } from '../../cluster/nodes/needs/unmet-requirement.ts';
import { unmetRequirementsOf } from '../../cluster/nodes/needs/unmet-requirements.ts';
import { hasKnownPackageManager } from '../../cluster/nodes/needs/packages.ts';
import { requireDeclaredNode } from './declared-node.ts';
import { complaintOf } from '../cli/failure.ts';
import type { PrerequisiteCheck, PrepareDeps } from './prepare-nodes.ts';

/**
 * Returns functions that check a declared server and run commands on it over SSH. Each check logs in again, because a
 * change to the user's groups takes effect only at the next login.
 */
export function sshPrepareDeps(
  declaration: Declaration,
  { wishes, ...deps }: ConnectionDeps & { wishes: PrepareWishes },
): Pick<PrepareDeps, 'check' | 'run'> {
  const refused = createRefusedLogins();
  const openShell = (name: string) => {
    const target = nodeTarget(declaration, requireDeclaredNode(declaration, name));
    return openRootShell({ ...deps, deadlines, refused, target });
  };

  const checkNode = async (name: string): Promise<PrerequisiteCheck> => {
    const node = requireDeclaredNode(declaration, name);
    const target = nodeTarget(declaration, node);
    const shell = await openShell(name);
    const nodes = createNodes({ ...deps, deadlines });
    try {
      const facts = await collectServerFacts({ target, shell, docker: nodes.docker(target) });
      const lacks = unmetRequirementsOf(facts, requirementsToPrepareFor(declaration, node, wishes));
      if (lacks.length === 0) return { state: 'ready' };
      return { state: 'lacking', lacks: hasKnownPackageManager(facts.system) ? lacks : lacks.map(withManualFix) };
    } finally {
      nodes.close();
      shell.close();
    }
  };

  const runOnNode = async (name: string, command: string): Promise<string | undefined> => {
    const shell = await openShell(name);
    const { exitCode, output } = await shell.run(command).finally(() => shell.close());
    if (exitCode === 0) return undefined;
    return `exit code ${exitCode}: ${output.trim().split('\n').slice(-5).join('\n')}`;
  };

  return {
    check: (name) => checkNode(name).catch((error: unknown) => ({ state: 'unknown', error: complaintOf(error) })),
    run: (name, command) => runOnNode(name, command).catch((error: unknown) => describeComplaint(complaintOf(error))),
  };
}
