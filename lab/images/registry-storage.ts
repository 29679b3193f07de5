import { createHash } from 'node:crypto';
import { mkdirSync, readFileSync, realpathSync, renameSync, statSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { z } from 'zod';
import { writeAtomically } from '../state.ts';
import { pauseImage } from './images.ts';

/** The defaults of containerd 1.6, 1.7 and 2.x, and the versions that go with the lab's Kubernetes releases. */
const pauseTags = ['3.6', '3.8', '3.10', '3.10.1', '3.10.2'];

const savedImagesSchema = z.array(
  z.object({ Config: z.string(), RepoTags: z.array(z.string()), Layers: z.array(z.string()) }),
);
const imageConfigSchema = z.object({ rootfs: z.object({ diff_ids: z.array(z.string()) }) });

/**
 * The names under which the registry has an image, without a host, because one registry answers for all hosts. They are the published
 * name, and the names that examples/production.yaml uses: below `mirror/`, and a short name of Docker Hub as it is.
 */
export function namesInRegistry(image: string): { repository: string; tag: string }[] {
  const [name = '', ownTag = 'latest'] = image.split(':');
  const path = name.replace(/^[^/]*\.[^/]*\//, '');
  const published = name.includes('/') ? path : `library/${path}`;
  const repositories = new Set([path, published, `mirror/${published}`]);
  const tags = image === pauseImage ? pauseTags : [ownTag];
  return [...repositories].flatMap((repository) => tags.map((tag) => ({ repository, tag })));
}

/**
 * Moves the images in `saved`, an unpacked archive of `docker save`, into `storage`, the root directory of a docker-registry. Both must be
 * on one file system. The layers stay uncompressed: a push would spend minutes in gzip, and so would each pull under emulation.
 */
export function addToRegistryStorage(saved: string, storage: string): void {
  const root = join(storage, 'docker/registry/v2');
  const hexOf = (digest: string) => digest.slice('sha256:'.length);
  const blobFile = (digest: string) => join(root, 'blobs/sha256', hexOf(digest).slice(0, 2), hexOf(digest), 'data');
  const addText = (text: string, mediaType: string) => {
    const digest = `sha256:${createHash('sha256').update(text).digest('hex')}`;
    writeAtomically(blobFile(digest), text);
    return { mediaType, digest, size: Buffer.byteLength(text) };
  };
  const images = savedImagesSchema
    .parse(JSON.parse(readFileSync(join(saved, 'manifest.json'), 'utf8')))
    .map((image) => {
      const configText = readFileSync(join(saved, image.Config), 'utf8');
      // The archive has each layer once, and symbolic links to it.
      const layers = imageConfigSchema.parse(JSON.parse(configText)).rootfs.diff_ids.map((digest, index) => {
        const file = realpathSync(join(saved, image.Layers[index] ?? ''));
        return { file, mediaType: 'application/vnd.oci.image.layer.v1.tar', digest, size: statSync(file).size };
      });
      return { names: image.RepoTags.flatMap(namesInRegistry), configText, layers };
    });
  for (const [digest, file] of new Map(images.flatMap(({ layers }) => layers.map((one) => [one.digest, one.file])))) {
    mkdirSync(dirname(blobFile(digest)), { recursive: true });
    renameSync(file, blobFile(digest));
  }
  for (const image of images) {
    const config = addText(image.configText, 'application/vnd.oci.image.config.v1+json');
    const layers = image.layers.map(({ mediaType, digest, size }) => ({ mediaType, digest, size }));
    const mediaType = 'application/vnd.oci.image.manifest.v1+json';
    const manifest = addText(JSON.stringify({ schemaVersion: 2, mediaType, config, layers }), mediaType);
    for (const { repository, tag } of image.names) {
      const link = (path: string, digest: string) =>
        writeAtomically(join(root, 'repositories', repository, path, 'link'), digest);
      for (const { digest } of [config, ...layers]) link(`_layers/sha256/${hexOf(digest)}`, digest);
      link(`_manifests/revisions/sha256/${hexOf(manifest.digest)}`, manifest.digest);
      link(`_manifests/tags/${tag}/current`, manifest.digest);
    }
  }
}
