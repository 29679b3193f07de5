import { z } from 'zod';
import { nodeAddressFinding } from '../rules/address-rules.ts';
import { withRule, patternSchema, strict, intBetween } from './field.ts';
import { hostNameFinding, labelValueFinding, qualifiedNameFinding } from '../kubernetes-names.ts';
import type { Finding } from '../problems/problem.ts';

export const MAX_NODES = 5000;
const MAX_ATTRIBUTES = 256;
const MAX_ANNOTATION_BYTES = 256 * 1024;

export const addressSchema = withRule(z.string(), nodeAddressFinding);
export const sshPort = intBetween({ least: 1, most: 65_535 });
export const sshUser = patternSchema(/^[A-Za-z_][A-Za-z0-9_.-]{0,31}$/, {
  want: 'a user name: letters, digits, _, . and -, not beginning with a dash',
  hint: 'invalid user: give the login name on the node, with at most 32 characters',
});
export const hostKeySchema = withRule(z.string(), hostKeyFinding);

export const taintSchema = strict({
  key: withRule(z.string(), qualifiedNameFinding).describe('Taint key, `[prefix/]name`.'),
  value: withRule(z.string(), labelValueFinding).default('').describe('Taint value.'),
  effect: z.enum(['NoSchedule', 'PreferNoSchedule', 'NoExecute']).describe('What the taint does to pods.'),
});

export const labelsSchema = attributes(withRule(z.string(), labelValueFinding)).default({});
export const taintsSchema = z.array(taintSchema).max(100).default([]);

export const nodeSchema = strict({
  address: addressSchema.describe('IP address of the node, in canonical form. It must be unique in the cluster.'),
  hostname: withRule(z.string(), hostNameFinding)
    .exactOptional()
    .describe('Kubernetes node name. Defaults to the address.'),
  user: sshUser.describe('SSH user. The user must be in the group docker on the node.'),
  control_plane: z.boolean().default(false).describe('Whether the node runs etcd and the control plane.'),
  annotations: attributes(z.string())
    .default({})
    .describe('Annotations of the Node object. Deleting an annotation here removes it from the Node.'),
  labels: labelsSchema.describe('Labels of the Node object. Deleting a label here removes it from the Node.'),
  taints: taintsSchema.describe('Taints of the Node object.'),
  pool: z.string().exactOptional().describe('Name of the pool whose settings apply to this node; see `pools`.'),
  ssh: strict({
    port: sshPort.exactOptional().describe('SSH port. Defaults to the cluster’s `ssh.port`.'),
    host_key: hostKeySchema
      .exactOptional()
      .describe(
        'Host key: `SHA256:…` or a public key line. If absent, the key seen on the first connection is pinned.',
      ),
  })
    .prefault({})
    .describe('How this node is reached.'),
});

function attributes<Value extends z.ZodType<string>>(value: Value) {
  return withRule(z.record(withRule(z.string(), qualifiedNameFinding), value), sizeFinding);
}

function sizeFinding(entries: Record<string, string>): Finding | undefined {
  const count = Object.keys(entries).length;
  if (count > MAX_ATTRIBUTES)
    return {
      code: 'too-many',
      got: `${count} entries`,
      want: `at most ${MAX_ATTRIBUTES}`,
      hint: 'remove some entries to stay within the count limit; no scheduling rule needs this many',
    };
  const size = new TextEncoder().encode(Object.entries(entries).flat().join('')).length;
  if (size <= MAX_ANNOTATION_BYTES) return undefined;
  return {
    code: 'too-large',
    got: `${size} bytes`,
    want: `at most ${MAX_ANNOTATION_BYTES}`,
    hint: 'this is the size limit of Kubernetes',
  };
}

function hostKeyFinding(text: string): Finding | undefined {
  const publicKeyLine = /^(ssh-ed25519|ssh-rsa|ecdsa-sha2-nistp(256|384|521)) AAAA[A-Za-z0-9+/]+={0,2}( .*)?$/;
  if (/^SHA256:[A-Za-z0-9+/]{43}$/.test(text) || publicKeyLine.test(text)) return undefined;
  const md5 = /^(MD5:)?([0-9a-f]{2}:){15}[0-9a-f]{2}$/i.test(text);
  return {
    code: 'invalid-host-key',
    want: 'SHA256:… (43 characters after the colon) or a public key line',
    hint: md5
      ? 'MD5 fingerprints are not accepted, the SHA256 form is required: ssh-keyscan NODE | ssh-keygen -lf -'
      : 'as printed by: ssh-keyscan NODE | ssh-keygen -lf -',
  };
}
