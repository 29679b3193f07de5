import { expect, test } from 'vitest';
import { addonSource } from './addons.ts';
import { changesBetween } from './differences.ts';
import { accepted, document, options, refused, worker } from './testing/minimal.ts';

test('a flag named `constructor` (a built-in JavaScript property) is treated like any other flag', () => {
  const { options: declared } = accepted(document(options('kubelet', 'extra_args: [--constructor=x]')));
  expect(declared.kubelet.extra_args).toContain('--constructor=x');
});

test('an add-on named `constructor` has no default source', () => {
  expect(addonSource({ name: 'constructor' })).toBeUndefined();
});

test('the hint for the unknown field `toString` does not suggest a JavaScript function', () => {
  const [problem] = refused(document({ toString: 'toString: 1' }));
  expect(problem).toMatchObject({ code: 'unknown-field', hint: expect.not.stringContaining('function') });
});

test('the removal of a node named `constructor` is reported', () => {
  const withWorker = (name: string) => accepted(document(worker(`address: 10.0.0.21, hostname: ${name}, user: cke`)));
  expect(changesBetween(withWorker('constructor'), withWorker('other')).removed).toEqual(['constructor']);
});

test('the addition of a pool named `constructor` is listed', () => {
  const withPool = accepted(document({ pools: 'pools: [{name: constructor}]' }));
  expect(changesBetween(accepted(document()), withPool).lines).toEqual([expect.stringContaining('pools.constructor')]);
});
