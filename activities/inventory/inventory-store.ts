import { z } from 'zod';
import { CkeError } from '../../cluster/errors.ts';
import type { InventoryRun } from '../../cluster/inventory/inventory-run.ts';
import type { StoreConnection } from '../store/connection.ts';
import { clusterKeys } from '../store/keys.ts';
import { readValue } from '../store/value.ts';

export interface StoredTemplate {
  /** The YAML as the user wrote it. */
  text: string;
  /**
   * Latest revision of the declaration when the template was set, or 0 if there was no declaration. The template may overwrite manual
   * changes made up to this revision, but not later changes.
   */
  replaces: number;
  by: string;
  /** RFC 3339. */
  at: string;
}

/** For each cluster whose machines come from an inventory, stores the declaration template and the result of the last inventory run. */
export interface InventoryRecords {
  template(cluster: string): Promise<StoredTemplate | undefined>;
  setTemplate(cluster: string, template: Omit<StoredTemplate, 'at'>): Promise<void>;
  lastRun(cluster: string): Promise<InventoryRun | undefined>;
  recordRun(cluster: string, run: InventoryRun): Promise<void>;
}

export function noInventoryError(cluster: string): CkeError {
  return new CkeError({
    code: 'InvalidRequest',
    message: `${cluster} has no inventory`,
    fix: 'cke-client inventory set template.yaml; to preview the result first: cke-client inventory plan -f template.yaml',
    remedy: 'never',
  });
}

const templateSchema = z.object({
  text: z.string(),
  replaces: z.int().min(0),
  by: z.string(),
  at: z.iso.datetime(),
});

const text = z.string();
const texts = z.array(text);
const at = z.iso.datetime();
const successfulRunShape = {
  at,
  machines: z.int(),
  reasons: texts,
  revision: z.int().exactOptional(),
  repairs: z.object({ added: texts, tooMany: z.int() }).exactOptional(),
  withheld: z.object({ fingerprint: text, nodes: texts, because: texts }).exactOptional(),
};
const runSchema: z.ZodType<InventoryRun> = z.discriminatedUnion('outcome', [
  z.object({ outcome: z.enum(['changed', 'unchanged']), ...successfulRunShape }),
  z.object({
    outcome: z.literal('refused'),
    at,
    refusal: z.object({ message: text, got: text, want: text, fix: text }),
  }),
  z.object({ outcome: z.literal('failed'), at, because: text }),
]);

export function storeInventory(connection: StoreConnection, now: () => Date): InventoryRecords {
  const put = async (key: string, value: object) => {
    await connection.write((client) => client.put(key).value(JSON.stringify(value)).exec());
  };
  return {
    template: async (cluster) =>
      (await readValue(connection, clusterKeys(cluster).inventoryTemplate, templateSchema))?.value,
    setTemplate: (cluster, template) =>
      put(clusterKeys(cluster).inventoryTemplate, { ...template, at: now().toISOString() }),
    lastRun: async (cluster) => (await readValue(connection, clusterKeys(cluster).inventoryRun, runSchema))?.value,
    recordRun: (cluster, run) => put(clusterKeys(cluster).inventoryRun, run),
  };
}
