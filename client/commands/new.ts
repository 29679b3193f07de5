import { closeSync, existsSync, openSync, rmSync, writeFileSync } from 'node:fs';
import { problemText } from '../../cluster/declaration/problem-text.ts';
import { CkeError } from '../../cluster/errors.ts';
import { fileTrouble } from '../../cluster/file-trouble.ts';
import { shellWord } from '../../cluster/node-needs/lack.ts';
import { type FileOptions, givenFile } from '../given-file.ts';
import { refusedFile } from '../judged-file.ts';
import { hostKeysQuestion, hostKeysText } from '../host-keys-in-file.ts';
import { newDeclaration, type NewCluster } from '../new-declaration.ts';
import type { YesOptions } from '../options.ts';
import { addressesIn } from '../usage/new.ts';
import { askPerson, stderr, stdout } from '../terminal.ts';

type NewOptions = FileOptions &
  YesOptions & {
    name?: string;
    controlPlanes?: string[];
    workers?: string[];
    sshUser?: string;
    hostKeys: boolean;
  };

/** `cke-client new [FILE]`: writes a commented declaration from flags and questions, with the host keys of servers that answer. */
export async function writeDeclaration(argument: string | undefined, options: NewOptions): Promise<void> {
  await write(givenFile(argument, options) ?? 'cluster.yaml', options);
}

async function write(file: string, options: NewOptions): Promise<void> {
  if (existsSync(file)) throw notWritten(file, 'there is a file already, and it stays as it is');
  const cluster = await clusterOf(options);
  const draft = newDeclaration(cluster);
  const { parsing } = draft;
  if (parsing.outcome === 'refused')
    throw refusedFile(
      'no cluster can be built like this; nothing was written',
      parsing.problems.map((problem) => problemText(problem, file)),
      'run cke-client new again, with other flags or answers',
    );
  const hostKeys = options.hostKeys ? await trustedOf(await shownBy(cluster), file, options) : new Map();
  const { text } = hostKeys.size === 0 ? draft : newDeclaration({ ...cluster, hostKeys });
  if (file === '-') return void stdout.write(text);
  writeNew(file, text);
  const next = `cke-client init ${cluster.name}, unless that is done; then cke-client nodes prepare ${shellWord(file)}`;
  stderr.write(`${file} is written. Next: ${next}\n`);
}

async function clusterOf({ name, controlPlanes, workers, sshUser }: NewOptions): Promise<NewCluster> {
  return {
    name: name ?? (await answered('Name of the cluster (it cannot be changed later): ', '--name')),
    controlPlanes:
      controlPlanes ??
      addressesIn(await answered('IP addresses of the control planes, 1, 3, 5 or 7: ', '--control-planes')),
    workers: workers ?? addressesIn((await askPerson('IP addresses of the workers, if there are any: ')) ?? ''),
    user: sshUser ?? (await answered('Who logs in to them by SSH? ', '--ssh-user')),
  };
}

/**
 * The host keys that the servers show, by address. Keys that cloned machines share are left out: a declaration may contain a key only
 * once.
 */
async function shownBy({ controlPlanes, workers }: NewCluster): Promise<Map<string, string>> {
  const addresses = [...controlPlanes, ...workers];
  const { shownHostKey } = await import('../../activities/node/shown-host-key.ts');
  const keys = await Promise.all(addresses.map((address) => shownHostKey({ address, port: 22 })));
  const silent = addresses.filter((_, index) => keys[index] === undefined);
  if (silent.length > 0) stderr.write(`no SSH host key in the file for ${silent.join(', ')}: no answer on port 22\n`);
  return new Map(
    addresses.flatMap((address, index) => {
      const key = keys[index];
      return key === undefined || keys.indexOf(key) !== keys.lastIndexOf(key) ? [] : [[address, key]];
    }),
  );
}

/**
 * The host keys that go into the file: all if the user confirms, else none. Confirmation is needed because a server with a trusted host
 * key can receive a control plane's private keys.
 */
async function trustedOf(
  keys: ReadonlyMap<string, string>,
  file: string,
  { yes }: YesOptions,
): Promise<ReadonlyMap<string, string>> {
  if (keys.size === 0) return keys;
  if (yes) {
    stderr.write(
      `with --yes, these SSH host keys are trusted, though nobody has compared them:\n${hostKeysText(keys)}\n`,
    );
    return keys;
  }
  const answer = await askPerson(hostKeysQuestion(keys, file === '-' ? 'the file' : file));
  if (answer?.toLowerCase() === 'yes') return keys;
  const because = answer === undefined ? 'nobody could compare them (--yes trusts them)' : 'the answer was not yes';
  stderr.write(`no SSH host keys in the file: ${because}. nodes prepare and apply show them again.\n`);
  return new Map();
}

async function answered(question: string, flag: string): Promise<string> {
  const answer = await askPerson(question);
  if (answer !== undefined && answer !== '') return answer;
  throw new CkeError({
    code: 'InvalidRequest',
    message: `${flag} is needed, and ${answer === undefined ? 'nobody can be asked' : 'the answer was empty'}`,
    fix: 'cke-client new --name prod --control-planes 10.0.0.11 --ssh-user cke',
    remedy: 'never',
  });
}

function writeNew(file: string, text: string): void {
  let place: number | undefined;
  try {
    place = openSync(file, 'wx');
    writeFileSync(place, text);
  } catch (error) {
    // Removes an incomplete file, which would block the next attempt.
    if (place !== undefined) rmSync(file, { force: true });
    throw notWritten(file, fileTrouble(error, 'written'));
  } finally {
    if (place !== undefined) closeSync(place);
  }
}

function notWritten(file: string, got: string): CkeError {
  return new CkeError({
    code: 'InvalidRequest',
    message: `${file} cannot be written`,
    got,
    fix: 'name another file: cke-client new FILE',
    remedy: 'never',
  });
}
