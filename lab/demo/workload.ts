import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { demoCommandError, runForOutput } from './commands.ts';
import type { Lab } from '../lab.ts';

const attempts = 40;
const retryDelayMs = 500;

export async function runWorkload(lab: Lab): Promise<void> {
  await runForOutput(lab, 'kubectl', 'apply', '-f', join(import.meta.dirname, 'workload.yaml'));
  for (const name of ['echo', 'asker'])
    await runForOutput(lab, 'kubectl', 'rollout', 'status', `deployment/${name}`, '--timeout=120s');
}

/** The response that each node got from the Service. */
export interface NodeAnswers {
  readonly address: string;
  readonly answers: readonly { readonly node: string; readonly answer: string }[];
}

/** Sends a request to the Service's cluster IP from every node. This checks that each node's kube-proxy has rules for the Service. */
export async function askFromNodes(lab: Lab): Promise<NodeAnswers> {
  const address = await runForOutput(lab, 'kubectl', 'get', 'service', 'echo', '-o', 'jsonpath={.spec.clusterIP}');
  const answers = await Promise.all(
    lab.nodes().map(async ({ name }) => ({ node: name, answer: await fetchFromNode(lab, name, `http://${address}/`) })),
  );
  return { address, answers };
}

async function fetchFromNode(lab: Lab, node: string, url: string): Promise<string> {
  for (let attempt = 0; attempt < attempts; attempt++) {
    const answer = await lab.node(node).fetch(url);
    if (answer !== undefined) return answer.trim();
    await sleep(retryDelayMs);
  }
  throw demoCommandError(lab, `asking ${url} from ${node}`, `no answer in ${attempts} tries`);
}

/** The responses that the `asker` pod got from the `echo` pods and from the Service. The `echo` pods run on different nodes. */
export interface PodAnswers {
  readonly node: string;
  readonly answers: readonly string[];
}

/** Uses wget, because `nc` would need a hand-written HTTP request. The image's wget has no time limit, so it runs under `timeout`. */
const wgetScript = 'for url in "$@"; do timeout 3 wget -qO- "$url" || exit 1; done';

/** From inside one pod, sends a request to each pod of the `echo` Deployment at its pod address, and then to the Service. */
export async function askFromPod(lab: Lab): Promise<PodAnswers> {
  const nodeNameJsonPath = 'jsonpath={.items[0].spec.nodeName}';
  const runningSelector = '--field-selector=status.phase=Running';
  const node = await runForOutput(
    lab,
    'kubectl',
    'get',
    'pods',
    '-lapp=asker',
    runningSelector,
    '-o',
    nodeNameJsonPath,
  );
  const readyAddressesJsonPath =
    'jsonpath={range .items[*].endpoints[?(@.conditions.ready==true)]}{.addresses[0]} {end}';
  const serviceSelector = '-lkubernetes.io/service-name=echo';
  const addresses = await runForOutput(
    lab,
    'kubectl',
    'get',
    'endpointslices',
    serviceSelector,
    '-o',
    readyAddressesJsonPath,
  );
  const service = await runForOutput(lab, 'kubectl', 'get', 'service', 'echo', '-o', 'jsonpath={.spec.clusterIP}');
  const urls = [...addresses.split(' ').map((address) => `http://${address}:8080/`), `http://${service}/`];
  const answers = await runForOutput(
    lab,
    'kubectl',
    'exec',
    'deploy/asker',
    '--',
    'sh',
    '-c',
    wgetScript,
    'ask',
    ...urls,
  );
  return { node, answers: answers.split('\n') };
}
