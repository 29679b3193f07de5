import process, { stdout } from 'node:process';
import { applyDeclaration, initialise, reconcileAgain, saveKubeconfig, waitForNodes } from './cluster.ts';
import { ensureNodes, writeDeclaration } from './declaration.ts';
import { exitOnSignal } from './interrupt.ts';
import { reportText } from './report.ts';
import { askFromNodes, askFromPod, runWorkload } from './workload.ts';
import { explain } from '../errors.ts';
import { openLab } from '../lab.ts';
import type { Lab } from '../lab.ts';
import { Progress } from '../progress.ts';

/** This Debian release has containerd 2. With containerd 1 the demo would warn that Kubernetes 1.37 is the last version to support it. */
const system = 'forky';

/**
 * `npm run demo` starts a lab and a Temporal worker, builds a cluster from examples/demo.yaml, runs a Deployment and sends requests to its
 * Service. Each phase reuses what already exists, so the demo can be run again no matter how the last run ended.
 */
async function demo(lab: Lab, progress: Progress): Promise<void> {
  await lab.up({ systems: [system] });
  await ensureNodes(lab, { system });
  const declaration = writeDeclaration(lab);
  await progress.phase('cke-client init', () => initialise(lab));
  await progress.phase('starting a worker', () => lab.startWorkers());
  const bootstrap = await applyDeclaration(lab, progress, declaration);
  await progress.phase('cke-client kubeconfig', () => saveKubeconfig(lab));
  await progress.phase('five Ready nodes', () => waitForNodes(lab));
  await progress.phase('a Deployment and its Service', () => runWorkload(lab));
  const fromNodes = await progress.phase('sending requests to the Service from each node', () => askFromNodes(lab));
  const fromPod = await progress.phase('sending requests to pods and the Service from a pod', () => askFromPod(lab));
  const secondReconcile = await progress.phase('cke-client reconcile: is anything left to do?', () =>
    reconcileAgain(lab),
  );
  stdout.write(await reportText({ lab, progress, bootstrap, fromNodes, fromPod, secondReconcile }));
}

const progress = new Progress();
const lab = openLab({ name: process.env.CKE_LAB_NAME ?? 'demo', progress });
const exitSignal = exitOnSignal(lab.name);
try {
  await demo(lab, progress);
} catch (error) {
  // Exits even while the lab's programs are still being built: waiting would take minutes, and the next run continues the build.
  if (!exitSignal.aborted) {
    console.error(`\n${explain(error)}`);
    process.exit(1);
  }
}
