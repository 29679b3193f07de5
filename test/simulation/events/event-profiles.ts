import { passesApplyChecks, keepsVoterQuorum, type Acceptance } from '../acceptance.ts';
import type { EditKind } from './edits.ts';
import { isUpgradeSeed } from '../fleets.ts';
import { editableComponents, type EditableComponent } from '../model/fleet.ts';
import { pick } from '../schedules.ts';

/**
 * `go on` completes pending calls, `time` advances the clock, `break call` fails a pending call, and `crash` kills the manager's process.
 * `edit` changes the declaration, and `answer` answers an approval request or lets it expire. `blur` hides part of the cluster from an
 * observation, `harm` injects a fault, and `heal` restores a host.
 */
export type EventKind = 'go on' | 'time' | 'break call' | 'crash' | 'edit' | 'blur' | 'heal' | 'harm' | 'answer';

/**
 * Sets how often each kind of event occurs and which options operators edit, so that each schedule stresses one area (swarm testing).
 */
export interface EventProfile {
  /** The event kinds to pick from. A kind is repeated to make it more likely. */
  kinds: EventKind[];
  /** The components whose options may be edited. */
  editedComponents: readonly EditableComponent[];
  /** The declaration edits to pick from. An edit is repeated to make it more likely. */
  edits: readonly EditKind[];
  /** Decides whether an edited declaration is accepted. */
  isAccepted: Acceptance;
  operatorBehaviour: OperatorBehaviour;
}

/** Whether an operator answers the approval requests that are still pending when the faults end. */
export type OperatorBehaviour = 'never answers' | 'approves in the end';

const usualEdits: EditKind[] = [
  'args',
  'args',
  'args',
  'bad flag',
  'bad flag',
  'good again',
  'label',
  'another worker',
  'swap',
];
const membershipEdits: EditKind[] = [
  'swap',
  'swap',
  'swap',
  'grow',
  'shrink',
  'shrink',
  'no worker',
  'another worker',
  'args',
];
const versionEdits: EditKind[] = ['kubernetes version', 'kubernetes version', 'kubernetes version', 'etcd version'];

const eventProfiles = withOperatorBehaviour({ isAccepted: keepsVoterQuorum, operatorBehaviour: 'never answers' }, [
  {
    kinds: weightedKinds({ 'go on': 13, time: 2, 'break call': 1, crash: 1, edit: 1, blur: 1, heal: 1, harm: 4 }),
    editedComponents: editableComponents,
    edits: usualEdits,
  },
  {
    kinds: weightedKinds({ 'go on': 12, time: 1, 'break call': 3, crash: 4, edit: 2, blur: 0, heal: 1, harm: 1 }),
    editedComponents: ['kube-api', 'etcd'],
    edits: usualEdits,
  },
  {
    kinds: weightedKinds({ 'go on': 14, time: 3, 'break call': 1, crash: 1, edit: 4, blur: 1, heal: 0, harm: 0 }),
    editedComponents: editableComponents,
    edits: usualEdits,
  },
  {
    kinds: weightedKinds({ 'go on': 11, time: 3, 'break call': 1, crash: 0, edit: 2, blur: 4, heal: 2, harm: 1 }),
    editedComponents: ['kube-api', 'etcd', 'etcd-rivers', 'kubelet'],
    edits: usualEdits,
  },
  {
    kinds: weightedKinds({ 'go on': 13, time: 3, 'break call': 1, crash: 1, edit: 2, blur: 1, heal: 1, harm: 2 }),
    editedComponents: ['etcd'],
    edits: membershipEdits,
  },
  {
    kinds: weightedKinds({ 'go on': 14, time: 4, 'break call': 2, crash: 2, edit: 1, blur: 0, heal: 1, harm: 0 }),
    editedComponents: ['etcd'],
    edits: membershipEdits,
  },
]);

/** In these profiles, versions and node roles change, operators answer approval requests, and every change is validated as in `apply`. */
const upgradeEventProfiles = withOperatorBehaviour(
  { isAccepted: passesApplyChecks, operatorBehaviour: 'approves in the end' },
  [
    {
      kinds: weightedKinds({ 'go on': 16, time: 2, 'break call': 1, crash: 1, edit: 2, answer: 1, harm: 1 }),
      editedComponents: editableComponents,
      edits: versionEdits,
    },
    {
      kinds: weightedKinds({
        'go on': 13,
        time: 2,
        'break call': 1,
        crash: 1,
        edit: 1,
        blur: 1,
        heal: 1,
        harm: 2,
        answer: 2,
      }),
      editedComponents: ['kube-api', 'kube-scheduler', 'kubelet'],
      edits: [...versionEdits, 'args', 'bad flag', 'good again', 'label'],
    },
    {
      kinds: weightedKinds({ 'go on': 12, time: 2, 'break call': 2, crash: 2, edit: 2, blur: 1, heal: 1, answer: 2 }),
      editedComponents: ['etcd'],
      edits: [...versionEdits, 'swap', 'role', 'another worker', 'no worker'],
    },
    {
      kinds: weightedKinds({
        'go on': 13,
        time: 3,
        'break call': 1,
        crash: 1,
        edit: 1,
        blur: 1,
        heal: 1,
        harm: 1,
        answer: 2,
      }),
      editedComponents: ['etcd'],
      edits: ['role', 'role', 'swap all', 'swap all', 'swap', 'shrink', 'grow', 'kubernetes version'],
    },
    {
      kinds: weightedKinds({ 'go on': 15, time: 2, edit: 2, answer: 5 }),
      editedComponents: ['kube-api', 'etcd'],
      edits: [...versionEdits, 'no worker', 'another worker', 'swap', 'args'],
    },
  ],
);

/** Gives several event profiles the same `isAccepted` and `operatorBehaviour`. */
function withOperatorBehaviour(
  shared: Pick<EventProfile, 'isAccepted' | 'operatorBehaviour'>,
  profiles: Omit<EventProfile, 'isAccepted' | 'operatorBehaviour'>[],
): EventProfile[] {
  return profiles.map((one) => ({ ...one, ...shared }));
}

/** Lists each kind of event as many times as its weight. The weights must add up to 24, because `playEvent` picks one of 24 slots. */
function weightedKinds(weights: Partial<Record<EventKind, number>>): EventKind[] {
  return (Object.entries(weights) as [EventKind, number][]).flatMap(([kind, weight]) =>
    Array.from({ length: weight }, () => kind),
  );
}

export const eventProfileOf = (seed: number): EventProfile =>
  pick(isUpgradeSeed(seed) ? upgradeEventProfiles : eventProfiles, Math.floor(seed / 7));
