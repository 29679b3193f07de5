import proto from '@temporalio/proto';
import { expect, test } from 'vitest';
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
