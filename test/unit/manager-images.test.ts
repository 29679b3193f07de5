import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { parse } from 'yaml';
import { z } from 'zod';
import { imageRecipes } from '../../lab/images/images.ts';
import { managerImages } from '../../lab/manager/images.ts';

const compose = z.object({ services: z.record(z.string(), z.object({ image: z.string() })) });

test('the lab can build every image named in the compose files and their Dockerfiles', () => {
  const read = (file: string) => readFileSync(new URL(`../../${file}`, import.meta.url), 'utf8');
  const services = ['docker-compose.yml', 'deploy/three/docker-compose.yml'].flatMap((file) =>
    Object.values(compose.parse(parse(read(file), { merge: true })).services),
  );
  const dockerfiles = read('Dockerfile') + read('deploy/three/postgres/Dockerfile');
  const pulled = [
    ...services.map(({ image }) => image),
    ...[...dockerfiles.matchAll(/^FROM (\S+)/gm)].map(([, image = '']) => image),
  ].filter((image) => !image.startsWith('cke-'));
  const buildable = [...Object.keys(managerImages), ...imageRecipes.map(({ name }) => name)];
  expect(pulled.filter((image) => !buildable.includes(image))).toEqual([]);
  expect(Object.keys(managerImages).filter((image) => !pulled.includes(image))).toEqual([]);
});
