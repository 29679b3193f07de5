import { changeText, shortList, shortValueText, shorten } from '../components/drift-text.ts';
import type { Declaration, NodeDeclaration } from '../declaration/declaration.ts';
import type { Taint } from '../declaration/service-options.ts';
import type { KubernetesNode, OwnedAttributes } from '../observation.ts';
import { sameSet } from '../canonical.ts';
import { isReserved, taintId, controlPlaneRole, masterKey } from './owned-keys.ts';

/**
 * Changes to a Node object. In `labels` and `annotations`, null removes an entry. `taints` is the whole new list, absent when it does not
 * change.
 */
export interface AttributeChanges {
  because: string;
  labels: Record<string, string | null>;
  annotations: Record<string, string | null>;
  taints?: Taint[];
  /** The attributes that we own after the change. We own the attributes that we set, and may remove them later. */
  owned: OwnedAttributes;
}

interface AttributeInput {
  declaration: Pick<Declaration, 'taint_control_plane'>;
  node: NodeDeclaration;
  live: Pick<KubernetesNode, 'labels' | 'annotations' | 'taints'>;
  owned: OwnedAttributes;
}

/**
 * Computes the changes that give a Node object its declared labels, annotations and taints. Attributes that we own and that are no longer
 * declared are removed. Attributes that others have set are kept. Returns undefined when neither the Node object nor our record of owned
 * attributes has to change.
 */
export function attributeChanges({ declaration, node, live, owned }: AttributeInput): AttributeChanges | undefined {
  const wanted = wantedAttributes(declaration, node);
  const isOwnedKey = (recorded: string[]) => (key: string) => recorded.includes(key) || isReserved(key, node);
  const labels = entryChanges(wanted.labels, live.labels, isOwnedKey(owned.labels));
  const annotations = entryChanges(wanted.annotations, live.annotations, isOwnedKey(owned.annotations));
  const taints = taintChanges(
    wanted.taints,
    live.taints,
    (taint) => owned.taints.includes(taintId(taint)) || isReserved(taint.key, node),
  );
  const nextOwned: OwnedAttributes = {
    labels: Object.keys(wanted.labels).sort(),
    annotations: Object.keys(wanted.annotations).sort(),
    taints: wanted.taints.map(taintId).sort(),
  };
  const reasons = [
    ...entryReasons('label', labels, live.labels),
    ...entryReasons('annotation', annotations, live.annotations),
    ...taints.reasons,
  ];
  if (reasons.length === 0 && sameOwnership(owned, nextOwned)) return undefined;
  return {
    because: reasons.length === 0 ? 'what we own is to be recorded' : shorten(shortList(reasons), 160),
    labels,
    annotations,
    ...(taints.reasons.length > 0 && { taints: taints.list }),
    owned: nextOwned,
  };
}

function entryChanges(wanted: Record<string, string>, live: Record<string, string>, isOurs: (key: string) => boolean) {
  const set = Object.entries(wanted).filter(([key, value]) => live[key] !== value);
  const removed = Object.keys(live).filter((key) => !Object.hasOwn(wanted, key) && isOurs(key));
  return Object.fromEntries<string | null>([...set, ...removed.map((key) => [key, null] as const)]);
}

function entryReasons(kind: string, changes: Record<string, string | null>, live: Record<string, string>): string[] {
  return Object.entries(changes).map(([key, value]) => {
    if (value === null) return `${kind} ${key} removed`;
    const before = live[key];
    return before === undefined
      ? `${kind} ${key}=${shortValueText(value)} added`
      : `${kind} ${key}: ${changeText(before, value)}`;
  });
}

function taintChanges(wanted: Taint[], live: Taint[], isOurs: (taint: Taint) => boolean) {
  if (wanted.length + live.length === 0) return { list: [], reasons: [] };
  const wantedById = new Map(wanted.map((taint) => [taintId(taint), taint]));
  const liveById = new Map(live.map((taint) => [taintId(taint), taint]));
  const added = wanted.filter((taint) => !liveById.has(taintId(taint)));
  const removed = live.filter((taint) => !wantedById.has(taintId(taint)) && isOurs(taint));
  const changed = wanted.filter((taint) => (liveById.get(taintId(taint))?.value ?? taint.value) !== taint.value);
  const kept = live.filter((taint) => !removed.includes(taint)).map((taint) => wantedById.get(taintId(taint)) ?? taint);
  return {
    list: [...kept, ...added],
    reasons: [
      ...added.map((taint) => `taint ${taintId(taint)} added`),
      ...removed.map((taint) => `taint ${taintId(taint)} removed`),
      ...changed.map((taint) => `taint ${taintId(taint)} is to have the value ${shortValueText(taint.value)}`),
    ],
  };
}

function sameOwnership(a: OwnedAttributes, b: OwnedAttributes): boolean {
  return sameSet(a.labels, b.labels) && sameSet(a.annotations, b.annotations) && sameSet(a.taints, b.taints);
}

interface NodeAttributes {
  labels: Record<string, string>;
  annotations: Record<string, string>;
  taints: Taint[];
}

/** Labels, annotations and taints that a Node object must have according to the declaration. */
function wantedAttributes(
  { taint_control_plane }: Pick<Declaration, 'taint_control_plane'>,
  node: NodeDeclaration,
): NodeAttributes {
  const role = node.control_plane ? { [masterKey]: 'true', [controlPlaneRole]: '' } : {};
  const tainted = node.control_plane && taint_control_plane;
  return {
    labels: { ...role, ...node.labels, ...(node.control_plane && { [masterKey]: 'true' }) },
    annotations: { ...node.annotations },
    taints: [
      ...node.taints.filter(({ key }) => !(tainted && key === masterKey)),
      ...(tainted ? [{ key: masterKey, value: '', effect: 'PreferNoSchedule' } satisfies Taint] : []),
    ],
  };
}
