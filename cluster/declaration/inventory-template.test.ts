import { describe, expect, test } from 'vitest';
import { nextNodes } from '../inventory/next-nodes.ts';
import { facts, machines } from '../inventory/testing/fleet-facts.ts';
import { generatedText, nodeEntries, parseAcceptedTemplate, parseTemplate } from './inventory-template.ts';
import { parseDeclaration } from './parse/parse.ts';

const text = `name: prod
service_subnet: 10.96.0.0/16   # of the cluster
constraints: {control_plane_count: 3}
inventory:
  sabakan: {url: "http://10.0.0.5:10080"}
nodes:
  - {user: cke, control_plane: true, labels: {cke.cybozu.com/role: cs}}
  - {user: cke, labels: {cke.cybozu.com/role: cs}}
  - {user: cke, labels: {cke.cybozu.com/role: ss}, taints: [{key: storage, effect: NoSchedule}]}
`;

function accepted(source: string) {
  const result = parseTemplate(source);
  if (result.outcome === 'refused') throw new Error(JSON.stringify(result.problems));
  return result.template;
}

function refused(source: string) {
  const result = parseTemplate(source);
  if (result.outcome === 'accepted') throw new Error('accepted, and should have been refused');
  return result.problems.map(({ code, path, line }) => `${code} ${path} ${line}`);
}

test('a template holds an inventory, node templates by role, and all other settings of a cluster.yaml', () => {
  const { inventory, fleet, declaration } = accepted(text);
  expect(inventory).toEqual({ sabakan: { url: 'http://10.0.0.5:10080' }, every_minutes: 5, maximum_removals: 5 });
  expect(fleet.workers.map(({ labels }) => labels['cke.cybozu.com/role'])).toEqual(['cs', 'ss']);
  expect(declaration).toMatchObject({
    name: 'prod',
    constraints: { control_plane_count: 3, minimum_workers_rate: 80 },
  });
});

test('a template generates a valid cluster.yaml, from which the generated nodes can be read back', () => {
  const next = nextNodes(facts({ template: accepted(text).fleet, machines: machines(1000) }));
  if (next.outcome === 'refused') throw new Error(next.refusal.message);
  const generated = generatedText(text, next.nodes);
  const result = parseDeclaration(generated);
  expect(result).toMatchObject({ outcome: 'accepted', declaration: { name: 'prod', service_subnet: '10.96.0.0/16' } });
  expect(nodeEntries(generated)).toEqual(next.nodes);
  expect(generated).not.toContain('sabakan:');
});

describe('a mistake is reported with its line in the template', () => {
  test.each([
    ['no inventory', text.replace(/inventory:\n.*\n/, ''), 'required /inventory undefined'],
    ['two inventories', text.replace('  sabakan', '  command: [machines]\n  sabakan'), 'one-of /inventory 4'],
    [
      'an inventory with an http:// URL in the field url',
      text.replace(/sabakan.*/, 'url: http://10.0.0.5/'),
      'invalid-url /inventory/url 5',
    ],
    [
      'a node template with an address',
      text.replace('user: cke, labels', 'address: 10.0.0.1, user: cke, labels'),
      'invalid-template /nodes/1/address 8',
    ],
    ['no control plane', text.replace('control_plane: true, ', ''), 'invalid-template /nodes 6'],
    [
      'the same worker role twice',
      text.replace('role: ss', 'role: cs'),
      'invalid-template /nodes/2/labels/cke.cybozu.com~1role 9',
    ],
    ['an even control_plane_count', text.replace('count: 3', 'count: 2'), 'control-plane-count /nodes 6'],
    [
      'no control_plane_count',
      text.replace('control_plane_count: 3', ''),
      'required /constraints/control_plane_count 3',
    ],
    ['an unknown setting', text.replace('name: prod', 'name: prod\ncolour: red'), 'unknown-field /colour 2'],
    ['a wrong subnet', text.replace('10.96.0.0/16', '10.96.0.0'), 'invalid-subnet /service_subnet 2'],
  ])('%s', (_case, source, problem) => {
    expect(refused(source)).toContain(problem);
  });
});

test('empty addresses, as in the original CKE’s templates, are accepted', () => {
  expect(accepted(text.replaceAll('user: cke', 'address: "", user: cke')).fleet.workers).toHaveLength(2);
});

test('a template that an older release accepted is parsed without applying the validation rules', () => {
  const broken = text.replace('count: 3', 'count: 2');
  expect(parseAcceptedTemplate({ text: broken })?.declaration.constraints.control_plane_count).toBe(2);
  expect(parseAcceptedTemplate({ text: 'nodes: [' })).toBeUndefined();
});
