/** Facts about one minor version of etcd. Everything that differs between minor versions is here. */
export interface EtcdMinor {
  /** The first patch release without known data-loss bugs and security holes. */
  firstTrusted: string;
  /**
   * Maps each removed flag (without leading dashes) to its replacement. Older versions accept these flags, but this version refuses to
   * start if one is set.
   */
  removedFlags: ReadonlyMap<string, string>;
}

const noReplacement = 'no such flag (it has no replacement)';

const removedBefore3_6 = new Map([
  ['ca-file', noReplacement],
  ['debug', '--log-level=debug'],
  ['enable-v2', noReplacement],
  ['experimental-backend-bbolt-freelist-type', '--backend-bbolt-freelist-type'],
  ['experimental-enable-v2v3', noReplacement],
  ['log-output', '--log-outputs'],
  ['log-package-levels', '--log-level'],
  ['peer-ca-file', noReplacement],
  ['proxy', noReplacement],
  ['proxy-dial-timeout', noReplacement],
  ['proxy-failure-wait', noReplacement],
  ['proxy-read-timeout', noReplacement],
  ['proxy-refresh-interval', noReplacement],
  ['proxy-write-timeout', noReplacement],
]);

const removedIn3_7 = new Map([
  ['discovery-proxy', noReplacement],
  ['experimental-bootstrap-defrag-threshold-megabytes', '--bootstrap-defrag-threshold-megabytes'],
  ['experimental-compact-hash-check-enabled', '--feature-gates=CompactHashCheck=true'],
  ['experimental-compact-hash-check-time', '--compact-hash-check-time'],
  ['experimental-compaction-batch-limit', '--compaction-batch-limit'],
  ['experimental-compaction-sleep-interval', '--compaction-sleep-interval'],
  ['experimental-corrupt-check-time', '--corrupt-check-time'],
  ['experimental-distributed-tracing-address', '--distributed-tracing-address'],
  ['experimental-distributed-tracing-instance-id', '--distributed-tracing-instance-id'],
  ['experimental-distributed-tracing-sampling-rate', '--distributed-tracing-sampling-rate'],
  ['experimental-distributed-tracing-service-name', '--distributed-tracing-service-name'],
  ['experimental-downgrade-check-time', '--downgrade-check-time'],
  ['experimental-enable-distributed-tracing', '--enable-distributed-tracing'],
  ['experimental-enable-lease-checkpoint', '--feature-gates=LeaseCheckpoint=true'],
  ['experimental-enable-lease-checkpoint-persist', '--feature-gates=LeaseCheckpointPersist=true'],
  ['experimental-initial-corrupt-check', '--feature-gates=InitialCorruptCheck=true'],
  ['experimental-memory-mlock', '--memory-mlock'],
  ['experimental-peer-skip-client-san-verification', noReplacement],
  ['experimental-snapshot-catchup-entries', '--snapshot-catchup-entries'],
  ['experimental-stop-grpc-service-on-defrag', '--feature-gates=StopGRPCServiceOnDefrag=true'],
  ['experimental-txn-mode-write-with-shared-buffer', '--feature-gates=TxnModeWriteWithSharedBuffer=true'],
  ['experimental-warning-apply-duration', '--warning-apply-duration'],
  ['experimental-warning-unary-request-duration', '--warning-unary-request-duration'],
  ['experimental-watch-progress-notify-interval', '--watch-progress-notify-interval'],
]);

/** The supported minor versions, oldest first. The rules that protect etcd's data were tested with these versions. */
export const etcdMinors: Readonly<Record<string, EtcdMinor>> = {
  '3.6': { firstTrusted: '3.6.14', removedFlags: removedBefore3_6 },
  '3.7': { firstTrusted: '3.7.1', removedFlags: removedIn3_7 },
};
