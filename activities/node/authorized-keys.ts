import type { NodeConnection } from './connection.ts';
import { nodeError } from './node-errors.ts';

/**
 * Manages the SSH keys that log in to a server as our user. Throws CkeError as a login does, and NodeAuthentication when the file can't be
 * changed.
 */
export interface AuthorizedKeys {
  /** Adds a public key line, unless the file already contains that key. */
  add(publicKey: string): Promise<void>;
  /** Removes every line with this key. */
  remove(publicKey: string): Promise<void>;
  /** Whether sshd accepts this private key, tried by a separate login. */
  tryKey(privateKey: string): Promise<'opens' | 'is refused'>;
}

/**
 * A constant script for `sh -c`, with verb, file and key line as its arguments. It keeps all other lines, and never leaves the file
 * without any key. If the directory is not writable, the file is rewritten in place.
 */
const script = `exec 2>&1
verb=$1 file=$2 line=$3
case "$file" in /*) ;; *) file=$HOME/$file ;; esac
key=$(echo "$line" | cut -d " " -f 1,2)
if [ "$verb" = add ]; then
  umask 077
  mkdir -p "\${file%/*}" && touch "$file" || exit 1
  grep -qF "$key" "$file" && { echo done; exit; }
  [ -z "$(tail -c 1 "$file")" ] || echo >>"$file"
  echo "$line" >>"$file" && echo done
  exit
fi
file=$(readlink -f "$file")
grep -qF "$key" "$file" || { echo done; exit; }
rest=$(grep -vF "$key" "$file")
[ -n "$rest" ] || { echo "no other key would be left"; exit 1; }
if [ -w "\${file%/*}" ] && cp -p "$file" "$file.cke~"; then
  echo "$rest" >"$file.cke~" && mv "$file.cke~" "$file" && echo done
else
  echo "$rest" >"$file" && echo done
fi`;

/** Text that is safe between single quotes in a shell. */
const plain = /^[A-Za-z0-9+/=@%_. -]+$/;

/** The command for the login shell. Throws TypeError for a file or key with unexpected characters. */
export function authorizedKeysCommand(verb: 'add' | 'remove', { file, line }: { file: string; line: string }): string {
  if (![file, line].every((text) => plain.test(text))) throw new TypeError('not a path or a public key line');
  return `sh -c '${script}' sh ${verb} '${file}' '${line}'`;
}

interface Access {
  connection: NodeConnection;
  /** Logs in with another private key, on a separate connection. */
  withKey: (privateKey: string) => NodeConnection;
  /** Path of the file, absolute or below the user's home. */
  file: string;
  /** Called when a key was added, since a login that was refused before may now work. */
  added: () => void;
}

export function authorizedKeys({ connection, withKey, file, added }: Access): AuthorizedKeys {
  const change = async (verb: 'add' | 'remove', line: string) => {
    const said = await connection.run(authorizedKeysCommand(verb, { file, line }));
    if (said.trim() === 'done') return;
    const { target } = connection;
    throw nodeError(target, {
      code: 'NodeAuthentication',
      sentence: `the keys in ${file} could not be changed`,
      got: said,
      want: `a file that ${target.user} may write, and that sshd reads`,
      fix: 'set ssh.authorized_keys_file in the declaration to the file that sshd reads',
      remedy: 'never',
    });
  };
  return {
    async add(publicKey) {
      await change('add', publicKey);
      added();
    },
    remove: (publicKey) => change('remove', publicKey),
    async tryKey(privateKey) {
      const trial = withKey(privateKey);
      try {
        await trial.run('true');
        return 'opens';
      } catch (error) {
        if (error instanceof Error && error.name === 'NodeAuthentication') return 'is refused';
        throw error;
      } finally {
        trial.close();
      }
    },
  };
}
