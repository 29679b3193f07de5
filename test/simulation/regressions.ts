/** Seeds of schedules that once found a bug, each with a description of the bug. */
export const regressions = [
  [99_800, 'a crashed API server was replaced right after it recovered, while no other had recovered (A-01)'],
  [102_064, 'an API server that Docker was restarting was reported as a blocker instead of being waited for'],
  [
    152_868,
    'a departing voter stopped before it got its settled spec, and was never restarted because there was no quorum',
  ],
  [162_987, 'an etcd member that Docker was about to restart was given a spec that kept crashing on another member'],
  [2_001_852, 'an API server that recovered during its replacement was stopped while clients were using it (A-01)'],
  [3_001_287, 'the members of an unfinished bootstrap had to wait for a healthy canary'],
  [5_004_901, 'etcd-rivers of two control planes were replaced together while no API server was healthy'],
  [
    5_009_074,
    'an etcd-rivers that Docker had restarted was replaced while the etcd-rivers of another control plane was down',
  ],
  [
    6_001_367,
    'an etcd member became leader again while waiting for its restart, and was stopped while it was the leader',
  ],
  [7_006_390, 'an etcd member was stopped based on an observation made before its leadership moved'],
  [9_003_568, 'a half-added learner that was no longer declared blocked every change'],
  [
    20_124_221,
    'a kubelet registered after its restart was planned, and the simulation wrongly reported the restart as unnecessary',
  ],
  [20_138_854, 'a kubelet on a node that had left and rejoined was not recreated until a canary was healthy'],
  [
    30_029_519,
    'an etcd member became leader while waiting until it could safely stop, and was stopped while it was the leader',
  ],
  [60_070_569, 'an API server that recovered was stopped together with another that kept crashing'],
  [
    70_007_408,
    'a voter was started in the container created for its first start, but its directory had been emptied meanwhile',
  ],
  [800_064_573, 'API servers that were all down were replaced together, and one of them came back meanwhile'],
  [
    1_000_000_000,
    'a learner with a newer version was not promoted while the voters were older, and those voters could not be restarted',
  ],
  [
    1_000_000_006,
    'the only remaining API server was replaced while the endpoints listed it and the departing API servers',
  ],
  [
    1_000_000_009,
    'a departing etcd member kept its etcd version, and that version prevented a new member from joining',
  ],
  [
    1_000_000_030,
    'all voters were departing, and their withdrawal from the endpoints could not be observed until a new voter had joined',
  ],
  [1_000_000_035, 'a second minor upgrade was accepted while a former control plane ran two minors behind'],
  [1_000_000_154, 'a learner got a settled spec with an etcd version that had not been approved'],
  [1_000_000_282, 'a stopped scheduler of the new minor was started beside an older API server'],
  [1_000_001_072, 'a missing kube-proxy was recreated with a newer version than that of an unreachable API server'],
  [
    1_000_001_147,
    'the version changed during the bootstrap, and the first schedulers were newer than an unreachable API server',
  ],
  [1_000_011_973, 'a stopped API server was started with its old spec, although newer components were running'],
  [1_000_012_753, 'the API server of a new control plane was created two minors ahead of the others'],
  [1_000_023_064, 'a stopped controller manager was started with its old spec, which was newer than an API server'],
  [1_000_043_423, 'a second crashing spec was tried on a healthy node, although the first canary was still crashing'],
  [1_000_020_021, 'the only remaining API server was replaced while the API endpoints could not be observed'],
  [
    1_000_010_110,
    'a control plane that was redeclared as a worker node and then removed was drained while still an etcd voter',
  ],
  [
    1_000_941_262,
    'a second minor upgrade was accepted while a departing control plane, still a voter, was unreachable',
  ],
] as const;
