import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { TestWorkflowEnvironment } from '@temporalio/testing';
import { DefaultLogger, Runtime } from '@temporalio/worker';
import type { TestProject } from 'vitest/node';
import { silentProgress } from '../../lab/progress.ts';
import { resolveTools } from '../../lab/toolchain.ts';
import { buildWorkflowBundle } from '../../worker/bundle.ts';
import { searchAttributes } from '../../workflows/contracts.ts';

declare module 'vitest' {
  interface ProvidedContext {
    temporalAddress: string;
    temporalProgram: string;
    workflowBundle: string;
  }
}

/**
 * Settings for the Temporal server. All workflow tests share this server and the workflow bundle. The server suggests
 * continue-as-new after only a few history events, so that tests can see a cluster workflow continue as new.
 */
const serverSettings = [
  '--dynamic-config-value',
  'history.transferProcessorMaxPollRPS=500',
  '--dynamic-config-value',
  'limit.historyCount.suggestContinueAsNew=150',
];

export async function setup(project: TestProject): Promise<() => Promise<void>> {
  Runtime.install({ logger: new DefaultLogger('WARN') });
  const tools = await resolveTools(['temporal'], silentProgress());
  const environment = await TestWorkflowEnvironment.createLocal({
    server: {
      executable: { type: 'existing-path', path: tools('temporal') },
      searchAttributes: Object.values(searchAttributes),
      extraArgs: serverSettings,
    },
  });
  const directory = await mkdtemp(join(tmpdir(), 'cke-workflow-tests-'));
  const path = join(directory, 'bundle.js');
  await writeFile(path, await buildWorkflowBundle());
  project.provide('temporalAddress', environment.address);
  project.provide('temporalProgram', tools('temporal'));
  project.provide('workflowBundle', path);
  return async () => {
    await environment.teardown();
    await rm(directory, { recursive: true });
  };
}
