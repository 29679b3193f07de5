import { ActivityFailure, ApplicationFailure, CancelledFailure } from '@temporalio/common';
import type * as Workflow from '@temporalio/workflow';
import { beforeEach, expect, test, vi } from 'vitest';
import type { ErrorCode, Remedy } from '../cluster/errors.ts';
import { rebootNode } from './maintenance/reboot-node.workflow.ts';

const fake = vi.hoisted(() => ({
  activities: { askForReboot: vi.fn(), lookAtReboot: vi.fn(), cancelReboot: vi.fn() },
  workflow: { sleep: vi.fn(), patched: vi.fn(), continueAsNew: vi.fn(), setCurrentDetails: vi.fn() },
}));
const { askForReboot, lookAtReboot, cancelReboot } = fake.activities;

vi.mock('@temporalio/workflow', async (original) => ({
  ...(await original<typeof Workflow>()),
  ...fake.workflow,
  workflowInfo: () => ({ workflowType: 'rebootNode' }),
  setHandler: () => undefined,
  condition: async () => undefined,
  CancellationScope: { nonCancellable: (run: () => Promise<void>) => run() },
}));
vi.mock('./proxies.ts', () => ({ generalActivities: fake.activities }));
vi.mock('./reconcile/wake.ts');

beforeEach(() => {
  vi.resetAllMocks();
  fake.workflow.patched.mockReturnValue(true);
  lookAtReboot.mockResolvedValue({ stage: 'done', because: 'it was rebooted', isNext: false });
});

/** The failure of an activity that has used up its attempts. */
function failure(code: ErrorCode, remedy: Remedy): ActivityFailure {
  const cause = ApplicationFailure.create({ message: code, type: code, nonRetryable: true, details: [{ remedy }] });
  return new ActivityFailure('it failed', 'any', '1', 'NON_RETRYABLE_FAILURE', 'worker', cause);
}

const outage = failure('StoreUnavailable', 'retry');
const reboot = () => rebootNode({ cluster: 'prod', node: 'w-1', by: 'alice' });

test.each<['askForReboot' | 'lookAtReboot', ErrorCode, Remedy]>([
  ['askForReboot', 'StoreUnavailable', 'retry'],
  ['lookAtReboot', 'VaultSealed', 'retry'],
  ['lookAtReboot', 'VaultDenied', 'never'],
])('if %s fails with %s, the request reports that and goes on', async (activity, code, remedy) => {
  fake.activities[activity].mockRejectedValueOnce(failure(code, remedy));
  expect(await reboot()).toMatchObject({ stage: 'done' });
  expect(fake.workflow.setCurrentDetails).toHaveBeenCalledWith(expect.stringContaining(code));
  expect(fake.workflow.sleep).toHaveBeenCalledOnce();
});

test.each<['askForReboot' | 'lookAtReboot', ErrorCode]>([
  ['askForReboot', 'InvalidRequest'],
  ['lookAtReboot', 'StalePlan'],
  ['lookAtReboot', 'DeclarationMissing'],
  ['lookAtReboot', 'ClusterDestroyed'],
])('if %s is refused with %s, the request fails', async (activity, code) => {
  fake.activities[activity].mockRejectedValueOnce(failure(code, 'never'));
  await expect(reboot()).rejects.toMatchObject({ cause: { type: code } });
  expect(cancelReboot).not.toHaveBeenCalled();
});

test.each<['askForReboot' | 'lookAtReboot', string]>([
  ['askForReboot', 'asking'],
  ['lookAtReboot', 'queued'],
])('if %s fails for a whole run, the next run begins in the stage %s', async (activity, stage) => {
  fake.activities[activity].mockRejectedValue(outage);
  await reboot();
  expect(fake.activities[activity]).toHaveBeenCalledTimes(200);
  expect(fake.workflow.continueAsNew.mock.calls).toMatchObject([[{ carried: { stage } }]]);
});

test('a run of an older release may have failed to record its request more than 200 times', async () => {
  fake.workflow.patched.mockImplementation((id) => id !== 'failed recordings end a run');
  for (let attempt = 0; attempt < 201; attempt += 1) askForReboot.mockRejectedValueOnce(outage);
  expect(await reboot()).toMatchObject({ stage: 'done' });
  expect(fake.workflow.continueAsNew).not.toHaveBeenCalled();
});

test('a request that is cancelled during an outage is withdrawn', async () => {
  lookAtReboot.mockRejectedValue(outage);
  fake.workflow.sleep.mockRejectedValue(new CancelledFailure('cancelled'));
  await expect(reboot()).rejects.toBeInstanceOf(CancelledFailure);
  expect(cancelReboot).toHaveBeenCalledOnce();
});
