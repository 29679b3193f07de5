import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { parseDamage } from '../../nodes/files/damage.ts';
import { certificatePair } from '../../../cluster/components/files.ts';
import type { ComponentSpec } from '../../../cluster/components/spec.ts';
import { run } from '../../../lab/command.ts';
import { explainDamage } from './damage.ts';
import { certificate } from './testing/scheduler-certificate.ts';

const directory = mkdtempSync(join(tmpdir(), 'cke-damaged-'));
const pathOf = (name: string) => join(directory, name);
const day = 86_400_000;

const files = certificatePair('/etc/kubernetes/scheduler/scheduler', certificate);
const spec = { component: 'kube-scheduler', root: '/etc/kubernetes', files } as ComponentSpec;

beforeAll(async () => {
  const newKeyArgs = (name: string) => [
    '-newkey',
    'ec',
    '-pkeyopt',
    'ec_paramgen_curve:P-256',
    '-nodes',
    '-keyout',
    pathOf(name),
  ];
  const createCertificate = (name: string, subject: string, ...extraArgs: string[]) =>
    run('openssl', [
      'req',
      '-x509',
      ...newKeyArgs(`${name}.key`),
      '-subj',
      subject,
      '-days',
      '30',
      '-out',
      pathOf(name),
      ...extraArgs,
    ]);
  const issueLeaf = (name: string, { by, names, user }: { by: string; names: string; user: string }) =>
    createCertificate(
      name,
      `/CN=${user}/O=system:kube-scheduler`,
      '-CA',
      pathOf(by),
      '-CAkey',
      pathOf(`${by}.key`),
      '-addext',
      `subjectAltName=${names}`,
      '-addext',
      'extendedKeyUsage=clientAuth,serverAuth',
      '-addext',
      'basicConstraints=CA:FALSE',
    );
  const validLeaf = { by: 'ca', names: 'DNS:localhost,IP:127.0.0.1', user: 'system:kube-scheduler' };
  for (const name of ['ca', 'other-ca']) await createCertificate(name, '/CN=kubernetes CA');
  await issueLeaf('valid', validLeaf);
  await issueLeaf('wrong-address', { ...validLeaf, names: 'DNS:localhost,IP:10.0.0.66' });
  await issueLeaf('wrong-user', { ...validLeaf, user: 'system:masters' });
  await issueLeaf('wrong-issuer', { ...validLeaf, by: 'other-ca' });
});
afterAll(() => rmSync(directory, { recursive: true }));

/** Returns the damage message if the certificate `name` has replaced the installed one, and is checked `days` from now. */
async function damageMessage(name: string, days = 1): Promise<string | undefined> {
  const found = await explainDamage({
    damage: parseDamage('kube-scheduler\tscheduler/scheduler.crt\tcontent\n'),
    specs: { 'kube-scheduler': spec },
    read: async () => readFileSync(pathOf(name)),
    authorityBundle: async () => readFileSync(pathOf('ca'), 'utf8'),
    now: new Date(Date.now() + days * day),
  });
  return found['kube-scheduler']?.replace('scheduler/scheduler.crt ', '');
}

test.each([
  ['the address of another machine', 'wrong-address', /^has the wrong names: IP addresses: got .*want /],
  [
    'the name of another user',
    'wrong-user',
    /^has the wrong names: common name: got system:masters, want system:kube-/,
  ],
  ['a foreign issuer that has the same name as our CA', 'wrong-issuer', /^was not issued by the kubernetes CA$/],
  ['valid contents that this program did not install', 'valid', /^is not the certificate that was/],
])('the message for the operator describes a certificate with %s', async (_, name, expected) => {
  expect(await damageMessage(name)).toMatch(expected);
});

test.each([
  [31, /^has expired at /],
  [-1, /^is not valid before /],
])(
  'a 30-day certificate that is checked %i days from now is reported as outside its validity period',
  async (days, expected) => {
    expect(await damageMessage('valid', days)).toMatch(expected);
  },
);
