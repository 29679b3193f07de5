import { requireRotatable } from '../../cluster/certificates/rotatable.ts';
import { openRotations, tokenSigner, type PodPolicy, type Rotatable } from '../../cluster/certificates/trust.ts';
import { CkeError } from '../../cluster/errors.ts';
import { directRotation, rotationProgress, type RotationProgress } from '../../workflows/contracts.ts';
import { startCampaign, type CampaignHandle } from '../session/campaign.ts';
import { chosenCluster } from '../session/cluster-name.ts';
import { exitCodes, type ExitCode } from '../cli/exit-codes.ts';
import { followCampaign } from '../session/follow-campaign.ts';
import { operatorName } from '../session/operator.ts';
import type { ClusterOptions, OutputOptions, WaitOptions, YesOptions } from '../cli/options.ts';
import { print } from '../terminal/output.ts';
import { rotationLine } from './rotation-text.ts';
import type { Session } from '../session/session.ts';
import { requireWorker } from '../session/temporal.ts';
import { isYes } from '../cli/is-yes.ts';
import { askPerson } from '../terminal/terminal.ts';
import { acceptedDeclaration } from '../access/kubeconfig.ts';

type RotateOptions = ClusterOptions &
  OutputOptions &
  WaitOptions &
  YesOptions & { rollback?: true; without: string[]; restartPods?: true; leavePods?: true };

/** `cke-client certificates rotate-ca NAME`: replaces a CA in stages. Exits with 0 when the rotation is done. */
export async function rotateCa(session: Session, ca: Rotatable, options: RotateOptions): Promise<ExitCode> {
  const cluster = await chosenCluster(session, options);
  const declaration = await acceptedDeclaration(session, cluster);
  const inProgress = openRotations(declaration.trust).some((one) => one.of === ca);
  if (!inProgress) requireRotatable(declaration, ca);
  if (!inProgress && options.rollback) throw nothingToRollBack(cluster, ca);
  const policy = (await session.store().approvals.policy(cluster)) ?? declaration.approvals;
  // If the policy requires approval by a second person, the rotation workflow requests that approval, so this command does not prompt.
  const needsConfirmation = policy.required_for.includes('certificate-authority-rotation') && !policy.by_another_person;
  if (!inProgress && needsConfirmation && !options.yes) await requireYes(cluster, ca);
  const client = await session.temporal();
  await requireWorker(client);
  // A new workflow continues at the recorded stage.
  const handle = await startCampaign(client, 'rotateAuthority', {
    cluster,
    of: ca,
    wish: rotationChoices(session, options),
  });
  if (inProgress) await sendOptionsToRotation(session, handle, options);
  return followRotation(handle, { cluster, of: ca, options });
}

function rotationChoices(session: Session, { without, restartPods, leavePods }: RotateOptions) {
  const pods: PodPolicy | undefined = restartPods ? 'restart' : leavePods ? 'leave' : undefined;
  return { by: operatorName(session), without, ...(pods && { pods }) };
}

type Handle = CampaignHandle<'rotateAuthority'>;

async function sendOptionsToRotation(session: Session, handle: Handle, options: RotateOptions): Promise<void> {
  const choices = rotationChoices(session, options);
  if (!options.rollback && choices.pods === undefined && choices.without.length === 0) return;
  await handle.executeUpdate(directRotation, { args: [{ ...choices, ...(options.rollback && { turn: 'back' }) }] });
}

interface FollowedRotation {
  cluster: string;
  /** The CA or signing key that is rotated. */
  of: Rotatable;
  options: RotateOptions;
}

/**
 * Prints one line for each change until the rotation is done. Keeps waiting while Temporal is down. Ctrl-C ends this command,
 * but the rotation continues.
 */
async function followRotation(handle: Handle, { cluster, of, options }: FollowedRotation): Promise<ExitCode> {
  const seen = await followCampaign(handle, {
    cluster,
    query: rotationProgress,
    lines: (progress, state) => (state === 'running' ? [rotationLine(of, progress)] : []),
    isEnough: (progress) => !options.wait && hasBegunOrIsWaiting(progress),
    detachedText: `The rotation continues; to follow it again, run: cke-client status --watch --cluster ${cluster}`,
    inLongOutage: 'wait',
  });
  if (seen.state === 'left') return seen.exitCode;
  const { state, progress } = seen;
  const asText = () => (state === 'ended' ? resultText({ cluster, of, progress }) : begunText(cluster, of));
  print({ data: progress, format: options.output, asText });
  return exitCodes.ok;
}

/** Whether the rotation has begun, or has reported why it must wait. A waiting rotation begins automatically later. */
const hasBegunOrIsWaiting = ({ stage, missing }: RotationProgress) => stage !== 'beginning' || missing.length > 0;

/** Suggests `status`, not `rotate-ca`, to follow the rotation: `rotate-ca` would start a new rotation if this one has ended. */
const begunText = (cluster: string, ca: Rotatable) =>
  `${ca} is being rotated.\nNext: cke-client status --watch --cluster ${cluster}`;

/**
 * Formats the result. Adds a reminder about credentials that the rotation can't update: users' kubeconfigs, and webhook certificates that
 * users issued themselves.
 */
function resultText({ cluster, of, progress }: { cluster: string; of: Rotatable; progress: RotationProgress }): string {
  const { from, to, direction } = progress;
  const done = direction === 'back' ? `${of} is rolled back to ${to}` : `${of} is rotated from ${from} to ${to}`;
  const reminder =
    of === 'kubernetes'
      ? ['', `Existing kubeconfigs contain the old CA. Issue new ones with: cke-client kubeconfig -c ${cluster}`]
      : of === 'kubernetes-webhook'
        ? ['', 'If you issued certificates for admission webhooks yourself, reissue them and update their caBundle']
        : [];
  return [done, ...reminder].join('\n');
}

function nothingToRollBack(cluster: string, ca: Rotatable): CkeError {
  return new CkeError({
    code: 'RotationRefused',
    message: `${ca} of ${cluster} is not being rotated: there is nothing to roll back`,
    fix: `to replace the current CA, start a new rotation: cke-client certificates rotate-ca ${ca}`,
    remedy: 'never',
  });
}

/** @throws CkeError RotationRefused unless the person answers yes */
async function requireYes(cluster: string, ca: Rotatable): Promise<void> {
  const kind = ca === tokenSigner ? 'signing key' : 'CA';
  if (isYes(await askPerson(`This replaces the ${kind} "${ca}" of ${cluster}. Type yes to go on: `))) return;
  throw new CkeError({
    code: 'RotationRefused',
    message: `the declaration requires a person's confirmation for certificate-authority-rotation`,
    fix: `cke-client certificates rotate-ca ${ca} --yes`,
    remedy: 'never',
  });
}
