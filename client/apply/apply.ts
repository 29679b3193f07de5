import { basename } from 'node:path';
import { clustersWithCredentials } from '../../activities/manager/payloads/key-file.ts';
import { openPayloadKeyring } from '../../activities/manager/payloads/open.ts';
import { declarationWithoutTrustedCas } from '../../activities/reconcile/declarations.ts';
import type { StoredDeclaration } from '../../activities/store/declarations.ts';
import { requireUnchanged, type SavedPlan } from '../../cluster/apply/saved-plan.ts';
import type { Declaration } from '../../cluster/declaration/declaration.ts';
import { changesBetween } from '../../cluster/declaration/differences.ts';
import { problemText } from '../../cluster/declaration/problems/problem-text.ts';
import { CkeError } from '../../cluster/errors.ts';
import type { ExitCode } from '../cli/exit-codes.ts';
import { givenFile, type FileOptions } from '../cli/given-file.ts';
import { isYes } from '../cli/is-yes.ts';
import type { LostOptions } from '../cli/lost-machines.ts';
import type { ClusterOptions, OutputOptions, WaitOptions, YesOptions } from '../cli/options.ts';
import {
  validateDeclarationFile,
  readGivenDeclaration,
  fileRefusedError,
  type GivenDeclaration,
} from '../declaration/validated-file.ts';
import { warnIfInventorySyncStops } from '../inventory/inventory-sync-warning.ts';
import { ensureSchedules } from '../manager/schedules.ts';
import { confirmHostKeys } from '../nodes/confirm-host-keys.ts';
import { followTicket, requestAndFollow } from '../reconcile/reconcile.ts';
import { addonChangeText, prepareAddons } from '../resources/addon-changes.ts';
import { askPlan } from '../session/ask-worker.ts';
import { requireSameClusterName } from '../session/cluster-name.ts';
import { operatorName } from '../session/operator.ts';
import { inSession } from '../session/session.ts';
import type { Session } from '../session/session.ts';
import { askPerson, stderr } from '../terminal/terminal.ts';
import { changeProblems } from './change-rules.ts';
import { acceptPlannedDeclaration, requestSavedPlan } from './planned-change.ts';
import { readPlan } from './saved-plan-file.ts';

type ApplyOptions = ClusterOptions &
  OutputOptions &
  FileOptions &
  WaitOptions &
  YesOptions &
  LostOptions & { plan?: string };

/**
 * `cke-client apply FILE`: stores a declaration and reconciles the cluster to it. The exit code is 0 if the cluster converged, 1 if the
 * declaration was refused, and 3 if the operation is blocked.
 */
export async function apply(file: string | undefined, options: ApplyOptions): Promise<ExitCode> {
  const input = await readInput(givenFile(file, options), options);
  return inSession(options, (session) => applyInput(session, input, options));
}

interface ApplyInput extends GivenDeclaration {
  /** The saved plan; it is applied only if planning again gives the same steps. */
  saved?: SavedPlan;
}

async function readInput(file: string | undefined, { plan }: ApplyOptions): Promise<ApplyInput> {
  if (file !== undefined && plan === undefined) return readGivenDeclaration(file);
  if (file === undefined && plan !== undefined) {
    const saved = readPlan(plan);
    return { file: plan, text: saved.declaration, saved };
  }
  throw new CkeError({
    code: 'InvalidRequest',
    message: 'apply needs a declaration or a saved plan, but not both',
    fix: 'cke-client apply cluster.yaml, or cke-client apply --plan plan.json',
    remedy: 'never',
  });
}

async function applyInput(session: Session, input: ApplyInput, options: ApplyOptions): Promise<ExitCode> {
  const { file, text, saved } = input;
  // Refuse a saved plan if planning again gives different steps. Do this first, before the user is prompted for anything.
  if (saved) requireUnchanged(saved, await askPlan(await session.temporal(), { cluster: saved.cluster, text }));
  const { declaration, latest: stored } = await validateDeclarationFile(session, input);
  const cluster = requireSameClusterName(declaration, options);
  if (stored === undefined) await checkInitialised(session, cluster);
  const by = operatorName(session);
  const because = `${by} applied ${file === '-' ? 'a declaration' : basename(file)}`;
  const addons = await prepareAddons(session, declaration);
  if (stored?.text !== text)
    await checkChange(session, {
      file,
      text,
      stored,
      declaration,
      lost: options.lost,
      answer: options.yes ? 'yes' : 'ask',
    });
  // With a saved plan, this command does not store the declaration. The operation does, after checking the plan once more.
  // For a changed declaration, `acceptPlannedDeclaration` waits until the new revision is stored. An unchanged declaration gets no new
  // revision, so only the operation's result shows whether the plan was valid.
  const submitSavedPlan = stored?.text === text ? requestSavedPlan : acceptPlannedDeclaration;
  const ticket = saved && (await submitSavedPlan(session, { saved, by, because }));
  if (saved === undefined) await storeDeclaration(session, { declaration, text, by, stored });
  await addons.store(by);
  for (const change of addons.changes) stderr.write(`${cluster}: add-on ${addonChangeText(change)}\n`);
  await ensureSchedules(await session.temporal(), declaration);
  const followOptions = { session, cluster, wait: options.wait ? 'wait' : 'return', output: options.output } as const;
  if (ticket !== undefined) return followTicket({ ...followOptions, ticket });
  return requestAndFollow({ ...followOptions, request: { requestedBy: by, because } });
}

interface DeclarationToStore {
  declaration: Declaration;
  text: string;
  by: string;
  stored: StoredDeclaration | undefined;
}

async function storeDeclaration(
  session: Session,
  { declaration, text, by, stored }: DeclarationToStore,
): Promise<void> {
  const { name: cluster, kubernetes_version: kubernetesVersion, defaults } = declaration;
  if (stored?.text === text) {
    stderr.write(`${cluster}: the declaration is unchanged from revision ${stored.revision}\n`);
    return;
  }
  const putOptions = { by, kubernetesVersion, defaults, expectedRevision: stored?.revision ?? 0 };
  const revision = await session.store().declarations.put(cluster, text, putOptions);
  stderr.write(`${cluster}: declaration accepted as revision ${revision}\n`);
}

interface ProposedChange {
  file: string;
  text: string;
  stored: StoredDeclaration | undefined;
  declaration: Declaration;
  lost: LostOptions['lost'];
  /** `yes` if `--yes` was given, which skips the confirmation prompts. */
  answer: 'yes' | 'ask';
}

/**
 * Checks that the change is allowed. Asks for confirmation before nodes are removed, because a removal can't be undone. Also asks the
 * user to confirm the host keys of new control planes.
 */
async function checkChange(
  session: Session,
  { file, text, stored, declaration, lost, answer }: ProposedChange,
): Promise<void> {
  const accepted = stored === undefined ? undefined : declarationWithoutTrustedCas(declaration.name, stored);
  const problems = await changeProblems(session, { accepted, proposed: declaration, lost });
  if (problems.length > 0)
    throw fileRefusedError(
      `${file}: the change is refused`,
      problems.map((problem) => problemText(problem, file)),
    );
  const changes = accepted && changesBetween(accepted, declaration);
  for (const line of changes?.lines ?? []) stderr.write(`  ${line}\n`);
  await warnIfInventorySyncStops(session, declaration.name, text);
  if (answer === 'ask' && changes !== undefined && changes.removed.length > 0)
    await confirmNodeRemoval(changes.removed);
  await confirmHostKeys(session, { text, proposed: declaration, accepted, answer });
}

async function confirmNodeRemoval(removed: string[]): Promise<void> {
  const removalText = `${removed.join(', ')} will be taken out of the cluster`;
  const answer = await askPerson(`${removalText}. Type yes to go on: `);
  if (answer === undefined) throw notConfirmedError(`${removalText}, and there is no terminal to ask for confirmation`);
  if (!isYes(answer)) throw notConfirmedError(`${removalText}, and the answer was not yes`);
}

function notConfirmedError(message: string): CkeError {
  return new CkeError({
    code: 'InvalidRequest',
    message: `nothing was changed: ${message}`,
    fix: 'answer yes, or add --yes',
    remedy: 'never',
  });
}

/**
 * Called before a cluster's first declaration is applied. Warns if `cke-client init` has not run for the cluster on this machine. This is
 * only a warning, because the Temporal worker's machine may have the cluster's credentials.
 * @throws CkeError NotInitialised if this machine has no key to encrypt Temporal payloads, and so can't send any request to the worker
 */
export async function checkInitialised(session: Pick<Session, 'settings' | 'vault'>, cluster: string): Promise<void> {
  const { settings } = session;
  // A machine that logs in to Vault with a certificate has no per-cluster credentials.
  if (settings.vault.cert_file !== undefined) return;
  const known = await clustersWithCredentials(settings.credentials_directory);
  if (known.includes(cluster)) return;
  const typoHint = known.length === 0 ? '' : ` If you meant ${known.join(' or ')}, correct the name in the file.`;
  stderr.write(
    `warning: ${cluster} was not initialised on this machine.${typoHint} A new cluster needs: cke-client init ${cluster}\n`,
  );
  await openPayloadKeyring({ settings, vault: session.vault() }).current();
}
