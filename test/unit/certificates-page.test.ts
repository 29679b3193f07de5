import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { components } from '../../cluster/components/component.ts';
import { componentSpec, componentsOf } from '../../cluster/components/component-spec.ts';
import { vaultKmsEncryption, declare } from '../../cluster/reconcile/testing/fleet.ts';
import { certificateRequest } from '../../cluster/certificates/catalogue.ts';
import {
  certificateKinds,
  type CertificateKind,
  type CertificateRequest,
} from '../../cluster/certificates/certificate.ts';
import { certificateLocations, certificateReloadMethod } from '../../cluster/certificates/holders.ts';

const declaration = declare({ encryption: vaultKmsEncryption });
const [node] = declaration.nodes;
if (node === undefined) throw new Error('no node');

/** The paths at which a control plane's specs put a kind of certificate, without file extensions. */
function pathsOf(kind: CertificateKind): string[] {
  const files = componentsOf(declaration, node!).flatMap((component) => {
    const membership = { start: 'settled' as const, directory: 'm-1' };
    return componentSpec({ declaration, node: node!, component, ...(component === 'etcd' && { membership }) }).files;
  });
  const filesOfKind = files.filter((file) => 'certificate' in file && file.certificate.kind === kind);
  return [...new Set(filesOfKind.map(({ path }) => path.replace(/\.(crt|key)$/u, '')))].sort();
}

test.each(certificateKinds)('a certificate of kind %s is installed at the paths listed in the catalogue', (kind) => {
  const { holder, locations } = certificateLocations[kind];
  const isOnNodes = components.some((component) => component === holder);
  expect(pathsOf(kind)).toEqual(isOnNodes ? [...locations].sort() : []);
});

test('only root can read a private key or a kubeconfig', () => {
  for (const component of componentsOf(declaration, node)) {
    const membership = { start: 'settled' as const, directory: 'm-1' };
    const { files } = componentSpec({
      declaration,
      node,
      component,
      ...(component === 'etcd' && { membership }),
    });
    for (const { path, mode, content } of files)
      if (content === 'private-key' || content === 'kubeconfig') expect([path, mode]).toEqual([path, '0600']);
  }
});

function requestOf(kind: CertificateKind): CertificateRequest {
  if (kind === 'webhook')
    return certificateRequest({ kind, declaration, service: { namespace: 'NS', name: 'SERVICE' } });
  if (kind === 'etcd-user') return certificateRequest({ kind, declaration, user: 'NAME' });
  return certificateRequest({ kind, declaration, node: { ...node!, name: 'NODE', address: '192.0.2.1' } });
}

function rowOf(kind: CertificateKind): string[] {
  const { holder, locations, lifetime } = certificateLocations[kind];
  const { authority, commonName, organizations, dnsNames, ipAddresses, usages } = requestOf(kind);
  const component = components.find((one) => one === holder);
  return [
    kind,
    authority,
    [commonName, ...organizations.map((name) => `O=${name}`)].join(', '),
    [...dnsNames, ...ipAddresses].map((name) => name.replace('192.0.2.1', 'ADDRESS')).join(' ') || '–',
    usages.join(', '),
    lifetime,
    `${holder}: ${locations.join(', ')}`,
    component === undefined ? '–' : certificateReloadMethod(component),
  ];
}

test('the table in docs/operate/certificates.md matches the catalogue', () => {
  const text = readFileSync(new URL('../../docs/operate/certificates.md', import.meta.url), 'utf8');
  const rows = text
    .split('\n')
    .filter((line) => line.startsWith('| `'))
    .map((line) =>
      line
        .slice(1, -1)
        .split(' | ')
        .map((cell) => cell.trim().replaceAll('`', '')),
    );
  expect(rows).toEqual(certificateKinds.map(rowOf));
});
