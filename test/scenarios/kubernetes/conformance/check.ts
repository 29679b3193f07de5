import type { CheckNamespace } from './check-namespace.ts';

/** One conformance check. Each check runs in its own namespace. */
export interface Check {
  /** The title of the test. */
  readonly what: string;
  /** Labels for the check's namespace. */
  readonly labels?: Record<string, string>;
  readonly run: (ns: CheckNamespace) => Promise<void>;
}
