import { existsSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { addressesOf } from './addresses.ts';
import { LabError } from './errors.ts';
import { openLab } from './lab.ts';
import { writeAtomically, writeRecord } from './state.ts';

/** A lab without nodes or servers, whose kubectl only notes that it was started. */
function labWith(kubeconfig: string | undefined) {
  const directory = mkdtempSync(join(tmpdir(), 'lab-'));
  vi.stubEnv('CKE_LAB_STATE', directory);
  onTestFinished(() => {
    vi.unstubAllEnvs();
    rmSync(directory, { recursive: true });
  });
  const lab = openLab({ name: 'empty' });
  const { paths, name } = lab;
  writeRecord(paths.directory, { ...addressesOf({ slot: 7 }), name, slot: 7, bridge: 'ckb', cgroup: 'cke', nodes: [] });
  writeAtomically(paths.vaultKeys, JSON.stringify({ unsealKey: 'key', rootToken: 'token' }));
  writeAtomically(join(paths.bin, 'kubectl'), '#!/bin/sh\n: >"$0.started"\n', 0o755);
  if (kubeconfig !== undefined) writeAtomically(paths.kubeconfig, kubeconfig);
  return { lab, kubectlStarted: () => existsSync(join(paths.bin, 'kubectl.started')) };
}

test.each([
  ['missing', undefined],
  ['empty', ''],
])('if the kubeconfig is %s, kubectl is not left to try its default address', async (_, kubeconfig) => {
  const { lab, kubectlStarted } = labWith(kubeconfig);
  await expect(lab.setPodRoutes()).rejects.toThrow(LabError);
  expect((await lab.run('kubectl', ['get', 'nodes'])).code).toBe(1);
  expect(kubectlStarted()).toBe(false);
});

test.each([
  ['the lab’s kubeconfig', 'clusters:\n- cluster:\n    server: https://10.88.7.11:6443\n', ['get', 'nodes']],
  ['another kubeconfig', undefined, ['--kubeconfig', 'other', 'get', 'nodes']],
])('kubectl runs with %s', async (_, kubeconfig, args) => {
  const { lab, kubectlStarted } = labWith(kubeconfig);
  await lab.run('kubectl', args);
  expect(kubectlStarted()).toBe(true);
});
