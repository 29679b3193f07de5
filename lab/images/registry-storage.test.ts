import { expect, test } from 'vitest';
import { pauseImage } from './images.ts';
import { namesInRegistry } from './registry-storage.ts';

const namesOf = (image: string) => namesInRegistry(image).map(({ repository, tag }) => `${repository}:${tag}`);

test.each([
  ['quay.io/coreos/etcd:v3.7.4', ['coreos/etcd:v3.7.4', 'mirror/coreos/etcd:v3.7.4']],
  ['rancher/plugins:v1', ['rancher/plugins:v1', 'mirror/rancher/plugins:v1']],
  ['haproxy:3.0.25', ['haproxy:3.0.25', 'library/haproxy:3.0.25', 'mirror/library/haproxy:3.0.25']],
])('the registry has %s under its published name and in the mirror', (image, names) => {
  expect(namesOf(image)).toEqual(names);
});

test('the registry has the pause image that each containerd asks for', () => {
  expect(namesOf(pauseImage)).toEqual(expect.arrayContaining(['pause:3.6', 'pause:3.8', 'mirror/pause:3.10.2']));
});
