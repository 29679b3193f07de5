import { caughtBySchedules, caughtByTest, type Mutant } from './mutant.ts';

const apiServers = 'cluster/components/rollout/api-servers.ts';
const decideFile = 'cluster/reconcile/decide.ts';
const recovering = 'cluster/components/rollout/recovering-api-servers.ts';

/** Mutants of the guards on API servers and rollouts. */
export const apiServerMutants: Mutant[] = [
  ...caughtBySchedules([
    [
      'A-01',
      'an API server stops only while all others serve',
      {
        file: decideFile,
        find: 'replacement: [untilAllApiServersServe, untilKubernetesIsObserved]',
        put: 'replacement: []',
      },
    ],
    [
      'A-01',
      'an API server is withdrawn from the endpoints before it stops',
      { file: apiServers, find: '!isReadyEndpoint(facts, next);', put: 'facts !== undefined;' },
    ],
    [
      'A-01',
      'a failing API server that may recover is withdrawn from the endpoints before it is replaced',
      { file: recovering, find: 'whyNotWithdrawn(facts, name)', put: 'undefined' },
    ],
    [
      'A-02',
      'an API server is not replaced while its etcd-rivers is unhealthy',
      { file: decideFile, find: 'recovery: [untilEtcdRiversServes]', put: 'recovery: []' },
      {
        file: recovering,
        find: "['failing', 'restarting'].includes(one.condition)",
        put: "one.condition === 'restarting'",
      },
    ],
    [
      'A-02',
      'etcd-rivers stops only while all other API servers serve',
      {
        file: decideFile,
        find: 'replacement: [untilOtherApiServersServe]',
        put: 'replacement: []',
      },
    ],
    [
      'canary',
      'a new spec is deployed to only one node until it is seen healthy there',
      {
        file: 'cluster/components/rollout/rollout.ts',
        after: 'function selectReplacements',
        find: 'proven ? atOnce : 1',
        put: 'atOnce',
      },
      {
        file: 'cluster/components/rollout/rollout.ts',
        after: 'export function whyUnproven',
        find: 'if (placements.some(isHealthyWithWantedSpec)) return undefined;',
        put: 'if (placements.length > 0) return undefined;',
      },
    ],
    [
      'P10',
      'a container whose health is unknown does not count as healthy',
      {
        file: 'cluster/components/rollout/placement.ts',
        find: "if (health.state === 'unknown') return 'silent';",
        put: "if (health.state === 'unknown') return 'healthy';",
      },
    ],
  ]),
  ...caughtByTest(
    {
      project: 'unit',
      file: 'cluster/nodes/departing.test.ts',
      name: 'no container is stopped',
    },
    [
      [
        'A-01',
        'a departing control plane stops only after it has left the endpoints and all declared API servers serve',
        {
          file: 'cluster/components/rollout/unexpected-components.ts',
          after: 'function stopOnDepartingNodes',
          find: 'mayRemoveApiServer(facts, node)',
          put: 'true',
        },
      ],
    ],
  ),
  // Schedules caught this only once in millions of runs: both API servers must recover at the very moment they are stopped.
  ...caughtByTest(
    {
      project: 'unit',
      file: 'cluster/components/rollout/api-servers.test.ts',
      name: 'two are outdated and in a crash loop',
    },
    [
      [
        'A-03',
        'failing API servers that may recover are replaced one at a time',
        { file: recovering, find: 'if (first !== one)', put: 'if (first.component === "etcd")' },
      ],
    ],
  ),
  // The simulation has no check for these guards, or needs tens of thousands of schedules to catch their removal.
  ...caughtByTest(
    {
      project: 'unit',
      file: 'cluster/upgrades/version-skew.test.ts',
      name: 'a stopped kubelet is not started with an old spec whose version is newer than the API servers',
    },
    [
      [
        'S-02',
        'an old spec is started only if its version fits the API servers',
        {
          file: decideFile,
          find: 'withoutClashes(facts, compatible.steps)',
          put: 'withoutClashes(facts, approvalCheck.steps)',
        },
      ],
    ],
  ),
  ...caughtByTest(
    {
      project: 'unit',
      file: 'cluster/components/rollout/rollout.test.ts',
      name: 'rivers keeps pointing to the old API server',
    },
    [
      [
        'A-01',
        'rivers is not switched to control planes without an API server',
        { file: decideFile, find: 'replacement: [whileOnlyFormerApiServersServe]', put: 'replacement: []' },
      ],
    ],
  ),
  ...caughtByTest(
    {
      project: 'unit',
      file: 'cluster/components/rollout/rollout.test.ts',
      name: 'its scheduler and controller manager keep running',
    },
    [
      [
        'A-04',
        'the last scheduler is not stopped before another is healthy',
        {
          file: 'cluster/components/rollout/unexpected-components.ts',
          find: 'return hasSuccessor(facts, component);',
          put: 'return true;',
        },
      ],
    ],
  ),
];
