import { expect, test } from 'vitest';
import type { ListedContainer } from '../nodes/docker/container-calls.ts';
import { obsoleteImage, previousImage } from './old-images.ts';

const [v1, v2, v3] = ['quay.io/coreos/etcd:v3.6.14', 'quay.io/coreos/etcd:v3.6.15', 'quay.io/coreos/etcd:v3.6.16'];

const oldContainer = (image: string, previous?: string) => ({
  image,
  labels: { 'cke.cluster': 'test', ...(previous !== undefined && { 'cke.previous-image': previous }) },
});
const listed = (name: string, image: string, previous?: string): ListedContainer => ({
  id: name,
  name,
  state: 'running',
  upSeconds: 5,
  ...oldContainer(image, previous),
});

test.each([
  ['none, if there was no container before', undefined, v2, undefined],
  ['the image of the replaced container', oldContainer(v1), v2, v1],
  ['the image of the replaced container, not the image before that', oldContainer(v2, v1), v3, v2],
  ['the same previous image as before, if only arguments change', oldContainer(v2, v1), v2, v1],
])('the previous image that a new container records: %s', (_, replaced, image, expected) => {
  expect(previousImage(replaced, image)).toBe(expected);
});

test.each([
  ['the image before the previous one', oldContainer(v2, v1), [listed('etcd', v3, v2)], v1],
  ['nothing after the first change of the image', oldContainer(v1), [listed('etcd', v2, v1)], undefined],
  ['nothing when only arguments differ', oldContainer(v2, v1), [listed('etcd', v2, v1)], undefined],
  ['nothing after a rollback to an older image', oldContainer(v2, v1), [listed('etcd', v1, v2)], undefined],
  [
    'no image that another component runs',
    oldContainer(v2, v1),
    [listed('rivers', v3, v2), listed('etcd-rivers', v1)],
    undefined,
  ],
  [
    'no image that another component may roll back to',
    oldContainer(v2, v1),
    [listed('rivers', v3, v2), listed('etcd-rivers', v2, v1)],
    undefined,
  ],
  [
    'nothing after replacing a container that this program did not create',
    { image: v1, labels: {} },
    [listed('etcd', v2, v1)],
    undefined,
  ],
])('which old image is removed: %s', (_, replaced, containers, image) => {
  expect(obsoleteImage(replaced, containers)).toBe(image);
});
