import { defaultPayloadConverter, type Payload } from '@temporalio/common';
import { beforeEach, describe, expect, test } from 'vitest';
import { createPayloadCodec } from './codec.ts';
import type { PayloadKeys } from './key-file.ts';
import { createPayloadKeyring } from './keyring.ts';

const key = (letter: string) => Buffer.alloc(32, letter).toString('base64');
const secret = { node: 'cp-1', text: 'canary-3f9c2a' };
const payload = (): Payload => defaultPayloadConverter.toPayload(secret) ?? {};
const valueOf = (one: Payload | undefined) => defaultPayloadConverter.fromPayload(one ?? {});

/** The machine’s key file, and a Vault that may be unavailable. */
const keyStores: { file: PayloadKeys | undefined; vault: PayloadKeys | 'sealed' | undefined; vaultCalls: number } = {
  file: undefined,
  vault: undefined,
  vaultCalls: 0,
};
let nowMs = 0;

function newCodec() {
  return createPayloadCodec(
    createPayloadKeyring({
      fromFile: async () => keyStores.file,
      toFile: async (keys) => void (keyStores.file = keys),
      fromVault: async () => {
        keyStores.vaultCalls += 1;
        if (keyStores.vault === 'sealed') throw new Error('sealed');
        return keyStores.vault;
      },
      now: () => nowMs,
    }),
  );
}

beforeEach(() => {
  nowMs = 0;
  Object.assign(keyStores, { file: { current: 'a', keys: { a: key('a') } }, vault: 'sealed', vaultCalls: 0 });
});

describe('payloads sent to Temporal', () => {
  test('a payload is unreadable in Temporal, and decodes to the original', async () => {
    const [encrypted] = await newCodec().encode([payload()]);
    const stored = Buffer.from(encrypted?.data ?? []).toString('latin1') + JSON.stringify(encrypted?.metadata);
    expect(stored).not.toContain('canary');
    expect(valueOf((await newCodec().decode([encrypted ?? {}]))[0])).toEqual(secret);
    expect(Buffer.from(encrypted?.metadata?.['encryption-key-id'] ?? []).toString()).toBe('a');
  });

  test('the empty result of a workflow can be encoded and decoded', async () => {
    // For a payload without data, the workflow sandbox passes an empty array.
    const emptyData = JSON.parse('{"data":[]}') as Payload;
    const [encrypted] = await newCodec().encode([{ ...defaultPayloadConverter.toPayload(undefined), ...emptyData }]);
    expect(valueOf((await newCodec().decode([encrypted ?? {}]))[0])).toBeUndefined();
  });

  test('equal payloads get different ciphertexts, and an encrypted payload is not encrypted again', async () => {
    const codec = newCodec();
    const [one, two] = await codec.encode([payload(), payload()]);
    expect(Buffer.from(one?.data ?? []).equals(Buffer.from(two?.data ?? []))).toBe(false);
    expect((await codec.encode([one ?? {}]))[0]).toBe(one);
  });

  test('an unencrypted payload from an older history can still be read', async () => {
    const old = payload();
    expect((await newCodec().decode([old]))[0]).toBe(old);
  });

  test.each([
    ['a changed byte', (data: Buffer) => data.with(40, (data[40] ?? 0) ^ 1)],
    // The tag is bytes 12 to 27, between the nonce and the ciphertext.
    ['a shortened tag', (data: Buffer) => Buffer.concat([data.subarray(0, 24), data.subarray(28)])],
  ])('%s is refused', async (_what, corrupt) => {
    const [encrypted] = await newCodec().encode([payload()]);
    const data = corrupt(Buffer.from(encrypted?.data ?? []));
    await expect(newCodec().decode([{ ...encrypted, data }])).rejects.toThrow('unable to authenticate data');
  });
});

describe('keys', () => {
  test('while Vault is sealed, the machine uses its local copy of the keys and does not call Vault', async () => {
    const codec = newCodec();
    await codec.decode(await codec.encode([payload()]));
    expect(keyStores.vaultCalls).toBe(0);
  });

  test('after a rotation on another machine, the new key is fetched once and saved, and old payloads stay readable', async () => {
    const codec = newCodec();
    const [old] = await codec.encode([payload()]);
    const both: PayloadKeys = { current: 'b', keys: { a: key('a'), b: key('b') } };
    keyStores.vault = both;
    const otherMachineCodec = createPayloadCodec(
      createPayloadKeyring({ fromFile: async () => both, toFile: async () => {}, fromVault: async () => both }),
    );
    const fresh = await otherMachineCodec.encode([payload(), payload()]);
    expect((await codec.decode([...fresh, old ?? {}])).map(valueOf)).toEqual([secret, secret, secret]);
    expect(keyStores.vaultCalls).toBe(1);
    expect(keyStores.file).toEqual(both);
    const [next] = await codec.encode([payload()]);
    expect(Buffer.from(next?.metadata?.['encryption-key-id'] ?? []).toString()).toBe('b');
  });

  test('a running Temporal worker notices a key file that `cke-client init` writes on the same machine', async () => {
    keyStores.file = undefined;
    const codec = newCodec();
    await expect(codec.encode([payload()])).rejects.toThrow('sealed');
    keyStores.file = { current: 'c', keys: { c: key('c') } };
    expect(await codec.encode([payload()])).toHaveLength(1);
    keyStores.file = { current: 'd', keys: { c: key('c'), d: key('d') } };
    nowMs += 31_000;
    const [next] = await codec.encode([payload()]);
    expect(Buffer.from(next?.metadata?.['encryption-key-id'] ?? []).toString()).toBe('d');
  });

  test('if neither the file nor Vault has the key of a payload, the error names the key', async () => {
    const [encrypted] = await newCodec().encode([payload()]);
    Object.assign(keyStores, {
      file: { current: 'z', keys: { z: key('z') } },
      vault: { current: 'z', keys: { z: key('z') } },
    });
    await expect(newCodec().decode([encrypted ?? {}])).rejects.toMatchObject({
      complaint: { code: 'NotInitialised', got: expect.stringContaining('the key a') },
    });
  });
});
