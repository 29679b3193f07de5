import { signingIssuer } from '../../cluster/certificates/trust.ts';
import { secondsToLive, whyNotSigned } from '../../cluster/certificates/signing-request.ts';
import type { Declaration } from '../../cluster/declaration/declaration.ts';
import { CkeError } from '../../cluster/errors.ts';
import type { SigningActivities } from '../../cluster/reconcile/step-activities.ts';
import type { OwnCredentials } from '../access/own-credentials.ts';
import type { AcceptedDeclarations } from '../reconcile/declarations.ts';
import type { Fence } from '../fence.ts';
import type { Kubernetes } from '../kubernetes/kubernetes.ts';
import type { SigningAnswer, UnsignedRequest } from './signing-requests.ts';
import { serversOf } from '../kubernetes/servers-of.ts';
import { mapWithConcurrency } from '../concurrency.ts';
import { isIssuerMissing } from '../vault/failures.ts';
import type { Vault } from '../vault/vault.ts';

interface SigningDeps {
  declarations: AcceptedDeclarations;
  fence: Fence;
  kubernetes: Pick<Kubernetes, 'readUnsignedRequest' | 'answerRequest'>;
  credentials: OwnCredentials;
  vault: Pick<Vault, 'sign'>;
}

/** Maximum number of requests that are signed at the same time. */
const maxConcurrentSignings = 8;

/**
 * Completes approved CertificateSigningRequests. Each request gets either a certificate, or a Failed condition that names the violated
 * rule. Requests that are already complete are skipped.
 */
export function signingActivities({
  declarations,
  fence,
  kubernetes,
  credentials,
  vault,
}: SigningDeps): SigningActivities {
  return {
    async signRequests({ names, ...mandate }) {
      const { declaration } = await declarations.get(mandate.cluster, mandate.revision);
      const servers = await serversOf(credentials, declaration);
      const failures = await mapWithConcurrency(names, maxConcurrentSignings, async (name) => {
        try {
          const pendingRequest = await kubernetes.readUnsignedRequest({ ...servers, name });
          if (pendingRequest === undefined) return [];
          await fence.mayAct(mandate);
          const answer = await answerTo(pendingRequest, { vault, declaration });
          await fence.mayAct(mandate);
          await kubernetes.answerRequest({ ...servers, open: pendingRequest, answer });
          return [];
        } catch (error) {
          return [error];
        }
      });
      // Each request is completed separately, so that a failure does not affect the others.
      const [first] = failures.flat();
      if (first !== undefined) throw first;
    },
  };
}

async function answerTo(
  { contents }: UnsignedRequest,
  { vault, declaration }: { vault: Pick<Vault, 'sign'>; declaration: Declaration },
): Promise<SigningAnswer> {
  if (contents.state === 'unreadable') return { failed: `the request can't be read: ${contents.because}` };
  const { request, csr, publicKey } = contents;
  const because = whyNotSigned(request);
  if (because !== undefined) return { failed: because };
  const issuer = signingIssuer(declaration.trust, 'kubernetes');
  const seconds = secondsToLive(request, declaration);
  try {
    const signInput = {
      cluster: declaration.name,
      request,
      csr,
      publicKey,
      seconds,
      ...(issuer !== undefined && { issuer }),
    };
    return { certificate: await vault.sign(signInput) };
  } catch (error) {
    // Vault refuses some requests permanently, for example if the key is too short. The request is then marked as Failed.
    if (!(error instanceof CkeError) || error.complaint.code !== 'VaultFailed' || error.complaint.remedy !== 'never')
      throw error;
    // The request stays open, so that it is signed when the issuer is back.
    if (isIssuerMissing(error)) throw error;
    const { message, got } = error.complaint;
    return { failed: got === undefined ? message : `${message}: ${got}` };
  }
}
