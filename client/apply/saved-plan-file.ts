import { readFileSync, writeFileSync } from 'node:fs';
import { z } from 'zod';
import { CkeError } from '../../cluster/errors.ts';
import { describeFileError } from '../../cluster/file-errors.ts';
import type { SavedPlan } from '../../cluster/apply/saved-plan.ts';

const schema: z.ZodType<SavedPlan> = z.object({
  version: z.literal(1),
  cluster: z.string().min(1),
  madeAt: z.iso.datetime(),
  revision: z.int().positive(),
  declaration: z.string(),
  identity: z.object({
    format: z.int().exactOptional(),
    text: z.string(),
    steps: z.array(z.object({ title: z.string(), fingerprint: z.string() })),
    observed: z.record(z.string(), z.string()),
  }),
});

/** Writes a plan for `apply --plan`. The file contains the declaration, and nothing secret. @throws CkeError InvalidRequest */
export function writePlan(file: string, plan: SavedPlan): void {
  try {
    writeFileSync(file, `${JSON.stringify(plan, null, 2)}\n`);
  } catch (error) {
    throw planFileError(
      `${file} cannot be written`,
      describeFileError(error, 'written'),
      'give --out a path that you can write to',
    );
  }
}

/** @throws CkeError InvalidRequest for a file that was not written by `plan --out` */
export function readPlan(file: string): SavedPlan {
  try {
    return schema.parse(JSON.parse(readFileSync(file, 'utf8')));
  } catch (error) {
    throw planFileError(
      `${file} cannot be read as a saved plan`,
      reasonOf(error),
      'write a plan file with: cke-client plan cluster.yaml --out FILE',
    );
  }
}

function planFileError(message: string, got: string, fix: string): CkeError {
  return new CkeError({ code: 'InvalidRequest', message, got, fix, remedy: 'never' });
}

function reasonOf(error: unknown): string {
  if (error instanceof z.ZodError) return error.issues[0]?.message ?? 'unexpected format';
  return error instanceof SyntaxError ? 'invalid JSON' : describeFileError(error, 'read');
}
