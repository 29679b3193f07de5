import { expect, test } from 'vitest';
import { declareHostKeys } from './declare-host-keys.ts';

const [first, second] = ['a', 'b'].map((letter) => `SHA256:${letter.repeat(43)}`);
const keys = new Map([
  ['cp-1', first!],
  ['10.0.0.2', second!],
]);

const around = (nodes: string) => `# our cluster\nname:   demo\n${nodes}service_subnet: 10.96.0.0/16`;

test.each([
  [
    'nodes in block style',
    `nodes:
- address: 10.0.0.1   # rack 4
  hostname: cp-1
  user: cke  # not root
  labels:
    rack: "4"
- user: cke
  address: 10.0.0.2

`,
    `nodes:
- address: 10.0.0.1   # rack 4
  hostname: cp-1
  user: cke  # not root
  ssh: { host_key: "${first}" }
  labels:
    rack: "4"
- user: cke
  address: 10.0.0.2
  ssh: { host_key: "${second}" }

`,
  ],
  [
    'nodes in flow style, one with an SSH port',
    `nodes:
  - {address: 10.0.0.1, hostname: cp-1, user: cke}
  - { address: 10.0.0.2, user: cke, ssh: { port: 2222 } }
`,
    `nodes:
  - {address: 10.0.0.1, hostname: cp-1, user: cke, ssh: { host_key: "${first}" }}
  - { address: 10.0.0.2, user: cke, ssh: { port: 2222, host_key: "${second}" } }
`,
  ],
  [
    'a file with Windows line endings and an SSH port in block style',
    `nodes:\r\n  - address: 10.0.0.1\r\n    hostname: cp-1\r\n    user: cke\r\n    ssh:\r\n      port: 2222\r\n  - { address: 10.0.0.2, user: cke }\r\n`,
    `nodes:\r\n  - address: 10.0.0.1\r\n    hostname: cp-1\r\n    user: cke\r\n    ssh:\r\n      port: 2222\n      host_key: "${first}"\r\n  - { address: 10.0.0.2, user: cke, ssh: { host_key: "${second}" } }\r\n`,
  ],
])('host keys are added to %s, and nothing else changes', (_, before, after) => {
  expect(declareHostKeys(around(before), keys)).toBe(around(after));
});

test.each([
  [
    'an alias',
    'nodes:\n  - &one { address: 10.0.0.1, hostname: cp-1, user: cke }\n  - { <<: *one, address: 10.0.0.2, hostname: cp-2 }\n',
  ],
  ['an empty ssh mapping', 'nodes:\n  - { address: 10.0.0.1, hostname: cp-1, user: cke, ssh: {} }\n'],
])('a file with %s is not edited automatically', (_, nodes) => {
  expect(declareHostKeys(around(nodes), new Map([['cp-1', first!]]))).toBeUndefined();
});
