import type { ApprovalRecord } from '../../../activities/approvals/approval-store.ts';
import type { Declaration } from '../../../cluster/declaration/declaration.ts';
import { CkeError } from '../../../cluster/errors.ts';
import { isReachable, recordViolation, type Host, type World } from '../model/world.ts';

/** One run of the operation. The manager's process may die during a run, and calls that are in flight can still take effect later. */
export interface Run {
  epoch: number;
  state: 'alive' | 'dead';
  /** The decision that the run is currently carrying out. */
  decision?: Decision;
}

/** The state of the world when a run made its decision. The run's actions are checked against this state, not a later one. */
export interface Decision {
  declaration: Declaration;
  revision: number;
  /** The approvals that were granted and still valid. */
  approved: ApprovalRecord[];
  /**
   * The hosts that were powered on, and so could have been observed. The run can't know the state of a host that is powered on
   * later.
   */
  powered: Set<string>;
}

/** How a call to the outside world ends. */
export type CallOutcome = 'done' | 'answer lost' | 'not sent';

/** A pending call: a requested effect that has not happened yet, or a yield point (`moment`). */
export interface Call {
  kind: 'effect' | 'moment';
  what: string;
  run: Run;
  end(ending: CallOutcome): void;
}

interface Sleep {
  until: number;
  wake: () => void;
}

/** The calls in flight, of all runs. The schedule decides which call completes next, and how it ends. */
export interface Calls {
  pending: Call[];
  /**
   * An irreversible action on `host`, or on a service such as etcd if `host` is absent. With `delay: 'none'` the action happens
   * immediately, so nothing can change between the preceding read and the action (E-04).
   */
  effect<T>(call: { what: string; run: Run; host?: Host; act: () => T; delay?: 'none' }): Promise<T>;
  /** A read-only call, which is answered immediately. */
  read<T>(host: Host | undefined, answer: () => T): Promise<T>;
  /** A yield point between two of the manager's own actions, at which other events can happen. It never fails. */
  moment(what: string, run: Run): Promise<void>;
  sleep(seconds: number): Promise<void>;
  /** Ends every sleep that is due at the current simulated time. */
  wakeUp(): void;
  /** Whether any `sleep` is still pending. */
  isAsleep(): boolean;
}

export function createCalls(world: World): Calls {
  const pending: Call[] = [];
  let sleeps: Sleep[] = [];
  return {
    pending,
    effect: ({ what, run, host, act, delay }) =>
      new Promise((resolve, reject) => {
        const call: Call = {
          kind: 'effect',
          what,
          run,
          end: (ending) => {
            pending.splice(pending.indexOf(call), 1);
            if (ending !== 'not sent' && run.epoch < world.epoch)
              recordViolation(world, 'P5', `"${what}" from epoch ${run.epoch} took effect in epoch ${world.epoch}`);
            if (ending === 'not sent' || (host && !isReachable(host))) return reject(unreachable(what));
            try {
              const result = act();
              if (ending === 'answer lost') reject(unreachable(what));
              else resolve(result);
            } catch (error) {
              reject(error instanceof Error ? error : new Error(String(error)));
            }
          },
        };
        pending.push(call);
        if (delay === 'none') call.end(world.faults === 'on' && world.random() < 0.05 ? 'answer lost' : 'done');
      }),
    read: async (host, answer) => {
      if (host && !isReachable(host)) throw unreachable(`look at ${host.name}`);
      return answer();
    },
    moment: (what, run) =>
      new Promise((resolve) => {
        const call: Call = {
          kind: 'moment',
          what,
          run,
          end: () => {
            pending.splice(pending.indexOf(call), 1);
            resolve();
          },
        };
        pending.push(call);
      }),
    sleep: (seconds) => new Promise((wake) => sleeps.push({ until: world.now + seconds, wake })),
    wakeUp: () => {
      const due = sleeps.filter(({ until }) => until <= world.now);
      sleeps = sleeps.filter(({ until }) => until > world.now);
      for (const { wake } of due) wake();
    },
    isAsleep: () => sleeps.length > 0,
  };
}

function unreachable(what: string): CkeError {
  return new CkeError({ code: 'NodeUnreachable', message: `${what}: no answer`, remedy: 'retry' });
}
