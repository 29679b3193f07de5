import { chmodSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, beforeAll, expect, test } from 'vitest';
import type { RepairView } from '../../../cluster/maintenance/repair.ts';
import { withWorkerKillAtEachBoundary } from '../support/worker-kills.ts';
import { declaredNames, writeDeclaration } from '../support/declaration.ts';
import { fromJson } from '../support/json.ts';
import { ensureCluster } from '../support/cluster-setup.ts';
import { apply, cke, cluster, printMeasurement, kubectl, lab, formatSeconds, until } from '../support/harness.ts';

/** Holds scripts and files that the Temporal worker can access, whichever user it runs as. */
const directory = mkdtempSync(join(tmpdir(), 'cke-repairs-'));
const powerCycleRequestsFile = join(directory, 'power-cycle-requests');
/** This file exists while a machine needs a power cycle. */
const needsPowerCycleFile = join(directory, 'needs-power-cycle');
const scriptPath = (name: string) => join(directory, name);

/**
 * The Temporal worker requests a power cycle by appending the machine's address to a file.
 * The test acts as the power distribution unit: it reads the file and power-cycles the machine.
 */
const powerCycle = `#!/bin/sh
echo "$1" >>${powerCycleRequestsFile}
`;

/** A script that prints `true` if sshd accepts a connection. */
const isHealthy = `#!/bin/bash
timeout 2 bash -c "</dev/tcp/$1/22" 2>/dev/null && echo true
`;
/** A script that prints `true` unless the machine needs a power cycle. */
const needsNoPowerCycleScript = `#!/bin/sh
[ -e ${needsPowerCycleFile} ] || echo true
`;
/** A script that prints `true` if the simulated power distribution unit has switched on the machine with address $1 since time $2. */
const hasBooted = `#!/bin/sh
[ "$(cat ${directory}/on-$1)" -ge "$2" ] && echo true
`;
const programs = {
  'power-cycle': powerCycle,
  'is-healthy': isHealthy,
  'needs-no-power-cycle': needsNoPowerCycleScript,
  'has-booted': hasBooted,
};

const repair = {
  repair_procedures: [
    {
      machine_types: ['lab'],
      repair_operations: [
        {
          operation: 'unreachable',
          health_check_command: [scriptPath('is-healthy')],
          repair_steps: [{ repair_command: [scriptPath('power-cycle')], watch_seconds: 300 }],
        },
        {
          operation: 'degraded',
          health_check_command: [scriptPath('needs-no-power-cycle')],
          repair_steps: [{ repair_command: [scriptPath('power-cycle')], need_drain: true, watch_seconds: 300 }],
        },
        {
          operation: 'hopeless',
          health_check_command: ['/bin/false'],
          repair_steps: [{ repair_command: ['/bin/true'], need_drain: true, watch_seconds: 5 }],
        },
      ],
    },
  ],
};

const reboot = { reboot_command: [scriptPath('power-cycle')], boot_check_command: [scriptPath('has-booted')] };

const powerCycleRequests = () => readFileSync(powerCycleRequestsFile, 'utf8').split('\n').filter(Boolean);
const powerUnitAbort = new AbortController();

async function runPowerUnit(): Promise<void> {
  for (let done = 0; !powerUnitAbort.signal.aborted; await sleep(500)) {
    const address = powerCycleRequests()[done];
    const name = declaredNames.find((one) => lab.node(one).address === address);
    if (address === undefined || name === undefined) continue;
    done += 1;
    if ((await lab.node(name).state()) !== 'off') await lab.node(name).powerOff();
    await lab.node(name).powerOn();
    rmSync(needsPowerCycleFile, { force: true });
    writeFileSync(join(directory, `on-${address}`), String(Math.floor(Date.now() / 1000)));
  }
}

let powerUnitLoop: Promise<void>;

beforeAll(async () => {
  for (const [name, text] of Object.entries(programs)) {
    writeFileSync(scriptPath(name), text);
    chmodSync(scriptPath(name), 0o755);
  }
  writeFileSync(powerCycleRequestsFile, '');
  chmodSync(powerCycleRequestsFile, 0o666);
  chmodSync(directory, 0o755);
  await ensureCluster();
  const file = writeDeclaration((document) => {
    document.set('repair', document.createNode(repair));
    document.set('reboot', document.createNode(reboot));
  });
  expect(await apply(file)).toMatchObject({ outcome: 'converged' });
  powerUnitLoop = runPowerUnit();
});
afterAll(async () => {
  powerUnitAbort.abort();
  await powerUnitLoop;
  await cke('repair', 'delete', '--cluster', cluster);
  rmSync(directory, { recursive: true });
  await ensureCluster();
});

const repairs = async () =>
  fromJson<RepairView[]>((await cke('repair', 'list', '--cluster', cluster, '--output', 'json')).stdout);
const repairOf = async (machine: string) => (await repairs()).find((one) => one.machine === machine);
const requestRepair = (machine: string, operation: string) =>
  cke('repair', 'add', machine, '--operation', operation, '--wait', '--cluster', cluster);

async function untilReady(name: string): Promise<void> {
  const path = '--output=jsonpath={.spec.unschedulable} {.status.conditions[?(@.type=="Ready")].status}';
  await until(
    `${name} is Ready and schedulable`,
    async () => (await kubectl('get', 'node', name, path)).trim() === 'True' || undefined,
    { seconds: 300, everyMilliseconds: 2000 },
  );
}

test('a worker node and a control plane that have lost power are power-cycled, once each', async () => {
  for (const name of ['worker-1', 'cp-2']) {
    const before = powerCycleRequests().length;
    await lab.node(name).powerOff();
    const begun = performance.now();
    const { code, stderr } = await requestRepair(name, 'unreachable');
    printMeasurement(`${name} repaired`, formatSeconds(performance.now() - begun));
    expect(code, stderr).toBe(0);
    expect(powerCycleRequests().slice(before)).toEqual([lab.node(name).address]);
    expect(await repairOf(name)).toMatchObject({ stage: 'succeeded' });
    await untilReady(name);
  }
});

test('a healthy machine is left alone', async () => {
  const before = powerCycleRequests().length;
  const { code, stderr } = await requestRepair('worker-2', 'unreachable');
  expect(code, stderr).toBe(0);
  expect(powerCycleRequests().length).toBe(before);
});

test('the Temporal worker dies before and after each activity of a repair: the node is power-cycled once and uncordoned', async () => {
  const before = powerCycleRequests().length;
  writeFileSync(needsPowerCycleFile, '');
  const deaths = await withWorkerKillAtEachBoundary(async () => {
    const { code, stderr } = await requestRepair('worker-2', 'degraded');
    expect(code, stderr).toBe(0);
    await untilReady('worker-2');
  });
  printMeasurement('deaths of the worker during a repair', deaths.length);
  const repairActivities = ['askForRepair', 'checkRepair', 'evictPods', 'repairMachine', 'uncordonNode'];
  expect(deaths).toEqual(
    expect.arrayContaining(repairActivities.flatMap((name) => [`before ${name}`, `after ${name}`])),
  );
  expect(powerCycleRequests().slice(before)).toEqual([lab.node('worker-2').address]);
}, 1_800_000);

test('if the machine stays unhealthy, the repair fails, status reports the failure, and the node is uncordoned', async () => {
  const { code, stderr } = await requestRepair('worker-2', 'hopeless');
  expect(code).toBe(1);
  expect(stderr).toContain('the machine is not healthy after the only step of hopeless');
  const { stdout } = await cke('status', '--cluster', cluster);
  expect(stdout).toMatch(/Repairs:\n {2}worker-2: failed/u);
  await untilReady('worker-2');
});

test('the declared commands reboot a machine and detect when it is back', async () => {
  const before = powerCycleRequests().length;
  const { code, stderr } = await cke('reboot', 'worker-1', '--wait', '--cluster', cluster);
  expect(code, stderr).toBe(0);
  expect(powerCycleRequests().slice(before)).toEqual([lab.node('worker-1').address]);
  await untilReady('worker-1');
});
