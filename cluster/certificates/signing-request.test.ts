import { describe, expect, test } from 'vitest';
import { declare } from '../reconcile/testing/fleet.ts';
import { isSignedByControllerManager, secondsToLive, whyNotSigned, type SigningRequest } from './signing-request.ts';

const emptyFields = { details: {}, dnsNames: [], ipAddresses: [], emailAddresses: [], uris: [] };

const alice: SigningRequest = {
  ...emptyFields,
  signer: 'kubernetes.io/kube-apiserver-client',
  commonName: 'alice',
  organizations: ['viewers'],
  usages: ['client auth'],
};
const node = { ...emptyFields, commonName: 'system:node:worker-1', organizations: ['system:nodes'] };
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

describe('a signing request is checked against the rules of its signer', () => {
  test.each<[string, SigningRequest, string | undefined]>([
    ['a person', alice, undefined],
    [
      'a person who requests an additional client usage',
      { ...alice, usages: ['key encipherment', 'client auth'] },
      undefined,
    ],
    ['a person with SANs', { ...alice, dnsNames: ['a.b'], uris: ['spiffe://x/y'] }, undefined],
    [
      'a person who also requests server auth',
      { ...alice, usages: ['client auth', 'server auth'] },
      'usage "server auth"',
    ],
    [
      'a person who requests the usage "cert sign"',
      { ...alice, usages: ['client auth', 'cert sign'] },
      'usage "cert sign"',
    ],
    ['a client without client auth', { ...alice, usages: ['digital signature'] }, '"client auth" is missing'],
    ['an administrator', { ...alice, organizations: ['dev', 'system:masters'] }, 'system:masters'],

    ['a kubelet', kubeletClient, undefined],
    [
      'a kubelet without key encipherment',
      { ...kubeletClient, usages: ['client auth', 'digital signature'] },
      undefined,
    ],
    ['a kubelet in no group', { ...kubeletClient, organizations: [] }, 'organizations are none'],
    [
      'a kubelet in an additional group',
      { ...kubeletClient, organizations: ['system:nodes', 'x'] },
      '"system:nodes" alone',
    ],
    ['a kubelet request with a person’s name', { ...kubeletClient, commonName: 'alice' }, 'common name "alice"'],
    [
      'a kubelet client certificate with an IP address',
      { ...kubeletClient, ipAddresses: ['10.0.0.1'] },
      'the request has "10.0.0.1"',
    ],
    [
      'a kubelet client certificate with server auth',
      { ...kubeletClient, usages: ['server auth', 'digital signature'] },
      'usages are',
    ],
    [
      'a kubelet client certificate without digital signature',
      { ...kubeletClient, usages: ['client auth'] },
      'must be "client auth", "dig',
    ],

    ['a kubelet serving certificate', kubeletServer, undefined],
    [
      'a serving certificate without a DNS name or IP address',
      { ...kubeletServer, dnsNames: [], ipAddresses: [] },
      'no DNS name and no IP address',
    ],
    [
      'a serving certificate with an email address',
      { ...kubeletServer, emailAddresses: ['a@b.c'] },
      'the request has "a@b.c"',
    ],
    [
      'a serving certificate that also has client auth',
      { ...kubeletServer, usages: [...kubeletServer.usages, 'client auth'] },
      'usages are',
    ],
    [
      'a serving certificate for another group',
      { ...kubeletServer, organizations: ['system:masters'] },
      'organizations are "system:masters"',
    ],

    [
      'a third-party signer',
      { ...alice, signer: 'example.com/x' },
      'example.com/x is not a built-in Kubernetes signer',
    ],
    ['the legacy signer', { ...alice, signer: 'kubernetes.io/legacy-unknown' }, 'not a built-in'],
  ])('%s', (_who, request, because) => {
    if (because === undefined) expect(whyNotSigned(request)).toBeUndefined();
    else expect(whyNotSigned(request)).toContain(because);
  });
});

test.each([
  ['not set', undefined, 8760],
  ['shorter than the cluster’s certificate lifetime', 86_400, 24],
  ['longer than the cluster’s certificate lifetime', 10 * 365 * 86_400, 8760],
])('the lifetime of a signed certificate when expirationSeconds is %s', (_what, seconds, hours) => {
  const request = { ...alice, ...(seconds !== undefined && { expirationSeconds: seconds }) };
  expect(secondsToLive(request, declare())).toBe(hours * 3600);
});

test.each([
  ['', []],
  ['--cluster-signing-duration=1h', []],
  ['--cluster-signing-cert-file=/a', [alice, kubeletClient, kubeletServer]],
  ['--cluster_signing_kubelet_client_cert_file=/a', [kubeletClient]],
  ['--cluster-signing-kubelet-serving-cert-file=/a', [kubeletServer]],
  ['--cluster-signing-kube-apiserver-client-cert-file=/a', [alice]],
])('which requests does kube-controller-manager sign when it has the flag %j?', (flag, wanted) => {
  const declaration = declare({ options: `  kube-controller-manager: {extra_args: [${flag}]}` });
  const signs = ({ signer }: SigningRequest) => isSignedByControllerManager(declaration, signer);
  expect([alice, kubeletClient, kubeletServer].filter(signs)).toEqual(wanted);
});
