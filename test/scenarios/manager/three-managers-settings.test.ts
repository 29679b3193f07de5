import { afterAll, beforeAll, expect, test } from 'vitest';
import type { LabNode } from '../../../lab/node/controls.ts';
import { runAsCkeUser } from '../../fixtures/person.ts';
import { shellBlocksOfChapter, applySubstitutions } from '../docs/guide.ts';
import { containerOn } from '../support/containers.ts';
import { writeDeclaration } from '../support/declaration.ts';
import { cluster, lab } from '../support/harness.ts';
import { startUpstreamDns } from '../support/upstream-dns.ts';
import {
  untilDoctorPasses,
  buildCluster,
  runWithCkeClient,
  runInDeployDirectory,
  addressSubstitutions,
  managers,
  replaceWorkerDuring,
  sendDeclaration,
  setUpAndUnseal,
  startMachines,
  startManager,
  vaultKeys,
  workerAndSpare,
} from './three-machines.ts';

const page = 'three-managers.md';
const testOptions = { retry: 0, timeout: 1_800_000 };
const password = 'one$two#three';
let stopDns: (() => Promise<void>) | undefined;
let database: LabNode;

/** Installs and starts Debian's PostgreSQL, with a certificate from a CA that signs nothing else. */
const startPostgresql = `
apt-get update -qq
apt-get install -y -qq --no-install-recommends postgresql openssl >/dev/null
cd /etc/postgresql/17/main
key='-newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -noenc'
openssl req -x509 $key -subj '/CN=CA of databases' -keyout ca.key -out ca.crt
openssl req -x509 $key -CA ca.crt -CAkey ca.key -subj /CN=database -addext subjectAltName=DNS:db.example.com \\
  -addext basicConstraints=critical,CA:FALSE -keyout server.key -out server.crt
chown postgres server.key
cat >conf.d/here.conf <<'END'
listen_addresses = '*'
port = 6432
max_connections = 400
ssl = on
ssl_ca_file = '/etc/postgresql/17/main/ca.crt'
ssl_cert_file = '/etc/postgresql/17/main/server.crt'
ssl_key_file = '/etc/postgresql/17/main/server.key'
END
echo 'hostssl all temporal all scram-sha-256' >>pg_hba.conf
pg_ctlcluster --skip-systemctl-redirect 17 main restart
sudo --user postgres psql --port 6432 <<'END'
CREATE ROLE temporal LOGIN CREATEDB PASSWORD '${password}';
END`;

beforeAll(async () => {
  stopDns = await startMachines('kms too');
  database = await lab.addNode('database', { system: 'trixie', setup: 'as-installed' });
  await stopDns();
  stopDns = await startUpstreamDns(lab.record().gateway, database.address);
});
afterAll(async () => stopDns?.());

test('a manager whose Temporal uses an external PostgreSQL builds a cluster', testOptions, async () => {
  await database.exec(['sh', '-ec', startPostgresql]);
  const ca = await database.exec(['cat', '/etc/postgresql/17/main/ca.crt']);
  const envFile = applySubstitutions(shellBlocksOfChapter(page, 'Your own PostgreSQL').join(''), [
    { find: /-----BEGIN.*END CERTIFICATE-----/gs, replaceWith: ca.trim() },
    { find: '…', replaceWith: password },
    { find: '5432', replaceWith: '6432' },
  ]);
  const [first] = managers();
  await runAsCkeUser(first, `cat >~/cke/deploy/three/.env <<'END'\n${envFile}END`);
  await startManager();
  expect(await containerOn(first, 'cke-three-postgres-1')).toBeUndefined();
  expect(await buildCluster()).toContain('converged');
});

test(
  'a node replacement converges even if set-up.sh exposes Vault to the nodes during the replacement',
  testOptions,
  async () => {
    const [, second] = managers();
    const [exposeVault = ''] = shellBlocksOfChapter(page, 'Keys that never leave Vault');
    const output = await replaceWorkerDuring(second, () =>
      setUpAndUnseal(applySubstitutions(exposeVault, addressSubstitutions())),
    );
    expect(output).toContain('converged');
    for (const machine of managers()) await untilDoctorPasses(machine);
  },
);

test('a cluster can use the managers’ Vault as the KMS for its Secrets', testOptions, async () => {
  const [first, second] = managers();
  const ca = await runInDeployDirectory(first, 'docker compose exec -T vault cat /tls/ca.crt');
  const [worker] = await workerAndSpare();
  const kmsDeclaration = writeDeclaration(
    (document) => {
      const vault = { address: `https://${second.address}:8210`, ca };
      document.set('secrets_encryption', document.createNode({ provider: 'kms', vault }));
      document.setIn(
        ['options', 'vault-kms'],
        document.createNode({ extra_env: { VAULT_TLS_SERVER_NAME: 'manager' } }),
      );
    },
    ['cp-1', worker],
  );
  await sendDeclaration(first, kmsDeclaration);
  const { rootToken } = await vaultKeys();
  await runWithCkeClient(
    first,
    `VAULT_TOKEN='${rootToken}' cke-client init ${cluster} --kms-from ${lab.node('cp-1').address}/32`,
  );
  // The apply exits with code 3, because the key rotation is left to the operator.
  await runWithCkeClient(first, 'cke-client apply cluster.yaml --yes || [ $? = 3 ]');
  await runWithCkeClient(first, 'cke-client secrets rotate-key');
  expect(await runWithCkeClient(first, 'cke-client secrets status')).toContain('kms v1');
});
