import { createHash } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import { download } from '../../activities/http.ts';
import type { Addon } from '../../cluster/declaration/addons.ts';
import { CkeError } from '../../cluster/errors.ts';
import { addonOf, imagesIn, asAddonObject } from '../../cluster/resources/user/addon.ts';
import { describeResource, type ResourceKey } from '../../cluster/resources/user/resource-key.ts';
import type { KubernetesObject } from '../../cluster/resources/kubernetes-object.ts';
import { parseResourceTexts } from './sources.ts';
import { addonPin } from './stored-addons.ts';
import type { Definitions } from './given-resources.ts';

const timeoutMilliseconds = 30_000;
const maxBytes = 20_000_000;
const tooLong = () => new Error(`more than ${maxBytes} bytes`);

/**
 * Reads the objects of all add-ons. Refuses manifests that don't match their declared SHA-256.
 * @throws CkeError InvalidRequest if a source is unreadable, is empty or has the wrong SHA-256, or if two add-ons contain the same object
 */
export async function readAddons(addons: readonly Addon[]): Promise<Map<ResourceKey, KubernetesObject>> {
  const objectsPerAddon = await Promise.all(addons.map(async (addon) => ({ addon, objects: await objectsOf(addon) })));
  const all = new Map<ResourceKey, KubernetesObject>();
  for (const { addon, objects } of objectsPerAddon)
    for (const [key, object] of objects) {
      const other = all.get(key);
      if (other !== undefined)
        throw refused(addon, { message: `${describeResource(key)} belongs to the add-on ${addonOf(other)} already` });
      all.set(key, object);
    }
  return all;
}

async function objectsOf(addon: Addon): Promise<Map<ResourceKey, KubernetesObject>> {
  const bytes = await bytesOf(addon);
  const got = createHash('sha256').update(bytes).digest('hex');
  if (got !== addon.sha256)
    throw refused(addon, {
      message: `${addon.source} has changed: its SHA-256 is not the declared one`,
      got: `sha256 ${got}`,
      want: `sha256 ${addon.sha256}`,
      fix: 'review the new manifests; to accept them, write the new sha256 into the declaration',
    });
  const { objects } = parseResourceTexts([{ text: bytes.toString('utf8'), name: addon.source }]);
  const usedImages = new Set(imagesIn([...objects.values()]));
  const unusedImages = Object.keys(addon.images).filter((image) => !usedImages.has(image));
  if (unusedImages.length > 0)
    throw refused(addon, {
      message: `its manifests do not use the image ${unusedImages.join(', ')}`,
      want: `one of ${[...usedImages].toSorted().join(', ')}`,
    });
  const pin = addonPin(addon, objects.size);
  return new Map([...objects].map(([key, object]) => [key, asAddonObject(object, { ...addon, pin })]));
}

async function bytesOf(addon: Addon): Promise<Buffer> {
  try {
    if (!addon.source.includes('://')) return await readFile(addon.source);
    const { ok, status, body } = await download(addon.source, { timeoutMilliseconds, maxBytes, tooLong });
    if (!ok) throw new Error(`status ${status}`);
    return body;
  } catch (error) {
    throw refused(addon, {
      message: `${addon.source} can't be read`,
      got: error instanceof Error ? error.message : String(error),
      fix: `download the manifests on a machine that has access, and declare under addons: { name: ${addon.name}, source: FILE, sha256: ${addon.sha256} }`,
    });
  }
}

/**
 * Keys of the stored add-on objects that no declared add-on contains any more. `desired` holds the objects of the fetched add-ons.
 * `kept` names the add-ons whose stored objects already match the declaration; the keys of those objects are never returned.
 * @throws CkeError InvalidRequest if an object in `desired` is already defined by a user or by a `kept` add-on
 */
export function undeclaredAddonKeys(
  desired: ReadonlyMap<ResourceKey, KubernetesObject>,
  stored: Definitions,
  kept: ReadonlySet<string> = new Set(),
): ResourceKey[] {
  for (const [key, object] of desired) {
    const storedObject = stored.get(key)?.resource.object;
    const owner = storedObject && addonOf(storedObject);
    if (storedObject !== undefined && (owner === undefined || kept.has(owner)))
      throw new CkeError({
        code: 'InvalidRequest',
        message: `the add-on ${addonOf(object)} has an object that ${owner === undefined ? 'was set by a person' : `belongs to the add-on ${owner}`}: ${describeResource(key)}`,
        fix: 'nothing was changed. Either delete the object with cke-client resource delete, or remove the add-on from the declaration',
        remedy: 'never',
      });
  }
  return [...stored].flatMap(([key, { resource }]) => {
    const owner = addonOf(resource.object);
    return owner === undefined || kept.has(owner) || desired.has(key) ? [] : [key];
  });
}

/** Refuses changes to objects of add-ons, because the declaration manages them. @throws CkeError InvalidRequest for an add-on's object */
export function requireNoAddon(keys: Iterable<ResourceKey>, stored: Definitions): void {
  for (const key of keys) {
    const storedObject = stored.get(key)?.resource.object;
    const addon = storedObject && addonOf(storedObject);
    if (addon === undefined) continue;
    throw new CkeError({
      code: 'InvalidRequest',
      message: `${describeResource(key)} belongs to the add-on ${addon}`,
      fix: 'nothing was changed. To change the add-on, edit addons in the declaration, then: cke-client apply',
      remedy: 'never',
    });
  }
}

type Refusal = Pick<CkeError['complaint'], 'got' | 'want' | 'fix' | 'message'>;

function refused({ name }: Addon, { message, ...details }: Refusal): CkeError {
  return new CkeError({
    code: 'InvalidRequest',
    message: `the add-on ${name} is refused: ${message}`,
    fix: 'correct the add-on; nothing was changed',
    ...details,
    remedy: 'never',
  });
}
