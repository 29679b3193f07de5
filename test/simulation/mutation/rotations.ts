import { deletionEdit, caughtByRotations, type Mutant } from './mutant.ts';

const trustFile = 'cluster/certificates/trust.ts';
const rotationFile = 'cluster/certificates/rotation.ts';
const keyChangeFile = 'cluster/encryption/key-change.ts';
const cipherRolloutFile = 'cluster/encryption/cipher-rollout.ts';
const keyChangeLookFile = 'workflows/encryption/key-change-check.ts';

/** Mutants of the guards on rotating certificates and keys. */
export const rotationMutants: Mutant[] = caughtByRotations([
  [
    'C-01',
    'the new CA signs nothing until every component trusts it',
    { file: trustFile, find: "if (state.stage === 'trust-both') return", put: "if (state.from === '') return" },
  ],
  [
    'C-01',
    'the old CA stays trusted while leaf certificates are reissued',
    {
      file: trustFile,
      find: "state.stage === 'drop-old' ? [state.to]",
      put: "state.stage !== 'trust-both' ? [state.to]",
    },
  ],
  [
    'C-01',
    'a stage waits until every container has the desired spec',
    deletionEdit({ file: rotationFile, find: 'if (drift !== undefined) return obstacle(drift);' }),
  ],
  [
    'C-01',
    'a stage waits for nodes that can’t be observed',
    {
      file: rotationFile,
      find: 'return [{ node: node.name, because',
      put: 'return [].slice() ?? [{ node: node.name, because',
    },
  ],
  [
    'C-01',
    'a stage waits for nodes that are leaving',
    { file: rotationFile, find: 'Object.keys(observation.departing ?? {})', put: 'Object.keys({})' },
  ],
  [
    'C-01',
    'certificates issued after a rollback are distinguished from those issued before the rotation',
    { file: trustFile, find: "stage: 'reissue', insteadOf: to", put: "stage: 'reissue'" },
  ],
  [
    'C-06',
    'the old token key stays valid until the tokens that it signed have expired',
    { file: trustFile, find: "target === tokenSigner ? 'overlap' : 'drop-old'", put: "'drop-old'" },
  ],
  [
    'C-06',
    'a stage waits for the token overlap to end',
    deletionEdit({ file: rotationFile, find: 'if (Date.parse(observation.at) >= end) return [];' }),
    {
      file: rotationFile,
      find: 'return [{ because: `tokens that',
      put: 'return [].slice() ?? [{ because: `tokens that',
    },
  ],
  [
    'C-05',
    'API servers can decrypt with a new key before any of them encrypts with it',
    { file: keyChangeFile, after: "case 'adding':", find: '[...settled, to]', put: '[to, ...settled]' },
  ],
  [
    'C-05',
    'the old key still decrypts while Secrets are rewritten',
    { file: keyChangeFile, find: '[to, ...settled]', put: '[to]' },
  ],
  [
    'C-05',
    'a stage waits until every API server has the desired encryption keys',
    deletionEdit({
      file: cipherRolloutFile,
      find: 'if (configuredCiphers(container) !== wanted) return { node, because: `the API server on ${node} needs other keys` };',
    }),
  ],
  [
    'C-05',
    'a stage waits for API servers that can’t be observed',
    {
      file: cipherRolloutFile,
      find: "if (seen?.state !== 'observed') return { node, because",
      put: "if (seen?.state !== 'observed') return undefined && { node, because",
    },
  ],
  [
    'C-05',
    'an API server’s container label lists the same encryption keys as its files',
    {
      file: 'activities/components/containers.ts',
      find: 'manifest?.digest !== filesDigest(spec)',
      put: "manifest?.digest === ''",
    },
  ],
  [
    'C-05',
    'rewriting ends only when a full pass finds no Secret encrypted with the old key',
    deletionEdit({ file: keyChangeLookFile, find: "if (pass.rewritten > 0) return 'busy';" }),
    {
      file: 'activities/encryption/rewrite-secrets.ts',
      find: 'await rewrite(stale.map(({ key }) => key));',
      put: 'await rewrite(stale.slice(1).map(({ key }) => key));',
    },
  ],
  [
    'C-05',
    'all Secrets are rewritten before the old key is dropped',
    {
      file: keyChangeFile,
      after: "case 'leading':\n      return { ...record",
      find: "stage: 'rewriting'",
      put: "stage: 'dropping'",
    },
  ],
  [
    'C-05',
    'API servers know of the new version of the transit key before the old version is dropped',
    { file: keyChangeFile, find: 'return kmsVersion(change.to);', put: 'return undefined;' },
    {
      file: 'cluster/encryption/cipher.ts',
      find: 'found.named === version && found.wrappedBy === version',
      put: 'found.named <= version',
    },
  ],
  [
    'C-07',
    'a certificate’s recorded metadata contains no private key (P12)',
    {
      file: 'activities/components/render-files.ts',
      find: 'pairs.map(({ issued: one }) => ({',
      put: 'pairs.map(({ issued: one, privateKey }) => ({ privateKey,',
    },
  ],
]);
