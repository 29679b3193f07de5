import { controlPlaneNames } from '../../cluster/declaration/nodes.ts';
import { parseSnapshotName } from '../../cluster/backups/backup.ts';
import { mayRecoverFrom, type Survivor } from '../../cluster/backups/recovery.ts';
import { shellWord } from '../../cluster/nodes/needs/unmet-requirement.ts';
import { acceptedDeclaration } from '../access/kubeconfig.ts';
import { askSurvivors } from '../session/ask-worker.ts';
import { operatorName } from '../session/operator.ts';
import { table } from '../terminal/output.ts';
import type { Session } from '../session/session.ts';

/** The source of an etcd restore: a snapshot, or the data of a member. */
export type Source = { snapshot: string } | { member: string };

/** The source of a restore, with the time and revision that are parsed from a snapshot's name. */
type DescribedSource = { snapshot: string; at?: string; revision?: string } | { member: string };

/** The effects of `etcd restore` and `etcd recover`. */
export interface RestorePreview {
  cluster: string;
  source: DescribedSource;
  /** Nodes on which new etcd members will start. */
  nodes: string[];
  /** The old etcd members, with the state of their data. */
  members: Survivor[];
  /** Machines that a person has declared permanently out of service (`--lost`). */
  lost: string[];
}

interface RestoreRequest {
  cluster: string;
  source: Source;
  lost: string[] | undefined;
}

/** Previews a restore without changing anything. Throws if the restore would be refused. */
export async function previewRestore(
  session: Session,
  { cluster, source, lost = [] }: RestoreRequest,
): Promise<RestorePreview> {
  const declaration = await acceptedDeclaration(session, cluster);
  const from = 'member' in source ? { from: source.member } : { place: source.snapshot };
  const query = { cluster, by: operatorName(session), lost, ...from };
  const members = await askSurvivors(await session.temporal(), query);
  const parsed = 'snapshot' in source ? parseSnapshotName(source.snapshot) : {};
  return { cluster, source: { ...source, ...parsed }, nodes: controlPlaneNames(declaration), members, lost };
}

export function previewText({ cluster, source, nodes, members, lost }: RestorePreview): string {
  const rows = members.map(({ node, data, raftIndex = '-', revision = '-', directory = '-', because }) => {
    const state = { there: 'intact', gone: 'lost', unknown: because ?? 'unknown' }[data];
    return [node, state, raftIndex, revision, directory];
  });
  return [
    table({ columns: ['member', 'data', 'raft index', 'revision', 'directory'], rows }),
    '',
    `All API servers of ${cluster} stop, and etcd starts again on ${nodes.join(', ')}, with ${sourceText(source)}.`,
    `Lost: ${lossText(source, members)}.`,
    'Kept: the directories above stay on their nodes, and etcd uses new directories next to them.',
    ...(lost.length === 0 ? [] : [`Given up: ${lost.join(', ')}. Keep these machines off.`]),
    ...recoverySuggestion({ cluster, source, members, lost }),
  ].join('\n');
}

/** Suggests `etcd recover` if a member still has its data, unless the snapshot is known to be newer than that data. */
function recoverySuggestion({ cluster, source, members, lost }: Omit<RestorePreview, 'nodes'>): string[] {
  if ('member' in source) return [];
  const { revision: snapshotRevision = '0' } = source;
  const intact = members.filter(
    ({ data, revision = snapshotRevision }) => data === 'there' && BigInt(revision) >= BigInt(snapshotRevision),
  );
  const best = intact.find(({ node }) => mayRecoverFrom(node, members).kind === 'allowed') ?? intact[0];
  if (best === undefined) return [];
  const { node } = best;
  const lostFlag = lost.length === 0 ? '' : ` --lost ${lost.map(shellWord).join(' ')}`;
  return [
    `${node} still has its data. Recovering from it loses only the writes that ${node} has not received:`,
    `  cke-client etcd recover --from ${shellWord(node)} --cluster ${cluster}${lostFlag}`,
  ];
}

function sourceText(source: DescribedSource): string {
  if ('member' in source) return `the data of ${source.member}`;
  const { snapshot, at, revision } = source;
  return `the snapshot ${snapshot}${at === undefined ? '' : ` (revision ${revision}, taken at ${at})`}`;
}

function lossText(source: DescribedSource, members: Survivor[]): string {
  if ('member' in source) return `writes that ${source.member} has not received`;
  const text = `everything written after ${source.at ?? 'the snapshot'}`;
  const newest = members.map(({ revision = '0' }) => BigInt(revision)).reduce((a, b) => (a > b ? a : b), 0n);
  const revisions = newest - BigInt(source.revision ?? newest);
  return revisions > 0n ? `${text}, at least ${revisions} revisions` : text;
}
