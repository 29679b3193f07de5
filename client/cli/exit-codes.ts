/** Exit codes of cke-client. Users' scripts depend on these values, which are documented in docs/manager/client.md. */
export const exitCodes = {
  ok: 0,
  /** The command could not do what was asked: wrong usage, unreachable server, refused declaration. */
  failed: 1,
  /** `plan` or `resource diff` found pending changes. */
  changesPending: 2,
  /** The command ran, but a person has to act on blockers, failed steps or failed checks. */
  attention: 3,
  /** Temporal was unreachable for too long. The work continues without this command. */
  lost: 4,
  /** The user pressed Ctrl-C. The work continues without this command. */
  detached: 130,
} as const;

export type ExitCode = (typeof exitCodes)[keyof typeof exitCodes];
