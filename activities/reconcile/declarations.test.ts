import { expect, test } from 'vitest';
import { defaultKubernetesVersion } from '../../cluster/declaration/versions/minors.ts';
import { document } from '../../cluster/declaration/testing/minimal.ts';
import { codeOf } from '../../test/fixtures/code-of.ts';
import { acceptedDeclarations, declarationOf, requireValidDeclaration, requireValidEdit } from './declarations.ts';
import { previewAcceptance } from '../apply/planned-change.ts';

/** A declaration that today's rules refuse, as if it had been accepted before these rules existed. */
const text = document({ certificates: 'certificates: {lifetime_hours: 1000000}' });
const stored = { revision: 3, text, by: 'alice', at: '2026-01-01T00:00:00Z' };

test('an accepted declaration can still be loaded, even if it breaks rules that were added later', async () => {
  const { declaration } = await acceptedDeclarations({ get: async () => stored }).get('demo', 'latest');
  expect(declaration).toMatchObject({ name: 'demo', certificates: { lifetime_hours: 1_000_000 } });
  expect(previewAcceptance({ cluster: 'demo', latest: stored, text })).toMatchObject({ revision: 3 });
});

test('a revision is parsed only once, unless restoring a backup has changed its text', async () => {
  const inForce = { ...stored };
  const declarations = acceptedDeclarations({ get: async () => ({ ...inForce }) });
  const { declaration } = await declarations.get('demo', 'latest');
  expect((await declarations.get('demo', 'latest')).declaration).toBe(declaration);
  inForce.text = `${text}dns_exporter: true\n`;
  const restored = await declarations.get('demo', 'latest');
  expect(restored).toMatchObject({ revision: 3, declaration: { dns_exporter: true } });
});

test('a new declaration is validated against today’s rules', async () => {
  const next = { cluster: 'demo', latest: stored, text: `${text}dns_exporter: true\n` };
  expect(await codeOf((async () => requireValidDeclaration(next))())).toBe('DeclarationRefused');
  expect(await codeOf((async () => previewAcceptance(next))())).toBe('DeclarationRefused');
});

test('replacing a node is refused only for problems that the edit introduces, even if the declaration breaks a newer rule', async () => {
  const edited = text.replace('10.0.0.11', '10.0.0.12');
  const declaration = requireValidEdit({ cluster: 'demo', latest: stored, text: edited });
  expect(declaration.nodes[0]).toMatchObject({ address: '10.0.0.12' });
  expect(declaration.kubernetes_version).toBe('1.34.4');
  const withDuplicateAddress = text.replace('10.0.0.11', '10.0.0.21');
  const call = (async () => requireValidEdit({ cluster: 'demo', latest: stored, text: withDuplicateAddress }))();
  await expect(call).rejects.toMatchObject({
    complaint: { got: expect.stringMatching(/^\/nodes\/1\/address[^;]*$/) as unknown },
  });
});

const plain = document();
const withVersion = (version: string) => document({ x: `kubernetes_version: ${version}` });

// prettier-ignore
test.each([
  { question: 'a new cluster', latest: undefined, text: plain, version: defaultKubernetesVersion },
  { question: 'a cluster built by release 0.1.0', latest: { text: plain }, text: `${plain}dns_exporter: true\n`, version: '1.34.4' },
  { question: 'a cluster that is edited', latest: { text: plain, kubernetesVersion: '1.36.8' }, text: `${plain}dns_exporter: true\n`, version: '1.36.8' },
  { question: 'the accepted text is applied again', latest: { text: plain, kubernetesVersion: '1.36.8' }, text: plain, version: '1.36.8' },
  { question: 'kubernetes_version is removed', latest: { text: withVersion('1.35.12'), kubernetesVersion: '1.35.12' }, text: plain, version: '1.35.12' },
  { question: 'kubernetes_version is removed after release 0.1.0 accepted it', latest: { text: withVersion('1.35.0') }, text: plain, version: '1.35.0' },
  { question: 'a version is declared', latest: { text: plain, kubernetesVersion: '1.36.8' }, text: withVersion('1.37.3'), version: '1.37.3' },
])('$question: Kubernetes $version', ({ latest, text: nextText, version }) => {
  const next = { cluster: 'demo', latest: latest && { ...stored, ...latest }, text: nextText };
  expect(previewAcceptance(next).declaration.kubernetes_version).toBe(version);
});

test('images named in a declaration are validated against the cluster’s current Kubernetes version', () => {
  const pinned = document({ images: 'images: {kubelet: "ghcr.io/siderolabs/kubelet:v1.34.7"}' });
  const latest = { ...stored, text: plain };
  expect(requireValidDeclaration({ cluster: 'demo', latest, text: pinned }).images.kubelet).toMatch('v1.34.7');
  expect(declarationOf('demo', latest).images.kubelet).toMatch('v1.34.4');
});
