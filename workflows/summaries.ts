import { escapedLine } from '../cluster/foreign-text.ts';

/** The fields of an activity's input that appear in the activity's summary. */
export interface ActivitySummaryInput {
  readonly cluster: string;
  readonly node?: string;
  /** Name of a node, or address of a machine outside of the cluster. */
  readonly machine?: string;
  readonly component?: string;
  /** The authority of a certificate, e.g. `etcd-peer`. */
  readonly authority?: string;
  readonly keys?: readonly string[];
  readonly names?: readonly string[];
  /** The container to replace. Absent if the component has no container yet. */
  readonly containerId?: string;
  /** `of` names the CA or signing key that is being rotated, and `stage` is the stage of that rotation. */
  readonly of?: string;
  readonly stage?: string;
  /** The nodes are observed in `shares` groups. `share` is the index of one group, from 0. */
  readonly share?: number;
  readonly shares?: number;
}

type Phrase = (input: ActivitySummaryInput) => string;

const componentOnNode = ({ component: name = 'the component', node }: ActivitySummaryInput): string =>
  `${name} on ${node}`;

/** The summary of each activity, written for people who know Kubernetes but not this code. */
const phrases: Readonly<Record<string, Phrase>> = {
  observeAndDecide: () => 'observe nodes, etcd and Kubernetes, and plan the next steps',
  lookAtShare: ({ share = 0, shares }) => `observe the nodes in group ${share + 1} of ${shares}`,
  finishOperation: () => 'write the result into the history',
  beginRotation: ({ of }) => `create a second issuer for ${of}, and trust both issuers`,
  directRotation: ({ of }) => `apply a person’s instructions to the rotation of ${of}`,
  lookAtRotation: ({ of }) => `check whether this stage of the ${of} rotation is complete everywhere`,
  advanceRotation: ({ of, stage }) => `${of}: ${stage} is complete, begin the next stage`,
  settleHolders: ({ of }) => `rotation of ${of}: update whatever outside the nodes still uses the old CA or key`,

  view: () => 'observe the cluster for a client',
  certificates: () => 'list the certificates on the nodes',
  checkFiles: () => 'check whether the installed files on the nodes have changed',
  askForRenewal: ({ cluster }) => `record the request to renew certificates of ${cluster}`,
  lookAtRenewal: () => 'check the progress of the certificate renewal',
  preview: () => 'preview the plan, without changing anything',

  tidyAuthority: ({ authority }) =>
    `have Vault drop expired certificates of ${authority === undefined ? 'every' : `the ${authority}`} CA`,
  planFromInventory: () => 'preview the inventory’s changes',
  planFromTemplate: () => 'preview the inventory’s changes with another template',
  applyInventory: () => 'read the machines from the inventory, and accept the resulting declaration',
  recordFailedInventory: () => 'record that the inventory could not be read',
  backUpEtcd: () => 'take a snapshot of etcd, verify it, and keep it on this machine',
  copyBackup: () => 'copy the snapshot to the bucket',
  recordFailedBackup: () => 'record that etcd was not backed up',
  restoreForTest: () => 'restore the newest snapshot into a temporary etcd, and compare its keys',
  recordFailedDrill: () => 'record that the restore drill failed',
  beginRestore: () => 'check whether quorum is lost, and request a restore of etcd from a snapshot',
  lookAtSurvivors: () => 'check whether etcd has lost quorum, and which members still have their data',
  beginRecovery: () => 'copy the data of the surviving member, and request a restore of etcd from the copy',
  stopForRestore: ({ node }) => `stop the API server and the old etcd member on ${node}`,
  restoreDirectory: ({ node }) => `copy the snapshot to ${node}, and restore the data directory from it`,
  renewSecretId: () => 'replace this machine’s Vault secret-id, if it expires soon',
  beginKeyChange: () => 'create a new key for Secrets in Vault, and record the key change',
  advanceKeyChange: () => 'check whether all API servers have the keys of this stage, and begin the next stage',
  rewriteSecrets: () => 'rewrite the Secrets in etcd that are still encrypted with the old key',

  ensureEtcdUser: () => 'create an etcd user for an application',
  serversOfSshKey: () => 'list the servers that use the common SSH key',
  authoriseNextKey: ({ node }) => `add the new SSH key on ${node}, and test it`,
  withdrawPreviousKey: ({ node }) => `remove the old SSH key from ${node}`,

  checkNode: ({ node }) => `check that ${node} meets the requirements`,
  uncordonNode: ({ node }) => `uncordon ${node}`,
  pullImages: ({ node }) => `pull images on ${node}`,
  bringImages: ({ node }) => `pull images on ${node} ahead of time`,
  createFileContainer: ({ node }) => `create the helper container cke-files on ${node}`,
  installFiles: (input) => `install certificates and configuration of ${componentOnNode(input)}`,
  replaceContainer: (input) => `${input.containerId === undefined ? 'start' : 'replace'} ${componentOnNode(input)}`,
  startContainer: (input) => `start ${componentOnNode(input)} again`,
  stopContainer: (input) => `stop and remove ${componentOnNode(input)}`,
  awaitHealthy: (input) => `wait until ${componentOnNode(input)} is healthy`,
  awaitCertificates: (input) => `wait until ${componentOnNode(input)} uses its new certificates`,
  installCniConfiguration: ({ node }) => `install the CNI configuration on ${node}`,
  enrolNode: ({ node }) => `record how to connect to ${node}`,

  recordBootstrap: () => 'record the new etcd cluster: its token and members',
  createDataDirectory: ({ node }) => `create an empty etcd data directory on ${node}`,
  concludeBootstrap: () => 'wait until all etcd members are in sync, and record that the cluster exists',
  enableEtcdAuthentication: () => 'create etcd users and roles, and switch etcd authentication on',
  moveLeaderAway: ({ node }) => `move etcd leadership away from ${node}`,
  restartMember: ({ node }) => `restart the etcd member on ${node}`,
  awaitMemberSynced: ({ node }) => `wait until the etcd member on ${node} is in sync`,
  takeEtcdSnapshot: () => 'take a snapshot of etcd and verify it',
  recordMembership: ({ node }) => `record that ${node} is about to join etcd`,
  addLearner: ({ node }) => `add ${node} to etcd as a learner, without a vote`,
  startLearner: ({ node }) => `start the etcd learner on ${node}`,
  recordSettled: ({ node }) => `record that the etcd learner on ${node} has its data`,
  promoteLearner: ({ node }) => `give the etcd learner on ${node} a vote`,
  removeMember: ({ node }) => `remove the member on ${node} from etcd`,
  recordRemoval: ({ node }) => `record that ${node} is no longer an etcd member`,
  stopRemovedMember: ({ node }) => `stop the removed etcd member on ${node}`,
  trashDirectory: ({ node }) => `move the etcd data of ${node} to the trash`,
  dropMembership: ({ node }) => `delete the etcd membership record of ${node}`,

  applyObjects: ({ keys = [] }) => `apply ${keys.join(', ')}`,
  applyResources: ({ keys = [] }) => `apply ${keys.length} resources`,
  deleteResources: ({ keys = [] }) => `delete ${keys.length} resources`,
  signRequests: ({ names = [] }) => `answer CertificateSigningRequests: ${names.join(', ')}`,
  updateApiEndpoints: () => 'set the endpoints of the Service default/kubernetes',
  updateEtcdEndpoints: () => 'set the endpoints of the Service kube-system/cke-etcd',
  updateNodeAttributes: ({ node }) => `set labels, annotations and taints of Node ${node}`,
  restartFlannel: ({ node }) => `restart flanneld on ${node}`,

  taintBootedNode: ({ node }) => `restore the boot taints of Node ${node}, if it has rebooted`,
  askForReboot: ({ node }) => `record that ${node} is to be rebooted`,
  lookAtReboot: ({ node }) => `check the progress of the reboot of ${node}`,
  cancelReboot: ({ node }) => `cancel the reboot of ${node}`,
  rebootMachine: ({ node }) => `reboot ${node}`,
  checkBoot: ({ node }) => `check whether ${node} has booted`,
  postponeReboot: ({ node }) => `postpone the reboot of ${node}`,
  askForRepair: ({ machine }) => `record that ${machine} is to be repaired`,
  lookAtRepair: ({ machine }) => `check the progress of the repair of ${machine}`,
  cancelRepair: ({ machine }) => `cancel the repair of ${machine}`,
  checkRepair: ({ node }) => `check whether the machine ${node} is healthy`,
  repairMachine: ({ node }) => `run the next repair command for ${node}`,
  postponeRepair: ({ node }) => `postpone the repair of ${node}`,
  evictPods: ({ node }) => `cordon ${node} and evict its pods`,
  removeContainer: (input) => `remove ${componentOnNode(input)}`,
  deleteNodeObject: ({ node }) => `delete Node ${node} from Kubernetes`,
  removeFiles: ({ node }) => `remove our files from ${node}`,
  removeFileContainer: ({ node }) => `remove the helper container cke-files from ${node}`,
  forgetNode: ({ node }) => `delete the records of ${node}`,

  acceptDeclaration: () => 'accept a declaration',
  answerApproval: () => 'record a person’s answer to an approval request',
  missingForRotation: ({ of }) => `check whether another person has to approve the rotation of ${of}`,
  setInventoryTemplate: () => 'record the template of an inventory',
  deleteDefinitions: ({ keys = [] }) => `delete the definitions of ${keys.length} resources`,
  deleteRepair: () => 'delete a finished repair from the queue',

  beginDestruction: ({ cluster }) => `record the request to destroy ${cluster}, and lock out all other operations`,
  stopCondemnedMember: ({ node }) => `stop etcd on ${node} permanently`,
  giveUpData: ({ node }) => `dispose of the etcd data of ${node}`,
  confirmClean: ({ node }) => `check that none of our containers is left on ${node}`,
  concludeDestruction: () => 'clear the records, and write the result into the history',
};

/** Returns an activity's summary for the Web UI's timeline: what the activity does, and where. */
export function summaryOf(activity: string, input: ActivitySummaryInput): string {
  return escapedLine((phrases[activity] ?? phraseFromName(activity))(input));
}

/** Builds a summary from the activity's name, for activities that are not listed in `phrases`. */
function phraseFromName(activity: string): Phrase {
  const words = activity.replace(/([A-Z])/g, (letter) => ` ${letter.toLowerCase()}`);
  return ({ component: name, node }) => [words, ...(name ? [name] : []), ...(node ? [`on ${node}`] : [])].join(' ');
}
