import { execFile } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { mkdir, rm, writeFile } from 'node:fs/promises';
import { env } from 'node:process';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { gunzipSync, gzipSync } from 'node:zlib';
import { inject } from 'vitest';
import type * as workflows from '../../workflows/index.ts';

export const historiesDirectory = fileURLToPath(new URL('../histories/', import.meta.url));

interface RecordOptions {
  type: keyof typeof workflows;
  /** File name without the extension. */
  name: string;
  workflowId: string;
  /** Defaults to the latest run. */
  runId?: string;
}

type HistoryName = Pick<RecordOptions, 'type' | 'name'>;

/** An operation that new code can't continue fails and is started again. So only these histories may be replaced by newer ones. */
const replaceableTypes: readonly HistoryName['type'][] = ['reconcile', 'batch'];

/** A longer history, such as that of 200 polls, is stored compressed. */
const maxPlainBytes = 300_000;

const pathOf = ({ type, name }: HistoryName): string => `${historiesDirectory}${type}/${name}.json`;

export const isRecorded = (history: HistoryName): boolean =>
  existsSync(pathOf(history)) || existsSync(`${pathOf(history)}.gz`);

/** Whether CKE_RECORD_HISTORIES is set, and the history is missing or may be replaced. */
export const isToBeRecorded = (history: HistoryName): boolean =>
  env['CKE_RECORD_HISTORIES'] !== undefined && (replaceableTypes.includes(history.type) || !isRecorded(history));

/** Reads `<type>/<name>.json` or `<type>/<name>.json.gz`. */
export function readHistory(file: string): unknown {
  const bytes = readFileSync(`${historiesDirectory}${file}`);
  return JSON.parse((file.endsWith('.gz') ? gunzipSync(bytes) : bytes).toString());
}

/** Writes a run's history to test/histories/<type>/<name>.json, if `isToBeRecorded`. */
export async function recordHistory({ type, name, workflowId, runId }: RecordOptions): Promise<void> {
  if (!isToBeRecorded({ type, name })) return;
  const argv = ['workflow', 'show', '--address', inject('temporalAddress'), '--workflow-id', workflowId];
  const runIdArgs = runId === undefined ? [] : ['--run-id', runId];
  const { stdout } = await promisify(execFile)(inject('temporalProgram'), [...argv, ...runIdArgs, '--output', 'json'], {
    maxBuffer: 64 * 1024 * 1024,
  });
  await mkdir(`${historiesDirectory}${type}`, { recursive: true });
  const text = `${JSON.stringify(JSON.parse(stdout), scrubMachineIdentity)}\n`;
  const path = pathOf({ type, name });
  const isLong = text.length > maxPlainBytes;
  await rm(isLong ? path : `${path}.gz`, { force: true });
  await writeFile(isLong ? `${path}.gz` : path, isLong ? gzipSync(text) : text);
}

/** Removes values that identify the recording machine: worker identities, stack traces and the names of sticky task queues. */
function scrubMachineIdentity(key: string, value: unknown): unknown {
  if (key === 'name' && typeof value === 'string' && value.includes('@')) return 'sticky';
  return ['identity', 'stackTrace'].includes(key) ? undefined : value;
}
