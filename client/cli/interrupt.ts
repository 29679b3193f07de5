import process from 'node:process';

/** Milliseconds that a command gets to finish after Ctrl-C. The limit is needed because the command may hang on an unresponsive server. */
const GRACE_MS = 3000;

/** Exit codes of a program that was ended by a signal. */
const signalExitCodes = { SIGINT: 130, SIGTERM: 143 } as const;

/**
 * Exits on SIGINT and SIGTERM, unless another listener handles the signal. In a container this program is PID 1, and the kernel applies no
 * default signal action to PID 1.
 */
export function exitOnSignals(): void {
  for (const signal of ['SIGINT', 'SIGTERM'] as const)
    process.on(signal, () => {
      if (process.listenerCount(signal) === 1) process.exit(signalExitCodes[signal]);
    });
}

/** Returns an AbortSignal that fires on the first Ctrl-C, so that the caller can stop watching. A second Ctrl-C ends the program. */
export function abortOnCtrlC(): AbortSignal {
  const interrupted = new AbortController();
  process.once('SIGINT', () => {
    interrupted.abort();
    setTimeout(() => process.exit(signalExitCodes.SIGINT), GRACE_MS).unref();
  });
  return interrupted.signal;
}
