import { setTimeout as sleep } from 'node:timers/promises';
import { Context } from '@temporalio/activity';
import type { IssuedCertificate } from '../../cluster/certificates/certificate.ts';
import { CkeError } from '../../cluster/errors.ts';
import type { ComponentMandate } from '../../cluster/reconcile/mandates.ts';
import type { NodeActivities } from '../../cluster/reconcile/step-activities.ts';
import type { Fence } from '../fence.ts';
import { normalizeSerial, reloadableCertificatePorts, servedSerial } from './served-certificate.ts';
import type { Store } from '../store/store.ts';
import { describeComponentOnNode, type NodeLookup } from '../nodes/node-lookup.ts';

const pollMilliseconds = 200;

/** How long to wait for a component to serve its new certificate. The API server usually reloads its files within a second. */
const reloadTimeoutMilliseconds = 30_000;

interface CertificateDeps {
  nodeLookup: NodeLookup;
  fence: Fence;
  store: Pick<Store, 'records'>;
}

/**
 * The activity that waits until a component serves its renewed certificates. Installing the files does not complete a renewal, because the
 * component may not have reloaded them yet.
 */
export function certificateActivities(deps: CertificateDeps): Pick<NodeActivities, 'awaitCertificates'> {
  return {
    async awaitCertificates(mandate) {
      const { files, docker, node, wanted } = await deps.nodeLookup.declared(mandate);
      const manifest = await files.readManifest(await wanted(mandate.component));
      const certificates = manifest?.certificates ?? [];
      await awaitServedCertificates({ mandate, address: node.address, certificates });
      const container = await docker.inspect(mandate.component);
      // Record which certificates the container has reloaded, unless the container was replaced meanwhile. A new container reads the new
      // files at startup, and its Docker label already lists the certificates.
      if (container?.id !== mandate.containerId) return;
      await deps.fence.mayAct(mandate);
      await deps.store.records.putReloadedCertificates(
        mandate.cluster,
        mandate,
        { containerId: container.id, certificates },
        mandate,
      );
    },
  };
}

interface ExpectedCertificates {
  mandate: ComponentMandate;
  address: string;
  certificates: IssuedCertificate[];
}

async function awaitServedCertificates({ mandate, address, certificates }: ExpectedCertificates): Promise<void> {
  const signal = Context.current().cancellationSignal;
  const deadline = Date.now() + reloadTimeoutMilliseconds;
  for (const { kind, port } of reloadableCertificatePorts[mandate.component] ?? []) {
    const wanted = normalizeSerial(certificates.find((one) => one.kind === kind)?.serial ?? '');
    for (;;) {
      const seen = await servedSerial({ address, port }).catch((error: unknown) => handshakeErrorText(error));
      if (seen === wanted) break;
      if (Date.now() > deadline) throw notReloadedError(mandate, `port ${port}: ${seen}`, wanted);
      await sleep(pollMilliseconds, undefined, { signal });
    }
  }
}

const handshakeErrorText = (error: unknown): string =>
  error instanceof Error && 'code' in error ? String(error.code) : 'no handshake';

function notReloadedError(mandate: ComponentMandate, got: string, want: string): CkeError {
  return new CkeError({
    code: 'NotHealthy',
    message: `${describeComponentOnNode(mandate)} does not serve its new certificate`,
    node: mandate.node,
    got,
    want,
    fix: 'no action is needed: the manager restarts the component as soon as that is safe',
    remedy: 'never',
  });
}
