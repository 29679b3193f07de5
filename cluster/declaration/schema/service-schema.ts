import { z } from 'zod';
import { electionFinding, extraArgFinding, repeatedFlags } from '../extra-args.ts';
import { isSecretName } from '../parse/secrets.ts';
import type { Finding } from '../problems/problem.ts';
import { mountDestinationFinding, mountSourceFinding } from '../rules/mounts.ts';
import { flagRestriction } from '../rules/service-flags.ts';
import type { ServiceName } from '../rules/service-flags.ts';
import { withRule, withPathRule, strict } from './field.ts';
import type { PathFinding } from './field.ts';

/** Schemas of `extra_args`, `extra_binds` and `extra_env`, which every component has. Each schema applies the rules of `component`. */
export function serviceParams(component: ServiceName) {
  return {
    extra_args: withPathRule(
      z.array(withRule(z.string(), (text) => extraArgFinding(component, text))).max(200),
      (entries) => extraArgsFindings(component, entries),
    )
      .default([])
      .describe('Extra command-line arguments, one `--name=value` per entry.'),
    extra_binds: withPathRule(z.array(mountSchema(component)).max(50), duplicateDestinationFindings)
      .default([])
      .describe('Extra bind mounts.'),
    extra_env: z
      .record(
        withRule(z.string(), (name) => environmentNameFinding(component, name)),
        withRule(z.string(), environmentValueFinding),
      )
      .default({})
      .describe('Extra environment variables. They must not contain secrets.'),
  };
}

export function mountSchema(component: ServiceName) {
  return strict({
    source: withRule(z.string(), mountSourceFinding).describe('Path on the host.'),
    destination: withRule(z.string(), (path) => mountDestinationFinding(component, path)).describe(
      'Path in the container.',
    ),
    read_only: z.boolean().default(false).describe('Whether the mount is read-only.'),
    propagation: z
      .enum(['shared', 'slave', 'private', 'rshared', 'rslave', 'rprivate'])
      .exactOptional()
      .describe('Mount propagation.'),
    selinux_label: z
      .enum(['z', 'Z'])
      .exactOptional()
      .describe('SELinux relabelling of the mount: `z` for a shared label, `Z` for a private label.'),
  });
}

function extraArgsFindings(component: ServiceName, entries: string[]): PathFinding[] {
  const repeated = repeatedFlags(entries).map(({ index, first }) => ({
    at: [index],
    finding: {
      code: 'repeated-flag',
      want: 'each flag once',
      hint: `entry ${first} already sets this flag: to pass several values, join them with commas`,
    },
  }));
  const timing = component === 'etcd' ? electionFinding(entries) : undefined;
  return timing === undefined ? repeated : [...repeated, { at: [], finding: timing }];
}

function duplicateDestinationFindings(mounts: { destination: string }[]): PathFinding[] {
  return mounts.flatMap(({ destination }, index) => {
    const first = mounts.findIndex((mount) => mount.destination === destination);
    if (first === index) return [];
    const hint = `extra_binds/${first} has the same destination`;
    return [{ at: [index, 'destination'], finding: { code: 'duplicate-mount', want: 'each destination once', hint } }];
  });
}

const deniedNames = /^(LD_[A-Z_]+|PATH|BASH_ENV|ENV|IFS|KUBECONFIG|HOME|GCONV_PATH|GLIBC_TUNABLES)$/;

/** Validates the name of an environment variable for a component. */
function environmentNameFinding(component: ServiceName, name: string): Finding | undefined {
  if (!/^[A-Za-z_][A-Za-z0-9_]*$/.test(name))
    return {
      code: 'invalid-env-name',
      want: 'letters, digits and _',
      hint: 'the name of a variable, without = and spaces',
    };
  if (deniedNames.test(name) || setsRestrictedEtcdFlag(component, name))
    return {
      code: 'env-not-allowed',
      want: `no ${name} here`,
      hint: 'env not allowed: this variable would change the code or the settings that the component uses',
    };
  if (isSecretName(name)) return { code: 'secret-literal', want: 'no secret in the declaration', hint: secretHint };
  return undefined;
}

/** Validates the value of an environment variable. */
function environmentValueFinding(value: string): Finding | undefined {
  if (!/\p{Cc}/u.test(value)) return undefined;
  return { code: 'control-character', want: 'printable text', hint: 'remove the control character' };
}

/** etcd also reads each flag from a variable ETCD_…. If a flag is not allowed in `extra_args`, its variable is refused, too. */
function setsRestrictedEtcdFlag(component: ServiceName, name: string): boolean {
  if (component !== 'etcd' || !name.startsWith('ETCD_')) return false;
  return flagRestriction('etcd', name.slice('ETCD_'.length).toLowerCase().replaceAll('_', '-'), 'false') !== 'free';
}

const secretHint = 'put the secret in a file on the node, and mount the file with extra_binds';
