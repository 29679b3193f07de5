/** When an operation ran, in milliseconds on a clock that all clients share. */
interface Interval {
  readonly begin: number;
  readonly end: number;
}

/** `unknown` means that no answer came: the operation may have taken effect, or may still do so later. */
export type Outcome = 'ok' | 'failed' | 'unknown';

/** A compare-and-swap from the previously read value to a unique new value. It is refused if the register no longer holds `from`. */
export interface Write extends Interval {
  readonly kind: 'write';
  readonly object: string;
  readonly from: string;
  readonly to: string;
  readonly outcome: Outcome;
}

/** A successful linearizable read of a register. */
export interface Read extends Interval {
  readonly kind: 'read';
  readonly object: string;
  readonly value: string;
}

/** An append of one unique entry to a log. */
export interface Append extends Interval {
  readonly kind: 'append';
  readonly object: string;
  readonly entry: string;
  readonly outcome: Outcome;
}

/** A successful linearizable read of a whole log. */
export interface LogRead extends Interval {
  readonly kind: 'log-read';
  readonly object: string;
  readonly entries: readonly string[];
}

/** A client's request, together with its result. */
export type Operation = Write | Read | Append | LogRead;

/** The value of every register before the first write. */
export const firstValue = 'first';

/** Something that a linearizable store never does. */
export interface Violation {
  /** `thin-air`: a value appeared that nobody wrote, or whose write was refused. */
  readonly kind: 'lost' | 'thin-air' | 'stale' | 'duplicate';
  readonly object: string;
  readonly because: string;
}
