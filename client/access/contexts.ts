import { describeComplaint } from '../../cluster/errors.ts';
import { type Context, listContexts, removeContext, useContext } from '../session/contexts.ts';
import { exitCodes, type ExitCode } from '../cli/exit-codes.ts';
import type { OutputOptions } from '../cli/options.ts';
import { duration, print, table } from '../terminal/output.ts';
import { stdout } from '../terminal/terminal.ts';

/** `cke-client contexts`: lists the managers that this user has logged in to. Needs no server. Exit code 3 when a login is damaged. */
export function showContexts({ output }: OutputOptions): ExitCode {
  const contexts = listContexts();
  print({ data: contexts, format: output, asText: (data) => contextsText(data, Date.now()) });
  return contexts.some((context) => 'complaint' in context) ? exitCodes.attention : exitCodes.ok;
}

/** `cke-client contexts use NAME`. */
export function chooseContext(name: string): void {
  useContext(name);
  stdout.write(`commands now use the manager ${name}.\nNext: cke-client status\n`);
}

/** `cke-client contexts remove NAME`. */
export function forgetContext(name: string): void {
  removeContext(name);
  stdout.write(`removed the login to ${name}.\n`);
}

/** Formats the contexts as a table. `now` is in milliseconds since 1970. Pure. */
export function contextsText(contexts: Context[], now: number): string {
  if (contexts.length === 0) return 'You have not logged in to a manager.\nNext: cke-client login FILE';
  const rows = contexts.map((context) => {
    const { name, current, settings } = context;
    return [current ? '*' : '', name, expiryText(context, now), settings];
  });
  const damaged = contexts.flatMap((context) =>
    'complaint' in context ? [`\n\n${describeComplaint(context.complaint)}`] : [],
  );
  return `${table({ columns: ['', 'name', 'ends in', 'settings'], rows })}${damaged.join('')}`;
}

function expiryText(context: Context, now: number): string {
  if ('complaint' in context) return 'damaged';
  const remainingMs = Date.parse(context.validUntil) - now;
  return remainingMs > 0 ? duration(remainingMs) : 'ended';
}
