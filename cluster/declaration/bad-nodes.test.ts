import { describe } from 'vitest';
import { bad, testBadInputs } from './testing/bad-input.ts';
import { document, fleet, nodes, worker } from './testing/minimal.ts';

const manyLabels = Array.from({ length: 60_000 }, (_, index) => `l${index}: a`).join(', ');
const hostKey = `SHA256:${'A1b2'.repeat(10)}xyz`;

// One line per bad input.
// prettier-ignore
const cases = [
  bad('no nodes', { source: document({ nodes: 'nodes: []' }), code: 'too-few', path: '/nodes', says: /at least 1/, }),
  bad('no control plane', { source: document(fleet(0, 2)), code: 'control-plane-count', says: /1, 3, 5 or 7/ }),
  bad('2 control planes', { source: document(fleet(2)), code: 'control-plane-count', says: /tolerate no more failures.*1 or 3/ }),
  bad('4 control planes', { source: document(fleet(4)), code: 'control-plane-count', says: /3 or 5/ }),
  bad('6 control planes', { source: document(fleet(6)), code: 'control-plane-count', says: /5 or 7/ }),
  bad('9 control planes', { source: document(fleet(9)), code: 'control-plane-count', says: /too many/ }),
  bad('a number of control planes that differs from control_plane_count', { source: document({ x: 'constraints: {control_plane_count: 3}' }), code: 'control-plane-count', }),
  bad('same address twice', { source: document(worker('address: 10.0.0.11, user: cke')), code: 'duplicate-address', path: '/nodes/1/address', says: /nodes\/0 and nodes\/1/, }),
  bad('same address twice, one of them in IPv4-mapped IPv6 form', { source: document(worker("address: '::ffff:10.0.0.11', user: cke")), code: 'duplicate-address', says: /however it is spelled/, }),
  bad('leading zero', { source: document(worker('address: 010.0.0.1, user: cke')), code: 'address-not-canonical', says: /10\.0\.0\.1.*non-canonical IPv4/, }),
  bad('10.0.0.256', { source: document(worker('address: 10.0.0.256, user: cke')), code: 'invalid-address' }),
  bad('1.2.3', { source: document(worker('address: 1.2.3, user: cke')), code: 'invalid-address' }),
  bad('loopback', { source: document(worker('address: 127.0.0.1, user: cke')), code: 'address-class', says: /loopback/, }),
  bad('the unspecified address 0.0.0.0', { source: document(worker('address: 0.0.0.0, user: cke')), code: 'address-class' }),
  bad('link-local', { source: document(worker('address: 169.254.1.1, user: cke')), code: 'address-class', says: /link-local/, }),
  bad('multicast', { source: document(worker('address: 224.0.0.1, user: cke')), code: 'address-class' }),
  bad('IPv6 zone id', { source: document(worker("address: 'fe80::1%eth0', user: cke")), code: 'scoped-address' }),
  bad('address inside the service subnet', { source: document(worker('address: 10.96.3.4, user: cke')), code: 'address-in-subnet', says: /service_subnet 10\.96\.0\.0\/16/, }),
  bad('address inside the pod subnet', { source: document({ ...worker('address: 10.244.3.4, user: cke'), x: 'pod_subnet: 10.244.0.0/16' }), code: 'address-in-subnet', says: /pod_subnet/, }),
  bad('host names that differ in case', { source: document(worker('address: 10.0.0.2, user: cke, hostname: CP-1')), code: 'duplicate-hostname', says: /case-insensitive/, }),
  bad('a host name that is another node’s address', { source: document(nodes('address: 10.0.0.1, user: a, control_plane: true', 'address: 10.0.0.2, user: a, hostname: 10.0.0.1')), code: 'duplicate-hostname', }),
  bad('host name with _', { source: document(worker('address: 10.0.0.2, user: cke, hostname: a_b')), code: 'invalid-hostname', says: /invalid character _/, }),
  bad('host name of 64 characters', { source: document(worker(`address: 10.0.0.2, user: cke, hostname: ${'a'.repeat(64)}`)), code: 'invalid-hostname', says: /64 characters/, }),
  bad('host name with trailing dot', { source: document(worker('address: 10.0.0.2, user: cke, hostname: a.')), code: 'invalid-hostname', says: /trailing dot/, }),
  bad('host name with a homoglyph', { source: document(worker('address: 10.0.0.2, user: cke, hostname: c\u0440-1')), code: 'invalid-hostname', says: /U\+0440/, }),
  bad('host name $(reboot)', { source: document(worker('address: 10.0.0.2, user: cke, hostname: $(reboot)')), code: 'invalid-hostname', says: /invalid character \$/, }),
  bad('host name ;rm', { source: document(worker('address: 10.0.0.2, user: cke, hostname: ;rm')), code: 'invalid-hostname', }),
  bad('host name with a newline', { source: document(worker('address: 10.0.0.2, user: cke, hostname: "a\\nb"')), code: 'invalid-hostname', says: /U\+000A/, }),
  bad('user root;id', { source: document(worker('address: 10.0.0.2, user: root;id')), code: 'invalid-text', says: /invalid user/, }),
  bad('user -oProxyCommand=x', { source: document(worker('address: 10.0.0.2, user: -oProxyCommand=x')), code: 'invalid-text', says: /dash/, }),
  bad('SSH port 0', { source: document(worker('address: 10.0.0.2, user: cke, ssh: {port: 0}')), code: 'out-of-range', path: '/nodes/1/ssh/port', }),
  bad('SSH port 65536', { source: document({ x: 'ssh: {port: 65536}' }), code: 'out-of-range', path: '/ssh/port' }),
  bad('SSH port "22 "', { source: document({ x: 'ssh: {port: "22 "}' }), code: 'wrong-type', says: /without quotes/, }),
  bad('malformed host key', { source: document(worker('address: 10.0.0.2, user: cke, ssh: {host_key: "SHA256:abc"}')), code: 'invalid-host-key', }),
  bad('MD5 fingerprint', { source: document(worker('address: 10.0.0.2, user: cke, ssh: {host_key: "00:11:22:33:44:55:66:77:88:99:aa:bb:cc:dd:ee:ff"}')), code: 'invalid-host-key', says: /SHA256 form/, }),
  bad('same host key on two nodes', { source: document(nodes(`address: 10.0.0.1, user: a, control_plane: true, ssh: {host_key: "${hostKey}"}`, `address: 10.0.0.2, user: a, ssh: {host_key: "${hostKey}"}`)), code: 'duplicate-host-key', path: '/nodes/1/ssh/host_key', }),
  bad('label name over 63 characters', { source: document(worker(`address: 10.0.0.2, user: cke, labels: {${'a'.repeat(64)}: x}`)), code: 'invalid-key', says: /64 characters/, }),
  bad('label value over 63 characters', { source: document(worker(`address: 10.0.0.2, user: cke, labels: {a: ${'a'.repeat(64)}}`)), code: 'invalid-label-value', path: '/nodes/1/labels/a', }),
  bad('taint key over 63 characters', { source: document(worker(`address: 10.0.0.2, user: cke, taints: [{key: ${'a'.repeat(64)}, effect: NoSchedule}]`)), code: 'invalid-key', }),
  bad('misspelled taint effect', { source: document(worker('address: 10.0.0.2, user: cke, taints: [{key: a, effect: NoShedule}]')), code: 'invalid-choice', says: /did you mean NoSchedule/, }),
  bad('tens of thousands of labels', { source: document(worker(`address: 10.0.0.2, user: cke, labels: {${manyLabels}}`)), code: 'too-many', says: /count limit/, }),
  bad('annotations over 256 KiB in fewer characters', { source: document(worker(`address: 10.0.0.2, user: cke, annotations: {a: ${'あ'.repeat(100_000)}}`)), code: 'too-large', says: /300001 bytes/, }),
];

describe('an invalid node declaration is refused', () => {
  testBadInputs(cases);
});
