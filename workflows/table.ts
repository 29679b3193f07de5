/**
 * Every workflow type: its id, the role that may start it, and its summary in the Web UI. The compiler checks the table against
 * `index.ts`. Only types are imported from there, so the client can use the table without loading workflow code.
 */
import type { PersonRole } from '../activities/access/vault/person-roles.ts';
import { inMarkdown, type Markdown } from '../cluster/foreign-text.ts';
import {
  backupWorkflowId,
  clusterWorkflowId,
  destroyWorkflowId,
  drillWorkflowId,
  imagesWorkflowId,
  inventoryWorkflowId,
  keyChangeWorkflowId,
  rebootWorkflowId,
  recoverWorkflowId,
  renewalWorkflowId,
  repairWorkflowId,
  replaceWorkflowId,
  restoreWorkflowId,
  rotationWorkflowId,
  searchAttributes,
  taskQueue,
  vaultWorkflowId,
} from './contracts.ts';
import { workflowDescriptions } from './descriptions.ts';
import type * as workflows from './index.ts';

export type WorkflowType = keyof typeof workflows;
export type InputOf<T extends WorkflowType> = Parameters<(typeof workflows)[T]>[0];
export type ResultOf<T extends WorkflowType> = Awaited<ReturnType<(typeof workflows)[T]>>;
export type WorkflowOf<T extends WorkflowType> = (input: InputOf<T>) => Promise<ResultOf<T>>;

/** A workflow with a fixed id. Temporal runs one workflow per id, so a repeated command finds the running workflow. */
export interface FixedRow<Input> {
  kind: 'fixed';
  /** The lowest role that may start the workflow. */
  role: 'operator' | 'administrator';
  /** `digest` is for an id that workflow code can't compute from the input. */
  id: (input: Input, digest: string) => string;
  /** One line for the Web UI. */
  summary: (input: Input) => string;
  details?: Markdown;
  /** Set if a Temporal Schedule starts the workflow too. The schedule has the workflow's id, and its runs have this summary. */
  scheduled?: (cluster: string) => string;
  /**
   * What to do if a workflow with this id is already running: `found` (the default) reuses it, and `replaced` terminates it.
   * Use `replaced` for a campaign that records its request only once, at its start. The earlier campaign may still be running
   * after its reboot or repair has ended. Reusing that campaign would leave the new request unrecorded.
   */
  earlier?: 'found' | 'replaced';
}

/** A short workflow whose result a command waits for. Its id is `cluster/<name>/<path>/<8 random hex digits>`. */
interface CallRow {
  kind: 'call';
  /** `viewer` is only for workflows that change nothing. */
  role: Exclude<PersonRole, 'approver'>;
  path: string;
}

/**
 * A workflow that only another workflow starts, by its function. Child workflows run steps without checking approvals, so starting them
 * directly would bypass approval.
 */
const child = { kind: 'child', role: 'administrator' } as const;

export type Row<Input> = FixedRow<Input> | CallRow | typeof child;

const dailyUpkeep = (cluster: string) => `daily upkeep of Vault for ${cluster}`;

/** An administrator is needed to destroy a cluster, replace its data, or change who can log in to its nodes. */
export const workflowTable = {
  clusterWorkflow: {
    kind: 'fixed',
    role: 'operator',
    id: ({ cluster }) => clusterWorkflowId(cluster),
    summary: ({ cluster }) => `cluster ${cluster}`,
    details: workflowDescriptions.cluster,
  },
  reconcile: child,
  batch: child,
  watch: child,
  notify: child,
  destroyCluster: {
    kind: 'fixed',
    role: 'administrator',
    id: ({ cluster }) => destroyWorkflowId(cluster),
    summary: ({ cluster }) => `destroy ${cluster}`,
    details: workflowDescriptions.destroy,
  },
  planWorkflow: { kind: 'call', role: 'viewer', path: 'plan' },
  observeWorkflow: { kind: 'call', role: 'viewer', path: 'observe' },
  writeForPerson: { kind: 'call', role: 'operator', path: 'write' },

  replaceNode: {
    kind: 'fixed',
    role: 'operator',
    id: ({ cluster, old }) => replaceWorkflowId(cluster, old),
    summary: ({ old, replacement }) => `replace ${old} with ${replacement}`,
  },
  rebootNode: {
    kind: 'fixed',
    role: 'operator',
    id: ({ cluster, node }) => rebootWorkflowId(cluster, node),
    summary: ({ node }) => `reboot ${node}`,
    earlier: 'replaced',
  },
  repairNode: {
    kind: 'fixed',
    role: 'operator',
    id: ({ cluster, machine }) => repairWorkflowId(cluster, machine),
    summary: ({ machine, operation }) => `repair ${machine}: ${operation}`,
    earlier: 'replaced',
  },
  pullImages: {
    kind: 'fixed',
    role: 'operator',
    id: ({ cluster }, digest) => imagesWorkflowId(cluster, digest),
    summary: ({ nodes }) => `pull images on ${nodes.length} ${nodes.length === 1 ? 'node' : 'nodes'}`,
  },

  rotateAuthority: {
    kind: 'fixed',
    role: 'operator',
    id: ({ cluster, of }) => rotationWorkflowId(cluster, of),
    summary: ({ cluster, of }) => `rotate ${of} of ${cluster}`,
    details: workflowDescriptions.rotation,
  },
  rotateCertificates: {
    kind: 'fixed',
    role: 'operator',
    id: (input) => renewalWorkflowId(input.cluster, input),
    summary: ({ cluster }) => `rotate certificates of ${cluster}`,
  },
  changeSecretsKey: {
    kind: 'fixed',
    role: 'operator',
    id: ({ cluster }) => keyChangeWorkflowId(cluster),
    summary: ({ cluster }) => `${cluster}: another key for Secrets`,
  },
  vaultUpkeep: {
    kind: 'fixed',
    role: 'operator',
    id: ({ cluster }) => vaultWorkflowId(cluster),
    summary: ({ cluster }) => dailyUpkeep(cluster),
    scheduled: dailyUpkeep,
    details: workflowDescriptions.vault,
  },
  certificatesWorkflow: { kind: 'call', role: 'viewer', path: 'certificates/list' },
  checkFilesWorkflow: { kind: 'call', role: 'viewer', path: 'certificates/check' },
  sshKeyWorkflow: { kind: 'call', role: 'administrator', path: 'ssh-key' },
  etcdUserWorkflow: { kind: 'call', role: 'operator', path: 'etcd-user' },

  backUpEtcd: {
    kind: 'fixed',
    role: 'operator',
    id: ({ cluster }) => backupWorkflowId(cluster),
    summary: ({ cluster }) => `${cluster}: a snapshot of etcd`,
    scheduled: (cluster) => `backup of etcd of ${cluster}`,
    details: workflowDescriptions.backup,
  },
  restoreDrill: {
    kind: 'fixed',
    role: 'operator',
    id: ({ cluster }) => drillWorkflowId(cluster),
    summary: ({ cluster }) => `${cluster}: a restore drill of etcd`,
    scheduled: (cluster) => `restore drill of ${cluster}`,
    details: workflowDescriptions.drill,
  },
  restoreEtcdWorkflow: {
    kind: 'fixed',
    role: 'administrator',
    id: ({ cluster, place }) => restoreWorkflowId(cluster, place),
    summary: ({ cluster, place }) => `${cluster}: etcd starts again from the snapshot ${place}`,
  },
  recoverEtcdWorkflow: {
    kind: 'fixed',
    role: 'administrator',
    id: ({ cluster }) => recoverWorkflowId(cluster),
    summary: ({ cluster, from }) => `${cluster}: etcd starts again from the data of ${from}`,
  },
  survivorsWorkflow: { kind: 'call', role: 'viewer', path: 'survivors' },

  applyInventory: {
    kind: 'fixed',
    role: 'operator',
    id: ({ cluster }) => inventoryWorkflowId(cluster),
    summary: ({ cluster }) => `${cluster}: update the declaration from the inventory`,
    scheduled: (cluster) => `follow the inventory of ${cluster}`,
    details: workflowDescriptions.inventory,
  },
  planFromInventory: { kind: 'call', role: 'viewer', path: 'inventory/plan' },
  // This changes nothing, but makes the worker run a command that the person supplies.
  planFromTemplate: { kind: 'call', role: 'operator', path: 'inventory/plan' },
} satisfies { [T in WorkflowType]: Row<InputOf<T>> };

type TypesWhere<Fields> = { [T in WorkflowType]: (typeof workflowTable)[T] extends Fields ? T : never }[WorkflowType];

export type FixedType = TypesWhere<{ kind: 'fixed' }>;
export type CallType = TypesWhere<{ kind: 'call' }>;
export type ScheduledType = TypesWhere<{ scheduled: unknown }>;

/** The arguments that a workflow's id needs besides the input. */
export type IdArguments<T extends FixedType> =
  Parameters<(typeof workflowTable)[T]['id']> extends [unknown, ...infer Rest] ? Rest : never;

const fixedRows: { [T in FixedType]: FixedRow<InputOf<T>> } = workflowTable;

/** Returns the row of a type that is known only as a type parameter. */
export const fixedRow = <T extends FixedType>(type: T): FixedRow<InputOf<T>> => fixedRows[type];

export const scheduledTypes = Object.entries(workflowTable).flatMap(([type, row]) =>
  'scheduled' in row ? [type as ScheduledType] : [],
);

/** The id of a cluster's Temporal Schedule, which is also the prefix of the workflow ids of its runs. */
export const scheduleId = (type: ScheduledType, cluster: string): string => workflowTable[type].id({ cluster });

/** The options that all starts of a workflow have in common: the task queue, the input, and what the Web UI shows. */
export function startOptions<Input extends { cluster: string }>(
  input: Input,
  { summary, details }: { summary?: (input: Input) => string; details?: Markdown } = {},
) {
  return {
    taskQueue,
    args: [input] satisfies [Input],
    ...(summary && { staticSummary: inMarkdown`${summary(input)}` }),
    ...(details !== undefined && { staticDetails: details }),
    typedSearchAttributes: [{ key: searchAttributes.cluster, value: input.cluster }],
  };
}
