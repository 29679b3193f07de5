import { isSignedByControllerManager } from './signing-request.ts';
import { nothing, type PlanningRule } from '../reconcile/facts.ts';

/** Maximum number of requests per round; the others follow later. One activity can sign this many within its timeout. */
const maxRequestsPerStep = 100;

/**
 * Signs approved CertificateSigningRequests. kube-controller-manager can't sign them, because the CA's key is in Vault. If the declaration
 * gives kube-controller-manager a separate CA for a signerName, this rule skips the requests with that signerName.
 */
export const signingRequests: PlanningRule = ({ declaration, observation: { kubernetes } }) => {
  if (kubernetes.state !== 'observed') return nothing;
  const ours = (kubernetes.approvedRequests ?? []).filter(
    ({ signer }) => !isSignedByControllerManager(declaration, signer),
  );
  if (ours.length === 0) return nothing;
  const requests = ours.slice(0, maxRequestsPerStep);
  return { ...nothing, steps: [{ kind: 'sign-requests', requests, disruption: 'none' }] };
};
