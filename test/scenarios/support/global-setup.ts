import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { env } from 'node:process';
import { loadWorkflowBundle } from '../../../worker/bundle.ts';
import { lab } from './harness.ts';

/** With CKE_E2E_KEEP=1 an existing lab is reused and is left running afterwards, so that you can inspect it. */
const keep = env['CKE_E2E_KEEP'] === '1';

const directory = mkdtempSync(join(tmpdir(), 'cke-e2e-'));

/**
 * All e2e tests share one lab. The first test that needs it brings it up, and it is taken down after the last test. The workflow code is
 * bundled once for all Temporal workers.
 */
export async function setup(): Promise<void> {
  if (!keep) await lab.down();
  const file = join(directory, 'workflow-bundle.js');
  writeFileSync(file, await loadWorkflowBundle());
  env['CKE_WORKFLOW_BUNDLE'] = file;
}

export async function teardown(): Promise<void> {
  if (!keep) await lab.down();
  rmSync(directory, { recursive: true });
}
