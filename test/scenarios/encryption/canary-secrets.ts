import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { stringify } from 'yaml';
import { writeAtomically } from '../../../lab/state.ts';
import { readVaultKeys } from '../../../lab/servers/vault.ts';
import { declaredNames } from '../support/declaration.ts';
import { fromJson } from '../support/json.ts';
import { cke, cluster, lab, run } from '../support/harness.ts';

/** A secret, with search strings that occur only in that secret. */
export interface Secret {
  readonly what: string;
  readonly needles: readonly string[];
}

/** Fake secrets that the test plants, to see where they end up. No program would produce these strings by chance. */
export const canaries = {
  signingKey: 'canary-signing-key-5b1f9c3e',
  webhookPath: 'canary-webhook-token-a7d24e60',
  password: 'canary-password-0c9e7b1d4f',
  refused: 'canary-refused-83e5a2c6d0',
  sshKey: 'canary-ssh-key-f61b0d9a27',
} as const;

/** Starts a webhook receiver that fails the first request, and records the headers and body of every request. */
export async function startWebhookReceiver(): Promise<{ requests: string[]; url: string; server: Server }> {
  const requests: string[] = [];
  const server = createServer((request, response) => {
    let body = '';
    request.on('data', (chunk: Buffer) => (body += chunk.toString()));
    request.on('end', () => {
      response.writeHead(requests.push(`${JSON.stringify(request.headers)}\n${body}`) === 1 ? 503 : 204).end();
    });
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  const { port } = server.address() as AddressInfo;
  return { requests, url: `http://127.0.0.1:${port}/${canaries.webhookPath}`, server };
}

const secretNamed = (name: string, fields: object) => ({
  apiVersion: 'v1',
  kind: 'Secret',
  metadata: { name, namespace: 'default' },
  ...fields,
});

const canaryPath = (name: string): string => join(lab.paths.directory, `canary-${name}`);

function writeCanaryFile(name: string, text: string): string {
  writeAtomically(canaryPath(name), text, 0o600);
  return canaryPath(name);
}

/** Applies a user's Secret that contains the canary password. */
export async function setSecret(): Promise<void> {
  const manifest = stringify(secretNamed('canary', { stringData: { password: canaries.password } }));
  await run('cke-client', 'resource', 'set', writeCanaryFile('secret.yaml', manifest), '--wait', '--cluster', cluster);
}

export async function deleteSecrets(): Promise<void> {
  for (const name of ['canary', 'canary-refused'])
    await cke('resource', 'delete', 'secret', `default/${name}`, '--cluster', cluster);
}

/** Runs cke-client on invalid inputs that contain secrets, and returns all output. Throws if an input is accepted. */
export async function collectRefusalOutput(): Promise<string> {
  const value = Buffer.from(canaries.refused).toString('base64');
  const noCertificate = { type: 'kubernetes.io/tls', data: { 'tls.key': value } };
  const manifests = {
    'not-base64.yaml': stringify(secretNamed('canary-refused', { data: { key: `${canaries.refused}!` } })),
    'no-yaml.yaml': `${stringify(secretNamed('canary-refused', {}))}data: {key: "${canaries.refused}\n`,
    'bad-name.yaml': stringify(secretNamed('canary-refused', { data: { 'a key!': value } })),
    'no-certificate.yaml': stringify(secretNamed('canary-refused', noCertificate)),
  };
  const outputs: string[] = [];
  const runExpectingRefusal = async (...args: string[]) => {
    const { code, stdout, stderr } = await cke(...args);
    if (code === 0) throw new Error(`${args.join(' ')} was not refused`);
    outputs.push(stdout, stderr);
  };
  for (const [name, text] of Object.entries(manifests))
    await runExpectingRefusal('resource', 'set', writeCanaryFile(name, text), '--wait', '--cluster', cluster);
  await runExpectingRefusal(
    'init',
    cluster,
    '--ssh-key',
    writeCanaryFile('ssh-key', `-----BEGIN OPENSSH\n${canaries.sshKey}\n`),
  );
  const declarationText = readFileSync(join(lab.paths.directory, `${cluster}.yaml`), 'utf8');
  await runExpectingRefusal(
    'validate',
    writeCanaryFile('pasted.yaml', `${declarationText}token: ${canaries.refused}\n`),
  );
  outputs.push((await cke('resource', 'list', '--cluster', cluster)).stdout);
  outputs.push((await cke('history', '--steps', '--cluster', cluster)).stdout);
  return outputs.join('\n');
}

/**
 * Returns the secrets that must not leak. `legitimateText` is the text in which they belong: Vault values, key files and the canaries.
 * The test searches that text to prove that it can find every secret.
 */
export async function knownSecrets(): Promise<{ secrets: Secret[]; legitimateText: string }> {
  const [encryption, serviceAccount, ssh, notifications, payloads, keys] = await Promise.all([
    vaultValue<{ keys: { secret: string }[] }>('encryption'),
    vaultValue<{ private_key: string }>('service-account'),
    vaultValue<Record<string, string>>('ssh'),
    vaultValue<Record<string, string>>('notifications'),
    vaultValue<{ keys: Record<string, string> }>('default', 'cke-payloads'),
    keysOnNodes(),
  ]);
  const secretId = readFileSync(join(lab.paths.credentials, cluster, 'secret-id'), 'utf8').trim();
  const rootToken = readVaultKeys(lab.paths).rootToken;
  const secrets: Secret[] = [
    { what: 'the SSH key', needles: pemSearchStrings(readFileSync(lab.paths.sshKey, 'utf8')) },
    { what: 'the service account key', needles: pemSearchStrings(serviceAccount.private_key) },
    { what: 'the encryption key', needles: encryption.keys.map(({ secret }) => secret) },
    { what: 'the encryption key of Temporal payloads', needles: Object.values(payloads.keys) },
    { what: 'the root token of Vault', needles: [rootToken] },
    { what: 'the secret-id', needles: [secretId] },
    ...keys.map(({ what, pem }) => ({ what, needles: pemSearchStrings(pem) })),
    ...Object.entries(canaries).map(([what, text]) => ({
      what: `the canary ${what}`,
      needles: wordSearchStrings(text),
    })),
  ];
  const vault = [encryption, serviceAccount, ssh, notifications, payloads];
  const planted = [canaries.password, canaries.refused, canaries.sshKey, notifications['canary'] ?? ''];
  return {
    secrets,
    legitimateText: [JSON.stringify(vault), rootToken, secretId, ...keys.map(({ pem }) => pem), ...planted].join('\n'),
  };
}

async function vaultValue<T>(name: string, mount = `cke/${cluster}/secrets`): Promise<T> {
  const text = await run('vault', 'read', '-format=json', `${mount}/data/${name}`);
  return fromJson<{ data: { data: T } }>(text).data.data;
}

/** Returns every private key currently stored on a node, including the keys inside kubeconfigs. */
async function keysOnNodes(): Promise<{ what: string; pem: string }[]> {
  const script =
    "find -L /etc/kubernetes /etc/etcd /etc/rivers -path '*/.sets' -prune -o -name '*.key' -print -o -name kubeconfig -print";
  const perNode = declaredNames.map(async (name) => {
    const paths = (await lab.node(name).exec(['sh', '-c', script])).trim().split('\n');
    return Promise.all(
      paths.map(async (path) => {
        const text = await lab.node(name).exec(['cat', path]);
        const embeddedKey = /client-key-data: (\S+)/.exec(text)?.[1];
        return { what: `${path} of ${name}`, pem: embeddedKey === undefined ? text : decoded(embeddedKey) };
      }),
    );
  });
  return (await Promise.all(perNode)).flat();
}

const decoded = (text: string): string => Buffer.from(text, 'base64').toString();

/** Search strings for a PEM text: a line from its middle, and a piece of its base64 encoding, which kubeconfigs and payloads use. */
function pemSearchStrings(pem: string): string[] {
  const lines = pem.trim().split('\n').slice(1, -1);
  const middle = lines[Math.floor(lines.length / 2)] ?? '';
  return [middle, Buffer.from(pem).toString('base64').slice(64, 128)];
}

/** Search strings for a word: the word itself, and its base64 encoding at each of the three possible alignments in a longer text. */
function wordSearchStrings(text: string): string[] {
  const shifted = [0, 1, 2].map((by) => Buffer.from(`${'x'.repeat(by)}${text}`).toString('base64'));
  return [text, ...shifted.map((base64) => base64.slice(4, 4 * Math.floor((text.length * 8) / 24) - 4))];
}

/** Counts the search strings that occur in a text, ignoring those under 16 characters. Also matches JSON's escaped slashes (`\/`). */
export const countMatches = (text: string, needles: readonly string[]): number =>
  needles.filter(
    (needle) => needle.length > 15 && (text.includes(needle) || text.includes(needle.replaceAll('/', String.raw`\/`))),
  ).length;
