import process, { stderr } from 'node:process';

/** The command-line option that selects this lab; empty for the lab `demo`. */
export function labOption(name: string): string {
  return name === 'demo' ? '' : ` --name ${name}`;
}

/** Returns the text that tells the user how to continue, inspect or remove an interrupted demo. */
export function resumeHintText(name: string): string {
  const demoCommand = name === 'demo' ? 'npm run demo' : `CKE_LAB_NAME=${name} npm run demo`;
  return `Everything started so far keeps running, and the worker continues its current operation.
  continue   ${demoCommand}
  inspect    npm run lab -- status${labOption(name)}
  remove     npm run lab -- down${labOption(name)}
`;
}

/** Delay before exiting. cke-client gets the terminal's signal too, and the delay lets it print its "Detached" line first. */
const exitDelayMs = 300;

/**
 * Ctrl-C, SIGTERM and SIGHUP end only this process: the next demo reuses everything created so far. The returned AbortSignal fires when
 * the process begins to exit; errors after that are not reported.
 */
export function exitOnSignal(lab: string): AbortSignal {
  const exiting = new AbortController();
  for (const [signal, code] of [
    ['SIGINT', 130],
    ['SIGTERM', 143],
    ['SIGHUP', 129],
  ] as const) {
    process.once(signal, () => {
      exiting.abort();
      setTimeout(() => {
        stderr.write(`\nThe demo was interrupted. ${resumeHintText(lab)}`);
        process.exit(code);
      }, exitDelayMs);
    });
  }
  return exiting.signal;
}
