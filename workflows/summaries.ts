import { visibleLine } from '../cluster/foreign-text.ts';

/** Fields of an activity's input from which the summary of its event is made. */
export interface ActivityPlace {
  readonly cluster: string;
  readonly node?: string;
  /** Name of a node, or address of a machine outside of the cluster. */
  readonly machine?: string;
  readonly component?: string;
  /** The authority of a certificate, e.g. `etcd-peer`. */
  readonly authority?: string;
  readonly keys?: readonly string[];
  readonly names?: readonly string[];
  /** Absent when the component does not run yet. */
  readonly containerId?: string;
  /** What is rotated, and the stage of the rotation. */
  readonly of?: string;
  readonly stage?: string;
  readonly share?: number;
  readonly shares?: number;
}

type Phrase = (place: ActivityPlace) => string;

const component = ({ component: name = 'the component', node }: ActivityPlace): string => `${name} on ${node}`;

/** Summaries for people who know Kubernetes, but not the names of our functions. */
const phrases: Readonly<Record<string, Phrase>> = {
  observeAndDecide: () => 'look at nodes, etcd and Kubernetes, and decide what comes next',
  lookAtShare: ({ share = 0, shares }) => `look at share ${share + 1} of ${shares} of the nodes`,
  finishOperation: () => 'write the result into the history',
  beginRotation: ({ of }) => `make a second issuer of ${of}, and have both trusted`,
  directRotation: ({ of }) => `apply a person’s instructions to the rotation of ${of}`,
  lookAtRotation: ({ of }) => `look whether this stage of ${of} is complete everywhere`,
  advanceRotation: ({ of, stage }) => `${of}: ${stage} is complete, go on`,
  settleHolders: ({ of }) => `update pods and extension servers to the current CAs of ${of}`,

  view: () => 'look at the cluster for a person',
  certificates: () => 'look at certificates for a person',
  checkFiles: () => 'compare the files on the nodes with what was installed',
  askForRenewal: ({ cluster }) => `record that new certificates of ${cluster} are wanted`,
  lookAtRenewal: () => 'look how far the rotation has come',
  preview: () => 'preview the plan, without changing anything',

  tidyAuthority: ({ authority = 'every' }) => `have Vault drop expired certificates of the ${authority} CA`,
  planFromInventory: () => 'see what the inventory would change',
  planFromTemplate: () => 'see what the inventory would change with another template',
  applyInventory: () => 'ask the inventory for machines, and accept the declaration that they lead to',
  recordFailedInventory: () => 'record that the inventory could not be read',
  backUpEtcd: () => 'take a snapshot of etcd, verify it, and keep it on this machine',
  copyBackup: () => 'copy the snapshot to the bucket',
  recordFailedBackup: () => 'record that etcd was not backed up',
  restoreForTest: () => 'restore the newest snapshot into a temporary etcd, and compare its keys',
  recordFailedDrill: () => 'record that the restore drill failed',
  beginRestore: () => 'see whether the quorum is lost, and order a restore of etcd from a snapshot',
  lookAtSurvivors: () => 'see whether the quorum of etcd is lost, and which members have their data',
  beginRecovery: () => 'copy the data of the member that is left, and order a restore of etcd from them',
  stopForRestore: ({ node }) => `stop the API server and the old etcd member on ${node}`,
  restoreDirectory: ({ node }) => `bring the snapshot to ${node}, and restore the data directory from it`,
  renewSecretId: () => 'replace the secret-id of this machine, if it expires soon',
  beginKeyChange: () => 'create a new key for Secrets in Vault, and record the key change',
  advanceKeyChange: () => 'see whether all API servers have the keys of this stage, and enter the next one',
  rewriteSecrets: () => 'look at Secrets in etcd, and rewrite those with the old key',

  ensureEtcdUser: () => 'make a user of etcd for an application',
  serversOfSshKey: () => 'list the servers that use the common SSH key',
  authoriseNextKey: ({ node }) => `add the new SSH key on ${node}, and try it`,
  withdrawPreviousKey: ({ node }) => `remove the old SSH key from ${node}`,

  checkNode: ({ node }) => `check that ${node} has what it needs`,
  uncordonNode: ({ node }) => `uncordon ${node}`,
  pullImages: ({ node }) => `pull images on ${node}`,
  bringImages: ({ node }) => `pull images on ${node} ahead of time`,
  createFileContainer: ({ node }) => `create the container through which files reach ${node}`,
  installFiles: (place) => `install certificates and configuration of ${component(place)}`,
  replaceContainer: (place) => `${place.containerId === undefined ? 'start' : 'replace'} ${component(place)}`,
  startContainer: (place) => `start ${component(place)} again`,
  stopContainer: (place) => `stop and remove ${component(place)}`,
  awaitHealthy: (place) => `wait until ${component(place)} is healthy`,
  awaitCertificates: (place) => `wait until ${component(place)} serves with its new certificates`,
  installCniConfiguration: ({ node }) => `install the CNI configuration on ${node}`,
  enrolNode: ({ node }) => `record how ${node} is reached`,

  recordBootstrap: () => 'record the new etcd cluster: its token and members',
  createDataDirectory: ({ node }) => `create an empty etcd data directory on ${node}`,
  concludeBootstrap: () => 'wait until all etcd members are in sync, and record that the cluster exists',
  enableEtcdAuthentication: () => 'create etcd users and roles, and switch etcd authentication on',
  moveLeaderAway: ({ node }) => `move etcd leadership away from ${node}`,
  restartMember: ({ node }) => `restart the etcd member on ${node}`,
  awaitMemberSynced: ({ node }) => `wait until the etcd member on ${node} is in sync`,
  takeEtcdSnapshot: () => 'take a snapshot of etcd and verify it',
  recordMembership: ({ node }) => `record a new etcd membership of ${node}`,
  addLearner: ({ node }) => `add ${node} to etcd as a learner, without a vote`,
  startLearner: ({ node }) => `start the etcd learner on ${node}`,
  recordSettled: ({ node }) => `record that the etcd learner on ${node} has its data`,
  promoteLearner: ({ node }) => `give the etcd learner on ${node} a vote`,
  removeMember: ({ node }) => `remove the member on ${node} from etcd`,
  recordRemoval: ({ node }) => `record that ${node} is no longer an etcd member`,
  stopRemovedMember: ({ node }) => `stop the removed etcd member on ${node}`,
  trashDirectory: ({ node }) => `move the etcd data of ${node} to the trash`,
  dropMembership: ({ node }) => `forget the etcd membership of ${node}`,

  applyObjects: ({ keys = [] }) => `apply ${keys.join(', ')}`,
  applyResources: ({ keys = [] }) => `apply ${keys.length} resources`,
  deleteResources: ({ keys = [] }) => `delete ${keys.length} resources`,
  signRequests: ({ names = [] }) => `answer CertificateSigningRequests: ${names.join(', ')}`,
  updateApiEndpoints: () => 'set the endpoints of the Service default/kubernetes',
  updateEtcdEndpoints: () => 'set the endpoints of the Service kube-system/cke-etcd',
  updateNodeAttributes: ({ node }) => `set labels, annotations and taints of Node ${node}`,

  taintBootedNode: ({ node }) => `put boot taints back on Node ${node}, if it has booted`,
  askForReboot: ({ node }) => `record that ${node} is to be rebooted`,
  lookAtReboot: ({ node }) => `look how far the reboot of ${node} is`,
  cancelReboot: ({ node }) => `cancel the reboot of ${node}`,
  rebootMachine: ({ node }) => `reboot ${node}`,
  checkBoot: ({ node }) => `see whether ${node} has booted`,
  postponeReboot: ({ node }) => `postpone the reboot of ${node}`,
  askForRepair: ({ machine }) => `record that ${machine} is to be repaired`,
  lookAtRepair: ({ machine }) => `look how far the repair of ${machine} is`,
  cancelRepair: ({ machine }) => `cancel the repair of ${machine}`,
  checkRepair: ({ node }) => `see whether the machine ${node} is healthy`,
  repairMachine: ({ node }) => `run the next repair command for ${node}`,
  postponeRepair: ({ node }) => `postpone the repair of ${node}`,
  evictPods: ({ node }) => `cordon ${node} and evict its pods`,
  removeContainer: (place) => `remove ${component(place)}`,
  deleteNodeObject: ({ node }) => `delete Node ${node} from Kubernetes`,
  removeFiles: ({ node }) => `remove our files from ${node}`,
  removeFileContainer: ({ node }) => `remove the container through which files reached ${node}`,
  forgetNode: ({ node }) => `forget the records of ${node}`,

  acceptDeclaration: () => 'accept a declaration',
  answerApproval: () => 'record the answer of a person',
  missingForRotation: ({ of }) => `see whether another person has to approve the rotation of ${of}`,
  setInventoryTemplate: () => 'record the template of an inventory',
  deleteDefinitions: ({ keys = [] }) => `delete the definitions of ${keys.length} resources`,
  deleteRepair: () => 'delete the entry of a repair that is over',

  beginDestruction: ({ cluster }) => `record the order to destroy ${cluster}, and lock out everything else`,
  stopCondemnedMember: ({ node }) => `stop etcd on ${node} for good`,
  giveUpData: ({ node }) => `give up the etcd data of ${node}`,
  confirmClean: ({ node }) => `look whether ${node} is clean`,
  concludeDestruction: () => 'clear the records, and write the result into the history',
};

/** Summary of an activity in the Web UI's timeline: what it does, and where. */
export function summaryOf(activity: string, place: ActivityPlace): string {
  return visibleLine((phrases[activity] ?? inWords(activity))(place));
}

/** An activity without a summary is shown by its name. */
function inWords(activity: string): Phrase {
  const words = activity.replace(/([A-Z])/g, (letter) => ` ${letter.toLowerCase()}`);
  return ({ component: name, node }) => [words, ...(name ? [name] : []), ...(node ? [`on ${node}`] : [])].join(' ');
}
