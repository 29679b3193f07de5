import proto from '@temporalio/proto';
import { expect, test } from 'vitest';
import type { PersonRole } from '../activities/access/vault/person-roles.ts';
import { workflowTable } from '../workflows/table.ts';
import { allowedMethods, roleAllowsRequest } from './temporal-rights.ts';

const api = proto.temporal.api.workflowservice.v1;
const methods = allowedMethods['temporal.api.workflowservice.v1.WorkflowService']!;

const scheduleOfPlans = {
  scheduleId: 'cluster/demo/backup',
  schedule: {
    action: { startWorkflow: { workflowType: { name: 'planWorkflow' }, workflowId: 'cluster/demo/plan/0123abcd' } },
  },
};

test.each([
  ['CreateSchedule', api.CreateScheduleRequest.encode(scheduleOfPlans)],
  ['UpdateSchedule', api.UpdateScheduleRequest.encode(scheduleOfPlans)],
])(
  '%s needs an operator even for a read-only workflow, because it could replace the backup schedule',
  (method, encoded) => {
    const request = methods[method]!(Buffer.from(encoded.finish()));
    const roles = ['viewer', 'approver', 'operator', 'administrator'] as const;
    expect(roles.filter((role) => roleAllowsRequest(role, request))).toEqual(['operator', 'administrator']);
  },
);

const mayStart = (role: PersonRole, name: string, workflowId: string) => {
  const encoded = api.StartWorkflowExecutionRequest.encode({ workflowType: { name }, workflowId });
  return roleAllowsRequest(role, methods['StartWorkflowExecution']!(Buffer.from(encoded.finish())));
};

test('only an administrator may start the workflows that replace data, change logins or bypass approvals', () => {
  const types = [...Object.keys(workflowTable), 'unknownType'];
  expect(types.filter((type) => !mayStart('operator', type, 'cluster/demo/any')).toSorted()).toEqual([
    'batch',
    'destroyCluster',
    'notify',
    'reconcile',
    'recoverEtcdWorkflow',
    'restoreEtcdWorkflow',
    'sshKeyWorkflow',
    'unknownType',
    'watch',
  ]);
});

test('a viewer may start only the read-only workflows, and only under their ids', () => {
  const types = Object.keys(workflowTable).filter((type) => mayStart('viewer', type, 'cluster/demo/plan/0123abcd'));
  expect(types.toSorted()).toEqual([
    'certificatesWorkflow',
    'checkFilesWorkflow',
    'observeWorkflow',
    'planFromInventory',
    'planWorkflow',
    'survivorsWorkflow',
  ]);
  const readOnly = ['plan', 'observe', 'inventory/plan', 'certificates/list', 'certificates/check', 'survivors'];
  const paths = [...readOnly, 'write', 'ssh-key', 'etcd-user', 'reboot'];
  expect(paths.filter((path) => mayStart('viewer', 'planWorkflow', `cluster/demo/${path}/0123abcd`))).toEqual(readOnly);
});
