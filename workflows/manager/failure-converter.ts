import { DefaultFailureConverter } from '@temporalio/common';

/**
 * Moves the message and stack trace of each failure into a payload, which the payload codec encrypts. The failure's type holds our error
 * code and stays unencrypted. The worker, the client and the workflow bundle load this module by its path.
 */
export const failureConverter = new DefaultFailureConverter({ encodeCommonAttributes: true });
