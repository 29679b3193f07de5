/** Exit codes of cke-client. Documented in docs/client.md: scripts depend on them. */
export const exitCodes = {
  ok: 0,
  /** The command could not do what was asked: wrong usage, unreachable server, refused declaration. */
  failed: 1,
  /** `plan` only: there is something to do. */
  changesPending: 2,
  /** The command ran, but a person has to act on blockers, failed steps or failed checks. */
  attention: 3,
  /** Temporal did not answer for too long. The work continues without this command. */
  lost: 4,
  /** Detached by Ctrl-C; the work goes on. */
  detached: 130,
} as const;

export type ExitCode = (typeof exitCodes)[keyof typeof exitCodes];
