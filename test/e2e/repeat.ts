/** Calls `round` repeatedly, one call at a time. The returned function stops the loop and waits for the call in progress. */
export function repeatUntilStopped(round: () => Promise<void>): () => Promise<void> {
  const end = new AbortController();
  const going = (async () => {
    while (!end.signal.aborted) await round();
  })();
  return async () => {
    end.abort();
    await going;
  };
}
