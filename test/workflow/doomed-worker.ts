import { readFile } from 'node:fs/promises';
import { argv, stdout } from 'node:process';
import { NativeConnection } from '@temporalio/worker';
import { createWorker } from '../../worker/temporal.ts';
import { nodeAttributesStep, scriptActivities, decisionWithSteps } from './script.ts';

/**
 * A Temporal worker that starts a step and never finishes, so that the test can kill the worker in the middle of the step.
 * Arguments: Temporal's address, the task queue, the path of the workflow bundle.
 */
const [, , address = '', taskQueue = '', bundle = ''] = argv;
const { activities } = scriptActivities({
  look: () => decisionWithSteps(nodeAttributesStep(['cp-1'])),
  step: ({ node }) => {
    stdout.write(`updateNodeAttributes ${node}\n`);
    return new Promise(() => undefined);
  },
});
const worker = await createWorker({
  connection: await NativeConnection.connect({ address }),
  namespace: 'default',
  taskQueue,
  bundle: await readFile(bundle, 'utf8'),
  activities,
});
await worker.run();
