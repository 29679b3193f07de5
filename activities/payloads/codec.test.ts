import { defaultPayloadConverter, type Payload } from '@temporalio/common';
import { beforeEach, describe, expect, test } from 'vitest';
import { createPayloadCodec } from './codec.ts';
import type { PayloadKeys } from './key-file.ts';
import { createPayloadKeyring } from './keyring.ts';

const key = (letter: string) => Buffer.alloc(32, letter).toString('base64');
const secret = { node: 'cp-1', text: 'canary-3f9c2a' };
const payload = (): Payload => defaultPayloadConverter.toPayload(secret) ?? {};
const clear = (one: Payload | undefined) => defaultPayloadConverter.fromPayload(one ?? {});

/** The machine’s key file, and a Vault that may be unavailable. */
const world: { file: PayloadKeys | undefined; vault: PayloadKeys | 'sealed' | undefined; asked: number } = {
  file: undefined,
  vault: undefined,
  asked: 0,
};
let clock = 0;

function machine() {
  return createPayloadCodec(
    createPayloadKeyring({
      fromFile: async () => world.file,
      toFile: async (keys) => void (world.file = keys),
      fromVault: async () => {
        world.asked += 1;
        if (world.vault === 'sealed') throw new Error('sealed');
        return world.vault;
      },
      now: () => clock,
    }),
  );
}

beforeEach(() => {
  clock = 0;
  Object.assign(world, { file: { current: 'a', keys: { a: key('a') } }, vault: 'sealed', asked: 0 });
});

describe('payloads sent to Temporal', () => {
  test('a payload is unreadable in Temporal, and decodes to the original', async () => {
    const [sealed] = await machine().encode([payload()]);
    const stored = Buffer.from(sealed?.data ?? []).toString('latin1') + JSON.stringify(sealed?.metadata);
    expect(stored).not.toContain('canary');
    expect(clear((await machine().decode([sealed ?? {}]))[0])).toEqual(secret);
    expect(Buffer.from(sealed?.metadata?.['encryption-key-id'] ?? []).toString()).toBe('a');
  });

  test('the empty result of a workflow can be encoded and decoded', async () => {
    // For a payload without data, the workflow sandbox passes an empty array.
    const nothing = JSON.parse('{"data":[]}') as Payload;
    const [sealed] = await machine().encode([{ ...defaultPayloadConverter.toPayload(undefined), ...nothing }]);
    expect(clear((await machine().decode([sealed ?? {}]))[0])).toBeUndefined();
  });

  test('equal payloads get different ciphertexts, and an encrypted payload is not encrypted again', async () => {
    const codec = machine();
    const [one, two] = await codec.encode([payload(), payload()]);
    expect(Buffer.from(one?.data ?? []).equals(Buffer.from(two?.data ?? []))).toBe(false);
    expect((await codec.encode([one ?? {}]))[0]).toBe(one);
  });

  test('an unencrypted payload from an older history can still be read', async () => {
    const old = payload();
    expect((await machine().decode([old]))[0]).toBe(old);
  });

  test.each([
    ['a changed byte', (data: Buffer) => data.with(40, (data[40] ?? 0) ^ 1)],
    // The tag is bytes 12 to 27, between the nonce and the ciphertext.
    ['a shortened tag', (data: Buffer) => Buffer.concat([data.subarray(0, 24), data.subarray(28)])],
  ])('%s is refused', async (_what, spoil) => {
    const [sealed] = await machine().encode([payload()]);
    const data = spoil(Buffer.from(sealed?.data ?? []));
    await expect(machine().decode([{ ...sealed, data }])).rejects.toThrow('unable to authenticate data');
  });
});

describe('keys', () => {
  test('while Vault is sealed, the machine uses its local copy of the keys and does not call Vault', async () => {
    const codec = machine();
    await codec.decode(await codec.encode([payload()]));
    expect(world.asked).toBe(0);
  });

  test('after a rotation on another machine, the new key is fetched once and saved, and old payloads stay readable', async () => {
    const codec = machine();
    const [old] = await codec.encode([payload()]);
    const both: PayloadKeys = { current: 'b', keys: { a: key('a'), b: key('b') } };
    world.vault = both;
    const elsewhere = createPayloadCodec(
      createPayloadKeyring({ fromFile: async () => both, toFile: async () => {}, fromVault: async () => both }),
    );
    const fresh = await elsewhere.encode([payload(), payload()]);
    expect((await codec.decode([...fresh, old ?? {}])).map(clear)).toEqual([secret, secret, secret]);
    expect(world.asked).toBe(1);
    expect(world.file).toEqual(both);
    const [next] = await codec.encode([payload()]);
    expect(Buffer.from(next?.metadata?.['encryption-key-id'] ?? []).toString()).toBe('b');
  });

  test('a running worker notices a key file that init writes on the same machine', async () => {
    world.file = undefined;
    const codec = machine();
    await expect(codec.encode([payload()])).rejects.toThrow('sealed');
    world.file = { current: 'c', keys: { c: key('c') } };
    expect(await codec.encode([payload()])).toHaveLength(1);
    world.file = { current: 'd', keys: { c: key('c'), d: key('d') } };
    clock += 31_000;
    const [next] = await codec.encode([payload()]);
    expect(Buffer.from(next?.metadata?.['encryption-key-id'] ?? []).toString()).toBe('d');
  });

  test('if neither the file nor Vault has the key of a payload, the error names the key', async () => {
    const [sealed] = await machine().encode([payload()]);
    Object.assign(world, {
      file: { current: 'z', keys: { z: key('z') } },
      vault: { current: 'z', keys: { z: key('z') } },
    });
    await expect(machine().decode([sealed ?? {}])).rejects.toMatchObject({
      complaint: { code: 'NotInitialised', got: expect.stringContaining('the key a') },
    });
  });
});
