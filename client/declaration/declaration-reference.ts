import { z } from 'zod';
import { defaultsOf, firstDefaultsGeneration, newestDefaultsGeneration } from '../../cluster/declaration/defaults.ts';
import { defaultImages, imageNames } from '../../cluster/declaration/images.ts';
import { declarationSchema } from '../../cluster/declaration/schema/schema.ts';
import { defaultKubernetesVersion, supportedMinors } from '../../cluster/declaration/versions/minors.ts';

type Schema = z.core.JSONSchema.JSONSchema;

interface Section {
  /** Path of the fields: `nodes[].ssh`. */
  path: string;
  /** The description printed below the heading. */
  about: string;
  schema: Schema;
}

const tableHead = ['| Field | Type | Default | Meaning |', '| --- | --- | --- | --- |'];
const commonFields = ['extra_args', 'extra_binds', 'extra_env'];

/** docs/reference/declaration.md, generated from the schema. */
export function declarationReference(): string {
  const root = z.toJSONSchema(declarationSchema, { io: 'input', unrepresentable: 'any' });
  const sections = sectionsOf({ path: '', about: '', schema: root });
  return `${[introduction, ...sections.map(sectionText), commonFieldsSection(root), imagesSection, changeRestrictions].join('\n\n')}\n`;
}

/** The section for an object, followed by the sections for its nested objects. */
function sectionsOf(section: Section): Section[] {
  const inner = fieldsOf(section).flatMap(([name, schema]) => {
    const path = section.path === '' ? name : `${section.path}.${name}`;
    const item = schema.type === 'array' && isSchema(schema.items) ? schema.items : undefined;
    const nested = item ?? schema;
    if (nested.properties === undefined || isKubernetesType(nested)) return [];
    const about = schema.description ?? nested.description ?? '';
    return sectionsOf({ path: item === undefined ? path : `${path}[]`, about, schema: nested });
  });
  return section.path === 'options' ? inner : [section, ...inner];
}

function fieldsOf({ path, schema }: Section): [string, Schema][] {
  const isComponent = isComponentPath(path);
  return Object.entries(schema.properties ?? {}).flatMap(([name, field]) =>
    !isSchema(field) || (isComponent && commonFields.includes(name)) ? [] : [[name, field]],
  );
}

/** Whether the path names a component. The fields that all components share are documented once, in a separate section. */
function isComponentPath(path: string): boolean {
  return /^options\.[^.]+$/.test(path) || /^pools\[\]\.kube(let|-proxy)$/.test(path);
}

function sectionText(section: Section): string {
  const heading = section.path === '' ? '## Top level' : `## \`${section.path}\``;
  const note = isComponentPath(section.path) ? 'Also accepts the fields of `options.<component>`, below.' : '';
  const fields = fieldsOf(section);
  const rows = fields.map(([name, field]) => row({ name, field, section }));
  const table = fields.length === 0 ? [] : [[...tableHead, ...rows].join('\n')];
  return [heading, [section.about, note].filter((text) => text !== '').join(' '), ...table]
    .filter((text) => text !== '')
    .join('\n\n');
}

function row({ name, field, section }: { name: string; field: Schema; section: Section }): string {
  const isRequired = section.schema.required?.includes(name) === true;
  const defaultCell = isRequired
    ? '**required**'
    : (generationText(section.path, name, field) ?? defaultText(field.default));
  return `| \`${name}\` | ${typeText(field)} | ${defaultCell} | ${cell(field.description ?? '')} |`;
}

/** The default of a field that the newest generation of defaults sets. The schema knows only the first generation's value. */
function generationText(path: string, name: string, field: Schema): string | undefined {
  const [, settings = {}] =
    Object.entries(defaultsOf(newestDefaultsGeneration).options).find(
      ([component]) => path === `options.${component}`,
    ) ?? [];
  const value: unknown = new Map(Object.entries(settings)).get(name);
  if (value === undefined) return undefined;
  const isShort = typeof value !== 'object' && !JSON.stringify(value).includes('\\n');
  const newest = isShort ? defaultText(value) : 'see [defaults](defaults.md)';
  const first = defaultText(field.default);
  return first === '' ? newest : `${newest}; ${first} with [\`defaults: ${firstDefaultsGeneration}\`](defaults.md)`;
}

function typeText(field: Schema): string {
  if (field.enum !== undefined) return field.enum.map((value) => `\`${String(value)}\``).join(', ');
  if (field.type === 'array') return isSchema(field.items) ? `list of ${plural(typeText(field.items))}` : 'list';
  if (field.type === 'integer' || field.type === 'number') return `number${range(field)}`;
  if (field.properties !== undefined && 'matchLabels' in field.properties) return 'label selector';
  if (field.type === 'object') return 'mapping';
  return field.type === 'string' ? 'text' : String(field.type ?? 'any');
}

function plural(type: string): string {
  return type.startsWith('`') ? type : `${type.replace(/^list of /, 'lists of ')}s`;
}

function range({ minimum, maximum }: Schema): string {
  if (minimum === undefined || maximum === undefined || maximum > 1e9) return '';
  return `, ${minimum}–${maximum}`;
}

function defaultText(value: unknown): string {
  if (value === undefined || value === '') return '';
  const text = JSON.stringify(value);
  return text === '{}' || text === '[]' ? '' : `\`${cell(text.replaceAll('"', ''))}\``;
}

function cell(text: string): string {
  return text.replaceAll('|', '\\|').replaceAll('\n', ' ');
}

function isSchema(value: unknown): value is Schema {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

/** Whether this is a Kubernetes type that has its own reference documentation: a configuration document or a label selector. */
function isKubernetesType({ properties = {} }: Schema): boolean {
  return ('apiVersion' in properties && 'kind' in properties) || 'matchLabels' in properties;
}

/** The fields that all components have. */
function commonFieldsSection(root: Schema): string {
  const rivers = schemaAtPath(root, ['options', 'rivers']);
  const { items: mount } = schemaAtPath(rivers, ['extra_binds']);
  if (!isSchema(mount)) throw new TypeError('extra_binds is not a list');
  const section = { path: 'options.<component>', about: '', schema: rivers };
  const rows = commonFields.map((name) => row({ name, field: schemaAtPath(rivers, [name]), section }));
  const about =
    'Every component has these fields. Flags that the program sets itself, and flags that put data or safety at risk, are refused.';
  return [
    '## `options.<component>`',
    about,
    [...tableHead, ...rows].join('\n'),
    sectionText({ path: 'options.<component>.extra_binds[]', about: '', schema: mount }),
  ].join('\n\n');
}

function schemaAtPath(schema: Schema, names: string[]): Schema {
  return names.reduce((outer, name) => {
    const inner = outer.properties?.[name];
    if (!isSchema(inner)) throw new TypeError(`the schema has no ${name}`);
    return inner;
  }, schema);
}

const introduction = `# The declaration: cluster.yaml

<!-- Made from the schema by \`node client/declaration/generate-declaration-reference.ts\`. Edits here are lost. -->

One YAML 1.2 (or JSON) document per cluster, at most 2 MiB. \`cke-client validate FILE\` checks it without any server and names all problems
at once; \`--output yaml\` shows it with every default filled in. Cybozu CKE's \`cluster.yml\` is accepted as it is; the syntax of older
releases is accepted with a warning that shows the new syntax. Unknown fields, duplicate keys, YAML tags and anything that looks like a secret are
refused. Complete files: [examples/demo.yaml](../../examples/demo.yaml), [examples/production.yaml](../../examples/production.yaml).`;

const imagesSection = `## Images

Kubernetes ${supportedMinors.join(', ')} are supported. Without \`images\`, Kubernetes ${defaultKubernetesVersion} uses:

| Image | Default |
| --- | --- |
${imageNames.map((name) => `| \`${name}\` | \`${defaultImages(defaultKubernetesVersion)[name]}\` |`).join('\n')}

\`registry_mirror\` replaces the registry of each image: \`registry.example.com/k8s\` turns
\`registry.k8s.io/kube-proxy:v${defaultKubernetesVersion}\` into
\`registry.example.com/k8s/kube-proxy:v${defaultKubernetesVersion}\`.
Short Docker Hub names get their full path (\`library/haproxy\`). An image that is set in \`images\` is used unchanged.`;

const changeRestrictions = `## What cannot be changed later

These fields are immutable: \`name\`, \`service_subnet\`, \`pod_subnet\` and \`node_cidr_mask_size\` (once there is a pod subnet),
\`cluster_dns_address\`, the kubelet's \`clusterDomain\` and
etcd's \`volume_name\`. Some fields of a KubeletConfiguration cannot be changed while the kubelet runs on the node
([which fields, and how to change them](../operate/nodes.md#fields-that-need-a-stopped-kubelet)).
\`kubernetes_version\` goes up by at most one minor at a time and never down.
Each change must keep a majority of the current control planes, unless \`update_strategy.rolling_replace\` is set.`;
