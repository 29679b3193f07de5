import { inMarkdown } from '../cluster/foreign-text.ts';

/** Markdown for the "Details" section of a workflow's page in the Temporal Web UI. Each text explains a workflow to a newcomer. */
export const workflowDescriptions = {
  cluster: inMarkdown`Keeps this cluster in line with its declaration, and runs indefinitely. This workflow contacts no server itself. It
starts an \`…/operation\` workflow on request, after an event on a node, and at a regular interval. To see the status in a terminal, run
\`cke-client status\`.`,

  operation: inMarkdown`Observes the cluster, plans steps and runs them. Repeats this until no safe step is left. Each line of the
timeline is one call to an external system. Cancelling this workflow ends only this operation. To stop further changes to the cluster, run
\`cke-client pause --reason TEXT\`.`,

  vault: inMarkdown`Runs once a day. Removes expired certificates from Vault, and replaces the worker's AppRole secret ID before it
expires. The cluster is not changed.`,

  backup: inMarkdown`Takes an etcd snapshot on the declared schedule, verifies it, and stores it. The cluster is not changed. To take a
backup now, run \`cke-client etcd backup\`. To list the backups, run \`cke-client etcd backups\`.`,

  drill: inMarkdown`Restores the newest etcd snapshot into a temporary etcd on the manager, and compares the restored keys with the keys
that the cluster had. The cluster is not changed. To start a drill now, run \`cke-client etcd drill\`.`,

  inventory: inMarkdown`Fetches the machines from the inventory, generates a declaration from them, and accepts that declaration as the
next revision. This workflow changes no server: the cluster's own workflow applies the declaration. To start this workflow from a
terminal, run \`cke-client inventory run\`.`,

  rotation: inMarkdown`Replaces a CA without an outage, in three stages. First, both CAs become trusted everywhere. Then the new CA
reissues all certificates. Finally, the old CA is removed. Each stage must be observed as complete on every node before the next stage
begins. Cancelling this workflow leaves the cluster fully working in the current stage. To continue the rotation or roll it back, run
\`cke-client certificates rotate-ca NAME\`.`,

  watch: inMarkdown`Watches the Docker events of all nodes and the cluster's records in the management etcd. Wakes the cluster's workflow
when something changes. This workflow makes no decisions.`,

  destroy: inMarkdown`Destroys the whole cluster at a user's request: worker nodes first, then control planes. The cluster's own
workflow has been stopped. Cancelling the destruction undoes nothing. The request stays recorded, and \`cke-client destroy\` continues the
destruction.`,
} as const;
