import { inMarkdown } from '../cluster/foreign-text.ts';

/** Markdown for the section "Details" of a workflow's page in the Web UI: explains the workflow to somebody who has never seen it. */
export const about = {
  cluster: inMarkdown`Keeps this cluster as its declaration says, for ever. It touches no server itself: it starts an \`…/operation\` when a person
asks, when something happens on a node, and at an interval. The same on a terminal: \`cke-client status\`.`,

  operation: inMarkdown`Looks at everything, decides, runs the steps, and looks again, until nothing safe is left to do. Each line of the timeline is one
outside call. Cancelling it ends this operation only; to keep hands off the cluster: \`cke-client pause --reason TEXT\`.`,

  vault: inMarkdown`Once a day: Vault drops expired certificates, and what the worker logs in to Vault with is exchanged before it expires. Nothing of
the cluster is touched.`,

  backup: inMarkdown`Takes a snapshot of etcd by the schedule of the declaration, verifies it, and keeps it. Nothing of the cluster is changed. The same at
once: \`cke-client etcd backup\`; what there is: \`cke-client etcd backups\`.`,

  drill: inMarkdown`Restores the newest snapshot of etcd into a temporary etcd on the manager, and compares its keys with those that the cluster had.
Nothing of the cluster is changed. The same at once: \`cke-client etcd drill\`.`,

  inventory: inMarkdown`Asks the inventory for machines, and accepts the declaration that they lead to as the next revision. No server is touched
here: the cluster's own workflow carries the declaration out. The same on a terminal: \`cke-client inventory run\`.`,

  rotation: inMarkdown`Puts a new CA in the place of an old one without an outage: first both are trusted everywhere, then everything gets certificates of
the new one, then the old one is dropped. Each stage waits until it is seen complete on every node. Cancelling it leaves the cluster in
its stage, in which everything works; \`cke-client certificates rotate-ca NAME\` continues the rotation or rolls it back.`,

  watch: inMarkdown`Follows the Docker events of all nodes and the cluster's records, and wakes the cluster's workflow. Nothing is decided here.`,

  destroy: inMarkdown`Destroys the whole cluster, on a person's order: workers first, then control planes. Its entity has been ended. Cancelling it
undoes nothing; the order stays recorded, and \`cke-client destroy\` continues the destruction.`,
} as const;
