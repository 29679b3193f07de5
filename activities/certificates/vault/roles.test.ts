import { expect, test } from 'vitest';
import { certificateKinds } from '../../../cluster/certificates/certificate.ts';
import { requestForKind } from '../../../test/integration/vault-requests.ts';
import { rolesWrittenByInit, roleName } from './roles.ts';

test.each(certificateKinds)(
  '%s: the PKI role allows the subject and usages in the certificate catalogue, and no others',
  (kind) => {
    const request = requestForKind(kind);
    const role = rolesWrittenByInit.find(({ name }) => name === roleName(request));
    const { organizations, usages, commonName, ipAddresses } = request;
    expect(role).toMatchObject({
      authority: request.authority,
      parameters: {
        organization: organizations,
        client_flag: usages.includes('client'),
        server_flag: usages.includes('server'),
      },
    });
    const { allow_any_name: allowsAnyName, allowed_domains: names } = role?.parameters ?? {};
    if (allowsAnyName === true) return;
    expect([names, ipAddresses]).toEqual([[commonName], []]);
  },
);

test('only the PKI roles for etcd’s root user and for administrators limit a certificate’s lifetime', () => {
  const limited = rolesWrittenByInit.flatMap(({ name, parameters }) =>
    parameters.max_ttl === 0 ? [] : [`${name}: ${parameters.max_ttl / 3600} h`],
  );
  expect(limited).toEqual(['etcd-root: 2 h', 'admin-system-masters: 48 h', 'admin-cke-administrators: 48 h']);
});

test.each([
  [['system:masters'], /^admin-system-masters$/],
  [['cke:administrators'], /^admin-cke-administrators$/],
  [['ops'], /^admin-groups-[0-9a-f]{12}$/],
  [['system:masters', 'ops'], /^admin-groups-[0-9a-f]{12}$/],
  [[], /^admin-groups-[0-9a-f]{12}$/],
])('a kubeconfig for the groups %j uses the PKI role %s', (organizations, name) => {
  expect(roleName({ kind: 'admin', organizations })).toMatch(name);
});

test('the same groups in any order share a role, and different groups get different roles', () => {
  const names = [['ops', 'dev'], ['dev', 'ops'], ['dev'], ['ops,dev']].map((organizations) =>
    roleName({ kind: 'admin', organizations }),
  );
  expect(names[0]).toBe(names[1]);
  expect(new Set(names).size).toBe(3);
});
