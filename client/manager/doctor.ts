import { managerCertificates, type ManagerCertificate } from '../../activities/manager/manager-certificates.ts';
import { shortList } from '../../cluster/components/drift-text.ts';
import { kubeletSeesHost } from '../../cluster/components/specs/kubelet.ts';
import type { Declaration } from '../../cluster/declaration/declaration.ts';
import { defaultsOf } from '../../cluster/declaration/defaults.ts';
import { minorRefusingOldRuntimes } from '../../cluster/declaration/versions/minors.ts';
import { CkeError } from '../../cluster/errors.ts';
import { upgradeCommand, type OldRuntime } from '../../cluster/nodes/needs/old-runtimes.ts';
import type { NetworkHealth } from '../../cluster/resources/built-in/pod-health.ts';
import { endOfSupportText, runningVersion, supportOf } from '../../cluster/upgrades/support.ts';
import type { NodeView } from '../../cluster/view.ts';
import { acceptedDeclaration } from '../access/kubeconfig.ts';
import { exitCodes, type ExitCode } from '../cli/exit-codes.ts';
import { namedCluster, type ClusterOptions, type OutputOptions } from '../cli/options.ts';
import { kmsChecks, kmsPluginChecks } from '../encryption/kms-checks.ts';
import { askView } from '../session/ask-worker.ts';
import { chosenCluster } from '../session/cluster-name.ts';
import { clientSettings, clientSettingsPath } from '../session/contexts.ts';
import { inSession } from '../session/session.ts';
import type { Session } from '../session/session.ts';
import { requireWorker, workersOf } from '../session/temporal.ts';
import { withManagerAddresses } from '../session/tunnel.ts';
import { count, print } from '../terminal/output.ts';
import { paintFor } from '../terminal/paint.ts';
import { stdout } from '../terminal/terminal.ts';
import { runCheck, checkLine } from './checks.ts';
import type { CheckResult } from './checks.ts';
import { missingSearchAttributes } from './search-attributes.ts';

type DoctorOptions = ClusterOptions & OutputOptions;

/**
 * `cke-client doctor`: checks the settings, Temporal, the Temporal worker, the management etcd, Vault, the Vault transit key of the `kms`
 * encryption provider, and the nodes. Each failed check is reported with a fix. The exit code is 3 if any check failed, otherwise 0.
 */
export async function runDoctor(options: DoctorOptions): Promise<ExitCode> {
  const results: CheckResult[] = [];
  const report = (result: CheckResult) => {
    results.push(result);
    if (options.output === 'table') stdout.write(`${checkLine(result, paintFor())}\n`);
    return result.state === 'ok';
  };
  const path = clientSettingsPath(options);
  const settingsOk = report(await runCheck('settings', async () => (clientSettings(options), path)));
  if (settingsOk) await inSession(options, (session) => checkServicesAndNodes(session, options, report));
  if (options.output !== 'table') print({ data: results, format: options.output, asText: () => '' });
  if (options.output === 'table') stdout.write(`${doctorSummary(results)}\n`);
  return results.some(({ state }) => state === 'bad') ? exitCodes.attention : exitCodes.ok;
}

/** Returns the summary line that ends the output. Warnings are counted, but don't change the exit code. */
export function doctorSummary(results: CheckResult[]): string {
  const bad = results.filter(({ state }) => state === 'bad').length;
  if (bad > 0) return `${count(bad, 'check')} bad.`;
  const warnings = results.filter((result) => result.state === 'ok' && result.warning !== undefined).length;
  return warnings === 0 ? 'All is well.' : `All is well, except for ${count(warnings, 'warning')}.`;
}

/** Records and prints a check's result. Returns whether the check passed. */
type Report = (result: CheckResult) => boolean;

async function checkServicesAndNodes(session: Session, options: DoctorOptions, report: Report): Promise<void> {
  const temporalOk = report(await runCheck('temporal', () => checkTemporal(session)));
  const workerOk = temporalOk && report(await runCheck('worker', () => checkWorker(session)));
  if (temporalOk) report(await runCheck('search attributes', () => checkSearchAttributes(session)));
  const storeOk = report(await runCheck('management etcd', () => checkManagementEtcd(session)));
  report(await checkManagerCertificates(session));
  const cluster = storeOk ? await clusterToCheck(session, options, report) : namedCluster(options);
  if (cluster === undefined)
    return void report(skipped('vault', 'the Vault login is per cluster, and no cluster is selected'));
  report(await runCheck('vault', () => checkVault(session, cluster)));
  if (storeOk) for (const result of await checkDeclaration(session, cluster)) report(result);
  if (!workerOk) return void report(skipped('nodes', 'no Temporal worker is available to check them'));
  for (const result of await checkNodes(session, cluster)) report(result);
}

function skipped(check: string, because: string): CheckResult {
  return { check, state: 'skipped', because };
}

async function checkTemporal(session: Session): Promise<string> {
  const client = await session.temporal();
  const { address, namespace } = session.settings.temporal;
  await client.workflowService.describeNamespace({ namespace });
  return `${withManagerAddresses(address)}, namespace ${namespace}`;
}

async function checkWorker(session: Session): Promise<string> {
  const client = await session.temporal();
  await requireWorker(client);
  const workers = [...new Set(await workersOf(client))];
  return `${count(workers.length, 'worker')} polled for tasks in the last few minutes: ${workers.join(', ')}`;
}

async function checkSearchAttributes(session: Session): Promise<string> {
  const missing = await missingSearchAttributes(await session.temporal());
  if (missing.length === 0) return 'registered';
  throw new CkeError({
    code: 'NotInitialised',
    message: `Temporal lacks these search attributes: ${missing.join(', ')}`,
    fix: 'cke-client init NAME (it registers them)',
    remedy: 'never',
  });
}

async function checkManagementEtcd(session: Session): Promise<string> {
  const clusters = await session.store().declarations.clusters();
  return clusters.length === 0
    ? 'reachable; no cluster is declared yet'
    : `reachable; clusters: ${clusters.join(', ')}`;
}

/** Returns the cluster for the Vault and node checks. If no cluster can be selected, reports a skipped check and returns undefined. */
async function clusterToCheck(session: Session, options: DoctorOptions, report: Report): Promise<string | undefined> {
  try {
    return await chosenCluster(session, options);
  } catch (error) {
    if (!(error instanceof CkeError)) throw error;
    report(skipped('cluster', error.message));
    return undefined;
  }
}

async function checkVault(session: Session, cluster: string): Promise<string> {
  await session.vault().authorityBundle({ cluster, authority: 'kubernetes' });
  return `unsealed; this client can log in and read the CA of ${cluster}`;
}

/** Checks the `kms` encryption provider and what the kubelets see. Returns an empty list if the cluster has no accepted declaration yet. */
async function checkDeclaration(session: Session, cluster: string): Promise<CheckResult[]> {
  const { declarations, encryption } = session.store();
  if ((await declarations.get(cluster, 'latest')) === undefined) return [];
  const declaration = await acceptedDeclaration(session, cluster);
  const record = (await encryption.get(cluster))?.value;
  return [
    ...(await kmsChecks({ cluster, declaration, record, vault: session.vault() })),
    ...kubeletChecks(declaration),
  ];
}

/** Returns a warning about kubelets that see only their container, or an empty list if all see their hosts. Pure. */
export function kubeletChecks(declaration: Declaration): CheckResult[] {
  const confined = declaration.nodes.filter((node) => !kubeletSeesHost(declaration, node)).map(({ name }) => name);
  if (confined.length === 0) return [];
  const because =
    `the kubelet of ${shortList(confined)} sees only its container: hostPath volumes with a type fail, a subPath of one can be ` +
    'written elsewhere and lost, and graceful shutdown does not work';
  const edit =
    defaultsOf(declaration.defaults).kubeletSees === 'its host'
      ? 'remove the kubelet’s extra_binds from cluster.yaml'
      : 'read docs/reference/defaults.md, and declare defaults: 3';
  const fix = `${edit}, then: cke-client apply cluster.yaml (pods keep running)`;
  return [{ check: 'kubelet', state: 'ok', detail: because, warning: { because, fix } }];
}

export async function checkNodes(session: Session, cluster: string): Promise<CheckResult[]> {
  const observedNodes: NodeView[] = [];
  let oldRuntimes: OldRuntime[] = [];
  let network: NetworkHealth | undefined;
  const overall = await runCheck('nodes', async () => {
    const view = await askView(await session.temporal(), cluster);
    observedNodes.push(...view.nodes);
    oldRuntimes = view.oldRuntimes ?? [];
    network = view.network;
    return `${count(observedNodes.length, 'node')} observed`;
  });
  const nodeResults = await Promise.all(
    observedNodes.map((node) => runCheck(`node ${node.name}`, () => checkNode(node))),
  );
  return [
    overall,
    ...nodeResults,
    ...networkChecks(network, cluster),
    supportCheck(observedNodes, Date.now()),
    ...runtimeChecks(oldRuntimes),
    ...(await kmsPluginChecks(observedNodes)),
  ];
}

/** Checks the pods of the declared pod network. Returns an empty list with `network: none`. Pure. */
export function networkChecks(health: NetworkHealth | undefined, cluster: string): CheckResult[] {
  if (health === undefined) return [];
  const { network, ready, wanted, idle } = health;
  const detail = `${network} on ${ready} of ${count(wanted, 'node')}`;
  if (idle === undefined) return [{ check: 'pod network', state: 'ok', detail }];
  const got = `pod ${idle.name}: ${idle.because}`;
  const fix = `cke-client status --cluster ${cluster}`;
  return [
    {
      check: 'pod network',
      state: 'bad',
      complaint: { code: 'NotHealthy', message: detail, got, fix, remedy: 'retry' },
    },
  ];
}

/** Checks whether upstream still supports the version that the API servers run. `now` is in milliseconds since 1970. Pure. */
export function supportCheck(nodes: NodeView[], now: number): CheckResult {
  const check = 'kubernetes';
  const version = runningVersion({ nodes });
  if (version === undefined) return skipped(check, 'no API server was observed');
  const { version: running, daysLeft, warning } = supportOf(version, now);
  const supportText = daysLeft === undefined ? '' : `: support ${endOfSupportText(daysLeft)}`;
  return { check, state: 'ok', detail: `${running}${supportText}`, ...(warning && { warning }) };
}

/**
 * Returns a warning about container runtimes that a later Kubernetes version will not support, or an empty list if no node has such a
 * runtime. All other node problems are reported by the per-node checks.
 */
export function runtimeChecks(oldRuntimes: OldRuntime[]): CheckResult[] {
  if (oldRuntimes.length === 0) return [];
  const nodes = oldRuntimes.flatMap((one) => one.nodes);
  const because = `Kubernetes ${minorRefusingOldRuntimes} refuses the container runtime of ${count(nodes.length, 'node')}: ${shortList(nodes)}`;
  const fix = oldRuntimes.some(({ cure }) => cure.by !== 'person') ? upgradeCommand : 'cke-client status';
  return [{ check: 'container runtimes', state: 'ok', detail: because, warning: { because, fix } }];
}

async function checkNode({ name, address, reachable, ready }: NodeView): Promise<string> {
  if (reachable === 'yes') return `${address}: SSH and Docker answer, Kubernetes reports Ready: ${ready}`;
  const {
    code,
    message,
    fix = `cke-client why ${name}`,
  } = reachable.error ?? {
    code: 'NodeUnreachable',
    message: reachable.because,
  };
  throw new CkeError({ code, message, node: name, fix, remedy: 'retry' });
}

const check = 'certificates';

const day = 86_400_000;

/** When deploy/prepare.sh runs, it renews the certificates that expire within 30 days. */
const renewalWindowMs = 30 * day;

/** The `cke-client doctor` check of the manager's own certificates, which are not renewed automatically. */
async function checkManagerCertificates({ settings, person }: Session): Promise<CheckResult> {
  const client = 'cke-client';
  try {
    const found = await managerCertificates(settings, client);
    // Skip the client certificate of a person's login: it is short-lived by design, so a warning about it would be noise.
    const toCheck = person === undefined ? found : found.filter(({ owner }) => owner !== client);
    return certificateExpiryCheck(toCheck, Date.now());
  } catch {
    return {
      check,
      state: 'skipped',
      because: 'the files that etcd.cert_file and etcd.key_file point to can’t be used',
    };
  }
}

/** Warns if any certificate expires within 30 days. `now` is in milliseconds since 1970. Pure. */
export function certificateExpiryCheck(certificates: readonly ManagerCertificate[], now: number): CheckResult {
  const [earliest] = certificates.toSorted((a, b) => a.notAfter.getTime() - b.notAfter.getTime());
  if (earliest === undefined)
    return { check, state: 'skipped', because: 'none of the manager’s servers presents a certificate' };
  const remainingMs = earliest.notAfter.getTime() - now;
  const expiry = `${remainingMs < 0 ? 'ended' : 'ends'} on ${earliest.notAfter.toISOString().slice(0, 10)}`;
  const detail = `the manager's own certificates are valid; the earliest ${expiry}`;
  if (remainingMs > renewalWindowMs) return { check, state: 'ok', detail };
  const because = `the certificate of ${withManagerAddresses(earliest.owner)} ${expiry}`;
  const fix = 'renew it on the manager: docs/manager/manager-care.md, "Certificates of the manager"';
  return { check, state: 'ok', detail: because, warning: { because, fix } };
}
