import { connect } from 'node:tls';
import type { CertificateKind } from '../../cluster/certificates/certificate.ts';
import type { Component } from '../../cluster/components/component.ts';
import { ports } from '../../cluster/components/endpoint.ts';

const handshakeTimeoutMilliseconds = 3_000;

/** Ports on which components serve a certificate that they reload without a restart. */
export const reloadableCertificatePorts: Partial<Record<Component, { kind: CertificateKind; port: number }[]>> = {
  etcd: [
    { kind: 'etcd-server', port: ports.etcdClient },
    { kind: 'etcd-peer', port: ports.etcdPeer },
  ],
  'kube-apiserver': [{ kind: 'apiserver', port: ports.apiServer }],
};

/**
 * The serial number of the certificate that a server presents now, in the format of `normalizeSerial`. The certificate is not verified,
 * only compared. Throws the connection's error.
 */
export function servedSerial({ address, port }: { address: string; port: number }): Promise<string> {
  return new Promise((resolve, reject) => {
    const socket = connect({
      host: address,
      port,
      rejectUnauthorized: false,
      timeout: handshakeTimeoutMilliseconds,
      // The server requires a client certificate, and we send none. Only TLS 1.3 lets us finish the handshake before the server refuses.
      minVersion: 'TLSv1.3',
    });
    socket.on('secureConnect', () => {
      resolve(normalizeSerial(socket.getPeerCertificate().serialNumber));
      socket.destroy();
    });
    socket.on('timeout', () => socket.destroy(new Error('no answer in time')));
    socket.on('error', reject);
  });
}

/** A serial number without colons and leading zeros, in lower case. */
export function normalizeSerial(serial: string): string {
  return serial.replaceAll(':', '').toLowerCase().replace(/^0+/u, '');
}
