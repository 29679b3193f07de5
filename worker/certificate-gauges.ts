import { Gauge, type Registry } from 'prom-client';
import { managerCertificates } from '../activities/manager-certificates.ts';
import type { Settings } from '../activities/settings.ts';
import { lifetimesOf, renewsAt } from '../cluster/certificates/expiry.ts';
import { allHeld } from '../cluster/certificates/held.ts';
import type { Declaration } from '../cluster/declaration/declaration.ts';
import type { Observation } from '../cluster/observation.ts';

type Held = ReturnType<typeof allHeld>[number];

/** The data that the gauges need about a cluster. The rest of an observation is large, and not kept. */
interface Shown {
  renewBeforeHours: number;
  held: Held[];
}

/**
 * Gauges of the certificates on nodes, based on this worker's latest observation of each cluster. Times are Unix seconds. The gauges are
 * computed at each scrape, because scrapes are less frequent than looks.
 */
export function certificateGauges(registry: Registry) {
  const latest = new Map<string, Shown>();
  const gauge = (name: string, help: string, valueOf: (certificate: Held['certificate'], shown: Shown) => number) =>
    new Gauge({
      name,
      help,
      labelNames: ['cluster', 'node', 'component', 'kind'],
      registers: [registry],
      collect() {
        this.reset();
        for (const [cluster, shown] of latest)
          for (const { node, component, certificate } of shown.held)
            this.set({ cluster, node, component, kind: certificate.kind }, valueOf(certificate, shown));
      },
    });
  gauge(
    'cke_certificate_expiry_timestamp_seconds',
    'When a certificate on a node ends',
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
  const looked = new Gauge({
    name: 'cke_look_timestamp_seconds',
    help: 'When this worker last observed a cluster; with several workers, use the metrics of the one with the latest time',
    labelNames: ['cluster'],
    registers: [registry],
  });

  return ({ declaration, observation }: { declaration: Declaration; observation: Observation }): void => {
    const { renewBeforeHours } = lifetimesOf(declaration);
    latest.set(declaration.name, { renewBeforeHours, held: allHeld({ declaration, observation }) });
    looked.set({ cluster: declaration.name }, Date.parse(observation.at) / 1000);
  };
}

const hour = 3_600_000;

/** A gauge of the manager's own certificates: this worker's, and those that the manager's servers present. They are read once an hour. */
export function managerCertificateGauge(registry: Registry, settings: Settings): void {
  let looked = 0;
  const gauge = new Gauge({
    name: 'cke_manager_certificate_expiry_timestamp_seconds',
    help: 'When a certificate of the manager itself ends',
    labelNames: ['owner'],
    registers: [registry],
    async collect() {
      if (Date.now() - looked < hour) return;
      looked = Date.now();
      // A failure here must not fail the scrape of the other metrics.
      const found = await managerCertificates(settings, 'the worker').catch(() => []);
      for (const { owner, notAfter } of found) gauge.set({ owner }, notAfter.getTime() / 1000);
    },
  });
}
