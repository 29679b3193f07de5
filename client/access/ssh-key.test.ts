import { describe, expect, test } from 'vitest';
import type { ServerOutcome } from '../../activities/contracts/access.ts';
import type { SshKeyStage } from '../../activities/access/vault/ssh-keys.ts';
import { rotateSshKey, type SshKeyDeps } from './ssh-rotate-key.ts';

/** A fake of Vault and of one server with its authorised SSH keys. */
class FakeSshKeyDeps implements SshKeyDeps {
  vault: { used: string; next?: string; previous?: string } = { used: 'a' };
  authorised = new Set(['a']);
  isUnreachable = false;
  killPointsPassed = 0;
  killAt = Infinity;

  /** Applies `change`. There is a numbered kill point before and after each change; the process is killed at point `killAt`. */
  private async step(change: () => void): Promise<void> {
    if (this.killPointsPassed++ === this.killAt) throw new Error('killed');
    change();
    if (this.killPointsPassed++ === this.killAt) throw new Error('killed');
  }

  stage = async (): Promise<SshKeyStage> => {
    const { next, previous } = this.vault;
    return previous === undefined ? (next === undefined ? 'settled' : 'authorising') : 'withdrawing';
  };
  createNextKey = () =>
    this.step(() => {
      this.vault.next ??= 'b';
    });
  switchToNextKey = () =>
    this.step(() => {
      const { used, next = used } = this.vault;
      this.vault = { used: next, previous: used };
    });
  deletePreviousKey = () => this.step(() => void delete this.vault.previous);
  updateServers = async (change: 'authorise' | 'withdraw'): Promise<ServerOutcome[]> => {
    if (this.isUnreachable) return [{ server: 'cp-1', state: 'failed', because: 'cp-1 cannot be reached' }];
    await this.step(() => {
      const { next, previous } = this.vault;
      if (change === 'authorise' && next !== undefined) this.authorised.add(next);
      if (change === 'withdraw' && previous !== undefined) this.authorised.delete(previous);
    });
    return [{ server: 'cp-1', state: 'done' }];
  };
  log = () => undefined;
}

describe('rotating the SSH key', () => {
  test('the new key is used and the old key is removed', async () => {
    const deps = new FakeSshKeyDeps();
    expect(await rotateSshKey(deps)).toMatchObject({ state: 'done' });
    expect([deps.vault, [...deps.authorised]]).toEqual([{ used: 'b' }, ['b']]);
  });

  test.each([0, 1, 2, 3, 4, 5, 6, 7, 8])(
    'after a kill at point %i, the server still accepts the key in use, and rerunning the command completes the rotation',
    async (killAt) => {
      const deps = new FakeSshKeyDeps();
      deps.killAt = killAt;
      await expect(rotateSshKey(deps)).rejects.toThrow('killed');
      expect(deps.authorised).toContain(deps.vault.used);
      deps.killAt = Infinity;
      expect(await rotateSshKey(deps)).toMatchObject({ state: 'done' });
      expect([deps.vault, [...deps.authorised]]).toEqual([{ used: 'b' }, ['b']]);
    },
  );

  test('the old key stays in use while a server is unreachable', async () => {
    const deps = new FakeSshKeyDeps();
    deps.isUnreachable = true;
    expect(await rotateSshKey(deps)).toMatchObject({ state: 'authorising' });
    expect([deps.vault.used, [...deps.authorised]]).toEqual(['a', ['a']]);
    deps.isUnreachable = false;
    expect(await rotateSshKey(deps)).toMatchObject({ state: 'done' });
  });
});
