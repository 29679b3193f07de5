import type { ApprovedRequest } from '../certificates/signing-request.ts';
import type { StepBase } from '../reconcile/step-base.ts';
import { singleUnitStep, listNames } from '../reconcile/step-definition.ts';
import { endpointsIn, type Endpoints } from './endpoint-slice.ts';
import { resourceListText } from './user/resource-key.ts';
import type { ResourceKey } from './user/resource-key.ts';

/** Applies built-in Kubernetes objects. */
export interface ApplyObjects extends StepBase {
  kind: 'apply-objects';
  objects: { key: string; because: string }[];
}

/** Applies user-defined objects in dependency order (see `rankOf`). The step holds only the keys; the activity reads the definitions. */
export interface ApplyResources extends StepBase {
  kind: 'apply-resources';
  keys: ResourceKey[];
  because: string;
}

/** Deletes user-defined objects whose definitions were deleted. */
export interface DeleteResources extends StepBase {
  kind: 'delete-resources';
  keys: ResourceKey[];
  because: string;
}

/** Sets the addresses behind the Service default/kubernetes. */
export interface UpdateApiEndpoints extends StepBase, Endpoints {
  kind: 'update-api-endpoints';
  because: string;
}

/** Sets the addresses behind the Service kube-system/cke-etcd. */
export interface UpdateEtcdEndpoints extends StepBase, Endpoints {
  kind: 'update-etcd-endpoints';
  because: string;
}

/** Issues certificates for approved CertificateSigningRequests. */
export interface SignRequests extends StepBase {
  kind: 'sign-requests';
  requests: ApprovedRequest[];
}

/** Maximum number of objects per activity, so that the activity does not time out even when an API server is slow. */
const batchSize = 100;

const phase = 'kubernetes-objects';

export const objectSteps = {
  'apply-objects': singleUnitStep<ApplyObjects>({
    phase,
    title: ({ objects }) => `apply ${objects.length} Kubernetes objects: ${objects.map(({ key }) => key).join(', ')}`,
    run: ({ objects }, mandate, activities) =>
      activities.applyObjects({ ...mandate, keys: objects.map(({ key }) => key) }),
    after: (_step, draft, { predictObjectsApplied }) => predictObjectsApplied(draft),
  }),

  'apply-resources': singleUnitStep<ApplyResources>({
    phase,
    title: ({ keys, because }) => `apply ${resourceListText(keys)}: ${because}`,
    // Batches are applied sequentially, because later objects may depend on earlier objects.
    async run({ keys }, mandate, activities) {
      for (let offset = 0; offset < keys.length; offset += batchSize)
        await activities.applyResources({ ...mandate, keys: keys.slice(offset, offset + batchSize) });
    },
    after: (_step, draft, { predictResourcesSynced }) => predictResourcesSynced(draft),
  }),

  'delete-resources': singleUnitStep<DeleteResources>({
    phase,
    title: ({ keys, because }) => `delete ${resourceListText(keys)}: ${because}`,
    run: ({ keys }, mandate, activities) => activities.deleteResources({ ...mandate, keys }),
    after: (_step, draft, { predictResourcesSynced }) => predictResourcesSynced(draft),
  }),

  'sign-requests': singleUnitStep<SignRequests>({
    phase,
    title: ({ requests }) => `sign approved CertificateSigningRequests: ${listNames(requests.map(({ name }) => name))}`,
    run: ({ requests }, mandate, activities) =>
      activities.signRequests({ ...mandate, names: requests.map(({ name }) => name) }),
    after: (_step, draft, { patchObservedKubernetes }) => patchObservedKubernetes(draft, { approvedRequests: [] }),
  }),

  'update-api-endpoints': singleUnitStep<UpdateApiEndpoints>({
    phase: 'api-servers',
    title: ({ because }) => `update the endpoints of default/kubernetes: ${because}`,
    run: (step, mandate, activities) => activities.updateApiEndpoints({ ...mandate, ...endpointsIn(step) }),
    after: (step, draft, { patchObservedKubernetes }) =>
      patchObservedKubernetes(draft, { apiEndpoints: endpointsIn(step) }),
  }),

  'update-etcd-endpoints': singleUnitStep<UpdateEtcdEndpoints>({
    phase,
    title: ({ because }) => `update the endpoints of kube-system/cke-etcd: ${because}`,
    run: (step, mandate, activities) => activities.updateEtcdEndpoints({ ...mandate, ...endpointsIn(step) }),
    after: (step, draft, { patchObservedKubernetes }) =>
      patchObservedKubernetes(draft, { etcdEndpoints: endpointsIn(step) }),
  }),
};
