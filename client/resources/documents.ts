import { parseAllDocuments, type Document, type Tags } from 'yaml';
import { yamlValueOf } from '../../cluster/declaration/parse/yaml-value.ts';
import type { KubernetesObject } from '../../cluster/resources/kubernetes-object.ts';
import { isDnsLabel } from '../../cluster/declaration/kubernetes-names.ts';
import { issueCertAnnotation } from '../../cluster/resources/user/definition.ts';
import { isMapping, type Mapping } from '../../cluster/declaration/mapping.ts';

/** An object from a file, with its location, such as `web.yaml, document 3`. */
export interface FoundObject {
  object: KubernetesObject;
  where: string;
}

export interface ParsedDocuments {
  objects: FoundObject[];
  /** Error messages, each with a location and a hint. */
  problems: string[];
  /** Informational messages, which don't cause the file to be refused. */
  notes: string[];
}

/**
 * Reads the objects in YAML or JSON documents, including the items of lists. Like kubectl, it parses YAML 1.1, where `0644` is octal.
 * Reports all problems at once.
 */
export function readDocuments(text: string, file: string): ParsedDocuments {
  const result: ParsedDocuments = { objects: [], problems: [], notes: [] };
  const documents = [...parseAllDocuments(text, { version: '1.1', customTags: kubectlTags, prettyErrors: true })];
  for (const [index, document] of documents.entries()) {
    const where = documents.length === 1 ? file : `${file}, document ${index + 1}`;
    const value = valueOf(document, where, result);
    if (value !== undefined && value !== null) readValue(value, where, result);
  }
  return result;
}

/** Drops the YAML tags for timestamps, times and binary values, so that such values stay strings, as in kubectl. */
function kubectlTags(tags: Tags): Tags {
  return tags.filter(
    (tag) =>
      typeof tag === 'string' ||
      !(tag.tag.endsWith(':timestamp') || tag.tag.endsWith(':binary') || ('format' in tag && tag.format === 'TIME')),
  );
}

function valueOf(document: Document, where: string, result: ParsedDocuments): unknown {
  const [syntaxError] = document.errors.filter(({ code }) => code !== 'DUPLICATE_KEY');
  const duplicateKeys = document.errors.filter(({ code }) => code === 'DUPLICATE_KEY');
  for (const { linePos } of duplicateKeys)
    result.notes.push(`${where}: a key appears twice (line ${linePos?.[0].line ?? '?'}); the last one counts`);
  const parsed =
    syntaxError === undefined
      ? yamlValueOf(document, 1000)
      : { problem: `${syntaxError.message.split('\n')[0]}; look at the indentation, colons and quotes there` };
  if ('value' in parsed) return parsed.value;
  result.problems.push(`${where}: invalid YAML: ${parsed.problem}`);
  return undefined;
}

function readValue(value: unknown, where: string, result: ParsedDocuments): void {
  if (!isMapping(value)) {
    result.problems.push(`${where}: want an object with apiVersion, kind and metadata, got ${typeOf(value)}`);
    return;
  }
  const { kind, items } = value;
  if (typeof kind === 'string' && kind.endsWith('List') && Array.isArray(items)) {
    for (const [index, item] of items.entries()) readValue(item, `${where}, item ${index + 1}`, result);
    return;
  }
  const problems = problemsOf(value);
  if (problems.length > 0) {
    result.problems.push(...problems.map((problem) => `${where}: ${problem}`));
    return;
  }
  const object = value as unknown as KubernetesObject;
  const hook = nonInstallHookOf(object);
  if (hook === undefined) result.objects.push({ object, where });
  else
    result.notes.push(
      `${where}: ${object.kind} ${object.metadata.name} is left out: it is a Helm hook that runs only on ${hook}`,
    );
}

function problemsOf({ apiVersion, kind, metadata }: Mapping): string[] {
  const problems: string[] = [];
  if (typeof apiVersion !== 'string' || !/^([a-z0-9.-]+\/)?v[a-z0-9]+$/.test(apiVersion))
    problems.push(`apiVersion: want a string such as v1 or apps/v1, got ${valuePreview(apiVersion)}`);
  if (typeof kind !== 'string' || !/^[A-Z][A-Za-z0-9]*$/.test(kind))
    problems.push(`kind: want a string such as ConfigMap, got ${valuePreview(kind)}`);
  if (!isMapping(metadata)) return [...problems, `metadata: want a mapping with a name, got ${valuePreview(metadata)}`];
  const { name, namespace } = metadata;
  if (typeof name !== 'string' || name === '' || name.length > 253 || /[/%]|^\.\.?$/.test(name))
    problems.push(`metadata.name: want a name without slashes, got ${valuePreview(name)}${nameHint(metadata)}`);
  if (namespace !== undefined && !(typeof namespace === 'string' && isDnsLabel(namespace)))
    problems.push(`metadata.namespace: want lower-case letters, digits and hyphens, got ${valuePreview(namespace)}`);
  const stringMapProblems = [
    ...stringMapProblemsOf(metadata, 'labels'),
    ...stringMapProblemsOf(metadata, 'annotations'),
  ];
  return [...problems, ...stringMapProblems, ...issueAnnotationProblems(metadata)];
}

function issueAnnotationProblems({ annotations }: Mapping): string[] {
  const service = isMapping(annotations) ? annotations[issueCertAnnotation] : undefined;
  if (typeof service !== 'string' || isDnsLabel(service)) return [];
  return [`metadata.annotations.${issueCertAnnotation}: want the name of a Service, got ${valuePreview(service)}`];
}

const nameHint = ({ generateName }: Mapping): string =>
  generateName === undefined ? '' : '; generateName would create a new object on every apply, so set a name instead';

function stringMapProblemsOf(metadata: Mapping, field: 'labels' | 'annotations'): string[] {
  const stringMap = metadata[field];
  if (stringMap === undefined || stringMap === null) return [];
  if (!isMapping(stringMap)) return [`metadata.${field}: want a mapping of strings, got ${typeOf(stringMap)}`];
  return Object.entries(stringMap).flatMap(([key, value]) =>
    typeof value === 'string'
      ? []
      : [`metadata.${field}.${key}: want a string, got ${valuePreview(value)}; put it in quotes`],
  );
}

const installHooks = ['crd-install', 'pre-install', 'post-install', 'pre-upgrade', 'post-upgrade'];

/** Returns the object's Helm hook if the hook runs only for a test, a deletion or a rollback. Otherwise returns undefined. */
function nonInstallHookOf({ metadata }: KubernetesObject): string | undefined {
  const hook = metadata.annotations?.['helm.sh/hook'];
  return hook?.split(',').some((one) => installHooks.includes(one.trim())) ? undefined : hook;
}

function typeOf(value: unknown): string {
  if (value === undefined) return 'nothing';
  return Array.isArray(value) ? 'a list' : value === null ? 'null' : `a ${typeof value}`;
}

/** Shows at most 40 characters of a value, because the value may belong to a Secret. */
function valuePreview(value: unknown): string {
  if (typeof value === 'object' || value === undefined) return typeOf(value);
  return JSON.stringify(value).slice(0, 40);
}
