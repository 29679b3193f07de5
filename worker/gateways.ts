import { readFile } from 'node:fs/promises';
import { loadSettings } from '../activities/manager/settings.ts';
import { connectStore } from '../activities/store/connection.ts';
import { createStore } from '../activities/store/store.ts';
import { CkeError, describeComplaint } from '../cluster/errors.ts';
import { escapeControlCharacters } from '../cluster/foreign-text.ts';
import { commonNameOf } from './client-port.ts';
import { serveEtcdGateway } from './etcd-gateway.ts';
import { etcdCredentials } from '../activities/manager/pem-files.ts';
import { onRenewal, certificateRenewedMessage } from './renewed-certificates.ts';
import { serveTemporalGateway } from './temporal-gateway.ts';

// deploy/three/docker-compose.yml runs these gateways on each of the manager's machines. Users' certificates come from a separate CA,
// which etcd and Temporal do not trust. So users can connect only to the gateways, which limit each user to the rights of a role. The
// roles are recorded in the user accounts of the management etcd, but etcd's own authentication stays off: Patroni elects the PostgreSQL
// leader through this etcd, and would lose its lease and the leadership each time an etcd token expired.

async function main(): Promise<void> {
  const { etcd, temporal } = loadSettings();
  const managerCredentials = etcdCredentials(etcd);
  const serverCredentials = { ...managerCredentials, ca: await readFile('/tls/people.crt', 'utf8') };
  onRenewal([etcd.cert_file], (file) => {
    console.error(certificateRenewedMessage(file));
    process.exit(1);
  });
  const etcdOptions = { endpoints: etcd.endpoints, files: etcd, credentials: managerCredentials };
  const { access } = createStore(etcdOptions);
  await access.setUp(commonNameOf(managerCredentials.certificate));
  await serveTemporalGateway({
    address: '127.0.0.1:7232',
    serverCredentials,
    temporal: { address: temporal.address, ...managerCredentials },
    roleOf: (person) => access.roleOf(person),
  });
  await serveEtcdGateway({
    address: '127.0.0.1:7231',
    serverCredentials,
    etcd: connectStore(etcdOptions),
    rightsOf: (person) => access.rightsOf(person),
  });
}

main().catch((error: unknown) => {
  console.error(
    escapeControlCharacters(error instanceof CkeError ? describeComplaint(error.complaint) : String(error)),
  );
  process.exit(1);
});
