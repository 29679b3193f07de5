import { caughtBySchedules, caughtByTest, type Mutant } from './mutant.ts';

const apiServers = 'cluster/decide/api-servers.ts';
const policy = 'cluster/decide/decide.ts';
const recovering = 'cluster/decide/recovering-api-servers.ts';

/** Mutants of the guards on API servers and rollouts. */
export const apiServerGuards: Mutant[] = [
  ...caughtBySchedules([
    [
      'A-01',
      'an API server stops only while all others serve',
      {
        file: policy,
        find: 'replacement: [untilAllApiServersServe, untilKubernetesIsObserved, whileComponentsAreTooOld]',
        put: 'replacement: []',
      },
    ],
    [
      'A-01',
      'an API server is withdrawn before it stops',
      { file: apiServers, find: '!isReadyEndpoint(facts, next);', put: 'facts !== undefined;' },
    ],
    [
      'A-01',
      'an API server that may come back is withdrawn before it is replaced',
      { file: recovering, find: 'whyNotWithdrawn(facts, name)', put: 'undefined' },
    ],
    [
      'A-02',
      'an API server without its etcd-rivers is left alone',
      { file: policy, find: 'recovery: [untilEtcdRiversServes]', put: 'recovery: []' },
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
        file: policy,
        find: 'replacement: [untilOtherApiServersServe]',
        put: 'replacement: []',
      },
    ],
    [
      'canary',
      'a spec that was not seen healthy goes to one node only',
      {
        file: 'cluster/decide/rollout.ts',
        after: 'function selectReplacements',
        find: 'proven ? atOnce : 1',
        put: 'atOnce',
      },
      {
        file: 'cluster/decide/rollout.ts',
        after: 'export function whyUnproven',
        find: 'if (placements.some(isHealthyWithWantedSpec)) return undefined;',
        put: 'if (placements.length > 0) return undefined;',
      },
    ],
    [
      'P10',
      'what can’t be seen is not called healthy (unknown blocks)',
      {
        file: 'cluster/decide/placement.ts',
        find: "if (health.state === 'unknown') return 'silent';",
        put: "if (health.state === 'unknown') return 'healthy';",
      },
    ],
  ]),
  ...caughtByTest(
    {
      project: 'unit',
      file: 'cluster/decide/departing.test.ts',
      name: 'no container is stopped',
    },
    [
      [
        'A-01',
        'a departing control plane stops only after it has left the endpoints and all declared API servers serve',
        {
          file: 'cluster/decide/unexpected-components.ts',
          after: 'function stopOnDepartingNodes',
          find: 'mayRemoveApiServer(facts, node)',
          put: 'true',
        },
      ],
    ],
  ),
  // Schedules caught this only once in millions of runs: both API servers must recover at the very moment they are stopped.
  ...caughtByTest(
    { project: 'unit', file: 'cluster/decide/api-servers.test.ts', name: 'two are outdated and in a crash loop' },
    [
      [
        'A-03',
        'API servers that may come back are replaced one after the other',
        { file: recovering, find: 'if (first !== one)', put: 'if (first.component === "etcd")' },
      ],
    ],
  ),
];
