import { readFileSync } from 'node:fs';
import { afterAll, expect, vi } from 'vitest';

// Runs before each unit test file. Files that run in the same process share their loaded modules. So a file that mocks modules needs a
// fresh module cache, and must clear the cache afterwards so that its mocks do not leak into other files.
const { testPath } = expect.getState();
if (testPath === undefined) throw new Error('vitest does not say which file it runs');
if (readFileSync(testPath, 'utf8').includes('vi.mock(')) {
  vi.resetModules();
  afterAll(() => void vi.resetModules());
}
