import type { Mandate } from '../../cluster/reconcile/mandates.ts';
import type { Fence } from '../fence.ts';
import type { NodeDocker } from '../nodes/docker/docker.ts';

interface StopAndRemove {
  docker: Pick<NodeDocker, 'stop' | 'remove'>;
  fence: Fence;
  mandate: Mandate;
  containerId: string;
  /** Seconds before the container is killed. */
  seconds: number;
}

/**
 * Stops and removes a container. Before each of the two calls, checks that no newer operation has taken over, because a newer one may
 * begin while the container is stopping (E-02).
 */
export async function stopAndRemove({ docker, fence, mandate, containerId, seconds }: StopAndRemove): Promise<void> {
  await fence.mayAct(mandate);
  await docker.stop(containerId, seconds);
  await fence.mayAct(mandate);
  await docker.remove(containerId);
}
