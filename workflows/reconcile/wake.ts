import * as wf from '@temporalio/workflow';
import { clusterWorkflowId, wake } from '../contracts.ts';

/**
 * Signals the entity (the cluster's long-lived workflow) that the desired state has changed. A failed signal is ignored: if the entity is
 * not running, it detects the change when it starts.
 */
export async function wakeEntity(cluster: string, because: string): Promise<void> {
  try {
    await wf.getExternalWorkflowHandle(clusterWorkflowId(cluster)).signal(wake, { because });
  } catch (error) {
    if (wf.CancellationScope.current().consideredCancelled) throw error;
  }
}
