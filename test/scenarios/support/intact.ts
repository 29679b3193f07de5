import { expect } from 'vitest';
import { componentsOf } from '../../../cluster/components/component-spec.ts';
import type { Declaration, NodeDeclaration } from '../../../cluster/declaration/declaration.ts';
import { controlPlaneNames } from '../../../cluster/declaration/nodes.ts';
import { parseDeclaration } from '../../../cluster/declaration/parse/parse.ts';
import { canonicalSerial, certificateKeyPairsOn, serialsForNodes } from '../certificates/certificates.ts';
import { allContainers, certificatesOf } from './containers.ts';
import type { Container } from './containers.ts';
import { acceptedDeclaration } from './servers.ts';
import { printMeasurement, lab, status } from './harness.ts';

interface IntactClusterInput {
  readonly declaration: string;
  /**
   * How many file sets (one component's files on one node) were being installed when the Temporal worker died or Vault became
   * unavailable. The certificates issued for those sets may be unused.
   */
  readonly interruptedFileSets: number;
}

/** Expects exactly the declared containers and etcd members, and that each certificate matches its key and its container's label. */
export async function expectClusterIntact({
  declaration: text,
  interruptedFileSets,
}: IntactClusterInput): Promise<void> {
  const parsed = parseDeclaration(text);
  if (parsed.outcome !== 'accepted') throw new Error('the declaration is not accepted');
  const { declaration } = parsed;
  const containers = await allContainers(declaration.nodes.map(({ name }) => lab.node(name)));
  expect(namesOf(containers), 'containers').toEqual(wantedContainers(declaration));
  await expectMembers(controlPlaneNames(declaration));
  await expectConsistentCertificates(containers, interruptedFileSets);
}

/** Expects that every powered-on lab node has exactly the declared containers, and that etcd has a member for each control plane. */
export async function expectLabAsDeclared(): Promise<void> {
  const declaration = await acceptedDeclaration();
  await expectMembers(controlPlaneNames(declaration));
  expect(namesOf(await allContainers()), 'containers in the whole lab').toEqual(wantedContainers(declaration));
}

const namesOf = (containers: readonly Container[]): string[] =>
  containers.map(({ node, name }) => `${node}/${name}`).sort();

function wantedContainers(declaration: Declaration): string[] {
  const wanted = (node: NodeDeclaration) => ['cke-files', ...componentsOf(declaration, node)];
  return declaration.nodes.flatMap((node) => wanted(node).map((name) => `${node.name}/${name}`)).sort();
}

/** Expects that exactly these nodes are etcd members, and that all are voters and in sync. */
export async function expectMembers(names: readonly string[]): Promise<void> {
  const members = async () => {
    const etcd = (await status()).view?.etcd;
    if (etcd?.state !== 'observed') return 'etcd cannot be observed';
    return etcd.members.map(({ node, role, sync }) => `${node}: ${role}, ${sync}`).sort();
  };
  // On a busy machine a member may respond too late for one observation, so poll.
  const pollOptions = { timeout: 60_000, interval: 1_000, message: 'etcd members' };
  await expect.poll(members, pollOptions).toEqual(names.map((name) => `${name}: voter, synced`).sort());
}

async function expectConsistentCertificates(
  containers: readonly Container[],
  interruptedFileSets: number,
): Promise<void> {
  const pairs = (
    await Promise.all(
      [...new Set(containers.map(({ node }) => node))].map((name) => certificateKeyPairsOn(lab.node(name))),
    )
  ).flat();
  expect(
    pairs.filter(({ keyMatches }) => !keyMatches),
    'certificates that do not match their key',
  ).toEqual([]);
  const serialsInLabels = containers.flatMap((container) =>
    certificatesOf(container).map(({ serial }) => canonicalSerial(serial)),
  );
  expect(unique(pairs.map(({ serial }) => serial)), 'the certificates on disk match the container labels').toEqual(
    unique(serialsInLabels),
  );
  for (const container of containers) {
    const kinds = certificatesOf(container).map(({ kind }) => kind);
    expect(kinds, `certificate kinds of ${container.name} on ${container.node}`).toEqual([...new Set(kinds)]);
  }
  const issued = unique(await serialsForNodes());
  const unused = issued.filter((serial) => !serialsInLabels.includes(serial));
  const largestSet = Math.max(...containers.map((container) => certificatesOf(container).length));
  printMeasurement(
    'certificates in use, issued, unused',
    [unique(serialsInLabels).length, issued.length, unused.length].join(', '),
  );
  expect(
    unique(serialsInLabels).filter((serial) => !issued.includes(serial)),
    'certificates in use that Vault did not issue',
  ).toEqual([]);
  expect(unused.length, 'certificates that nobody uses').toBeLessThanOrEqual(interruptedFileSets * largestSet);
}

const unique = (values: readonly string[]): string[] => [...new Set(values)].sort();
