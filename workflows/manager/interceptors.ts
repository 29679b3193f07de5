import { ApplicationFailure, type Headers } from '@temporalio/common';
import { log, patched, workflowInfo, type WorkflowInterceptors } from '@temporalio/workflow';
import type { Complaint } from '../../cluster/errors.ts';
import { isFromManager } from './payload-converter.ts';
import { argsAttributedToSender } from './sender.ts';

/**
 * Authenticates the inputs of workflows, signals and updates, because anybody who can reach Temporal's port can send them. An input is
 * accepted only if it is encrypted with a key of this manager. The input is then attributed to the person named in the sender's
 * certificate.
 */
export function interceptors(): WorkflowInterceptors {
  let unencryptedCount = 0;
  /**
   * A workflow run that started before this check existed may have accepted unencrypted inputs, and must accept them again on replay.
   * `patched` returns false while such an input is replayed, and true for a new input. Each unencrypted input gets its own patch id,
   * because `patched` caches its result per id. With one shared id, the old run would also accept all later unencrypted inputs.
   */
  const isRefused = (args: unknown[]): boolean => {
    if (args.length > 0 && args.every(isFromManager)) return false;
    unencryptedCount += 1;
    return patched(`only encrypted inputs, ${unencryptedCount}`);
  };
  return {
    inbound: [
      {
        async execute(input, next) {
          if (isRefused(input.args)) throw refusal(`the input of ${workflowInfo().workflowId}`);
          return next(attributeToSender(input));
        },
        async handleSignal(input, next) {
          if (!isRefused(input.args)) return next(attributeToSender(input));
          log.warn(refusal(`the signal ${input.signalName}`).message);
        },
        async handleUpdate(input, next) {
          if (isRefused(input.args)) throw refusal(`the update ${input.name}`);
          return next(attributeToSender(input));
        },
      },
    ],
  };
}

const attributeToSender = <Input extends { headers: Headers; args: unknown[] }>(input: Input): Input => ({
  ...input,
  args: argsAttributedToSender(input.headers, input.args),
});

function refusal(what: string): ApplicationFailure {
  const complaint: Complaint = {
    code: 'InvalidRequest',
    message: `${what} is not encrypted with a key of this manager: nothing was done`,
    fix: 'use cke-client; for the Web UI and the temporal CLI, open the link that cke-client web-ui prints (docs/manager/manager-care.md)',
    remedy: 'never',
  };
  const { code: type, message, ...details } = complaint;
  return ApplicationFailure.create({ type, message, nonRetryable: true, details: [details] });
}
