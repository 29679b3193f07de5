import { setTimeout as sleep } from 'node:timers/promises';
import { cke, cluster, printMeasurement, lab, formatSeconds, until } from './harness.ts';

/**
 * Seals Vault, waits until `status` reports that it is sealed, and keeps it sealed for at least `sealedSeconds`. Then runs
 * `meanwhile` and unseals Vault.
 */
export async function whileSealed(sealedSeconds: number, meanwhile: () => Promise<void>): Promise<void> {
  await lab.sealVault();
  const sealedAt = performance.now();
  try {
    await until('status reports that Vault is sealed', reportsVaultSealed, { seconds: 120, everyMilliseconds: 1000 });
    printMeasurement('from sealing Vault until status reports it', formatSeconds(performance.now() - sealedAt));
    await sleep(Math.max(0, sealedSeconds * 1000 - (performance.now() - sealedAt)));
    await meanwhile();
  } finally {
    await lab.unsealVault();
  }
}

async function reportsVaultSealed(): Promise<true | undefined> {
  return /sealed/i.test((await cke('status', '--cluster', cluster)).stdout) || undefined;
}
