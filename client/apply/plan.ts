import { declarationWithoutTrustedCas } from '../../activities/reconcile/declarations.ts';
import { describeSubject, type PendingApproval } from '../../cluster/approvals/approval.ts';
import type { Forecast } from '../../cluster/forecast/forecast.ts';
import { shellWord } from '../../cluster/nodes/needs/unmet-requirement.ts';
import { deprecatedRuntimesTitle, oldRuntimeTexts } from '../../cluster/nodes/needs/old-runtimes.ts';
import { describeStep, nodesOf, type Step } from '../../cluster/reconcile/step.ts';
import type { Plan } from '../../cluster/plan.ts';
import type { Target } from '../../cluster/reconcile/step-base.ts';
import type { Declaration } from '../../cluster/declaration/declaration.ts';
import { problemText } from '../../cluster/declaration/problems/problem-text.ts';
import { parseVersion } from '../../cluster/declaration/versions/versions.ts';
import type { PlanPreview } from '../../cluster/apply/saved-plan.ts';
import { type Support, supportOf } from '../../cluster/upgrades/support.ts';
import { changeProblems } from './change-rules.ts';
import { chosenCluster } from '../session/cluster-name.ts';
import { exitCodes, type ExitCode } from '../cli/exit-codes.ts';
import { type FileOptions, givenFile } from '../cli/given-file.ts';
import type { ClusterOptions, OutputOptions } from '../cli/options.ts';
import { count, print, table } from '../terminal/output.ts';
import { paintFor, plain, type Paint } from '../terminal/paint.ts';
import { blockerText, section, supportText, waitText } from '../reconcile/report.ts';
import {
  type GivenDeclaration,
  validateDeclarationFile,
  type ValidatedFile,
  readGivenDeclaration,
} from '../declaration/validated-file.ts';
import { askPlan } from '../session/ask-worker.ts';
import type { LostOptions } from '../cli/lost-machines.ts';
import { writePlan } from './saved-plan-file.ts';
import { inSession, type Session } from '../session/session.ts';
import { addonChangeText, prepareAddons, type AddonChange } from '../resources/addon-changes.ts';
import { acceptedDeclaration } from '../access/kubeconfig.ts';
import { stderr } from '../terminal/terminal.ts';

type PlanOptions = ClusterOptions & OutputOptions & FileOptions & LostOptions & { out?: string };

/**
 * `cke-client plan [FILE]`: shows what would be done. Exit code 0 if there is nothing to do, 2 if there are changes, 3 if there are only
 * blockers.
 */
export async function previewPlan(file: string | undefined, options: PlanOptions): Promise<ExitCode> {
  const path = givenFile(file, options);
  const given = path === undefined ? undefined : await readGivenDeclaration(path);
  return inSession(options, (session) => showPlan(session, given, options));
}

async function showPlan(
  session: Session,
  given: GivenDeclaration | undefined,
  options: PlanOptions,
): Promise<ExitCode> {
  const proposed = given && (await checkProposed(session, given, options));
  const request = proposed?.planRequest ?? { cluster: await chosenCluster(session, options) };
  const temporal = await session.temporal();
  const [plan, prepared] = await Promise.all([
    askPlan(temporal, request),
    proposed && prepareAddons(session, proposed.declaration),
  ]);
  const addons = prepared?.changes ?? [];
  if (options.out !== undefined) await savePlan(session, { ...request, plan, file: options.out });
  const lostFlag = options.lost === undefined ? '' : ` --lost ${options.lost.map(shellWord).join(' ')}`;
  const applyCommand =
    options.out !== undefined
      ? `cke-client apply --plan ${shellWord(options.out)}${lostFlag}`
      : given === undefined
        ? 'cke-client reconcile --wait'
        : `cke-client apply ${shellWord(given.file)}${lostFlag}`;
  const next = proposed?.isRefused
    ? 'correct the file: apply would refuse it; the reasons are on stderr'
    : applyCommand;
  const declaration = proposed?.declaration ?? (await acceptedDeclaration(session, request.cluster));
  const version = parseVersion(declaration.kubernetes_version);
  const data = { ...plan, addons, ...(version && { support: supportOf(version, Date.now()) }) };
  print({ data, format: options.output, asText: (shown) => planText(shown, { paint: paintFor(), next }) });
  return planExitCode(data);
}

interface PlanToSave {
  cluster: string;
  /** The text of the declaration; absent if the plan is for the accepted declaration. */
  text?: string;
  plan: PlanPreview;
  file: string;
}

async function savePlan(session: Session, { cluster, text, plan, file }: PlanToSave): Promise<void> {
  const declaration = text ?? (await session.store().declarations.get(cluster, 'latest'))?.text ?? '';
  const { revision, identity } = plan;
  writePlan(file, { version: 1, cluster, madeAt: new Date().toISOString(), revision, declaration, identity });
  stderr.write(`saved as ${file}\n`);
}

interface ProposedDeclaration {
  planRequest: { cluster: string; text: string };
  declaration: Declaration;
  /** Whether `apply` would refuse the change. */
  isRefused: boolean;
}

async function checkProposed(
  session: Session,
  given: GivenDeclaration,
  { lost }: LostOptions,
): Promise<ProposedDeclaration> {
  const validated = await validateDeclarationFile(session, given);
  const isRefused = await warnOfRefusal(session, { ...validated, file: given.file, lost });
  const { declaration } = validated;
  return { planRequest: { cluster: declaration.name, text: given.text }, declaration, isRefused };
}

interface FileToCheck extends ValidatedFile {
  file: string;
  lost: LostOptions['lost'];
}

/** Prints the problems for which `apply` would refuse the file, and returns whether there are any. The plan is shown either way. */
async function warnOfRefusal(session: Session, { latest, declaration, file, lost }: FileToCheck): Promise<boolean> {
  const accepted = latest && declarationWithoutTrustedCas(declaration.name, latest);
  const problems = await changeProblems(session, { accepted, proposed: declaration, lost });
  for (const problem of problems) stderr.write(`apply would refuse this: ${problemText(problem, file)}\n`);
  return problems.length > 0;
}

interface WithAddons {
  addons?: AddonChange[];
}

interface WithSupport {
  /** Support status of the declared Kubernetes version. The cluster will run this version after the plan is carried out. */
  support?: Support;
}

export function planExitCode({ steps, blockers, pending = [], addons = [] }: Plan & WithAddons): ExitCode {
  if (steps.length + pending.length + addons.length > 0) return exitCodes.changesPending;
  return blockers.length > 0 ? exitCodes.attention : exitCodes.ok;
}

/** Formats a plan: a table of the steps, then the blockers and waits, then a summary line with their counts. */
export function planText(
  plan: Plan & Partial<Pick<PlanPreview, 'forecast' | 'oldRuntimes'>> & WithAddons & WithSupport,
  { paint = plain, next }: { paint?: Paint; next: string },
): string {
  const { phase, steps, blockers, waits, pending = [], forecast, addons = [], support, oldRuntimes = [] } = plan;
  const columns = ['disruption', 'risk', 'step', 'nodes', 'reason'];
  const rows = steps.flatMap((step) => rowsOf(step, paint));
  const idle = steps.length + pending.length === 0;
  return [
    rows.length === 0 ? '' : `${table({ columns, rows })}\n`,
    section('Needs approval, once the declaration is applied', pending.map(approvalText)),
    section('Add-ons, once the declaration is applied', addons.map(addonChangeText)),
    section('Blockers', blockers.map(blockerText)),
    section('Waiting for', waits.map(waitText)),
    section(deprecatedRuntimesTitle, oldRuntimeTexts(oldRuntimes)),
    idle && addons.length > 0 ? '' : summary(plan),
    ...(forecast === undefined ? [] : forecastText(forecast)),
    idle ? '' : `Phase ${phase}. Later phases follow when this one is done.`,
    support?.warning === undefined ? '' : supportText(support.warning, paint),
    support === undefined || support.newer.length === 0
      ? ''
      : `Newer versions: ${support.newer.join(', ')} (upgrade one minor version at a time; later patch versions work too)`,
    idle && addons.length === 0 ? '' : `Next: ${next}`,
  ]
    .filter((part) => part !== '')
    .join('\n');
}

/** Formats the steps that are expected in later rounds, and the reason why the forecast ends there. */
function forecastText({ rounds, ends }: Forecast): string[] {
  const lines = rounds.flatMap(({ phase, steps }, index) =>
    steps.map(({ title, disruption, risk }, stepIndex) => {
      const marks = [disruption === 'none' ? [] : [disruption], risk === undefined ? [] : [risk]].flat().join(', ');
      return `${stepIndex === 0 ? `${String(index + 2).padStart(2)}. ${phase}` : '   '}  ${title}${marks === '' ? '' : ` [${marks}]`}`;
    }),
  );
  return lines.length === 0 ? [] : [section('Then, if all goes well', [...lines, `    ${ends}`])];
}

function approvalText(one: PendingApproval): string {
  return `${describeSubject(one)} (${one.risk}): ${one.because}`;
}

function summary({ steps, blockers, waits, pending = [] }: Plan): string {
  if (steps.length === 0 && pending.length > 0) return `${count(pending.length, 'step')} for a person to approve.`;
  if (steps.length === 0 && blockers.length === 0 && waits.length === 0)
    return 'Nothing to do: the cluster is as declared.';
  if (steps.length === 0)
    return `No step is possible now: ${count(blockers.length, 'blocker')}, ${count(waits.length, 'wait')}.`;
  return `${count(steps.length, 'step')} to do${blockers.length === 0 ? '' : `, ${count(blockers.length, 'blocker')}`}.`;
}

/** Returns the table rows of a step, one for each reason. Nodes with the same reason share a row. */
function rowsOf(step: Step, paint: Paint): string[][] {
  const reasons = Object.entries(Object.groupBy(targetsOf(step), ({ because }) => because));
  const firstColumns = [disruptionText(step, paint), step.risk ?? '-', nameOf(step)];
  if (reasons.length === 0) return [[...firstColumns, nodesOf(step).join(', ') || '-', reasonOf(step)]];
  return reasons.map(([because, targets], index) => [
    ...(index === 0 ? firstColumns : ['', '', '']),
    (targets ?? []).map(({ node }) => node).join(', '),
    because,
  ]);
}

function targetsOf(step: Step): Target[] {
  if ('targets' in step) return step.targets;
  return 'target' in step ? [step.target] : [];
}

function reasonOf(step: Step): string {
  return 'because' in step ? step.because : describeStep(step);
}

function nameOf(step: Step): string {
  return 'component' in step
    ? `${step.kind.replace('-component', '')} ${step.component}`
    : step.kind.replaceAll('-', ' ');
}

function disruptionText({ disruption }: Step, paint: Paint): string {
  if (disruption === 'none') return disruption;
  return disruption === 'outage' ? paint.red(disruption) : paint.yellow(disruption);
}
