import type { NodeConnection } from './connection.ts';
import { nodeError } from '../node-errors.ts';

/**
 * Manages the authorized_keys file of our SSH user on a server. The methods throw the CkeErrors of a failed SSH login. They also throw
 * NodeAuthentication if the file can't be changed.
 */
export interface AuthorizedKeys {
  /** Adds a public key line, unless the file already contains that key. */
  add(publicKey: string): Promise<void>;
  /** Removes every line with this key. */
  remove(publicKey: string): Promise<void>;
  /** Tests with a separate login whether sshd accepts this private key. */
  tryKey(privateKey: string): Promise<'opens' | 'is refused'>;
}

/**
 * A fixed script for `sh -c` that adds or removes one key. Its arguments are the verb, the file and the key line. The script keeps all
 * other lines, and never removes the last key. If the directory is not writable, the script rewrites the file in place. The other
 * lines are printed with printf, because dash's echo interprets backslashes.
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
print_rest() { printf "%s\\n" "$rest"; }
print_rest | grep -q "^[[:space:]]*[^#[:space:]]" || { echo "no other key would be left"; exit 1; }
if [ -w "\${file%/*}" ] && cp -p "$file" "$file.cke~"; then
  print_rest >"$file.cke~" && mv "$file.cke~" "$file" && echo done
else
  print_rest >"$file" && echo done
fi`;

/** Text that is safe between single quotes in a shell. */
const shellSafe = /^[A-Za-z0-9+/=@%_. -]+$/;

/** Builds the command for the login shell. Throws TypeError if the path or the key contains unexpected characters. */
export function authorizedKeysCommand(verb: 'add' | 'remove', { file, line }: { file: string; line: string }): string {
  if (![file, line].every((text) => shellSafe.test(text))) throw new TypeError('not a path or a public key line');
  return `sh -c '${script}' sh ${verb} '${file}' '${line}'`;
}

interface AuthorizedKeysOptions {
  connection: NodeConnection;
  /** Logs in with another private key, on a separate connection. */
  connectWithKey: (privateKey: string) => NodeConnection;
  /** Path of the authorized_keys file, either absolute or relative to the user's home directory. */
  file: string;
  /** Called when a key was added, since a login that was refused before may now work. */
  onKeyAdded: () => void;
}

export function authorizedKeys({
  connection,
  connectWithKey,
  file,
  onKeyAdded,
}: AuthorizedKeysOptions): AuthorizedKeys {
  const change = async (verb: 'add' | 'remove', line: string) => {
    const output = await connection.run(authorizedKeysCommand(verb, { file, line }));
    if (output.trim() === 'done') return;
    const { target } = connection;
    throw nodeError(target, {
      code: 'NodeAuthentication',
      sentence: `the keys in ${file} could not be changed`,
      got: output,
      want: `a file that ${target.user} may write, and that sshd reads`,
      fix: 'set ssh.authorized_keys_file in the declaration to the file that sshd reads',
      remedy: 'never',
    });
  };
  return {
    async add(publicKey) {
      await change('add', publicKey);
      onKeyAdded();
    },
    remove: (publicKey) => change('remove', publicKey),
    async tryKey(privateKey) {
      const testConnection = connectWithKey(privateKey);
      try {
        await testConnection.run('true');
        return 'opens';
      } catch (error) {
        if (error instanceof Error && error.name === 'NodeAuthentication') return 'is refused';
        throw error;
      } finally {
        testConnection.close();
      }
    },
  };
}
