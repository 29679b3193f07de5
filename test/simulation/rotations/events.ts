import { approvalFacts } from '../../../activities/approvals/approvals.ts';
import { rotatables } from '../../../cluster/certificates/trust.ts';
import { openRotations } from '../../../cluster/certificates/trust.ts';
import { encryptionProviders } from '../../../cluster/encryption/cipher.ts';
import { exclusionApprovalRequests } from '../../../cluster/encryption/exclusion.ts';
import { CkeError } from '../../../cluster/errors.ts';
import { keepsVoterQuorum } from '../acceptance.ts';
import type { EditKind } from '../events/edits.ts';
import { playEvent } from '../events/events.ts';
import { injectFault } from '../events/faults.ts';
import type { FleetShape } from '../model/fleet.ts';
import { observe } from '../model/observe.ts';
import { newestDeclaration, logTrace } from '../model/world.ts';
import { pick } from '../schedules.ts';
import { crash } from '../simulation.ts';
import type { EventProfile } from '../events/event-profiles.ts';
import { modelCampaignActivities } from './activities.ts';
import type { RotationScene } from './scene.ts';

/** `ordinary` is a cluster event that is unrelated to rotations. In a `crash`, the Temporal worker dies. */
type RotationEventKind =
  | 'ordinary'
  | 'fault'
  | 'start rotation'
  | 'roll back'
  | 'exclude nodes'
  | 'change encryption key'
  | 'change encryption provider'
  | 'crash'
  | 'renew certificates';

const rareKinds: RotationEventKind[] = [
  'fault',
  'start rotation',
  'roll back',
  'exclude nodes',
  'change encryption key',
  'change encryption provider',
  'crash',
  'renew certificates',
];

/** Returns 48 event kinds to pick from: each rare kind once, the `stressed` kinds again to make them likelier, the rest `ordinary`. */
const eventMix = (stressed: RotationEventKind[]): RotationEventKind[] => {
  const special = [...rareKinds, ...stressed];
  return [...special, ...Array.from({ length: 48 - special.length }, () => 'ordinary' as const)];
};

const rotationEventMixes = [
  eventMix(['fault', 'fault', 'fault']),
  eventMix(['crash', 'crash', 'roll back', 'roll back']),
  eventMix(['fault', 'crash', 'change encryption key', 'change encryption provider']),
  eventMix(['roll back', 'renew certificates', 'start rotation']),
  eventMix([]),
];

const rotationEventProfile = (weights: [EventProfile['kinds'][number], number][], edits: EditKind[]): EventProfile => ({
  kinds: weights.flatMap(([kind, share]) => Array.from({ length: share }, () => kind)),
  editedComponents: ['kube-api', 'etcd', 'kubelet'],
  edits,
  isAccepted: keepsVoterQuorum,
  operatorBehaviour: 'never answers',
});

const rotationEventProfiles: EventProfile[] = [
  rotationEventProfile(
    [
      ['go on', 19],
      ['time', 3],
      ['heal', 1],
      ['blur', 1],
    ],
    [],
  ),
  rotationEventProfile(
    [
      ['go on', 17],
      ['time', 3],
      ['break call', 2],
      ['edit', 1],
      ['heal', 1],
    ],
    ['args', 'label', 'another worker'],
  ),
  rotationEventProfile(
    [
      ['go on', 18],
      ['time', 3],
      ['break call', 1],
      ['edit', 1],
      ['heal', 1],
    ],
    ['swap', 'grow', 'args', 'another worker', 'no worker'],
  ),
];

/** Plays one entry of a schedule: an event in the fleet, or a change to the desired certificates and keys. */
export async function playRotationEvent(scene: RotationScene, shape: FleetShape, entry: number): Promise<void> {
  const kind = pick(pick(rotationEventMixes, scene.seed), entry);
  const choice = Math.floor(entry / 48);
  // `seed % 3` selects the shape. Dividing first pairs every shape with every profile.
  const profile = pick(rotationEventProfiles, Math.floor(scene.seed / 3));
  const { simulation, campaigns } = scene;
  switch (kind) {
    case 'ordinary':
      return playEvent({ simulation, shape, profile }, choice);
    // Skip fault 7, which empties an etcd directory: nothing would converge without an operator. Other schedules cover that fault.
    case 'fault':
      return injectFault(simulation.world, choice % 8 === 7 ? choice - 1 : choice);
    case 'start rotation':
      return void campaigns.start(pick(rotatables, choice));
    case 'roll back':
      return rollBackRotation(scene);
    case 'exclude nodes':
      return approveExclusions(scene);
    case 'change encryption key':
      return void campaigns.start('secrets');
    case 'change encryption provider':
      return declareProvider(scene, choice);
    case 'crash':
      campaigns.crash();
      return crash(simulation);
    case 'renew certificates':
      return askForRenewal(scene);
  }
}

/** An operator rolls back the rotation in progress. */
function rollBackRotation({ simulation, rotationState }: RotationScene): void {
  const { world } = simulation;
  const [open] = openRotations(newestDeclaration(world).trust);
  if (open === undefined) return;
  logTrace(world, `a person rolls back the rotation of ${open.of}`);
  const activities = modelCampaignActivities(simulation, rotationState, { epoch: Infinity, state: 'alive' });
  activities
    .directRotation({ cluster: 'model', of: open.of, by: 'ann', without: [], turn: 'back' })
    .catch((error: unknown) => {
      if (!(error instanceof CkeError)) throw error;
    });
}

/** An operator approves every request to exclude an unreachable node from a key change. */
function approveExclusions({ simulation, rotationState }: RotationScene): void {
  const { world } = simulation;
  const revision = world.declarations.length;
  const now = new Date(world.now * 1000);
  const approvals = approvalFacts(rotationState.approvals, revision, now);
  for (const request of exclusionApprovalRequests({
    declaration: newestDeclaration(world),
    observation: observe(world),
    approvals,
  })) {
    logTrace(world, `a person excludes ${request.target} from the key change`);
    world.excludedNodes.add(request.target);
    const at = now.toISOString();
    const answer = { answer: 'approved' as const, by: 'ann', at };
    const expiresAt = new Date((world.now + 86_400) * 1000).toISOString();
    rotationState.approvals.push({ ...request, requestedBy: 'ann', requestedAt: at, expiresAt, answer });
  }
}

export const vaultForKmsPlugins = { address: 'https://10.0.0.5:8200' };

function declareProvider({ simulation: { world } }: RotationScene, choice: number): void {
  const provider = pick(encryptionProviders, choice);
  if (newestDeclaration(world).secrets_encryption?.provider === provider) return;
  logTrace(world, `declared: Secrets are encrypted with ${provider}`);
  const secrets_encryption = provider === 'kms' ? { provider, vault: vaultForKmsPlugins } : { provider };
  world.declarations.push({ ...newestDeclaration(world), secrets_encryption });
}

function askForRenewal({ simulation: { world } }: RotationScene): void {
  const { rotations = [] } = world.records;
  const generation = rotations.length + 2;
  logTrace(world, `renewal of all certificates requested: generation ${generation}`);
  const at = new Date(world.now * 1000).toISOString();
  world.records = {
    ...world.records,
    rotations: [...rotations, { generation, by: 'ann', at, id: String(generation) }],
  };
}
