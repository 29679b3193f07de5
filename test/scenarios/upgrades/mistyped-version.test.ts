import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { containerIds } from '../support/containers.ts';
import { currentVersions } from '../../../lab/versions.ts';
import { writeDeclaration } from '../support/declaration.ts';
import { ensureCluster } from '../support/cluster-setup.ts';
import { apply, cke, untilConverged } from '../support/harness.ts';

/** A Kubernetes version for which no registry has an image. */
const mistypedVersion = currentVersions.kubernetes.replace(/\d+$/u, '99');

describe('a declaration with a Kubernetes version that does not exist', () => {
  const before: { containers: Record<string, string> } = { containers: {} };

  beforeAll(async () => {
    await ensureCluster();
    before.containers = await containerIds();
  });
  afterAll(async () => {
    await apply(writeDeclaration());
  });

  test('the apply fails on the missing image, and the running containers are left alone', async () => {
    const report = await apply(writeDeclaration((document) => document.set('kubernetes_version', mistypedVersion)));
    expect(report.outcome).not.toBe('converged');
    expect(JSON.stringify(report)).toContain(mistypedVersion);
    expect(await containerIds()).toEqual(before.containers);
  });

  test('the previous version can be declared again, because nothing has run the mistyped version', async () => {
    const { code, stderr } = await cke('apply', writeDeclaration(), '--yes');
    expect(code, stderr).toBe(0);
    await untilConverged(120);
    expect(await containerIds()).toEqual(before.containers);
  });
});
