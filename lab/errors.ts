/** A lab error in three parts: what went wrong, why, and how to fix it. */
export class LabError extends Error {
  readonly why: string;
  readonly fix: string;

  constructor({ what, why, fix }: { what: string; why: string; fix: string }) {
    super(what);
    this.name = 'LabError';
    this.why = why;
    this.fix = fix;
  }
}

/** Renders any error for the terminal, without a stack trace. */
export function explain(error: unknown): string {
  if (error instanceof LabError) return `${error.message}\n  why  ${error.why}\n  fix  ${error.fix}`;
  return error instanceof Error ? error.message : String(error);
}
