import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { parseDeclaration } from './parse/parse.ts';
import { declarationSchema } from './schema/schema.ts';
import { document } from './testing/minimal.ts';

const fieldNames = Object.keys(declarationSchema.shape);
const values = fc.oneof(
  fc.jsonValue({ maxDepth: 4 }),
  fc.constantFrom(null, '', '10.0.0.0/8', '::1/64', [[]], [{}], { etcd: null }),
);

test('any value in any field yields a list of problems or a declaration, never an exception', () => {
  fc.assert(
    fc.property(fc.dictionary(fc.constantFrom(...fieldNames), values), (fields) => {
      const parsing = parseDeclaration(JSON.stringify(fields));
      if (parsing.outcome === 'refused') expect(parsing.problems.length).toBeGreaterThan(0);
    }),
    { numRuns: 300, seed: 1 },
  );
});

test('a valid document with one piece cut out or doubled never makes the parser throw', () => {
  const text = document({
    x: 'options: {kubelet: {extra_args: [--v=2], config: &c {apiVersion: x}}}\nimages: {rivers: a:1}',
  });
  fc.assert(
    fc.property(fc.nat(text.length), fc.nat(40), fc.boolean(), (start, length, doubled) => {
      const piece = text.slice(start, start + length);
      const mutated = text.slice(0, start) + (doubled ? piece + piece : '') + text.slice(start + length);
      expect(['accepted', 'refused']).toContain(parseDeclaration(mutated).outcome);
    }),
    { numRuns: 300, seed: 1 },
  );
});

test('random bytes never make the parser throw', () => {
  fc.assert(
    fc.property(fc.uint8Array({ maxLength: 200 }), (bytes) => {
      expect(['accepted', 'refused']).toContain(parseDeclaration(bytes).outcome);
    }),
    { numRuns: 300, seed: 1 },
  );
});

test.each([
  ['words and dots', (n: number) => 'aaaaaaaa.'.repeat(n)],
  ['URL schemes', (n: number) => 'a://b'.repeat(n)],
  ['token prefixes', (n: number) => 'eyJaaaa-'.repeat(n)],
  ['PEM header prefixes', (n: number) => '-----BEGIN '.repeat(n)],
  ['hyphens', (n: number) => '-'.repeat(n * 8)],
])('a text of 800 kB made of %s is validated within seconds of CPU time', (_, repeated) => {
  const before = process.cpuUsage();
  parseDeclaration(document({ name: `name: '${repeated(70_000)}'`, x: `images: {rivers: '${repeated(10_000)}'}` }));
  const { user, system } = process.cpuUsage(before);
  expect((user + system) / 1e6).toBeLessThan(10);
});
