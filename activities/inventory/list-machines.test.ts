import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execPath } from 'node:process';
import { text } from 'node:stream/consumers';
import { afterEach, describe, expect, test } from 'vitest';
import { CkeError } from '../../cluster/errors.ts';
import { listMachines } from './list-machines.ts';

const limits = { every_minutes: 5, maximum_removals: 5 };
const servers: Server[] = [];
afterEach(() => {
  for (const server of servers.splice(0)) {
    server.closeAllConnections();
    server.close();
  }
});

interface Answer {
  status?: number;
  headers?: Record<string, string>;
  body: unknown;
}

/** Starts a local HTTP server that responds with `answer`, and records the requests. */
async function serve(answer: (path: string, origin: string) => Answer) {
  const requests: { path: string; body: string; authorization: string | undefined }[] = [];
  const server = createServer((request, response) => {
    void text(request).then((body) => {
      const path = request.url ?? '';
      requests.push({ path, body, authorization: request.headers.authorization });
      const { status = 200, headers, body: responseBody } = answer(path, origin);
      response
        .writeHead(status, headers)
        .end(typeof responseBody === 'string' ? responseBody : JSON.stringify(responseBody));
    });
  });
  servers.push(server);
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  const origin = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  return { origin, requests };
}

const errorTextOf = (call: Promise<unknown>) =>
  call.then(
    () => 'no error',
    (error: unknown) => (error instanceof CkeError ? `${error.message}: ${error.complaint.got}` : String(error)),
  );

const commandPrinting = (machines: unknown) => ({
  ...limits,
  command: [execPath, '-e', `console.log(${JSON.stringify(JSON.stringify(machines))})`],
});

const spec = {
  serial: 'a1',
  labels: [{ name: 'product', value: 'r640' }],
  rack: 3,
  indexInRack: 7,
  role: 'cs',
  ipv4: ['10.69.0.4', '10.69.0.68'],
  registerDate: '2024-05-01T00:00:00Z',
  retireDate: '2029-05-01T00:00:00Z',
  bmc: { bmcType: 'iDRAC-9' },
};

describe('sabakan', () => {
  const sabakan = async (body: unknown, rest: object = {}) => {
    const { origin, requests } = await serve(() => ({ body }));
    return { requests, machines: listMachines({ ...limits, sabakan: { url: origin, ...rest } }) };
  };

  test('machines are listed with their first address, and a machine without an address is left out', async () => {
    const status = { state: 'UNREACHABLE', duration: 12.5 };
    const found = [
      { spec, status },
      { spec: { ...spec, serial: 'a2', ipv4: [] }, status },
    ];
    const { requests, machines } = await sabakan({ data: { searchMachines: found } });
    expect(await machines).toEqual([
      {
        serial: 'a1',
        address: '10.69.0.4',
        role: 'cs',
        type: 'iDRAC-9',
        state: 'unreachable',
        secondsInState: 12.5,
        rack: 3,
        indexInRack: 7,
        registeredAt: '2024-05-01T00:00:00Z',
        retiresAt: '2029-05-01T00:00:00Z',
        labels: { 'sabakan.cke.cybozu.com/product': 'r640' },
      },
    ]);
    expect(requests.map(({ path }) => path)).toEqual(['/graphql']);
    expect(JSON.parse(requests[0]?.body ?? '')).toMatchObject({
      query: expect.stringContaining('searchMachines'),
      variables: { having: null, notHaving: { roles: ['boot'], states: ['RETIRED'] } },
    });
  });

  test('query variables from the template replace the defaults', async () => {
    const variables = { having: { racks: [3] } };
    const { requests, machines } = await sabakan({ data: { searchMachines: [] } }, { variables });
    expect(await machines).toEqual([]);
    expect(JSON.parse(requests[0]?.body ?? '')).toMatchObject({ variables });
  });

  test('GraphQL errors and invalid machines are reported', async () => {
    const { machines } = await sabakan({ errors: [{ message: 'unknown argument "rakcs"' }], data: null });
    expect(await errorTextOf(machines)).toBe('the answer of the inventory can’t be used: unknown argument "rakcs"');
    const withoutRack = { spec: { ...spec, rack: null }, status: { state: 'HEALTHY', duration: 1 } };
    const { machines: listed } = await sabakan({ data: { searchMachines: [withoutRack] } });
    expect(await errorTextOf(listed)).toContain('machine a1: spec.rack: ');
  });
});

describe('a list of machines', () => {
  test('is read from the output of a command', async () => {
    const machines = [
      {
        serial: 'a1',
        address: '10.0.0.1',
        host_key: 'SHA256:a',
        rack: 1,
        index_in_rack: 2,
        registered: '2024-05-01',
        retires: '2029-05-01',
      },
      { serial: 'a2', address: 'FD00:0::2', hostname: 'w-2', role: 'db', state: 'retired', labels: { a: 'b' } },
    ];
    expect(await listMachines(commandPrinting(machines))).toEqual([
      {
        serial: 'a1',
        address: '10.0.0.1',
        hostKey: 'SHA256:a',
        rack: 1,
        indexInRack: 2,
        registeredAt: '2024-05-01',
        retiresAt: '2029-05-01',
        state: 'healthy',
        secondsInState: Infinity,
        labels: {},
      },
      {
        serial: 'a2',
        address: 'fd00::2',
        hostname: 'w-2',
        role: 'db',
        state: 'retired',
        secondsInState: Infinity,
        labels: { a: 'b' },
      },
    ]);
  });

  const machine = { serial: 'a1', address: '10.0.0.1' };
  test.each([
    ['an answer that is not a list', { machines: [] }, 'the answer: want a list of machines'],
    [
      'a machine without an address',
      [machine, { serial: 'a2' }],
      'machine a2: address: want an IP address, such as 10.20.1.11',
    ],
    [
      'a machine without a serial number',
      [machine, { address: '10.0.0.2' }],
      'machine 2 of the list: serial: want a text',
    ],
    [
      'an invalid date',
      [{ ...machine, retires: '31.3.2027' }],
      'machine a1: retires: want a date, such as 2027-03-31 or',
    ],
    ['an unknown state', [{ ...machine, state: 'Active' }], 'machine a1: state: want one of uninitialized, healthy, '],
    ['a number as a label', [{ ...machine, labels: { a: 1 } }], 'machine a1: labels.a: want a text'],
    ['an unknown field', [{ ...machine, hostnam: 'a' }], 'machine a1: Unrecognized key: "hostnam"'],
    ['a duplicate address', [machine, { ...machine, serial: 'a2' }], 'two machines have the address 10.0.0.1'],
    ['a duplicate serial number', [machine, { ...machine, address: '10.0.0.2' }], 'two machines have the serial a1'],
    [
      'a list of more than 5000 machines',
      Array.from({ length: 5001 }, (_, index) => ({
        serial: `${index}`,
        address: `10.1.${index >> 8}.${index & 255}`,
      })),
      '5001 machines, but a cluster can have at most 5000',
    ],
  ])('%s is refused', async (_case, machines, got) => {
    const { origin } = await serve(() => ({ body: machines }));
    expect(await errorTextOf(listMachines({ ...limits, url: origin }))).toContain(got);
  });

  test.each<[string, Answer, string]>([
    ['an HTTP error', { status: 503, body: '' }, 'HTTP status 503'],
    ['a redirect', { status: 302, headers: { location: 'http://127.0.0.1:1/' }, body: '' }, 'HTTP status 302'],
    ['an HTML page', { body: '<html>' }, 'no JSON: <html>'],
    ['an empty answer', { body: '' }, 'no JSON: an empty answer'],
    ['more than 16 MiB', { body: ' '.repeat(17 * 1024 * 1024) }, 'more than 16777216 bytes'],
  ])('%s from the inventory URL is reported as an error', async (_case, answer, got) => {
    const { origin } = await serve(() => answer);
    expect(await errorTextOf(listMachines({ ...limits, url: origin }))).toContain(got);
  });

  test('a failed command is reported with its exit code and stderr', async () => {
    const command = [execPath, '-e', 'console.error("no token"); process.exit(3)'];
    expect(await errorTextOf(listMachines({ ...limits, command }))).toContain('exit code 3: no token');
  });
});

describe('examples/inventory/netbox.mjs', () => {
  const script = new URL('../../examples/inventory/netbox.mjs', import.meta.url).pathname;
  const directory = mkdtempSync(join(tmpdir(), 'cke-netbox-'));
  const tokenFile = join(directory, 'token');
  writeFileSync(tokenFile, 'test-token\n');
  afterEach(() => rmSync(directory, { recursive: true, force: true }));

  const device = (id: number, status: string, fields: object = {}) => ({
    id,
    name: `node-${id}`,
    serial: `SN${id}`,
    role: { id: 1, slug: 'compute' },
    status: { value: status },
    rack: { id: 9, name: 'R-07' },
    position: 12,
    primary_ip: { id: 3, address: `10.20.0.${id}/24` },
    ...fields,
  });

  test('turns all pages of devices into machines', async () => {
    const { origin, requests } = await serve((path, serverOrigin) =>
      path.endsWith('offset=2')
        ? { body: { next: null, results: [device(3, 'planned', { rack: null, position: null, serial: '' })] } }
        : {
            body: {
              next: `${serverOrigin}/api/dcim/devices/?offset=2`,
              results: [
                device(1, 'active', { custom_fields: { ssh_host_key: 'SHA256:a' } }),
                device(2, 'offline', { custom_fields: { ssh_host_key: null } }),
                device(9, 'active', { primary_ip: null }),
              ],
            },
          },
    );
    const command = [execPath, script, `${origin}/api/dcim/devices/`, tokenFile];
    const common = { role: 'compute', secondsInState: Infinity, labels: {} };
    expect(await listMachines({ ...limits, command })).toEqual([
      {
        ...common,
        serial: 'SN1',
        address: '10.20.0.1',
        hostname: 'node-1',
        hostKey: 'SHA256:a',
        state: 'healthy',
        rack: 7,
        indexInRack: 12,
      },
      {
        ...common,
        serial: 'SN2',
        address: '10.20.0.2',
        hostname: 'node-2',
        state: 'unreachable',
        rack: 7,
        indexInRack: 12,
      },
      { ...common, serial: 'node-3', address: '10.20.0.3', hostname: 'node-3', state: 'uninitialized' },
    ]);
    expect(requests.map(({ authorization }) => authorization)).toEqual(['Token test-token', 'Token test-token']);
  });
});
