import { setTimeout as sleep } from 'node:timers/promises';
import { askStatus } from '../../client/requests.ts';
import { runShowingStderr } from '../../lab/demo-commands.ts';
import type { LabNode } from '../../lab/lab-node.ts';
import { activitiesText, roundsText } from './bootstrap.ts';
import { seconds, type Figure } from './figures.ts';
import { operationsSince } from './operation-history.ts';
import type { Site } from './site.ts';

const [member, newcomer] = ['cp-3', 'spare-1'];

const cke = '36–39 s, and the old machine goes on running';

/** Replaces a healthy control plane with a spare machine. Then powers the spare off and replaces it with the original machine. */
export async function replacement(site: Site): Promise<Figure[]> {
  const { lab } = site;
  const [there, spare] = [lab.node(member), await lab.addNode(newcomer)];
  await site.settled();
  // The worker only considers the etcd members stable after it has observed them for a while.
  await site.reconcile();
  const healthy = await replaceAndClean(site, there, spare);
  await spare.powerOff();
  const noticed = await timeUntilFailureShown(site);
  const dead = await replaceAndClean(site, spare, there);
  const cleaned = await timeCleanupAfterPowerOn(site, spare);
  return [
    {
      what: 'replacement of a healthy control plane, old machine drained and cleaned',
      ours: seconds(healthy),
      cke,
      goal: '< 30 s',
    },
    { what: 'a control plane loses its power: until status says so', ours: seconds(noticed) },
    {
      what: 'replacement of a dead control plane, ordered once status shows the failure',
      ours: seconds(dead),
      cke,
      goal: '< 40 s',
    },
    { what: '… then from its power-on until its machine is clean', ours: seconds(cleaned) },
  ];
}

/** Milliseconds until status shows an operation that did not converge. That is when an operator would order the replacement. */
async function timeUntilFailureShown({ client, cluster }: Site): Promise<number> {
  const begun = performance.now();
  while ((await askStatus(client, cluster))?.lastReport?.outcome === 'converged') await sleep(200);
  return performance.now() - begun;
}

/** Milliseconds that `cke-client replace` takes. Throws if the cluster does not converge. */
async function replaceAndClean({ lab, client, cluster }: Site, old: LabNode, fresh: LabNode): Promise<number> {
  const [since, begun] = [Date.now(), performance.now()];
  const words = ['replace', old.name, '--with', fresh.address, '--hostname', fresh.name, '--cluster', cluster];
  const { code, stdout } = await runShowingStderr(lab, 'cke-client', ...words);
  const milliseconds = performance.now() - begun;
  const operations = await operationsSince(client, cluster, since);
  process.stdout.write(`${roundsText(operations)}\n${activitiesText(operations)}\n`);
  if (code !== 0) throw new Error(`cke-client ${words.join(' ')} ended with ${code}: ${stdout}`);
  return milliseconds;
}

async function timeCleanupAfterPowerOn({ lab }: Site, node: LabNode): Promise<number> {
  await lab.node(node.name).powerOn();
  const begun = performance.now();
  const left = () => node.exec(['docker', 'ps', '--all', '--quiet']);
  while ((await left()).trim() !== '') await sleep(200);
  return performance.now() - begun;
}
