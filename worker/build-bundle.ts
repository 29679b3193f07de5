import { writeFile } from 'node:fs/promises';
import { argv } from 'node:process';
import { buildWorkflowBundle } from './bundle.ts';

/** Writes the workflow bundle to the file named by the first argument. The Docker image build and `bundle.ts` run this script. */
const [, , target = 'workflow-bundle.js'] = argv;
await writeFile(target, await buildWorkflowBundle());
console.log(`workflow bundle written to ${target}`);
