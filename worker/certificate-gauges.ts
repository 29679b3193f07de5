import { Gauge, type Registry } from 'prom-client';
import { managerCertificates } from '../activities/manager/manager-certificates.ts';
import type { Settings } from '../activities/manager/settings.ts';
import { lifetimesOf, renewsAt } from '../cluster/certificates/expiry.ts';
import { allHeldCertificates } from '../cluster/certificates/held.ts';
import type { Declaration } from '../cluster/declaration/declaration.ts';
import type { Observation } from '../cluster/observation.ts';

type HeldCertificate = ReturnType<typeof allHeldCertificates>[number];

/** The data that the gauges need about a cluster. The rest of an observation is large, so it is not kept. */
interface ClusterCertificates {
  renewBeforeHours: number;
  /** The certificates that are installed on the cluster's nodes. */
  held: HeldCertificate[];
}

/**
 * Registers gauges for the certificates on nodes, and returns a function that records this Temporal worker's latest observation of a
 * cluster. Times are Unix seconds. The values are computed at each scrape, because scrapes are less frequent than observations.
 */
export function registerCertificateGauges(registry: Registry) {
  const latest = new Map<string, ClusterCertificates>();
  const gauge = (
    name: string,
    help: string,
    valueOf: (certificate: HeldCertificate['certificate'], certificates: ClusterCertificates) => number,
  ) =>
    new Gauge({
      name,
      help,
      labelNames: ['cluster', 'node', 'component', 'kind'],
      registers: [registry],
      collect() {
        this.reset();
        for (const [cluster, certificates] of latest)
          for (const { node, component, certificate } of certificates.held)
            this.set({ cluster, node, component, kind: certificate.kind }, valueOf(certificate, certificates));
      },
    });
  gauge(
    'cke_certificate_expiry_timestamp_seconds',
    'When a certificate on a node expires',
    ({ notAfter }) => Date.parse(notAfter) / 1000,
  );
  gauge(
    'cke_certificate_renewal_timestamp_seconds',
    'When a certificate on a node is due for automatic renewal',
    (certificate, { renewBeforeHours }) => renewsAt(certificate, renewBeforeHours) / 1000,
  );
  gauge(
    'cke_certificate_generation',
    'Generation of a certificate: 1 plus the number of rotations requested before it was issued',
    ({ generation }) => generation ?? 1,
  );
  const observedAt = new Gauge({
    name: 'cke_look_timestamp_seconds',
    help: 'When this worker last observed a cluster. With several workers, use the metrics of the worker with the latest time',
    labelNames: ['cluster'],
    registers: [registry],
  });

  return ({ declaration, observation }: { declaration: Declaration; observation: Observation }): void => {
    const { renewBeforeHours } = lifetimesOf(declaration);
    latest.set(declaration.name, { renewBeforeHours, held: allHeldCertificates({ declaration, observation }) });
    observedAt.set({ cluster: declaration.name }, Date.parse(observation.at) / 1000);
  };
}

const hour = 3_600_000;

/**
 * Registers a gauge for the certificates of the manager, which is the installation that manages the clusters. The gauge covers this
 * Temporal worker's certificates and those that the manager's servers present. The certificates are read once an hour.
 */
export function registerManagerCertificateGauge(registry: Registry, settings: Settings): void {
  let lastReadAt = 0;
  const gauge = new Gauge({
    name: 'cke_manager_certificate_expiry_timestamp_seconds',
    help: 'When a certificate of the manager itself expires',
    labelNames: ['owner'],
    registers: [registry],
    async collect() {
      if (Date.now() - lastReadAt < hour) return;
      lastReadAt = Date.now();
      // A failure here must not fail the scrape of the other metrics.
      const found = await managerCertificates(settings, 'the worker').catch(() => []);
      for (const { owner, notAfter } of found) gauge.set({ owner }, notAfter.getTime() / 1000);
    },
  });
}
