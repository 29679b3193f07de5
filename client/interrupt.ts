import process from 'node:process';

/** Milliseconds that a command gets to finish after Ctrl-C. It may be stuck waiting for a server that does not answer. */
const PATIENCE_MS = 3000;

/** Exit codes of a program that was ended by a signal. */
const endings = { SIGINT: 130, SIGTERM: 143 } as const;

/**
 * Makes signals end this program in a container, too, where the kernel has no default action for process 1. If other listeners handle
 * Ctrl-C, nothing is done here.
 */
export function endOnSignals(): void {
  for (const signal of ['SIGINT', 'SIGTERM'] as const)
    process.on(signal, () => {
      if (process.listenerCount(signal) === 1) process.exit(endings[signal]);
    });
}

/** A signal that the first Ctrl-C aborts, which only stops the watching. A second Ctrl-C ends the program. */
export function interruption(): AbortSignal {
  const interrupted = new AbortController();
  process.once('SIGINT', () => {
    interrupted.abort();
    setTimeout(() => process.exit(endings.SIGINT), PATIENCE_MS).unref();
  });
  return interrupted.signal;
}
