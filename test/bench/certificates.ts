import { acceptedDeclarations } from '../../activities/reconcile/declarations.ts';
import { certificateRequest } from '../../cluster/certificates/catalogue.ts';
import { closeDeps, openDeps } from '../../worker/deps.ts';
import { secondsText, type Figure } from './figures.ts';
import { countRequests } from './requests.ts';
import type { BenchLab } from './bench-lab.ts';

/**
 * How many certificates are issued in total, and how many at a time. The concurrency imitates a reconcile, which by default installs
 * the certificates and configuration of 10 containers at a time.
 */
const [certificateCount, concurrency] = [200, 10];

/**
 * First measures how fast Vault issues certificates to this process. Then times `cke-client certificates rotate` for the whole cluster.
 */
export async function certificates(benchLab: BenchLab): Promise<Figure[]> {
  await benchLab.waitUntilConverged();
  const { milliseconds, requests } = await measureIssuing(benchLab);
  const began = performance.now();
  const { code, stderr } = await benchLab.lab.run('cke-client', [
    'certificates',
    'rotate',
    '--cluster',
    benchLab.cluster,
  ]);
  if (code !== 0) throw new Error(`certificates rotate ended with ${code}: ${stderr.slice(-1000)}`);
  return [
    { what: 'certificates issued per second', ours: ((certificateCount * 1000) / milliseconds).toFixed(0) },
    { what: '… requests to Vault for each', ours: (requests / certificateCount).toFixed(2), cke: '2', goal: '1' },
    { what: 'renewal of all certificates, 3 + 2 nodes', ours: secondsText(performance.now() - began), goal: '< 60 s' },
  ];
}

async function measureIssuing({ settings, cluster }: BenchLab): Promise<{ milliseconds: number; requests: number }> {
  const deps = openDeps(settings);
  try {
    const { declaration } = await acceptedDeclarations(deps.store.declarations).get(cluster, 'latest');
    const [node] = declaration.nodes;
    if (node === undefined) throw new Error(`${cluster} has no nodes`);
    const request = certificateRequest({ kind: 'kubelet', declaration, node });
    // Not measured: the first request also logs in and updates the Vault role.
    await deps.vault.issue({ cluster, request });
    const began = performance.now();
    const { http } = await countRequests(async () => {
      let remaining = certificateCount;
      const issueUntilDone = async () => {
        while (remaining-- > 0) await deps.vault.issue({ cluster, request });
      };
      await Promise.all(Array.from({ length: concurrency }, issueUntilDone));
    });
    return { milliseconds: performance.now() - began, requests: http };
  } finally {
    closeDeps(deps);
  }
}
