// `npm run pictures` takes the pictures of the Web UI in docs/pictures from the running demo.
import { join } from 'node:path';
import process from 'node:process';
import { explain } from '../../lab/errors.ts';
import { openLab } from '../../lab/lab.ts';
import { repository } from '../../lab/state.ts';
import { takePictures } from './take-pictures.ts';

try {
  const { ports } = openLab({ name: process.env['CKE_LAB_NAME'] ?? 'demo' }).record();
  const files = await takePictures({ cluster: 'demo', ports, directory: join(repository, 'docs/pictures') });
  console.log(files.join('\n'));
} catch (error) {
  console.error(explain(error));
  process.exitCode = 1;
}
