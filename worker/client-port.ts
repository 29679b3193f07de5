import { X509Certificate } from 'node:crypto';
import { type Server, ServerCredentials, type ServerUnaryCall } from '@grpc/grpc-js';

/** PEM texts: a certificate with its key, and the CA that signs the peers' certificates. */
export interface TlsCredentials {
  ca: string;
  certificate: string;
  privateKey: string;
}

export interface ClientPort {
  port: number;
  close: () => void;
}

/**
 * Opens a port with mutual TLS. `tlsCredentials` holds the certificate that the server presents, and the CA that must have signed each
 * client's certificate. `address` is host:port; port 0 picks a free port.
 */
export async function openClientPort(
  server: Server,
  { address, tlsCredentials }: { address: string; tlsCredentials: TlsCredentials },
): Promise<ClientPort> {
  const keys = {
    cert_chain: Buffer.from(tlsCredentials.certificate),
    private_key: Buffer.from(tlsCredentials.privateKey),
  };
  const serverCredentials = ServerCredentials.createSsl(Buffer.from(tlsCredentials.ca), [keys], true);
  const port = await new Promise<number>((resolve, reject) => {
    server.bindAsync(address, serverCredentials, (error, bound) => (error ? reject(error) : resolve(bound)));
  });
  return { port, close: () => server.forceShutdown() };
}

/** The common name of the caller's certificate. */
export const callerOf = (call: Pick<ServerUnaryCall<unknown, unknown>, 'getAuthContext'>): string =>
  String(call.getAuthContext().sslPeerCertificate?.subject.CN);

/** The common name of a PEM certificate. */
export const commonNameOf = (certificate: string): string =>
  String(new X509Certificate(certificate).toLegacyObject().subject.CN);
