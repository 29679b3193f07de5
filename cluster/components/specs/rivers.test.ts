import { expect, test } from 'vitest';
import { accepted, document, options } from '../../declaration/testing/minimal.ts';
import { rivers } from './rivers.ts';

test.each([
  ['[]', '200'],
  ['[--anonymous-auth]', '200'],
  ['[--anonymous-auth=false]', '200|401'],
  ['[--anonymous-auth=False]', '200|401'],
  ['[--anonymous-auth=0]', '200|401'],
])('with the API server flags %s, the health check of rivers accepts the status %s', (flags, status) => {
  const declaration = accepted(document(options('kube-api', `extra_args: ${flags}`)));
  const parts = declaration.nodes.map((node) => rivers.parts({ declaration, node }));
  expect(JSON.stringify(parts)).toContain(`rstatus ^(${status})$`);
});
