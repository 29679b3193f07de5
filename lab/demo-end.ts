import process, { stderr } from 'node:process';

/** The command-line option that selects this lab; empty for the lab `demo`. */
export function labOption(name: string): string {
  return name === 'demo' ? '' : ` --name ${name}`;
}

/** What a person may do with a demo that has ended in the middle. */
export function howToGoOn(name: string): string {
  const again = name === 'demo' ? 'npm run demo' : `CKE_LAB_NAME=${name} npm run demo`;
  return `What was started keeps running, and the worker goes on with what it was told.
  go on      ${again}
  look       npm run lab -- status${labOption(name)}
  remove it  npm run lab -- down${labOption(name)}
`;
}

/** Milliseconds to wait, so that cke-client, which gets the terminal's signal too, prints its "Detached" line first. */
const clientsLastWords = 300;

/**
 * Ctrl-C, SIGTERM and SIGHUP end only this process: the next demo reuses everything made so far. The returned signal is aborted when the
 * process begins to end; errors after that are not reported.
 */
export function endOnSignal(lab: string): AbortSignal {
  const ending = new AbortController();
  for (const [signal, code] of [
    ['SIGINT', 130],
    ['SIGTERM', 143],
    ['SIGHUP', 129],
  ] as const) {
    process.once(signal, () => {
      ending.abort();
      setTimeout(() => {
        stderr.write(`\nThe demo was interrupted. ${howToGoOn(lab)}`);
        process.exit(code);
      }, clientsLastWords);
    });
  }
  return ending.signal;
}
