import { setTimeout as sleep } from 'node:timers/promises';
import { connect } from 'node:tls';
import { ports } from '../../../cluster/components/endpoint.ts';
import { repeatUntilStopped } from './repeat.ts';
import { allContainers, certificatesOf } from '../support/containers.ts';
import { declaredNames } from '../support/declaration.ts';
import { lab } from '../support/harness.ts';

const pauseMilliseconds = 2_000;

const kubeletPort = 10_250;

/** Every port that has its own certificate, by component. */
const tlsPorts = [
  { component: 'etcd', port: ports.etcdClient },
  { component: 'etcd', port: ports.etcdPeer },
  { component: 'kube-apiserver', port: ports.apiServer },
  { component: 'kubelet', port: kubeletPort },
] as const;

export interface CertificateSampler {
  /** The results so far. */
  readonly seen: CertificateSamples;
  stop(): Promise<CertificateSamples>;
}

interface CertificateSamples {
  samples: number;
  /** One message for each expired certificate that was seen. */
  readonly expired: Set<string>;
  /** Serial numbers by location: the node's name, followed by the certificate's kind or by `component:port`. */
  readonly serials: Map<string, Set<string>>;
}

/**
 * Repeatedly samples the certificates that components serve (read in a TLS handshake), and the certificates that components loaded at
 * startup (read from their container labels).
 */
export function sampleCertificates(): CertificateSampler {
  const seen: CertificateSamples = { samples: 0, expired: new Set(), serials: new Map() };
  const record = (location: string, serial: string, expiresAt: number) => {
    seen.serials.set(location, (seen.serials.get(location) ?? new Set()).add(serial));
    if (expiresAt <= Date.now())
      seen.expired.add(`${location}: ${serial} expired at ${new Date(expiresAt).toISOString()}`);
  };
  const stop = repeatUntilStopped(async () => {
    await Promise.all([sampleServedCertificates(record), sampleLabelCertificates(record)]);
    seen.samples += 1;
    await sleep(pauseMilliseconds);
  });
  return { seen, stop: () => stop().then(() => seen) };
}

type RecordCertificate = (location: string, serial: string, expiresAt: number) => void;

/** A server that is restarting presents no certificate. That is not a failure. */
async function sampleServedCertificates(record: RecordCertificate): Promise<void> {
  const handshakes = declaredNames.flatMap((name) =>
    tlsPorts
      .filter(({ component }) => name.startsWith('cp-') || component === 'kubelet')
      .map(async ({ component, port }) => {
        const served = await certificateServedAt(lab.node(name).address, port);
        if (served !== undefined) record(`${name} ${component}:${port}`, served.serial, served.until);
      }),
  );
  await Promise.all(handshakes);
}

function certificateServedAt(host: string, port: number): Promise<{ serial: string; until: number } | undefined> {
  return new Promise((resolve) => {
    const socket = connect({ host, port, rejectUnauthorized: false, timeout: 3_000, minVersion: 'TLSv1.3' });
    socket.on('secureConnect', () => {
      const { serialNumber, valid_to } = socket.getPeerCertificate();
      resolve({ serial: serialNumber, until: Date.parse(valid_to) });
      socket.destroy();
    });
    socket.on('timeout', () => socket.destroy(new Error('no answer')));
    socket.on('error', () => resolve(undefined));
  });
}

/** A component that loads certificates only at startup uses the ones listed in its container label. */
async function sampleLabelCertificates(record: RecordCertificate): Promise<void> {
  const containers = await allContainers(declaredNames.map((name) => lab.node(name)));
  for (const container of containers) {
    if (!container.running || container.name === 'etcd' || container.name === 'kube-apiserver') continue;
    for (const { kind, serial, notAfter } of certificatesOf(container))
      record(`${container.node} ${kind}`, serial, Date.parse(notAfter));
  }
}
