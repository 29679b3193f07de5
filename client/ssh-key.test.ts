import { describe, expect, test } from 'vitest';
import type { ServerOutcome } from '../activities/contracts/access.ts';
import type { SshKeyStage } from '../activities/vault/ssh-keys.ts';
import { rotateSshKey, type SshKeyPorts } from './ssh-key.ts';

/** A fake of Vault and of one server with its authorised SSH keys. */
class Site implements SshKeyPorts {
  vault: { used: string; next?: string; previous?: string } = { used: 'a' };
  authorised = new Set(['a']);
  isAway = false;
  calls = 0;
  dies = Infinity;

  /** Applies `change`. There is a numbered kill point before and after each change; the process is killed at point `dies`. */
  private async step(change: () => void): Promise<void> {
    if (this.calls++ === this.dies) throw new Error('killed');
    change();
    if (this.calls++ === this.dies) throw new Error('killed');
  }

  stage = async (): Promise<SshKeyStage> => {
    const { next, previous } = this.vault;
    return previous === undefined ? (next === undefined ? 'settled' : 'authorising') : 'withdrawing';
  };
  make = () =>
    this.step(() => {
      this.vault.next ??= 'b';
    });
  use = () =>
    this.step(() => {
      const { used, next = used } = this.vault;
      this.vault = { used: next, previous: used };
    });
  forget = () => this.step(() => void delete this.vault.previous);
  onServers = async (change: 'authorise' | 'withdraw'): Promise<ServerOutcome[]> => {
    if (this.isAway) return [{ server: 'cp-1', state: 'failed', because: 'cp-1 cannot be reached' }];
    await this.step(() => {
      const { next, previous } = this.vault;
      if (change === 'authorise' && next !== undefined) this.authorised.add(next);
      if (change === 'withdraw' && previous !== undefined) this.authorised.delete(previous);
    });
    return [{ server: 'cp-1', state: 'done' }];
  };
  tell = () => undefined;
}

describe('rotating the SSH key', () => {
  test('the new key is used and the old key is removed', async () => {
    const site = new Site();
    expect(await rotateSshKey(site)).toMatchObject({ state: 'done' });
    expect([site.vault, [...site.authorised]]).toEqual([{ used: 'b' }, ['b']]);
  });

  test.each([0, 1, 2, 3, 4, 5, 6, 7, 8])(
    'after a kill at point %i, the server still accepts the key in use, and rerunning the command completes the rotation',
    async (dies) => {
      const site = new Site();
      site.dies = dies;
      await expect(rotateSshKey(site)).rejects.toThrow('killed');
      expect(site.authorised).toContain(site.vault.used);
      site.dies = Infinity;
      expect(await rotateSshKey(site)).toMatchObject({ state: 'done' });
      expect([site.vault, [...site.authorised]]).toEqual([{ used: 'b' }, ['b']]);
    },
  );

  test('the old key stays in use while a server is unreachable', async () => {
    const site = new Site();
    site.isAway = true;
    expect(await rotateSshKey(site)).toMatchObject({ state: 'authorising' });
    expect([site.vault.used, [...site.authorised]]).toEqual(['a', ['a']]);
    site.isAway = false;
    expect(await rotateSshKey(site)).toMatchObject({ state: 'done' });
  });
});
