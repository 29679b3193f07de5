import { kmsPluginAuthority } from '../../../cluster/certificates/certificate.ts';
import { certificateReloadMethod } from '../../../cluster/certificates/holders.ts';
import { rotatables, signingIssuer, tokenSigner, trustedIssuers } from '../../../cluster/certificates/trust.ts';
import type { Component } from '../../../cluster/components/component.ts';
import { nodeNamed } from '../../../cluster/declaration/nodes.ts';
import type { InstalledSet } from '../model/file-sets.ts';
import { isReachable, newestDeclaration, recordViolation, type Host, type World } from '../model/world.ts';
import type { RotationState } from './rotation-state.ts';

/** The credentials that a running process presents and trusts, whether loaded at startup or reloaded from files. */
interface RunningCredentials {
  host: Host;
  component: Component;
  presents: InstalledSet[];
  trusts: InstalledSet[];
}

/**
 * The credentials of the running processes on all nodes that are declared or still recorded in the management etcd. Ignores nodes that an
 * operator has excluded from a key change.
 */
function runningCredentials(world: World): RunningCredentials[] {
  const isTracked = (name: string) =>
    !world.excludedNodes.has(name) &&
    (nodeNamed(newestDeclaration(world), name) ?? world.records.nodes?.[name]) !== undefined;
  return [...world.hosts.values()]
    .filter(({ name, power }) => power === 'on' && isTracked(name))
    .flatMap((host) =>
      [...host.containers.values()].flatMap(({ component, state, filesAtStart }): RunningCredentials[] => {
        if (state !== 'running' || filesAtStart === undefined) return [];
        const loadedAndCurrent = [filesAtStart, host.fileSets.get(component) ?? filesAtStart];
        return [
          {
            host,
            component,
            presents: certificateReloadMethod(component) === 'reload' ? loadedAndCurrent : [filesAtStart],
            // etcd reads its CAs once; an API server reloads them whenever they change.
            trusts: component === 'kube-apiserver' ? loadedAndCurrent : [filesAtStart],
          },
        ];
      }),
    );
}

/**
 * P9 in docs/reference/rules.md: every certificate that a process presents is trusted by all processes that verify certificates of that CA.
 * Every service account token in use is accepted by every API server.
 */
export function checkTrust(world: World, { tokens, vault }: RotationState): void {
  const runningProcesses = runningCredentials(world);
  const presented = new Map<string, Map<string, RunningCredentials>>();
  const signerByTokenKey = new Map<string, RunningCredentials | undefined>(tokens.map(({ key }) => [key, undefined]));
  for (const presenter of runningProcesses)
    for (const { leafIssuers, tokens: tokenKeys } of presenter.presents) {
      for (const [authority, issuers] of leafIssuers)
        recordPresentedIssuers(presented, { authority, issuers, presenter });
      for (const key of tokenKeys.signs) signerByTokenKey.set(key, presenter);
    }
  for (const [issuer, presenter] of presented.get(kmsPluginAuthority) ?? [])
    if (!vault.login.includes(issuer))
      return recordViolation(
        world,
        'P9',
        `Vault refuses the login of ${processLabel(presenter)}, which presents ${kmsPluginAuthority} ${issuer}`,
      );
  for (const verifier of runningProcesses)
    for (const set of verifier.trusts) {
      for (const [authority, issuers] of set.trusted)
        for (const [issuer, presenter] of presented.get(authority) ?? [])
          if (!issuers.includes(issuer))
            return recordViolation(world, 'P9', untrustedMessage(verifier, `${authority} ${issuer}`, presenter));
      if (verifier.component !== 'kube-apiserver') continue;
      for (const [key, signer] of signerByTokenKey)
        if (!set.tokens.verifies.includes(key))
          return recordViolation(world, 'P9', untrustedMessage(verifier, `tokens of ${key}`, signer));
    }
}

function recordPresentedIssuers(
  presented: Map<string, Map<string, RunningCredentials>>,
  { authority, issuers, presenter }: PresentedIssuers,
): void {
  const known = presented.get(authority) ?? new Map<string, RunningCredentials>();
  presented.set(authority, known);
  for (const issuer of issuers) known.set(issuer, presenter);
}

interface PresentedIssuers {
  authority: string;
  issuers: string[];
  presenter: RunningCredentials;
}

const untrustedMessage = (
  verifier: RunningCredentials,
  what: string,
  presenter: RunningCredentials | undefined,
): string =>
  `${processLabel(verifier)} does not trust ${what}, which ${presenter ? processLabel(presenter) : 'somebody'} presents`;

const processLabel = (one: RunningCredentials): string => `${one.component} on ${one.host.name}`;

/** Called after all rotations have ended. Names a process that still presents or trusts an issuer other than the current one. */
export function whyOldIssuersRemain(world: World): string | undefined {
  const { trust } = newestDeclaration(world);
  for (const one of runningCredentials(world).filter(({ host }) => isReachable(host)))
    for (const rotatable of rotatables) {
      const wanted = [signingIssuer(trust, rotatable), trustedIssuers(trust, rotatable)?.join()];
      if (wanted[0] === undefined) continue;
      for (const set of [...one.presents, ...one.trusts]) {
        const [presented, trusted] =
          rotatable === tokenSigner
            ? [set.tokens.signs, set.tokens.verifies]
            : [set.leafIssuers.get(rotatable) ?? [], set.trusted.get(rotatable) ?? []];
        const old = [...presented, ...trusted].find((issuer) => issuer !== wanted[0]);
        if (old !== undefined)
          return `${processLabel(one)} still presents or trusts ${old} of ${rotatable}, but the current issuer is ${wanted[0]}`;
      }
    }
  return undefined;
}
