import { closeSync, existsSync, openSync, rmSync, writeFileSync } from 'node:fs';
import { problemText } from '../../cluster/declaration/problems/problem-text.ts';
import { CkeError } from '../../cluster/errors.ts';
import { describeFileError } from '../../cluster/file-errors.ts';
import { shellWord } from '../../cluster/nodes/needs/unmet-requirement.ts';
import { addressesIn } from '../cli/arguments.ts';
import { givenFile, type FileOptions } from '../cli/given-file.ts';
import { isYes } from '../cli/is-yes.ts';
import type { YesOptions } from '../cli/options.ts';
import { hostKeysQuestion, hostKeysText } from '../nodes/host-keys-in-file.ts';
import { askPerson, stderr, stdout } from '../terminal/terminal.ts';
import { newDeclaration, type NewCluster } from './new-declaration.ts';
import { fileRefusedError } from './validated-file.ts';

type NewOptions = FileOptions &
  YesOptions & {
    name?: string;
    controlPlanes?: string[];
    workers?: string[];
    sshUser?: string;
    hostKeys: boolean;
  };

/**
 * `cke-client new [FILE]`: writes a commented declaration, based on the flags and the user's answers to prompts. It includes the SSH host
 * keys of the servers that are reachable.
 */
export async function writeDeclaration(argument: string | undefined, options: NewOptions): Promise<void> {
  await write(givenFile(argument, options) ?? 'cluster.yaml', options);
}

async function write(file: string, options: NewOptions): Promise<void> {
  if (existsSync(file)) throw cannotWriteError(file, 'the file already exists, and is not overwritten');
  const cluster = await clusterOf(options);
  const draft = newDeclaration(cluster);
  const { parsing } = draft;
  if (parsing.outcome === 'refused')
    throw fileRefusedError(
      'these values do not describe a valid cluster; nothing was written',
      parsing.problems.map((problem) => problemText(problem, file)),
      'run cke-client new again, with other flags or answers',
    );
  const hostKeys = options.hostKeys ? await confirmedHostKeys(await scanHostKeys(cluster), file, options) : new Map();
  const { text } = hostKeys.size === 0 ? draft : newDeclaration({ ...cluster, hostKeys });
  if (file === '-') return void stdout.write(text);
  writeNew(file, text);
  const next = `cke-client init ${cluster.name} (if not yet run), then cke-client nodes prepare ${shellWord(file)}`;
  stderr.write(`${file} is written. Next: ${next}\n`);
}

async function clusterOf({ name, controlPlanes, workers, sshUser }: NewOptions): Promise<NewCluster> {
  return {
    name: name ?? (await requiredAnswer('Name of the cluster (it cannot be changed later): ', '--name')),
    controlPlanes:
      controlPlanes ??
      addressesIn(
        await requiredAnswer('IP addresses of the control planes (1, 3, 5 or 7 addresses): ', '--control-planes'),
      ),
    workers: workers ?? addressesIn((await askPerson('IP addresses of the workers, if there are any: ')) ?? ''),
    user: sshUser ?? (await requiredAnswer('SSH user for these servers: ', '--ssh-user')),
  };
}

/**
 * Returns the SSH host key that each server presents, by address. A key that several servers share (cloned machines) is left out, because
 * a declaration may contain each key only once.
 */
async function scanHostKeys({ controlPlanes, workers }: NewCluster): Promise<Map<string, string>> {
  const addresses = [...controlPlanes, ...workers];
  const { scanHostKey } = await import('../../activities/nodes/ssh/scan-host-key.ts');
  const keys = await Promise.all(addresses.map((address) => scanHostKey({ address, port: 22 })));
  const unreachable = addresses.filter((_, index) => keys[index] === undefined);
  if (unreachable.length > 0)
    stderr.write(`the file gets no SSH host key for ${unreachable.join(', ')}: no answer on port 22\n`);
  return new Map(
    addresses.flatMap((address, index) => {
      const key = keys[index];
      return key === undefined || keys.indexOf(key) !== keys.lastIndexOf(key) ? [] : [[address, key]];
    }),
  );
}

/**
 * Returns all of `keys` if the user confirms them, otherwise no keys. Confirmation is needed because the manager may send a control
 * plane's private keys to any server that presents the declared host key.
 */
async function confirmedHostKeys(
  keys: ReadonlyMap<string, string>,
  file: string,
  { yes }: YesOptions,
): Promise<ReadonlyMap<string, string>> {
  if (keys.size === 0) return keys;
  if (yes) {
    stderr.write(
      `with --yes, these SSH host keys are trusted, though nobody has verified them:\n${hostKeysText(keys)}\n`,
    );
    return keys;
  }
  const answer = await askPerson(hostKeysQuestion(keys, file === '-' ? 'the file' : file));
  if (isYes(answer)) return keys;
  const because =
    answer === undefined ? 'there is no terminal to confirm them (--yes trusts them)' : 'the answer was not yes';
  stderr.write(
    `no SSH host keys in the file: ${because}. The commands nodes prepare and apply will show the keys again.\n`,
  );
  return new Map();
}

async function requiredAnswer(question: string, flag: string): Promise<string> {
  const answer = await askPerson(question);
  if (answer !== undefined && answer !== '') return answer;
  throw new CkeError({
    code: 'InvalidRequest',
    message: `${flag} is needed, and ${answer === undefined ? 'there is no terminal to prompt for it' : 'the answer was empty'}`,
    fix: 'cke-client new --name prod --control-planes 10.0.0.11 --ssh-user cke',
    remedy: 'never',
  });
}

function writeNew(file: string, text: string): void {
  let descriptor: number | undefined;
  try {
    descriptor = openSync(file, 'wx');
    writeFileSync(descriptor, text);
  } catch (error) {
    // Removes an incomplete file, which would block the next attempt.
    if (descriptor !== undefined) rmSync(file, { force: true });
    throw cannotWriteError(file, describeFileError(error, 'written'));
  } finally {
    if (descriptor !== undefined) closeSync(descriptor);
  }
}

function cannotWriteError(file: string, got: string): CkeError {
  return new CkeError({
    code: 'InvalidRequest',
    message: `${file} cannot be written`,
    got,
    fix: 'name another file: cke-client new FILE',
    remedy: 'never',
  });
}
