import type { z } from 'zod';
import type { PathStep } from '../../cluster/declaration/problems/problem.ts';
import { valueAt } from '../../cluster/declaration/problems/schema-problems.ts';
import { CkeError } from '../../cluster/errors.ts';

/**
 * Parses and validates an inventory's JSON response.
 * @throws CkeError InventoryFailed, which names the machine and its first invalid field
 */
export function parseInventoryResponse<T>(text: string, schema: z.ZodType<T>): T {
  const answer = jsonOf(text);
  const parsed = schema.safeParse(answer);
  if (parsed.success) return parsed.data;
  const [{ path, message } = { path: [], message: 'unknown' }] = parsed.error.issues;
  const fieldPath = path.map((step) => (typeof step === 'symbol' ? String(step) : step));
  throw invalidInventoryError(`${describeField(answer, fieldPath)}: ${message}`);
}

/** Names the invalid field, as in `machine R7F2K1: address`. A serial number is easier to find than a position in a list. */
function describeField(answer: unknown, fieldPath: readonly PathStep[]): string {
  const indexPosition = fieldPath.findIndex((step) => typeof step === 'number');
  if (indexPosition < 0) return fieldPath.join('.') || 'the answer';
  const machinePath = fieldPath.slice(0, indexPosition + 1);
  const serial = valueAt(answer, [...machinePath, 'serial']) ?? valueAt(answer, [...machinePath, 'spec', 'serial']);
  const name =
    typeof serial === 'string' && serial !== '' ? serial : `${Number(fieldPath[indexPosition]) + 1} of the list`;
  return [`machine ${name}`, fieldPath.slice(indexPosition + 1).join('.')].filter((part) => part !== '').join(': ');
}

function jsonOf(text: string): unknown {
  try {
    return JSON.parse(text) as unknown;
  } catch {
    throw invalidInventoryError(`no JSON: ${text.trim().slice(0, 60) || 'an empty answer'}`);
  }
}

export function invalidInventoryError(got: string): CkeError {
  return new CkeError({
    code: 'InventoryFailed',
    message: 'the answer of the inventory can’t be used',
    got: got.slice(0, 300),
    want: 'a list of machines as docs/operate/inventory.md describes it',
    fix: 'correct the inventory, or the inventory section of the template',
    remedy: 'retry',
  });
}
