import { X509Certificate } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { loadSettings } from '../activities/manager/settings.ts';
import { createStore } from '../activities/store/store.ts';
import { CkeError, describeComplaint } from '../cluster/errors.ts';
import { escapeControlCharacters } from '../cluster/foreign-text.ts';
import { commonNameOf } from './client-port.ts';
import { serveLegacyLoginProxy, legacyLoginsExpireAt } from './legacy-logins.ts';
import { etcdCredentials } from '../activities/manager/pem-files.ts';
import { onRenewal, certificateRenewedMessage } from './renewed-certificates.ts';
import { serveTemporalGateway } from './temporal-gateway.ts';

// docker-compose.yml runs this file as a separate process. The process creates the roles and users of the management etcd, and enables
// etcd's authentication. It also runs the gateway that limits each user's Temporal requests to those that the user's role allows.
// If this installation was upgraded from release 0.1.0, people may still have login files from that release. Such a login has no etcd
// user, and reaches Temporal without TLS. Until those files have expired, etcd's authentication stays off, and Temporal stays reachable
// without TLS.

/** The port at which people's clients reach Temporal. */
const gatewayPort = 7232;

/** Temporal's port in release 0.1.0. */
const legacyTemporalPort = 7233;

async function main(): Promise<void> {
  const { etcd, temporal } = loadSettings();
  const credentials = etcdCredentials(etcd);
  const store = createStore({ endpoints: etcd.endpoints, files: etcd, credentials });
  const managerCertificate = new X509Certificate(credentials.certificate);
  await store.access.setUp(commonNameOf(credentials.certificate));
  const address = `0.0.0.0:${gatewayPort}`;
  const serverFiles = { ...etcd, cert_file: '/tls/gateway.crt', key_file: '/tls/gateway.key' };
  const serverCredentials = etcdCredentials(serverFiles);
  onRenewal([etcd.cert_file, serverFiles.cert_file], (file) => {
    console.error(certificateRenewedMessage(file));
    process.exit(1);
  });
  await serveTemporalGateway({
    address,
    serverCredentials,
    temporal: { address: temporal.address, ...credentials },
    roleOf: (person) => store.access.roleOf(person),
  });
  const { validFromDate: caCreatedAt } = new X509Certificate(credentials.ca);
  const legacyExpiry = legacyLoginsExpireAt({ caCreatedAt, renewed: managerCertificate.validFromDate });
  const isAuthOff = async () => (await store.access.state()) === 'off';
  const servesLegacyLogins = Date.now() < legacyExpiry && (await isAuthOff());
  if (servesLegacyLogins) {
    serveLegacyLoginProxy(temporal, legacyTemporalPort);
    console.log(legacyLoginsNotice(new Date(legacyExpiry)));
    while (Date.now() < legacyExpiry && (await isAuthOff())) await sleep(10_000);
  }
  if (await isAuthOff()) await store.access.enableAuth();
  console.log('each login is limited to the rights of its role');
  // Exiting closes the connections that use login files of release 0.1.0. Docker then restarts the process.
  if (servesLegacyLogins) process.exit();
}

const legacyLoginsNotice = (end: Date): string =>
  `login files of release 0.1.0 may be in use. Until ${end.toISOString()}, the management etcd gives each login all rights, and Temporal accepts clients without a certificate at port ${legacyTemporalPort}.
When everybody has a new login file, run: docker compose exec etcd etcdctl auth enable`;

main().catch((error: unknown) => {
  console.error(
    escapeControlCharacters(error instanceof CkeError ? describeComplaint(error.complaint) : String(error)),
  );
  process.exit(1);
});
