import { deletionEdit, caughtBySchedules, type Mutant } from './mutant.ts';

const containers = 'activities/components/containers.ts';
const stopAndRemove = 'activities/components/stop-and-remove.ts';

/** Mutants of the guards against two writers and against concurrent actions. */
export const oneWriter: Mutant[] = caughtBySchedules([
  [
    'E-02',
    'the epoch is checked before a container is created',
    deletionEdit({
      file: containers,
      after: 'await stopAndRemove({ docker, fence, mandate, containerId: existing.id',
      find: 'await fence.mayAct(mandate);',
    }),
  ],
  [
    'E-02',
    'the epoch is checked before a container is removed',
    deletionEdit({ file: stopAndRemove, after: 'await docker.stop(', find: 'await fence.mayAct(mandate);' }),
  ],
  [
    'E-02',
    'the epoch is checked before a new container is started',
    deletionEdit({ file: containers, after: "if (outcome === 'exists')", find: 'await fence.mayAct(mandate);' }),
  ],
  [
    'E-05',
    'an existing container with the wanted spec is adopted',
    {
      file: containers,
      find: 'existing.id !== mandate.containerId && matchesSpec(spec, existing)',
      put: "existing.id === ''",
    },
  ],
  [
    'E-05',
    'an interrupted member addition is resumed',
    {
      file: 'activities/etcd/membership/record.ts',
      find: "if (membership?.state === 'first-start') return membership;",
      put: '',
    },
  ],
  [
    'E-06',
    'only one part of the control plane is stopped at a time (A-03)',
    {
      file: 'cluster/reconcile/decide.ts',
      find: 'withoutClashes(facts, compatible.steps)',
      put: 'compatible.steps',
    },
  ],
]);
