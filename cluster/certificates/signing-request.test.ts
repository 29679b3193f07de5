import { describe, expect, test } from 'vitest';
import { declare } from '../decide/testing/fleet.ts';
import { isSignedByControllerManager, secondsToLive, whyNotSigned, type SigningRequest } from './signing-request.ts';

const nothingMore = { details: {}, dnsNames: [], ipAddresses: [], emailAddresses: [], uris: [] };

const alice: SigningRequest = {
  ...nothingMore,
  signer: 'kubernetes.io/kube-apiserver-client',
  commonName: 'alice',
  organizations: ['viewers'],
  usages: ['client auth'],
};
const node = { ...nothingMore, commonName: 'system:node:worker-1', organizations: ['system:nodes'] };
const kubeletClient: SigningRequest = {
  ...node,
  signer: 'kubernetes.io/kube-apiserver-client-kubelet',
  usages: ['client auth', 'digital signature', 'key encipherment'],
};
const kubeletServer: SigningRequest = {
  ...node,
  signer: 'kubernetes.io/kubelet-serving',
  dnsNames: ['worker-1'],
  ipAddresses: ['10.0.0.21'],
  usages: ['server auth', 'digital signature'],
};

describe('which rule of its signer does a request break?', () => {
  test.each<[string, SigningRequest, string | undefined]>([
    ['a person', alice, undefined],
    [
      'a person who wants more usages of a client',
      { ...alice, usages: ['key encipherment', 'client auth'] },
      undefined,
    ],
    ['a person with names', { ...alice, dnsNames: ['a.b'], uris: ['spiffe://x/y'] }, undefined],
    ['somebody who wants to serve, too', { ...alice, usages: ['client auth', 'server auth'] }, 'usage "server auth"'],
    ['somebody who wants to sign', { ...alice, usages: ['client auth', 'cert sign'] }, 'usage "cert sign"'],
    ['a client that is none', { ...alice, usages: ['digital signature'] }, '"client auth" is missing'],
    ['an administrator', { ...alice, organizations: ['dev', 'system:masters'] }, 'system:masters'],

    ['a kubelet', kubeletClient, undefined],
    ['without key encipherment', { ...kubeletClient, usages: ['client auth', 'digital signature'] }, undefined],
    ['a kubelet in no group', { ...kubeletClient, organizations: [] }, 'organizations are none'],
    ['a kubelet in one more group', { ...kubeletClient, organizations: ['system:nodes', 'x'] }, '"system:nodes" alone'],
    ['a person as a kubelet', { ...kubeletClient, commonName: 'alice' }, 'common name "alice"'],
    ['a kubelet with an address', { ...kubeletClient, ipAddresses: ['10.0.0.1'] }, 'the request has "10.0.0.1"'],
    ['a kubelet that serves', { ...kubeletClient, usages: ['server auth', 'digital signature'] }, 'usages are'],
    ['a kubelet that signs nothing', { ...kubeletClient, usages: ['client auth'] }, 'must be "client auth", "dig'],

    ['a kubelet’s server', kubeletServer, undefined],
    ['one that nobody finds', { ...kubeletServer, dnsNames: [], ipAddresses: [] }, 'no DNS name and no IP address'],
    ['one with a mail address', { ...kubeletServer, emailAddresses: ['a@b.c'] }, 'the request has "a@b.c"'],
    ['one that is a client, too', { ...kubeletServer, usages: [...kubeletServer.usages, 'client auth'] }, 'usages are'],
    [
      'one of another group',
      { ...kubeletServer, organizations: ['system:masters'] },
      'organizations are "system:masters"',
    ],

    ['another signer', { ...alice, signer: 'example.com/x' }, 'example.com/x is not a built-in Kubernetes signer'],
    ['the signer of old', { ...alice, signer: 'kubernetes.io/legacy-unknown' }, 'not a built-in'],
  ])('%s', (_who, request, because) => {
    if (because === undefined) expect(whyNotSigned(request)).toBeUndefined();
    else expect(whyNotSigned(request)).toContain(because);
  });
});

test.each([
  ['not said', undefined, 8760],
  ['shorter than others of the cluster', 86_400, 24],
  ['longer than any of the cluster', 10 * 365 * 86_400, 8760],
])('how long does it live when that is %s?', (_what, seconds, hours) => {
  const asked = { ...alice, ...(seconds !== undefined && { expirationSeconds: seconds }) };
  expect(secondsToLive(asked, declare())).toBe(hours * 3600);
});

test.each([
  ['', []],
  ['--cluster-signing-duration=1h', []],
  ['--cluster-signing-cert-file=/a', [alice, kubeletClient, kubeletServer]],
  ['--cluster_signing_kubelet_client_cert_file=/a', [kubeletClient]],
  ['--cluster-signing-kubelet-serving-cert-file=/a', [kubeletServer]],
  ['--cluster-signing-kube-apiserver-client-cert-file=/a', [alice]],
])('what does kube-controller-manager sign with %j?', (flag, wanted) => {
  const declaration = declare({ options: `  kube-controller-manager: {extra_args: [${flag}]}` });
  const signs = ({ signer }: SigningRequest) => isSignedByControllerManager(declaration, signer);
  expect([alice, kubeletClient, kubeletServer].filter(signs)).toEqual(wanted);
});
