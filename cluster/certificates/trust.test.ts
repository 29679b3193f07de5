import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import {
  trustAfterStage,
  openRotations,
  signingIssuerFields,
  signingIssuer,
  tokenSigner,
  trustedIssuers,
  rolledBackRotation,
  type AuthorityTrust,
  type Rotation,
} from './trust.ts';

const at = '2026-01-01T00:00:00Z';

const newRotation: Rotation = {
  stage: 'trust-both',
  from: 'root-1',
  to: 'root-2',
  by: 'alice@bastion',
  startedAt: at,
  since: at,
  direction: 'forward',
  without: [],
  pods: 'ask',
};

const issuersOf = (trust: AuthorityTrust | undefined) => ({
  signs: signingIssuer(trust && { kubernetes: trust }, 'kubernetes'),
  trusted: trustedIssuers(trust && { kubernetes: trust }, 'kubernetes'),
});

describe('the signing CA and the trusted CAs at each stage of a rotation', () => {
  test.each<[string, AuthorityTrust | undefined, string | undefined, string[] | undefined]>([
    ['never rotated', undefined, undefined, undefined],
    ['both CAs are trusted', newRotation, 'root-1', ['root-1', 'root-2']],
    ['certificates are being reissued', { ...newRotation, stage: 'reissue' }, 'root-2', ['root-1', 'root-2']],
    [
      'the rotation waits for old tokens to expire',
      { ...newRotation, stage: 'overlap' },
      'root-2',
      ['root-1', 'root-2'],
    ],
    ['the old CA is dropped', { ...newRotation, stage: 'drop-old' }, 'root-2', ['root-2']],
    ['the rotation is finished', { stage: 'settled', issuer: 'root-2' }, 'root-2', ['root-2']],
  ])('%s', (_, trust, signs, trusted) => {
    expect(issuersOf(trust)).toEqual({ signs, trusted });
  });
});

test.each([
  ['kubernetes', ['reissue', 'drop-old', 'settled']],
  [tokenSigner, ['reissue', 'overlap', 'drop-old', 'settled']],
] as const)('the rotation of %s goes through its stages in order', (of, stages) => {
  const seen: string[] = [];
  for (let one: AuthorityTrust = newRotation; one.stage !== 'settled'; seen.push(one.stage))
    one = trustAfterStage(of, one, at);
  expect(seen).toEqual(stages);
});

test('a finished rotation is not listed as open', () => {
  expect(openRotations({ server: { stage: 'settled', issuer: 'root-2' }, 'etcd-peer': newRotation })).toEqual([
    { of: 'etcd-peer', rotation: newRotation },
  ]);
});

describe('rolling back a rotation', () => {
  test.each([
    ['trust-both', 'drop-old', ['root-1']],
    ['reissue', 'reissue', ['root-1', 'root-2']],
    ['overlap', 'reissue', ['root-1', 'root-2']],
  ] as const)('a rollback in the stage %s continues with the stage %s', (stage, next, trusted) => {
    const rolledBack = rolledBackRotation({ ...newRotation, stage }, at);
    expect(rolledBack?.stage).toBe(next);
    expect(rolledBack && issuersOf(rolledBack)).toEqual({ signs: 'root-1', trusted });
  });

  test('a rollback is impossible once the old CA is being dropped', () => {
    expect(rolledBackRotation({ ...newRotation, stage: 'drop-old' }, at)).toBeUndefined();
  });

  test('after a rollback, insteadOf names the dropped CA until a later rotation switches to a new signing CA', () => {
    const rolledBack = rolledBackRotation({ ...newRotation, stage: 'reissue' }, at);
    if (rolledBack === undefined) throw new Error('the rollback was refused');
    const issuerFields = { issuer: 'root-1', insteadOf: 'root-2' };
    expect(signingIssuerFields({ kubernetes: rolledBack }, 'kubernetes')).toEqual(issuerFields);
    const settled = trustAfterStage('kubernetes', { ...rolledBack, stage: 'drop-old' }, at);
    expect(signingIssuerFields({ kubernetes: settled }, 'kubernetes')).toEqual(issuerFields);
    const next = { ...newRotation, to: 'root-3', insteadOf: 'root-2' };
    expect(signingIssuerFields({ kubernetes: next }, 'kubernetes')).toEqual(issuerFields);
    expect(signingIssuerFields({ kubernetes: { ...next, stage: 'reissue' } }, 'kubernetes')).toEqual({
      issuer: 'root-3',
    });
    const done = trustAfterStage('kubernetes', { ...next, stage: 'drop-old' }, at);
    expect(done).toEqual({ stage: 'settled', issuer: 'root-3' });
  });

  test('a rollback in the stage trust-both changes no certificates, because the new CA has signed nothing yet', () => {
    const rolledBack = rolledBackRotation(newRotation, at);
    expect(rolledBack && signingIssuerFields({ kubernetes: rolledBack }, 'kubernetes')).toEqual({ issuer: 'root-1' });
  });

  test('a second rollback changes nothing', () => {
    const rolledBack = rolledBackRotation({ ...newRotation, stage: 'reissue' }, at);
    expect(rolledBack && rolledBackRotation(rolledBack, at)).toBe(rolledBack);
  });
});

/** A program on a node: the CA of the certificate it presents, and the CAs it trusts. An update of the node changes both at once. */
interface Peer {
  issuer: string;
  trusts: string[];
}

const wantedPeer = (trust: AuthorityTrust): Peer => {
  const { signs = '', trusted = [] } = issuersOf(trust);
  return { issuer: signs, trusts: trusted };
};

const isUpToDate = (peer: Peer, wanted: Peer): boolean =>
  peer.issuer === wanted.issuer && peer.trusts.join(' ') === wanted.trusts.join(' ');

type Event = { kind: 'update node'; node: number } | { kind: 'advance stage' } | { kind: 'roll back' };

/** A random event: a node is updated, the stage advances if all nodes are up to date, or a person rolls the rotation back. */
const event: fc.Arbitrary<Event> = fc.oneof(
  { weight: 6, arbitrary: fc.record({ kind: fc.constant('update node' as const), node: fc.nat(4) }) },
  { weight: 2, arbitrary: fc.constant({ kind: 'advance stage' as const }) },
  { weight: 1, arbitrary: fc.constant({ kind: 'roll back' as const }) },
);

describe('whatever the order in which nodes change, do any two of them trust each other at every moment?', () => {
  function findUntrustedPeer(events: Event[], mayAdvance: (peers: Peer[], wanted: Peer) => boolean) {
    const peers: Peer[] = Array.from({ length: 5 }, () => ({ issuer: 'root-1', trusts: ['root-1'] }));
    let trust: AuthorityTrust = newRotation;
    for (const one of events) {
      const wanted = wantedPeer(trust);
      if (one.kind === 'update node') peers[one.node] = wanted;
      else if (trust.stage === 'settled') continue;
      else if (one.kind === 'roll back') trust = rolledBackRotation(trust, at) ?? trust;
      else if (mayAdvance(peers, wanted)) trust = trustAfterStage('kubernetes', trust, at);
      const untrusted = peers.find(({ issuer }) => peers.some(({ trusts }) => !trusts.includes(issuer)));
      if (untrusted) return untrusted;
    }
    return undefined;
  }

  test('yes, when a stage is entered only after the previous stage is complete on all nodes', () => {
    fc.assert(
      fc.property(fc.array(event, { maxLength: 120 }), (events) => {
        expect(
          findUntrustedPeer(events, (peers, wanted) => peers.every((peer) => isUpToDate(peer, wanted))),
        ).toBeUndefined();
      }),
      { numRuns: 3000 },
    );
  });

  test('no, when a stage advances without waiting for one node; this shows that the previous test can fail', () => {
    const result = fc.check(
      fc.property(
        fc.array(event, { maxLength: 120 }),
        (events) =>
          findUntrustedPeer(events, (peers, wanted) => peers.slice(1).every((peer) => isUpToDate(peer, wanted))) ===
          undefined,
      ),
      { numRuns: 3000 },
    );
    expect(result.failed).toBe(true);
  });
});
