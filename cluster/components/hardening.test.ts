import { describe, expect, test } from 'vitest';
import { accepted, document, options, withKms } from '../declaration/testing/minimal.ts';
import { components, type Component } from './component.ts';
import { componentSpec } from './component-spec.ts';
import { explainDrift } from './drift.ts';
import { specText, type ComponentSpec } from './spec.ts';

function specs(generation: number, fields: Record<string, string> = {}): ComponentSpec[] {
  const declaration = accepted(document({ ...withKms, defaults: `defaults: ${generation}`, ...fields }));
  const [node] = declaration.nodes;
  const membership = { start: 'settled', directory: 'm-1' } as const;
  return components.map((component) => componentSpec({ declaration, node: node!, component, membership }));
}

const isBelow = (path: string, folder: string) => path === folder || path.startsWith(`${folder}/`);

/** The directory that really holds a component's files. The paths in the spec are symlinks into this directory. */
const fileSetDirectory = ({ root, component }: ComponentSpec) => `${root}/.sets/${component}`;

describe('the second generation of defaults', () => {
  const all = specs(2);

  test.each(all.map((one) => [one.component, one] as const))(
    '%s sees its own files, and no other component’s',
    (_, one) => {
      const sources = one.container.mounts.map(({ source }) => source);
      const visible = all.filter((other) => sources.some((source) => isBelow(fileSetDirectory(other), source)));
      expect(visible.map(({ component }) => component)).toEqual([one.component]);
      for (const { path } of one.files) expect(sources.some((source) => isBelow(path, source))).toBe(true);
    },
  );

  test('only kubelet and kube-proxy have all capabilities', () => {
    const unrestricted = all.filter(({ container }) => container.capabilities === undefined);
    expect(unrestricted.map(({ component }) => component)).toEqual(['kubelet', 'kube-proxy']);
    for (const { container } of unrestricted) expect(container.privilege).toBe('privileged');
  });

  test('pods that violate the baseline Pod Security Standard are audited, and their creators get a warning', () => {
    const server = all.find(({ component }) => component === 'kube-apiserver');
    const file = server?.files.find(({ path }) => path.endsWith('admission.yml'));
    expect(server?.container.command).toContain(`--admission-control-config-file=${file?.path}`);
    expect(file).toMatchObject({
      text: expect.stringMatching(/enforce: privileged\n\s+audit: baseline\n\s+warn: baseline/u),
    });
  });

  test('the user’s admission configuration replaces ours', () => {
    const flag = '--admission-control-config-file=/srv/admission.yml';
    const customized = specs(2, options('kube-api', `extra_args: ["${flag}"]`));
    const server = customized.find(({ component }) => component === 'kube-apiserver');
    expect(server?.container.command.filter((text) => text.startsWith('--admission-control'))).toEqual([flag]);
    expect(server?.files.some(({ path }) => path.endsWith('admission.yml'))).toBe(false);
  });
});

test('with first-generation defaults, each container mounts its files’ whole root directory, and its spec label omits capabilities', () => {
  for (const one of specs(1)) {
    expect(one.container.mounts.some(({ source }) => source === one.root)).toBe(true);
    expect(specText(one)).not.toContain('capabilities');
  }
});

test.each<[Component, RegExp]>([
  [
    'kube-scheduler',
    /^capabilities: as Docker has them → none; args: --bind-address=127.0.0.1 added, --profiling=false added, /u,
  ],
  ['rivers', /^capabilities: as Docker has them → SETGID, SETUID; mounts: /u],
])('a plan explains what the second generation of defaults changes for %s', (component, because) => {
  const [before, after] = [1, 2].map((generation) => specs(generation).find((one) => one.component === component)!);
  expect(explainDrift(after!, specText(before!))).toMatch(because);
});
