import { existsSync, readFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { describe, expect, test } from 'vitest';
import { parse } from 'yaml';
import { z } from 'zod';
import { loadSettings } from '../../activities/manager/settings.ts';

const root = new URL('../../', import.meta.url);
const serviceSchema = z.object({
  image: z.string(),
  user: z.string().optional(),
  read_only: z.boolean().optional(),
  cap_drop: z.array(z.string()).optional(),
  restart: z.string().optional(),
  ulimits: z.unknown().optional(),
  logging: z.unknown().optional(),
  environment: z.record(z.string(), z.string()).default({}),
  healthcheck: z.unknown().optional(),
  ports: z.array(z.string()).default([]),
  volumes: z.array(z.string()).default([]),
  networks: z.array(z.string()).default(['default']),
  network_mode: z.string().optional(),
  depends_on: z.record(z.string(), z.object({ condition: z.string() })).default({}),
});
const composeSchema = z.object({
  services: z.record(z.string(), serviceSchema),
  volumes: z.record(z.string(), z.unknown()),
});
const readCompose = (path: string) => composeSchema.parse(parse(readText(path), { merge: true }));
const compose = readCompose('docker-compose.yml');
const services = Object.entries(compose.services);
const threeMachineCompose = readCompose('deploy/three/docker-compose.yml');
const dockerfile = readText('Dockerfile');

function readText(path: string): string {
  return readFileSync(new URL(path, root), 'utf8');
}

describe('docker-compose.yml', () => {
  test.each(services)('%s: its image is pinned to a version', (_, { image }) => {
    expect(image).toMatch(/:v?\d+\.\d+/u);
  });

  test.each(services)('%s: no port is published to other machines', (_, { ports }) => {
    expect(ports.filter((port) => !port.startsWith('127.0.0.1:'))).toEqual([]);
  });

  test.each(services)('%s: everything that it mounts or depends on exists', (_, { volumes, depends_on }) => {
    for (const volume of volumes) {
      const [source = ''] = volume.startsWith('${') ? [] : volume.split(':');
      if (source.startsWith('./')) expect(existsSync(fileURLToPath(new URL(source, root))), source).toBe(true);
      else if (source !== '') expect(Object.keys(compose.volumes)).toContain(source);
    }
    for (const [other, { condition }] of Object.entries(depends_on)) {
      const awaited = compose.services[other];
      expect(awaited, other).toBeDefined();
      if (condition === 'service_healthy') expect(awaited?.healthcheck, other).toBeDefined();
      if (condition === 'service_completed_successfully') expect(awaited?.restart, other).toBeUndefined();
    }
  });

  test.each(['worker', 'client'])('%s: runs as non-root, without capabilities, on a read-only file system', (name) => {
    expect(compose.services[name]).toMatchObject({ read_only: true, cap_drop: ['ALL'] });
    expect(compose.services[name]?.user).toMatch(/^\$\{CKE_UID:-10001\}/u);
  });

  test.each([
    ['postgres', ['temporal-schema', 'temporal']],
    ['temporal-ui', ['temporal']],
    ['vault', ['worker', 'client', 'login-file']],
    ['etcd', ['logins', 'worker', 'client', 'login-file']],
    ['temporal', ['postgres', 'temporal-schema', 'temporal-namespace', 'temporal-ui', 'logins', 'worker', 'client']],
  ])('%s: only the expected containers can reach it', (name, neighbours) => {
    const ownNetworks = compose.services[name]?.networks;
    const connected = services.filter(
      ([other, { networks, network_mode }]) =>
        other !== name && network_mode !== 'none' && networks.some((network) => ownNetworks?.includes(network)),
    );
    expect(connected.map(([other]) => other)).toEqual(neighbours);
  });

  test('Temporal admits only the manager’s programs (mTLS), because a user of cke-client may also have a shell on the manager', () => {
    expect(compose.services['temporal']?.environment).toMatchObject({
      TEMPORAL_TLS_REQUIRE_CLIENT_AUTH: 'true',
      TEMPORAL_TLS_SERVER_CA_CERT: '/tls/programs.crt',
      TEMPORAL_TLS_CLIENT1_CA_CERT: '/tls/programs.crt',
    });
  });

  test('the Temporal worker has its own client certificate instead of etcd root’s, so it can’t grant roles to people', () => {
    expect(compose.services['worker']?.volumes).toContain('worker-tls:/tls:ro');
    expect(compose.services['prepare']?.volumes).toContain('worker-tls:/out/worker');
  });

  test('only the one-shot containers that sign certificates can read the CA key', () => {
    const readers = services.filter(([, { volumes }]) => volumes.some((volume) => volume.startsWith('ca:')));
    expect(readers.map(([name]) => name)).toEqual(['prepare', 'login-file']);
  });
});

describe.each([
  ['docker-compose.yml', compose],
  ['deploy/three/docker-compose.yml', threeMachineCompose],
])('%s', (_file, { services: all }) => {
  test.each(Object.entries(all))(
    '%s: core dumps are disabled, because they would contain the service’s keys',
    (_, { ulimits }) => {
      expect(ulimits).toEqual({ core: 0 });
    },
  );

  test("Vault's audit log has the capacity that docs/manager/manager-care.md promises", () => {
    expect(readText('docs/manager/manager-care.md')).toContain('Docker keeps the latest 500 MB, in ten files');
    expect(all['vault']?.logging).toMatchObject({ options: { 'max-size': '50m', 'max-file': '10' } });
  });
});

test("the worker's settings are valid", () => {
  const settings = loadSettings(fileURLToPath(new URL('deploy/cke.yaml', root)));
  const health = `http://127.0.0.1:${settings.metrics?.address.split(':')[1]}/healthz`;
  expect(dockerfile).toContain(health);
  expect(readText('deploy/temporal-namespace.sh')).toContain(`namespace=${settings.temporal.namespace}\n`);
});

test('the worker can write its credentials and snapshots although its file system is read-only', () => {
  const settings = loadSettings(fileURLToPath(new URL('deploy/cke.yaml', root)));
  const { volumes = [] } = compose.services['worker'] ?? {};
  const prepareScript = readText('deploy/prepare.sh');
  for (const directory of [
    settings.credentials_directory,
    join(dirname(settings.credentials_directory), 'snapshots'),
  ]) {
    expect(volumes).toContain(`${basename(directory)}:${directory}`);
    expect(prepareScript).toContain(`/out/${basename(directory)}`);
  }
});

describe('deploy/three', () => {
  const folder = new URL('deploy/three/', root);

  test.each(Object.entries(threeMachineCompose.services))(
    '%s: its image is pinned, and everything that it mounts exists',
    (_, { image, volumes }) => {
      expect(image).toMatch(/:v?\d+\.\d+/u);
      for (const volume of volumes) {
        const [source = ''] = volume.startsWith('${') ? [] : volume.split(':');
        if (source.startsWith('.')) expect(existsSync(new URL(source, folder)), source).toBe(true);
        else if (source !== '') expect(Object.keys(threeMachineCompose.volumes)).toContain(source);
      }
    },
  );

  test('the settings are valid, and Temporal has the same namespace and dynamic config as on one machine', () => {
    const settings = loadSettings(fileURLToPath(new URL('cke.yaml', folder)));
    expect(readText('deploy/temporal-namespace.sh')).toContain(`namespace=${settings.temporal.namespace}\n`);
    expect(parse(readText('deploy/three/temporal-dynamic-config.yaml'))).toMatchObject(
      parse(readText('deploy/temporal-dynamic-config.yaml')),
    );
  });
});

test('Temporal’s dynamic config only raises the transfer queue’s poll limit, to 500 a second', () => {
  expect(parse(readText('deploy/temporal-dynamic-config.yaml'))).toEqual({
    'history.transferProcessorMaxPollRPS': [{ value: 500, constraints: {} }],
  });
});

describe('Dockerfile', () => {
  test('the final image runs as a non-root user on a pinned Debian slim', () => {
    expect([...dockerfile.matchAll(/^FROM (\S+)/gmu)].map(([, image]) => image)).toEqual([
      'node:24-trixie-slim',
      'quay.io/coreos/etcd:v3.7.4',
      'node:24-trixie-slim',
    ]);
    expect(dockerfile).toMatch(/\nARG CKE_UID=10001\n.*\nUSER \$CKE_UID:\$CKE_UID\n/u);
  });

  test('every copied folder is in the build context', () => {
    const ignore = readText('.dockerignore');
    const copied = [...dockerfile.matchAll(/^COPY (?!--from)(.+) \S+$/gmu)].flatMap(([, names = '']) =>
      names.split(' '),
    );
    for (const name of copied) expect(ignore).toContain(`!${name}\n`);
  });
});
