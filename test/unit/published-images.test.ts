import { expect, test } from 'vitest';
import { componentSpec } from '../../cluster/components/component-spec.ts';
import { components, componentInfo } from '../../cluster/components/component.ts';
import { accepted, document, withKms } from '../../cluster/declaration/testing/minimal.ts';
import { defaultImages, imageNames } from '../../cluster/declaration/images.ts';
import { defaultKubernetesVersion, minors } from '../../cluster/declaration/versions/minors.ts';
import { imageRecipes, moreImages } from '../../lab/images/images.ts';
import { publishedImages, type PublishedImage } from '../../lab/images/published-images.ts';

const publishedImageByName: Partial<Record<string, PublishedImage>> = publishedImages;
const declaration = accepted(document(withKms));

test('each default image has an entry in publishedImages', () => {
  expect(Object.keys(publishedImages).sort()).toEqual([...imageNames].sort());
});

test.each(imageNames)('every lab has the default image %s, built from its entry in publishedImages', (name) => {
  const image = defaultImages(defaultKubernetesVersion)[name];
  const recipe = [...imageRecipes, ...moreImages['kms too']].find((one) => one.name === image);
  expect(recipe?.facts, `${image}: update lab/versions.ts and lab/images/images.ts to match`).toEqual(
    publishedImageByName[name],
  );
});

test.each(Object.values(minors))(
  'a lab with all Kubernetes versions has the images for Kubernetes $tested',
  ({ tested }) => {
    const buildable = [...imageRecipes, ...moreImages['all older too'], ...moreImages['kms too']].map(
      ({ name }) => name,
    );
    expect(Object.values(defaultImages(tested)).filter((image) => !buildable.includes(image))).toEqual([]);
  },
);

test.each(components)('the command of %s resolves to the path of the binary in its image', (component) => {
  const [node] = declaration.nodes;
  if (node === undefined) throw new Error('no node');
  const membership = { start: 'settled', directory: 'm-1' } as const;
  const [binary = ''] = componentSpec({ declaration, node, component, membership }).container.command;
  const { program, path = '/usr/local/bin:/usr/bin' } = publishedImageByName[componentInfo[component].image] ?? {};
  const candidatePaths = binary.startsWith('/')
    ? [binary]
    : path.split(':').map((directory) => `${directory}/${binary}`);
  expect(candidatePaths).toContain(program);
});
