import type { Command } from 'commander';
import { CkeError } from '../../cluster/errors.ts';

export interface FileOptions {
  file?: string;
}

/** Adds `-f FILE` as an alternative to the argument `[file]`, as in kubectl. */
export function withFileOption(command: Command): Command {
  return command.option('-f, --file <file>', 'alternative to giving the file as an argument');
}

/** The file given as the argument or with `-f`; undefined when neither is given. @throws CkeError InvalidRequest when both are given */
export function givenFile(argument: string | undefined, { file }: FileOptions): string | undefined {
  if (argument === undefined || file === undefined) return argument ?? file;
  throw invalidRequest(`two files are named: ${argument} and ${file}`, `leave out one of them`);
}

/**
 * Returns the file for a command that requires a file. If no file is given, the error suggests `example` as a file name.
 * @throws CkeError InvalidRequest unless exactly one file is given
 */
export function requireFile(argument: string | undefined, options: FileOptions, example?: string): string {
  return givenFile(argument, options) ?? throwMissingFile(example);
}

export function throwMissingFile(example = 'cluster.yaml'): never {
  throw invalidRequest('a file is needed', `name the file, e.g. ${example}, or - for standard input`);
}

function invalidRequest(message: string, fix: string): CkeError {
  return new CkeError({ code: 'InvalidRequest', message, fix, remedy: 'never' });
}

export interface SourceOptions {
  file?: string[];
}

/** Adds `-f FILE...` as an alternative to the arguments, for commands that take several files. */
export function withSourcesOption(command: Command): Command {
  return command.option('-f, --file <source...>', 'alternative to giving the sources as arguments');
}

/** Returns the manifest sources from the arguments and from `-f`. @throws CkeError InvalidRequest when no source is given */
export function givenSources(sources: string[], { file = [] }: SourceOptions): string[] {
  const all = [...sources, ...file];
  return all.length > 0 ? all : throwMissingFile('manifests/web.yaml');
}
