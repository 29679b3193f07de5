import { ApplicationFailure, type Headers } from '@temporalio/common';
import { log, patched, workflowInfo, type WorkflowInterceptors } from '@temporalio/workflow';
import type { Complaint } from '../cluster/errors.ts';
import { isFromManager } from './payload-converter.ts';
import { argsOfSender } from './sender.ts';

/**
 * Anybody who reaches Temporal's port could start workflows and send signals and updates. Only inputs that are encrypted with a key of
 * this manager are accepted, and they are attributed to the person named in the sender's certificate.
 */
export function interceptors(): WorkflowInterceptors {
  let refusable = 0;
  /** Inputs that a run accepted before this rule existed must be accepted again in a replay, so each input has a patch of its own. */
  const isRefused = (args: unknown[]): boolean => {
    if (args.length > 0 && args.every(isFromManager)) return false;
    refusable += 1;
    return patched(`only encrypted inputs, ${refusable}`);
  };
  return {
    inbound: [
      {
        async execute(input, next) {
          if (isRefused(input.args)) throw refusal(`the input of ${workflowInfo().workflowId}`);
          return next(ofSender(input));
        },
        async handleSignal(input, next) {
          if (!isRefused(input.args)) return next(ofSender(input));
          log.warn(refusal(`the signal ${input.signalName}`).message);
        },
        async handleUpdate(input, next) {
          if (isRefused(input.args)) throw refusal(`the update ${input.name}`);
          return next(ofSender(input));
        },
      },
    ],
  };
}

const ofSender = <Input extends { headers: Headers; args: unknown[] }>(input: Input): Input => ({
  ...input,
  args: argsOfSender(input.headers, input.args),
});

function refusal(what: string): ApplicationFailure {
  const complaint: Complaint = {
    code: 'InvalidRequest',
    message: `${what} is not encrypted with a key of this manager: nothing was done`,
    fix: 'use cke-client; for the Web UI and the temporal CLI, open the link that cke-client web-ui prints (docs/manager-care.md)',
    remedy: 'never',
  };
  const { code: type, message, ...details } = complaint;
  return ApplicationFailure.create({ type, message, nonRetryable: true, details: [details] });
}
