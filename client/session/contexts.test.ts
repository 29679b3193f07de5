import { execFileSync } from 'node:child_process';
import { cpSync, mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, relative } from 'node:path';
import { X509Certificate } from 'node:crypto';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, test, vi } from 'vitest';
import { loadSettings } from '../../activities/manager/settings.ts';
import { type ClientCertificate, makeClientCertificate } from '../access/client-certificate.ts';
import { contextsText } from '../access/contexts.ts';
import { contextName } from '../access/make-login-file.ts';
import {
  clientSettings,
  clientSettingsPath,
  listContexts,
  loggedInPerson,
  removeContext,
  saveContext,
  useContext,
} from './contexts.ts';
import { loginFileText, readLoginFile } from '../access/login-file.ts';
import { newLogin } from '../access/new-login.ts';

let managerDirectory: string;
let home: string;
let certificate: ClientCertificate;

beforeAll(async () => {
  managerDirectory = mkdtempSync(join(tmpdir(), 'cke-manager-'));
  const caFlags = [
    '-keyout',
    join(managerDirectory, 'ca.key'),
    '-out',
    join(managerDirectory, 'ca.crt'),
    '-subj',
    '/CN=cke manager',
  ];
  execFileSync('openssl', ['req', '-x509', '-newkey', 'rsa:2048', '-noenc', ...caFlags], { stdio: 'ignore' });
  certificate = await makeClientCertificate({
    caDirectory: managerDirectory,
    commonName: 'alice',
    role: 'viewer',
    days: 7,
  });
});
beforeEach(() => {
  home = mkdtempSync(join(tmpdir(), 'cke-home-'));
  vi.stubEnv('XDG_CONFIG_HOME', home);
  vi.stubEnv('CKE_CONFIG', '');
});
afterEach(() => {
  vi.unstubAllEnvs();
  rmSync(home, { recursive: true });
});
afterAll(() => rmSync(managerDirectory, { recursive: true }));

const login = (context: string) =>
  newLogin({
    context,
    settings: {
      temporal: { address: 'temporal:7233', namespace: 'cke', codec_server: '0.0.0.0:9465' },
      etcd: {
        endpoints: ['https://etcd:2379'],
        ca_file: join(managerDirectory, 'ca.crt'),
        cert_file: '/tls/client.crt',
        key_file: '/tls/client.key',
      },
      vault: { addresses: ['https://vault:8200'], ca_file: join(managerDirectory, 'ca.crt') },
      credentials_directory: '/var/lib/cke/credentials',
      metrics: { address: '0.0.0.0:9464' },
    },
    ssh: 'alice@manager.example.com',
    address: '127.0.0.1',
    certificate,
    credentials: new Map([['prod', { roleId: 'a-role-id', secretId: 'a-secret-id' }]]),
  });

describe('a login file from the manager', () => {
  test('gives access to the manager from another machine, with the user’s own key', () => {
    const text = loginFileText(login('manager'), 'For alice');
    // Output captured from a docker compose terminal has CRLF line endings.
    saveContext(readLoginFile(text.replaceAll('\n', '\r\n'), 'login.cke'));
    const path = clientSettingsPath({});
    const settings = loadSettings(path);
    expect(settings).toMatchObject({
      ssh: 'alice@manager.example.com',
      temporal: { address: '127.0.0.1:7233', namespace: 'cke', codec_server: '127.0.0.1:9465' },
      etcd: { endpoints: ['https://127.0.0.1:2379'] },
      vault: { addresses: ['https://127.0.0.1:8200'] },
    });
    expect(readFileSync(settings.etcd.key_file, 'utf8')).toBe(certificate.privateKey);
    expect(readFileSync(join(settings.credentials_directory, 'prod/secret-id'), 'utf8')).toBe('a-secret-id\n');
    expect(statSync(settings.etcd.key_file).mode & 0o777).toBe(0o600);
  });

  test('has a client certificate that is signed by the manager and expires', () => {
    const clientCert = new X509Certificate(certificate.certificate);
    expect(clientCert.verify(new X509Certificate(readFileSync(join(managerDirectory, 'ca.crt'))).publicKey)).toBe(true);
    expect(clientCert.subject).toContain('CN=alice');
    expect((clientCert.validToDate.getTime() - Date.now()) / 86_400_000).toBeCloseTo(7, 0);
    expect(clientCert.ca).toBe(false);
  });

  test.each(['../../.ssh/authorized_keys', '/etc/passwd', 'a/../../b', '.bashrc'])(
    'is refused if it contains a file with the path %s',
    (path) => {
      const file = { context: 'manager', files: { 'cke.yaml': '', [path]: 'x' } };
      expect(() => readLoginFile(JSON.stringify(file), 'login.cke')).toThrow(/not a login file/u);
    },
  );

  test('if the file is invalid, the suggested command creates a login file that includes the manager’s SSH address', () => {
    const fix = expect.stringMatching(
      /login-file YOUR-NAME --role YOUR-ROLE --ssh YOUR-NAME@MANAGER --vault-token-stdin >/u,
    ) as unknown;
    expect(() => readLoginFile('', 'login.cke')).toThrow(
      expect.objectContaining({ complaint: expect.objectContaining({ fix }) }),
    );
  });

  test.each(['', 'name: prod', '[', '{"context": "a b", "files": {"cke.yaml": ""}}'])('%j is refused', (text) => {
    expect(() => readLoginFile(text, 'login.cke')).toThrow(/not a login file/u);
  });
});

describe('several managers', () => {
  beforeEach(() => {
    for (const name of ['prod', 'staging']) saveContext(login(name));
  });

  test('the latest login is used until the user chooses another context', () => {
    expect(listContexts().map(({ name, current }) => [name, current])).toEqual([
      ['prod', false],
      ['staging', true],
    ]);
    useContext('prod');
    expect(clientSettingsPath({})).toBe(join(home, 'cke-client/contexts/prod/cke.yaml'));
  });

  test('--config and CKE_CONFIG take precedence over logins', () => {
    expect(clientSettingsPath({ config: 'a.yaml' })).toBe('a.yaml');
    vi.stubEnv('CKE_CONFIG', 'b.yaml');
    expect(clientSettingsPath({})).toBe('b.yaml');
  });

  test('any path to the login’s settings file identifies the logged-in user', () => {
    const folder = join(home, 'cke-client');
    const personOf = (config: string) => loggedInPerson({ config }, loadSettings(config));
    for (const path of ['contexts/prod', 'current', 'contexts/../current'])
      expect(personOf(`${folder}/${path}/cke.yaml`), path).toEqual({ name: 'alice', role: 'viewer' });
    expect(personOf(relative('.', join(folder, 'current/cke.yaml')))).toEqual({ name: 'alice', role: 'viewer' });
    const outsideContexts = join(folder, 'cke.yaml');
    cpSync(join(folder, 'current/'), folder, { recursive: true });
    expect(personOf(outsideContexts)).toBeUndefined();
  });

  test('without a current login, the machine’s settings file is used', () => {
    removeContext('staging');
    expect(clientSettingsPath({})).toBe('/etc/cke/cke.yaml');
    expect(listContexts().map(({ name }) => name)).toEqual(['prod']);
  });

  test('an expired login is reported before any server is contacted, and the fix renews the login with the same role', () => {
    expect(clientSettings({}).ssh).toBe('alice@manager.example.com');
    vi.useFakeTimers({ now: Date.now() + 8 * 86_400_000 });
    const complaint: unknown = expect.objectContaining({
      message: expect.stringMatching(/^your login to the manager expired at /u) as unknown,
      fix: expect.stringContaining('login-file alice --role viewer ') as unknown,
    });
    expect(() => clientSettings({})).toThrow(expect.objectContaining({ complaint }));
    vi.useRealTimers();
  });

  test.each([
    ['client.crt', '', 'the login’s certificate can’t be read'],
    ['cke.yaml', 'temporal: {address: "manager:7233"}', '/etcd: is missing'],
  ])('a damaged %s is reported with its fix, and other logins are still listed', (file, text, got) => {
    writeFileSync(join(home, 'cke-client/contexts/staging', file), text);
    const contexts = listContexts();
    const [prod, staging] = contexts;
    expect(prod).toHaveProperty('validUntil');
    expect(staging).toMatchObject({ name: 'staging', complaint: { got: expect.stringContaining(got) } });
    const output = contextsText(contexts, Date.now());
    expect(output).toMatch(/^ +prod +[67] d .*\n\* +staging +damaged /mu);
    expect(output).toMatch(/your login to staging is damaged[^]*\n {2}fix .*cke-client login login\.cke/u);
    expect(() => clientSettings({}), 'using the login fails too').toThrow('your login to staging is damaged');
  });

  test('for a mistyped context name, the closest name is suggested', () => {
    expect(() => useContext('prdo')).toThrow('there is no context prdo; did you mean prod?');
  });
});

test.each([
  ['alice@manager.example.com', 'manager-example-com'],
  ['10.0.0.5:7233', '10-0-0-5'],
  ['mgr', 'mgr'],
])('the context for the manager at %s is named %s', (address, name) => {
  expect(contextName(address)).toBe(name);
});
