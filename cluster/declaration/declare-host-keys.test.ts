import { expect, test } from 'vitest';
import { declareHostKeys } from './declare-host-keys.ts';

const [firstKey, secondKey] = ['a', 'b'].map((letter) => `SHA256:${letter.repeat(43)}`);
const keys = new Map([
  ['cp-1', firstKey!],
  ['10.0.0.2', secondKey!],
]);

const documentWith = (nodes: string) => `# our cluster\nname:   demo\n${nodes}service_subnet: 10.96.0.0/16`;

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
  ssh: { host_key: "${firstKey}" }
  labels:
    rack: "4"
- user: cke
  address: 10.0.0.2
  ssh: { host_key: "${secondKey}" }

`,
  ],
  [
    'nodes in flow style, one with an SSH port',
    `nodes:
  - {address: 10.0.0.1, hostname: cp-1, user: cke}
  - { address: 10.0.0.2, user: cke, ssh: { port: 2222 } }
`,
    `nodes:
  - {address: 10.0.0.1, hostname: cp-1, user: cke, ssh: { host_key: "${firstKey}" }}
  - { address: 10.0.0.2, user: cke, ssh: { port: 2222, host_key: "${secondKey}" } }
`,
  ],
  [
    'a file with Windows line endings and an SSH port in block style',
    `nodes:\r\n  - address: 10.0.0.1\r\n    hostname: cp-1\r\n    user: cke\r\n    ssh:\r\n      port: 2222\r\n  - { address: 10.0.0.2, user: cke }\r\n`,
    `nodes:\r\n  - address: 10.0.0.1\r\n    hostname: cp-1\r\n    user: cke\r\n    ssh:\r\n      port: 2222\r\n      host_key: "${firstKey}"\r\n  - { address: 10.0.0.2, user: cke, ssh: { host_key: "${secondKey}" } }\r\n`,
  ],
])('host keys are added to %s, and nothing else changes', (_, before, after) => {
  expect(declareHostKeys(documentWith(before), keys)).toBe(documentWith(after));
});

test.each([
  [
    'an alias',
    'nodes:\n  - &one { address: 10.0.0.1, hostname: cp-1, user: cke }\n  - { <<: *one, address: 10.0.0.2, hostname: cp-2 }\n',
  ],
  ['an empty ssh mapping', 'nodes:\n  - { address: 10.0.0.1, hostname: cp-1, user: cke, ssh: {} }\n'],
])('a file with %s is not edited automatically', (_, nodes) => {
  expect(declareHostKeys(documentWith(nodes), new Map([['cp-1', firstKey!]]))).toBeUndefined();
});
