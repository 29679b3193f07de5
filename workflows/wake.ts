import * as wf from '@temporalio/workflow';
import { clusterWorkflowId, wake } from './contracts.ts';

/** Wakes the entity because the wanted state has changed. An entity that is not running notices the change when it starts. */
export async function wakeEntity(cluster: string, because: string): Promise<void> {
  try {
    await wf.getExternalWorkflowHandle(clusterWorkflowId(cluster)).signal(wake, { because });
  } catch (error) {
    if (wf.CancellationScope.current().consideredCancelled) throw error;
  }
}
