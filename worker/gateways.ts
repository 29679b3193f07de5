import { readFile } from 'node:fs/promises';
import { loadSettings } from '../activities/settings.ts';
import { connectStore } from '../activities/store/connection.ts';
import { createStore } from '../activities/store/store.ts';
import { CkeError, describeComplaint } from '../cluster/errors.ts';
import { visibleText } from '../cluster/foreign-text.ts';
import { nameIn } from './client-port.ts';
import { serveEtcdGateway } from './etcd-gateway.ts';
import { etcdCredentials } from '../activities/pem-files.ts';
import { onRenewal, renewedText } from './renewed-certificates.ts';
import { serveTemporalGateway } from './temporal-gateway.ts';

// deploy/three/docker-compose.yml runs this on each machine. People's certificates come from a separate CA, which the servers do not
// trust. So people can only connect to these gateways, which limit each person to the rights of a role. The users of the management etcd
// record who has which role. etcd's own authentication stays off: with it on, each time a token expired, Patroni would lose its lease and
// thus the leadership of PostgreSQL.

async function main(): Promise<void> {
  const { etcd, temporal } = loadSettings();
  const own = etcdCredentials(etcd);
  const shown = { ...own, ca: await readFile('/tls/people.crt', 'utf8') };
  onRenewal([etcd.cert_file], (file) => {
    console.error(renewedText(file));
    process.exit(1);
  });
  const reach = { endpoints: etcd.endpoints, files: etcd, credentials: own };
  const { access } = createStore(reach);
  await access.setUp(nameIn(own.certificate));
  await serveTemporalGateway({
    address: '127.0.0.1:7232',
    shown,
    temporal: { address: temporal.address, ...own },
    roleOf: (person) => access.roleOf(person),
  });
  await serveEtcdGateway({
    address: '127.0.0.1:7231',
    shown,
    etcd: connectStore(reach),
    rightsOf: (person) => access.rightsOf(person),
  });
}

main().catch((error: unknown) => {
  console.error(visibleText(error instanceof CkeError ? describeComplaint(error.complaint) : String(error)));
  process.exit(1);
});
