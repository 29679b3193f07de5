import { execFile } from 'node:child_process';
import { existsSync } from 'node:fs';
import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { env, execPath } from 'node:process';
import { promisify } from 'node:util';
import { bundleWorkflowCode, DefaultLogger } from '@temporalio/worker';
import { modulePath } from '../activities/manager/module-path.ts';

/** Path of the failure converter's module. The bundle includes the module, and the worker also loads it as a file. */
export const failureConverterPath = modulePath('../workflows/manager/failure-converter', import.meta.url);

/** Path of the prebuilt bundle. A released package contains this file, but a git checkout does not. */
const packagedBundlePath = join(import.meta.dirname, 'workflow-bundle.js');

/**
 * Loads the workflow code as one file. If CKE_WORKFLOW_BUNDLE is set, as in the Docker image, reads that file. Throws if that file is
 * missing, because a fallback would hide a broken image. Without the variable, reads the released package's bundle, or builds a bundle if
 * there is none.
 */
export async function loadWorkflowBundle(): Promise<string> {
  const prebuilt = env['CKE_WORKFLOW_BUNDLE'] || (existsSync(packagedBundlePath) && packagedBundlePath);
  return prebuilt ? readFile(prebuilt, 'utf8') : bundleInChildProcess();
}

/** Bundles in a child process, since the bundler's memory (about 80 MB) would otherwise never be released. */
async function bundleInChildProcess(): Promise<string> {
  const directory = await mkdtemp(join(tmpdir(), 'cke-bundle-'));
  try {
    const target = join(directory, 'workflow-bundle.js');
    await promisify(execFile)(execPath, [modulePath('./build-bundle', import.meta.url), target]);
    return await readFile(target, 'utf8');
  } finally {
    await rm(directory, { recursive: true });
  }
}

export async function buildWorkflowBundle(): Promise<string> {
  const { code } = await bundleWorkflowCode({
    workflowsPath: modulePath('../workflows/index', import.meta.url),
    failureConverterPath,
    payloadConverterPath: modulePath('../workflows/manager/payload-converter', import.meta.url),
    workflowInterceptorModules: [modulePath('../workflows/manager/interceptors', import.meta.url)],
    logger: new DefaultLogger('WARN'),
    // Leaves sources out of the source map, because a worker keeps several copies of the bundle in memory. Stack traces still name files
    // and lines.
    webpackConfigHook: (config) => ({ ...config, devtool: 'inline-nosources-source-map' }),
  });
  return code;
}
