import { readdir, readFile, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { stdin } from 'node:process';
import { text } from 'node:stream/consumers';
import { CkeError } from '../../cluster/errors.ts';
import { describeFileError } from '../../cluster/file-errors.ts';
import { definitionOf } from '../../cluster/resources/user/definition.ts';
import { describeResource, resourceKey, type ResourceKey } from '../../cluster/resources/user/resource-key.ts';
import type { KubernetesObject } from '../../cluster/resources/kubernetes-object.ts';
import { utf16Decoded } from '../declaration/declaration-file.ts';
import { readDocuments, type FoundObject, type ParsedDocuments } from './documents.ts';

/** The object definitions that were read, by key, and informational messages about their files. */
export interface GivenResources {
  objects: Map<ResourceKey, KubernetesObject>;
  notes: string[];
}

/** Maximum size of an object in bytes. It is below the request size limit of the management etcd. */
const maxObjectBytes = 1_000_000;

/**
 * Reads objects from files, from all `.yaml`, `.yml` and `.json` files below directories, and from standard input (`-`).
 * @throws CkeError InvalidRequest that lists every problem
 */
export async function readSources(sources: readonly string[]): Promise<GivenResources> {
  const files = (await Promise.all(sources.map(filesOf))).flat();
  const texts = await Promise.all(files.map(async (file) => ({ text: await textOf(file), name: nameOf(file) })));
  return parseResourceTexts(texts, sources);
}

/** Reads objects from texts, each with a name for error messages. @throws CkeError InvalidRequest that lists every problem */
export function parseResourceTexts(
  texts: readonly { text: string; name: string }[],
  sources: readonly string[] = texts.map(({ name }) => name),
): GivenResources {
  const parsed = texts.map((one) => readDocuments(one.text, one.name));
  const all = parsed.flatMap(({ objects }) => objects);
  const problems = [...parsed.flatMap((one: ParsedDocuments) => one.problems), ...duplicates(all), ...tooLarge(all)];
  if (problems.length > 0) throw invalidResourcesError(problems);
  if (all.length === 0) throw invalidResourcesError([`${sources.join(', ')}: no objects were found`]);
  return {
    objects: new Map(all.map(({ object }) => [keyOf(object), definitionOf(object)])),
    notes: parsed.flatMap(({ notes }) => notes),
  };
}

const keyOf = (object: KubernetesObject): ResourceKey => resourceKey(definitionOf(object));

const nameOf = (file: string): string => (file === '-' ? 'standard input' : file);

async function filesOf(source: string): Promise<string[]> {
  if (source === '-') return [source];
  const found = await stat(source).catch(() => undefined);
  if (found === undefined) throw invalidResourcesError([`${source}: there is no such file or directory`]);
  if (!found.isDirectory()) return [source];
  const files = await readdir(source, { recursive: true });
  return files
    .filter((file) => /\.(yaml|yml|json)$/.test(file))
    .toSorted()
    .map((file) => join(source, file));
}

async function textOf(file: string): Promise<string> {
  if (file === '-') return text(stdin);
  const bytes = await readFile(file).catch((error: unknown) => {
    throw invalidResourcesError([`${file}: ${describeFileError(error, 'read')}`]);
  });
  const decoded = utf16Decoded(bytes);
  return typeof decoded === 'string' ? decoded : bytes.toString('utf8');
}

/** Returns a problem for each object that is defined more than once. */
function duplicates(all: FoundObject[]): string[] {
  const byKey = Map.groupBy(all, ({ object }) => keyOf(object));
  return [...byKey].flatMap(([key, [first, second]]) =>
    first && second ? [`${second.where}: ${describeResource(key)} is already defined in ${first.where}`] : [],
  );
}

function tooLarge(all: FoundObject[]): string[] {
  return all.flatMap(({ object, where }) => {
    const bytes = Buffer.byteLength(JSON.stringify(object));
    return bytes > maxObjectBytes
      ? [`${where}: ${object.kind} ${object.metadata.name} has ${bytes} bytes; the limit is ${maxObjectBytes} bytes`]
      : [];
  });
}

const maxProblemsShown = 50;

function invalidResourcesError(problems: string[]): CkeError {
  const omittedNote = problems.length > maxProblemsShown ? [`and ${problems.length - maxProblemsShown} more`] : [];
  return new CkeError({
    code: 'InvalidRequest',
    message: ['these resources are refused', ...problems.slice(0, maxProblemsShown), ...omittedNote].join('\n  '),
    fix: 'correct the listed problems; nothing was changed',
    remedy: 'never',
  });
}
