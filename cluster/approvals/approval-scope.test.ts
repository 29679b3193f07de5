import { expect, test } from 'vitest';
import { accepted, document, fleet, options } from '../declaration/testing/minimal.ts';
import { declarationPartsBehind } from './approval-scope.ts';

const before = {
  ...fleet(1, 2),
  kubernetes_version: 'kubernetes_version: 1.36.0',
  approvals: 'approvals: {required_for: [outage]}',
};

/** Whether changing these fields changes a part of the declaration that the approval request covers. */
function isCovered(request: { kind: string; target?: string; from?: string }, fields: Record<string, string>): boolean {
  const [changed, original] = [accepted(document({ ...before, ...fields })), accepted(document(before))];
  const subject = { target: '10.0.0.1', from: '', to: '', revision: 2, ...request };
  return declarationPartsBehind(subject).some(
    (part) => JSON.stringify(part(changed)) !== JSON.stringify(part(original)),
  );
}

test.each([
  [{ kind: 'remove-node', target: '10.0.0.3' }, fleet(1, 1), fleet(1, 3)],
  [{ kind: 'remove-node', target: '10.0.0.3' }, fleet(3, 0), { approvals: 'approvals: {expire_after_hours: 1}' }],
  [
    { kind: 'upgrade', target: 'kubernetes' },
    { kubernetes_version: 'kubernetes_version: 1.36.1' },
    { images: 'images: {rivers: "haproxy:3.0.24"}' },
  ],
  [
    { kind: 'upgrade', target: 'rivers' },
    { images: 'images: {rivers: "haproxy:3.0.24"}' },
    { kubernetes_version: 'kubernetes_version: 1.36.1' },
  ],
  [{ kind: 'change-approvals', from: 'outage' }, { approvals: 'approvals: {required_for: []}' }, fleet(1, 1)],
  [
    { kind: 'run-component' },
    options('kube-api', 'extra_args: ["--v=3"]'),
    options('kubelet', 'extra_args: ["--v=3"]'),
  ],
  [{ kind: 'restart-etcd-member' }, options('etcd', 'extra_args: ["--log-level=warn"]'), fleet(1, 1)],
])(
  'an approval request for %o covers only the related part of the declaration',
  (request, relatedChange, unrelatedChange) => {
    expect(isCovered(request, relatedChange)).toBe(true);
    expect(isCovered(request, unrelatedChange)).toBe(false);
  },
);
