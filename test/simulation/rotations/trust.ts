import { kmsPluginAuthority } from '../../../cluster/certificates/certificate.ts';
import { certificateReloadMethod } from '../../../cluster/certificates/holders.ts';
import { rotatables, signingIssuer, tokenSigner, trustedIssuers } from '../../../cluster/certificates/trust.ts';
import type { Component } from '../../../cluster/components/component.ts';
import { nodeNamed } from '../../../cluster/declaration/nodes.ts';
import type { InstalledSet } from '../model/file-sets.ts';
import { isReachable, latest, violate, type Host, type World } from '../model/world.ts';
import type { RotationState } from './rotation-state.ts';

/** The credentials that a running process presents and trusts, whether loaded at startup or reloaded from files. */
interface RunningCredentials {
  host: Host;
  component: Component;
  shows: InstalledSet[];
  believes: InstalledSet[];
}

/** Running processes on nodes that are declared or still on record. Nodes that an operator has excluded are ignored. */
function runningCredentials(world: World): RunningCredentials[] {
  const known = (name: string) =>
    !world.leftOut.has(name) && (nodeNamed(latest(world), name) ?? world.records.nodes?.[name]) !== undefined;
  return [...world.hosts.values()]
    .filter(({ name, power }) => power === 'on' && known(name))
    .flatMap((host) =>
      [...host.containers.values()].flatMap(({ component, state, loaded }): RunningCredentials[] => {
        if (state !== 'running' || loaded === undefined) return [];
        const anew = [loaded, host.fileSets.get(component) ?? loaded];
        return [
          {
            host,
            component,
            shows: certificateReloadMethod(component) === 'reload' ? anew : [loaded],
            // etcd reads its CAs once; an API server reloads them whenever they change.
            believes: component === 'kube-apiserver' ? anew : [loaded],
          },
        ];
      }),
    );
}

/**
 * P9: every certificate that a process presents is trusted by all processes that verify that authority's certificates. Every token
 * in use is accepted by every API server.
 */
export function checkTrust(world: World, { tokens, vault }: RotationState): void {
  const live = runningCredentials(world);
  const shown = new Map<string, Map<string, RunningCredentials>>();
  const signing = new Map<string, RunningCredentials | undefined>(tokens.map(({ key }) => [key, undefined]));
  for (const one of live)
    for (const { leaves, tokens: own } of one.shows) {
      for (const [authority, issuers] of leaves) recordPresentedIssuers(shown, { authority, issuers, one });
      for (const key of own.signs) signing.set(key, one);
    }
  for (const [issuer, one] of shown.get(kmsPluginAuthority) ?? [])
    if (!vault.login.includes(issuer))
      return violate(
        world,
        'P9',
        `Vault refuses the login of ${processLabel(one)}, which presents ${kmsPluginAuthority} ${issuer}`,
      );
  for (const verifier of live)
    for (const set of verifier.believes) {
      for (const [authority, issuers] of set.trusted)
        for (const [issuer, one] of shown.get(authority) ?? [])
          if (!issuers.includes(issuer))
            return violate(world, 'P9', untrustedMessage(verifier, `${authority} ${issuer}`, one));
      if (verifier.component !== 'kube-apiserver') continue;
      for (const [key, one] of signing)
        if (!set.tokens.verifies.includes(key))
          return violate(world, 'P9', untrustedMessage(verifier, `tokens of ${key}`, one));
    }
}

function recordPresentedIssuers(
  shown: Map<string, Map<string, RunningCredentials>>,
  { authority, issuers, one }: PresentedIssuers,
): void {
  const known = shown.get(authority) ?? new Map<string, RunningCredentials>();
  shown.set(authority, known);
  for (const issuer of issuers) known.set(issuer, one);
}

interface PresentedIssuers {
  authority: string;
  issuers: string[];
  one: RunningCredentials;
}

const untrustedMessage = (
  verifier: RunningCredentials,
  what: string,
  shownBy: RunningCredentials | undefined,
): string =>
  `${processLabel(verifier)} does not trust ${what}, which ${shownBy ? processLabel(shownBy) : 'somebody'} presents`;

const processLabel = (one: RunningCredentials): string => `${one.component} on ${one.host.name}`;

/** Called after all rotations have ended. Names a process that still presents or trusts an issuer other than the current one. */
export function whyOldIssuersRemain(world: World): string | undefined {
  const { trust } = latest(world);
  for (const one of runningCredentials(world).filter(({ host }) => isReachable(host)))
    for (const of of rotatables) {
      const wanted = [signingIssuer(trust, of), trustedIssuers(trust, of)?.join()];
      if (wanted[0] === undefined) continue;
      for (const set of [...one.shows, ...one.believes]) {
        const [shows, knows] =
          of === tokenSigner
            ? [set.tokens.signs, set.tokens.verifies]
            : [set.leaves.get(of) ?? [], set.trusted.get(of) ?? []];
        const old = [...shows, ...knows].find((issuer) => issuer !== wanted[0]);
        if (old !== undefined)
          return `${processLabel(one)} still presents or trusts ${old} of ${of}, but the current issuer is ${wanted[0]}`;
      }
    }
  return undefined;
}
