import { z } from 'zod';
import type { ErrorCode } from '../../cluster/errors.ts';
import type { FailedStep, OperationReport } from '../../cluster/plan.ts';
import type { Component } from '../../cluster/components/component.ts';
import { approvalRequestShape } from '../approvals/approval-store.ts';
import type { StoreConnection } from './connection.ts';
import { clusterKeys } from './keys.ts';
import { parseValue } from './value.ts';

/** An operation that has ended. The entry's key is the operation's epoch, so a repeated write creates no duplicate. */
export interface HistoryEntry {
  /** When the operation ended, RFC 3339. */
  at: string;
  /** Why the operation was started. */
  because: string;
  requestedBy: string;
  report: OperationReport;
}

/** The latest 1000 operations of each cluster. */
export interface History {
  append(cluster: string, entry: HistoryEntry): Promise<void>;
  /** Returns up to `limit` entries, newest first. */
  list(cluster: string, limit: number): Promise<HistoryEntry[]>;
}

const maxHistoryEntries = 1_000;

const text = z.string();
const code = z.custom<ErrorCode>((value) => typeof value === 'string');
const componentSchema = z.custom<Component>((value) => typeof value === 'string');
const blockerSchema = z.object({
  gate: text,
  code,
  node: text.exactOptional(),
  nodes: z.array(text).exactOptional(),
  component: componentSchema.exactOptional(),
  because: text,
  fix: text.exactOptional(),
  others: z.int().exactOptional(),
});
const failedSchema = z.object({
  step: text,
  code: text,
  message: text,
  kind: z.custom<NonNullable<FailedStep['kind']>>((value) => typeof value === 'string').exactOptional(),
  component: componentSchema.exactOptional(),
  nodes: z.array(text).exactOptional(),
});
const pendingSchema = z.object({
  ...approvalRequestShape,
  requestedBy: text.exactOptional(),
  expiresAt: text.exactOptional(),
});
const reportSchema: z.ZodType<OperationReport> = z.object({
  outcome: z.enum(['converged', 'waiting', 'blocked', 'failed', 'paused', 'cancelled', 'destroyed']),
  rounds: z.int(),
  done: z.array(text),
  failed: z.array(failedSchema),
  blockers: z.array(blockerSchema),
  waits: z.array(z.object({ on: text, because: text, until: z.literal('approval').exactOptional() })),
  notes: z.array(text).exactOptional(),
  pending: z.array(pendingSchema).exactOptional(),
  expiring: z.array(z.object({ node: text, component: componentSchema, because: text })).exactOptional(),
  nextStep: text.exactOptional(),
  revision: z.int(),
  epoch: z.int(),
});
const entrySchema: z.ZodType<HistoryEntry> = z.object({
  at: z.iso.datetime(),
  because: text,
  requestedBy: text,
  report: reportSchema,
});

export function createHistoryStore(connection: StoreConnection): History {
  return {
    async append(cluster, entry) {
      const keys = clusterKeys(cluster);
      const key = keys.historyEntry(entry.report.epoch);
      await connection.write((client) =>
        client
          .put(key)
          .value(JSON.stringify(storedForm(entry)))
          .exec(),
      );
      await dropOldest(connection, keys.history);
    },
    async list(cluster, limit) {
      const { kvs } = await connection.read((client) =>
        client.getAll().prefix(clusterKeys(cluster).history).sort('Key', 'Descend').limit(limit).exec(),
      );
      return kvs.map(({ key, value }) => parseValue(key.toString(), value.toString(), entrySchema));
    },
  };
}

/**
 * Removes `until` from each wait unless its value is `approval`, because older versions of this program can't parse other values. An older
 * version may run alongside this one, or after a rollback.
 */
function storedForm(entry: HistoryEntry): HistoryEntry {
  const waits = entry.report.waits.map(({ until, ...wait }) => (until === 'approval' ? { ...wait, until } : wait));
  return { ...entry, report: { ...entry.report, waits } };
}

/** Deletes the oldest entries beyond the limit. */
async function dropOldest(connection: StoreConnection, prefix: string): Promise<void> {
  const excess = (await connection.read((client) => client.getAll().prefix(prefix).count())) - maxHistoryEntries;
  if (excess <= 0) return;
  const oldest = await connection.read((client) =>
    client
      .getAll()
      .prefix(prefix)
      .sort('Key', 'Ascend')
      .limit(excess + 1)
      .keys(),
  );
  const end = oldest[excess];
  if (end === undefined) return;
  await connection.write((client) =>
    client
      .delete()
      .range(client.range({ start: prefix, end }))
      .exec(),
  );
}
