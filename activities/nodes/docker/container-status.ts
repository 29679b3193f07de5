import type { ContainerObservation } from '../../../cluster/observation.ts';

type ContainerState = ContainerObservation['state'];

const states: readonly ContainerState[] = ['created', 'running', 'restarting', 'exited', 'paused', 'dead', 'removing'];

/** Parses Docker's state of a container. An unknown state is treated as `dead`. */
export function containerStateOf(word: string): ContainerState {
  return states.find((state) => state === word) ?? 'dead';
}

const unitSeconds: Record<string, number> = {
  second: 1,
  minute: 60,
  hour: 3600,
  day: 86_400,
  week: 7 * 86_400,
  month: 30 * 86_400,
  year: 365 * 86_400,
};

/**
 * Parses the uptime in seconds from the status text of Docker's container list, e.g. `Up 3 minutes (healthy)`. Returns 0 if the container
 * is not running. The value is only as precise as that text. Reading the exact start time would cost one more request per container.
 */
export function upSeconds(status: string): number {
  const duration = /^Up (.*?)(?: \(.*\))?$/.exec(status)?.[1];
  return duration === undefined ? 0 : secondsIn(duration);
}

function secondsIn(duration: string): number {
  if (/^less than a second$/i.test(duration)) return 0;
  const [, count = '', unit = ''] =
    /^(\d+|about an?|an?) (second|minute|hour|day|week|month|year)s?$/i.exec(duration) ?? [];
  const number = /^\d+$/.test(count) ? Number(count) : 1;
  return number * (unitSeconds[unit.toLowerCase()] ?? 0);
}

/** Parses the seconds since a container exited from a status like `Exited (0) 3 minutes ago`. Returns undefined for any other status. */
export function secondsSinceExit(status: string): number | undefined {
  const duration = /^Exited \(-?\d+\) (.+) ago$/.exec(status)?.[1];
  return duration === undefined ? undefined : secondsIn(duration);
}

/** Parses the exit code from `Exited (1) 3 seconds ago` or `Restarting (2) …`. Returns undefined for any other status. */
export function containerExitCode(status: string): number | undefined {
  const code = /^(?:Exited|Restarting) \((-?\d+)\)/.exec(status)?.[1];
  return code === undefined ? undefined : Number(code);
}
