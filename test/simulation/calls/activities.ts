import type { Store } from '../../../activities/store/store.ts';
import type { StepActivities } from '../../../cluster/reconcile/step-activities.ts';
import { containerActivities } from '../../../activities/components/containers.ts';
import { departureActivities } from '../../../activities/nodes/departure.ts';
import { etcdActivities } from '../../../activities/etcd/steps/etcd.ts';
import { membershipActivities } from '../../../activities/etcd/membership/activities.ts';
import type { Run } from './calls.ts';
import { kubernetesActivities, modelKubernetes } from './kubernetes-activities.ts';
import { modelEtcdDeps } from './etcd-deps.ts';
import { takeModelSnapshot } from './membership-deps.ts';
import { modelFence, modelNodeLookup } from './deps.ts';
import type { Simulation } from '../simulation.ts';
import { waitingActivities } from '../waiting.ts';
import { hostOf } from '../model/world.ts';

/**
 * The activities of one simulated operation. The real code handles containers, etcd members and departing nodes, against the model's
 * Docker, records and member list. Activities that only wait, or that need more detail than the model has, are fakes.
 */
export function modelActivities(simulation: Simulation, run: Run): StepActivities {
  const { world, calls } = simulation;
  const nodeLookup = modelNodeLookup(simulation, run);
  const fence = modelFence(simulation);
  const pause = (seconds: number) => calls.sleep(seconds);
  const deps = { ...modelEtcdDeps(simulation, run), nodeLookup, fence, pause };
  const kubernetes = modelKubernetes(simulation, run);
  const requireNodeReachable = ({ node }: { node: string }) => calls.read(hostOf(world, node), () => undefined);
  const activities: Partial<StepActivities> = {
    checkNode: requireNodeReachable,
    pullImages: requireNodeReachable,
    installFiles: async (mandate) => {
      await fence.mayAct(mandate);
      await requireNodeReachable(mandate);
    },
    createFileContainer: async (mandate) => {
      const host = hostOf(world, mandate.node);
      await fence.mayAct(mandate);
      await calls.effect({
        what: `prepare ${mandate.node}`,
        run,
        host,
        act: () => {
          host.hasFileContainer = 'yes';
        },
      });
    },
    ...containerActivities({ nodeLookup, fence }),
    ...etcdActivities({ ...deps, recordEncryption: () => Promise.resolve() }),
    ...membershipActivities({ ...deps, snapshotBeforeChange: () => takeModelSnapshot(simulation) }),
    // Only the activities in `simulation.hooks` drain nodes for reboots, so the reboot store can be empty here.
    ...departureActivities({ ...deps, kubernetes, store: { ...deps.store, reboots: {} as Store['reboots'] } }),
    ...waitingActivities(simulation, { fence, nodeLookup }),
    ...kubernetesActivities(simulation, { fence, run }),
    ...simulation.hooks.activities?.(run),
  };
  return activities as StepActivities;
}
