import process from 'node:process';
import { setTimeout as sleep } from 'node:timers/promises';
import { z } from 'zod';
import { demoCommandError, runForOutput, runShowingStderr } from './commands.ts';
import type { Lab } from '../lab.ts';
import type { Progress } from '../progress.ts';
import { writeAtomically } from '../state.ts';

const cluster = 'demo';

/** Long enough for somebody who comes back to the demo in the evening. */
const kubeconfigLifetime = '24h';

/** Runs `cke-client init`: prepares Vault, Temporal and the Temporal worker's credentials for the demo's cluster. */
export async function initialise(lab: Lab): Promise<void> {
  const { code, stdout } = await runShowingStderr(lab, 'cke-client', 'init', cluster, '--ssh-key', lab.paths.sshKey);
  if (code !== 0) throw demoCommandError(lab, `cke-client init ${cluster}`, stdout.trim() || `exit code ${code}`);
  process.stderr.write(stdout.replace(/^Next:.*\n/m, ''));
}

/** The part of `cke-client … --output json` that the demo reads. */
const operationReport = z.object({
  outcome: z.string(),
  done: z.array(z.string()),
  failed: z.array(z.object({ step: z.string(), message: z.string() })),
  blockers: z.array(z.object({ because: z.string() })),
  waits: z.array(z.object({ on: z.string(), because: z.string() })),
});

type OperationReport = z.infer<typeof operationReport>;

/** What an operation did, and how long the command took. */
export interface Operation {
  readonly report: OperationReport;
  readonly milliseconds: number;
}

/** Leftovers of a killed demo may make the first operation fail. The next operation reuses the leftovers, so the demo tries again. */
const maxAttempts = 3;

/** Applies the declaration, showing cke-client's progress on the terminal. Throws LabError unless the cluster converges. */
export async function applyDeclaration(lab: Lab, progress: Progress, declaration: string): Promise<Operation> {
  const begun = performance.now();
  progress.log('cke-client apply');
  for (let attempt = 1; ; attempt++) {
    const args = attempt === 1 ? ['apply', declaration, '--yes'] : ['reconcile', '--cluster', cluster, '--wait'];
    const report = await runClientOperation(lab, args);
    const milliseconds = performance.now() - begun;
    if (report.outcome === 'converged') {
      progress.times.push({ phase: 'cke-client apply', milliseconds });
      return { report, milliseconds };
    }
    const why = obstacles(report).join('\n       ');
    if (attempt === maxAttempts || report.outcome === 'paused')
      throw demoCommandError(lab, `cke-client ${args[0]}`, why);
    progress.log(`${report.outcome}, trying again: ${why}`);
    await sleep(2000);
  }
}

async function runClientOperation(lab: Lab, args: readonly string[]): Promise<OperationReport> {
  const { code, stdout } = await runShowingStderr(lab, 'cke-client', ...args, '--output', 'json');
  if (stdout.trimStart().startsWith('{')) return operationReport.parse(JSON.parse(stdout));
  throw demoCommandError(lab, `cke-client ${args[0] ?? ''}`, `exit code ${code}; its error message is above`);
}

function obstacles({ outcome, failed: failures, blockers, waits }: OperationReport): string[] {
  const all = [
    ...failures.map(({ step, message }) => `${step}: ${message}`),
    ...blockers.map(({ because }) => because),
    ...waits.map(({ on, because }) => `waiting for ${on}: ${because}`),
  ];
  return all.length === 0 ? [`the operation ended with the outcome ${outcome}`] : all;
}

export async function saveKubeconfig(lab: Lab): Promise<void> {
  const text = await runForOutput(lab, 'cke-client', 'kubeconfig', '--cluster', cluster, '--ttl', kubeconfigLifetime);
  writeAtomically(lab.paths.kubeconfig, `${text}\n`, 0o600);
}

/** Waits until every Node of the lab is Ready. */
export async function waitForNodes(lab: Lab): Promise<void> {
  const names = lab.nodes().map(({ name }) => `node/${name}`);
  await runForOutput(lab, 'kubectl', 'wait', ...names, '--for=condition=Ready', '--timeout=120s');
}

/** Reconciles a second time, which should find nothing to do. */
export async function reconcileAgain(lab: Lab): Promise<Operation> {
  const begun = performance.now();
  const report = await runClientOperation(lab, ['reconcile', '--cluster', cluster, '--wait']);
  return { report, milliseconds: performance.now() - begun };
}
