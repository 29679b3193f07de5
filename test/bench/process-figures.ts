import { readFileSync } from 'node:fs';

const ticksPerSecond = 100;

/** Milliseconds of CPU time (user plus system) that a process has used since it started. */
export function processorMilliseconds(pid: number): number {
  const stat = readFileSync(`/proc/${pid}/stat`, 'utf8');
  const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
  return ((Number(fields[11]) + Number(fields[12])) * 1000) / ticksPerSecond;
}

/** Memory of a process in kilobytes: `VmRSS` is resident memory now, `VmHWM` its peak, `RssAnon` its private part. */
export function memoryKilobytesOf(pid: number, field: 'VmRSS' | 'VmHWM' | 'RssAnon'): number {
  const status = readFileSync(`/proc/${pid}/status`, 'utf8');
  return Number(new RegExp(`^${field}:\\s+(\\d+)`, 'm').exec(status)?.[1] ?? 0);
}
