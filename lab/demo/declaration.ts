import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseDocument } from 'yaml';
import type { Document } from 'yaml';
import type { Lab } from '../lab.ts';
import { cgroupVersion } from '../node/cgroups.ts';
import { repository, writeAtomically } from '../state.ts';
import type { NodeKindOptions } from '../up.ts';

const example = join(repository, 'examples', 'demo.yaml');

/** Matches a node in the example: the address line, which gets the lab's address, and the hostname line below it. */
const nodeLines = /address: \S+\n(\s+)hostname: (\S+)/g;

/** Makes the lab match the example, whatever state the lab is in: adds missing nodes, and heals network partitions. */
export async function ensureNodes(lab: Lab, nodeOptions: NodeKindOptions): Promise<void> {
  const existing = new Set(lab.nodes().map(({ name }) => name));
  for (const name of namesInExample()) if (!existing.has(name)) await lab.addNode(name, nodeOptions);
  await Promise.all(lab.nodes().map((node) => node.heal()));
}

/** The example declaration, adapted to this machine: on cgroup version 1, kubelets only start if `failCgroupV1` is false. */
export function exampleDeclaration(): Document {
  const document = parseDocument(readFileSync(example, 'utf8'));
  if (cgroupVersion() === 1) document.setIn(['options', 'kubelet', 'config', 'failCgroupV1'], false);
  return document;
}

/** Writes the example declaration, with this lab's addresses, into the lab's directory. Returns the file's path. */
export function writeDeclaration(lab: Lab): string {
  const file = join(lab.paths.directory, 'cluster.yaml');
  const text = exampleDeclaration()
    .toString({ lineWidth: 0 })
    .replace(
      nodeLines,
      (_lines, indent: string, name: string) => `address: ${lab.node(name).address}\n${indent}hostname: ${name}`,
    );
  writeAtomically(file, text);
  return file;
}

function namesInExample(): string[] {
  return [...readFileSync(example, 'utf8').matchAll(nodeLines)].map(([, , name = '']) => name);
}
