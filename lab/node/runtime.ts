import { readFileSync } from 'node:fs';
import type { NodeFilesOptions } from './files.ts';

const capSysResource = 24n;

/** Chooses plain runc if this machine allows CAP_SYS_RESOURCE, or else the wrapper that keeps runc from requesting that capability. */
export function runtimeForNodes(): NodeFilesOptions['runtime'] {
  return hasSysResource(readFileSync('/proc/self/status', 'utf8')) ? 'runc' : 'wrapped-runc';
}

/** Whether the capability bounding set in `status`, the text of /proc/PID/status, contains CAP_SYS_RESOURCE. */
export function hasSysResource(status: string): boolean {
  const bounding = /^CapBnd:\s*([0-9a-f]+)$/m.exec(status)?.[1];
  return bounding !== undefined && ((BigInt(`0x${bounding}`) >> capSysResource) & 1n) === 1n;
}
