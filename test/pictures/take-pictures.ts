import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { Client, Connection } from '@temporalio/client';
import { z } from 'zod';
import { LabError } from '../../lab/errors.ts';
import { clusterWorkflowId, operationWorkflowId } from '../../workflows/contracts.ts';
import { openTab, type Tab } from './browser.ts';

interface PicturesOptions {
  readonly cluster: string;
  /** Temporal's ports on 127.0.0.1. */
  readonly ports: { readonly temporal: number; readonly temporalUi: number };
  readonly directory: string;
}

interface Picture {
  readonly file: string;
  readonly url: string;
  /** In pixels. */
  readonly height: number;
  /** A text that the page shows only when it has loaded and decrypted its data. */
  readonly shows: string;
  /** The label of a button to press before the picture is taken. */
  readonly press?: string;
}

/** JavaScript for the page and its frames, in which the Web UI shows Markdown. */
const documents = "[document, ...[...document.querySelectorAll('iframe')].map((frame) => frame.contentDocument)]";

const width = 1400;
const loadSeconds = 60;
/** Time for the rest of the page and its animations. */
const settleMilliseconds = 3000;

/**
 * Writes four pictures of the Web UI: the cluster's workflow and its largest operation, each with its history and its details. Returns the
 * files' paths. Throws LabError, and writes nothing, if a page does not load.
 */
export async function takePictures({ cluster, ports, directory }: PicturesOptions): Promise<string[]> {
  const workflows = `http://127.0.0.1:${ports.temporalUi}/namespaces/default/workflows`;
  const entity = `${workflows}/${await runPath(ports.temporal, clusterWorkflowId(cluster), 'Running')}`;
  const operation = `${workflows}/${await runPath(ports.temporal, operationWorkflowId(cluster), 'Completed')}`;
  const summary = `reconcile ${cluster}`;
  const pictures: Picture[] = [
    { file: 'cluster.png', url: `${entity}/history`, height: 1000, shows: summary },
    { file: 'cluster-details.png', url: `${entity}/user-metadata`, height: 760, shows: summary },
    { file: 'operation-details.png', url: `${operation}/user-metadata`, height: 900, shows: summary },
    {
      file: 'operation.png',
      url: `${operation}/history?sort=ascending`,
      height: 1500,
      shows: 'converged',
      press: 'Minimized',
    },
  ];
  await using tab = await openTab();
  const images = new Map<string, Buffer>();
  for (const picture of pictures) images.set(join(directory, picture.file), await take(tab, picture));
  for (const [path, image] of images) writeFileSync(path, image);
  return [...images.keys()];
}

/** `WORKFLOW/RUN` of the run with the longest history. Among a cluster's operations, that is the one that built the cluster. */
async function runPath(port: number, workflowId: string, status: 'Running' | 'Completed'): Promise<string> {
  const connection = await Connection.connect({ address: `127.0.0.1:${port}` });
  const query = `WorkflowId = '${workflowId}' AND ExecutionStatus = '${status}'`;
  const runs = [];
  try {
    for await (const run of new Client({ connection }).workflow.list({ query })) runs.push(run);
  } finally {
    await connection.close();
  }
  const [longest] = runs.toSorted((a, b) => b.historyLength - a.historyLength);
  if (longest !== undefined) return `${encodeURIComponent(workflowId)}/${longest.runId}`;
  throw new LabError({
    what: `${workflowId} can't be shown`,
    why: `none of its runs is ${status}`,
    fix: 'npm run demo',
  });
}

async function take(tab: Tab, { url, height, shows, press }: Picture): Promise<Buffer> {
  await tab.call('Emulation.setDeviceMetricsOverride', { width, height, deviceScaleFactor: 1, mobile: false });
  await tab.call('Page.navigate', { url });
  await untilTrue(
    tab,
    `${documents}.some((one) => one?.body?.textContent.includes(${JSON.stringify(shows)}))`,
    `${url} does not show "${shows}"`,
  );
  if (press !== undefined) {
    const button = `[...document.querySelectorAll('button')].find((one) => one.innerText.trim() === ${JSON.stringify(press)})`;
    await untilTrue(tab, `(${button}.click(), true)`, `${url} has no button "${press}"`);
  }
  await sleep(settleMilliseconds);
  const { data } = z.object({ data: z.string() }).parse(await tab.call('Page.captureScreenshot'));
  return Buffer.from(data, 'base64');
}

/** Evaluates JavaScript in the page once a second, until the result is true. An exception counts as false. */
async function untilTrue(tab: Tab, expression: string, otherwise: string): Promise<void> {
  const isTrue = z.object({ result: z.object({ value: z.literal(true) }) });
  for (let second = 0; second < loadSeconds; second++) {
    if (isTrue.safeParse(await tab.call('Runtime.evaluate', { expression })).success) return;
    await sleep(1000);
  }
  throw new LabError({
    what: 'a page of the Web UI did not load',
    why: `after ${loadSeconds} s, ${otherwise}`,
    fix: 'open the page in a browser. The Temporal worker decrypts its data, so the worker must be running: npm run demo',
  });
}
