import { spawn } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { loadavg } from 'node:os';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { writeDeclaration } from '../support/declaration.ts';
import { ensureCluster } from '../support/cluster-setup.ts';
import { apply, printMeasurement, lab, formatSeconds } from '../support/harness.ts';
import { controlPlanes } from '../upgrades/upgrading.ts';

const busyProcesses = 60;
const minutes = 10;

/** The number of connections that a node's kernel has aborted because the peer stopped acknowledging. */
function abortedConnections(name: string): number {
  const lines = readFileSync(`/proc/${lab.node(name).pid()}/net/netstat`, 'utf8').split('\n');
  const [names = [], values = []] = lines.filter((line) => line.startsWith('TcpExt:')).map((line) => line.split(' '));
  const value = Number(values[names.indexOf('TCPAbortOnTimeout')]);
  expect(value).not.toBeNaN();
  return value;
}

const abortsByNode = () => Object.fromEntries(controlPlanes.map((name) => [name, abortedConnections(name)]));

/** Declares kube-apiserver's log verbosity. Changing it recreates kube-apiserver on one control plane after another. */
const declareVerbosity = (verbosity: number) =>
  writeDeclaration((document) =>
    document.setIn(['options', 'kube-api', 'extra_args'], document.createNode([`--v=${verbosity}`])),
  );

beforeAll(ensureCluster);
afterAll(() => apply(writeDeclaration()));

test(
  `with ${busyProcesses} busy processes, changes are still applied and no control plane aborts a TCP connection after a timeout`,
  { timeout: 1_800_000, retry: 0 },
  async () => {
    const before = abortsByNode();
    const end = Date.now() + minutes * 60_000;
    const busy = Array.from({ length: busyProcesses }, () =>
      spawn('timeout', [String(minutes * 60), 'sh', '-c', 'while :; do :; done'], { stdio: 'ignore' }),
    );
    try {
      for (let change = 1; Date.now() < end; change += 1) {
        const begun = performance.now();
        const { outcome, failed, blockers } = await apply(declareVerbosity(1 + (change % 2)));
        printMeasurement(
          `change ${change}, load ${loadavg()[0]?.toFixed(0)}: apply`,
          formatSeconds(performance.now() - begun),
        );
        expect({ outcome, failed, blockers }).toEqual({ outcome: 'converged', failed: [], blockers: [] });
      }
    } finally {
      for (const one of busy) one.kill();
    }
    expect(abortsByNode()).toEqual(before);
  },
);
