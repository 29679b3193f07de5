import type { FileCheck } from '../../activities/contracts/operations.ts';
import type { CertificatesView, CertificateScope } from '../../cluster/certificates/view.ts';
import type { ClusterView } from '../../cluster/view.ts';
import type { PlanPreview } from '../../cluster/apply/saved-plan.ts';
import { generalActivities } from '../proxies.ts';

/** Computes a plan for the declaration in `text`, or else for the accepted declaration. Changes nothing. Started by `cke-client plan`. */
export async function planWorkflow(input: { cluster: string; text?: string }): Promise<PlanPreview> {
  return generalActivities.preview(input);
}

/** Observes the whole cluster once. Started by the cke-client commands `status`, `why`, `nodes` and `doctor`. */
export async function observeWorkflow(input: { cluster: string }): Promise<ClusterView> {
  return generalActivities.view(input);
}

/** Lists the certificates on the nodes. Started by `cke-client certificates list`. */
export async function certificatesWorkflow(input: { cluster: string } & CertificateScope): Promise<CertificatesView> {
  return generalActivities.certificates(input);
}

/** Checks whether the files on the nodes have changed since they were installed. Started by `cke-client certificates check`. */
export async function checkFilesWorkflow(input: { cluster: string; node?: string }): Promise<FileCheck[]> {
  return generalActivities.checkFiles(input);
}
