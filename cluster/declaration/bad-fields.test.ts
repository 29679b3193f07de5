import { describe } from 'vitest';
import { bad, testBadInputs } from './testing/bad-input.ts';
import { document, options, worker } from './testing/minimal.ts';

const pem = ['-----BEGIN', 'OPENSSH', 'PRIVATE KEY-----'].join(' ');

// One line per bad input.
// prettier-ignore
const cases = [
  bad('unknown field nodez', { source: document({ x: 'nodez: []' }), code: 'unknown-field', path: '/nodez', says: /did you mean nodes/, }),
  bad('camel case', { source: document({ x: 'podSubnet: 10.1.0.0/16' }), code: 'unknown-field', says: /did you mean pod_subnet/, }),
  bad('unknown field in a component', { source: document(options('kubelet', 'extra_arg: []')), code: 'unknown-field', path: '/options/kubelet/extra_arg', says: /extra_args/, }),
  bad('apiVersion from the future', { source: document({ x: 'apiVersion: cke/v9' }), code: 'unsupported-schema', path: '/apiVersion', says: /cke\/v1/, }),
  bad('negative duration', { source: document({ x: 'reboot: {eviction_timeout_seconds: -1}' }), code: 'out-of-range', path: '/reboot/eviction_timeout_seconds', }),
  bad('zero duration', { source: document({ x: 'reconcile: {interval_seconds: 0}' }), code: 'out-of-range' }),
  bad('NaN', { source: document({ x: 'reconcile: {interval_seconds: .nan}' }), code: 'wrong-type' }),
  bad('a number that overflows to infinity', { source: document({ x: 'reconcile: {interval_seconds: 1e999}' }), code: 'wrong-type', says: /not infinite/, }),
  bad('a duration with a unit after the number', { source: document({ x: 'reconcile: {interval_seconds: 5 parsecs}' }), code: 'wrong-type', says: /plain number/, }),
  bad('a proxy check interval of 0 s', { source: document(options('rivers', 'extra_args: [--check-interval=0s]')), code: 'invalid-duration', }),
  bad('drain timeout of 10 years', { source: document({ x: 'repair: {eviction_timeout_seconds: 315360000}' }), code: 'out-of-range', says: /upper bound/, }),
  bad('a top-level list of retired nodes', { source: document({ x: 'retired: [cp-1]' }), code: 'unknown-field', says: /no list of retired nodes/, }),
  bad('encryption key as literal', { source: document({ x: 'encryption_key: c2VjcmV0c2VjcmV0c2VjcmV0c2VjcmV0c2VjcmV0MTI=' }), code: 'secret-literal', path: '/encryption_key', says: /references/, }),
  bad('a pasted private key', { source: document({ x: `ssh_key: |\n  ${pem}\n  b3BlbnNzaC1rZXktdjE\n` }), code: 'secret', path: '/ssh_key', says: /private key/, }),
  bad('a token in an annotation', { source: document(worker('address: 10.0.0.2, user: cke, annotations: {note: "ghp_0123456789abcdefghijABCDEFGHIJ012345"}')), code: 'secret', path: '/nodes/1/annotations/note', }),
  bad('a long random string that looks like a secret', { source: document(options('kubelet', 'extra_env: {HINT: "q8Zt4kVw1Xr7Lm2Pn9Bs6Yd3Hf5Jg0Ca"}')), code: 'secret', says: /random/, }),
  bad('a token in a comment', { source: `${document()}# hvs.CAESIJlU9JMYEhOPYv4igdhm9PnZDrab\n`, code: 'secret', says: /comment in line 6/, }),
  bad('a password in a URL', { source: document(options('kube-api', 'extra_env: {HTTPS_PROXY: "http://me:hunter22@proxy:3128"}')), code: 'secret', }),
  bad('a certificate lifetime of 100 years', { source: document({ x: 'certificates: {lifetime_hours: 876000}' }), code: 'out-of-range', path: '/certificates/lifetime_hours', }),
  bad('a certificate lifetime of under a minute', { source: document({ x: 'certificates: {lifetime_hours: 0.016}' }), path: '/certificates/lifetime_hours', code: 'out-of-range', }),
  bad('a renewal window longer than the certificate lifetime', { source: document({ x: 'certificates: {lifetime_hours: 24, renew_before_hours: 48}' }), code: 'invalid-duration', }),
  bad('a wildcard as a node’s name', { source: document(worker('address: 10.0.0.2, user: cke, hostname: "*.example.com"')), code: 'invalid-hostname', path: '/nodes/1/hostname', }),
  bad('the address of another node as a name', { source: document(worker('address: 10.0.0.2, user: cke, hostname: 10.0.0.11')), code: 'duplicate-hostname', path: '/nodes/1/hostname', }),
  bad('a boolean as the string "false"', { source: document({ x: 'taint_control_plane: "false"' }), code: 'wrong-type', says: /boolean expected/, }),
  bad('number as string', { source: document({ x: 'reconcile: {interval_seconds: "60"}' }), code: 'wrong-type', says: /without quotes/, }),
  bad('yes for true', { source: document(worker('address: 10.0.0.2, user: cke, control_plane: yes')), code: 'wrong-type', says: /YAML 1\.2 has only true and false/, }),
  bad('octal 0600', { source: document({ x: 'reconcile: {interval_seconds: 0600}' }), code: 'ambiguous-number', says: /octal/, }),
  bad('boolean as label value', { source: document(worker('address: 10.0.0.2, user: cke, labels: {gpu: true}')), code: 'wrong-type', says: /quotes/, }),
];

describe('a field is bad', () => {
  testBadInputs(cases);
});
