import { z } from 'zod';
import { encryptionProviders } from '../../encryption/cipher.ts';
import { isDnsSubdomain } from '../kubernetes-names.ts';
import type { Finding } from '../problems/problem.ts';
import { canonicalAddress, nodeAddressFinding } from '../rules/address-rules.ts';
import { scheduleFinding } from '../rules/cron-schedule.ts';
import { pathFinding } from '../rules/mounts.ts';
import { httpsUrlFinding, httpUrlFinding } from '../rules/webhook-url.ts';
import {
  numberBetween,
  withRule,
  patternSchema,
  withPathRule,
  strict,
  intBetween,
  vaultEntryNameSchema,
} from './field.ts';
import type { PathFinding } from './field.ts';
import { addressSchema, hostKeySchema, sshPort, sshUser } from './node-schema.ts';

const DAY_SECONDS = 86_400;

export const sshSchema = strict({
  port: sshPort.default(22).describe('Default SSH port of the nodes.'),
  bastion: strict({
    address: addressSchema.describe('IP address of the jump host.'),
    port: sshPort.default(22).describe('SSH port of the jump host.'),
    user: sshUser.describe('SSH user on the jump host.'),
    host_key: hostKeySchema
      .exactOptional()
      .describe('Host key of the jump host. If absent, the key seen on the first connection is pinned.'),
  })
    .exactOptional()
    .describe('Jump host that all nodes are reached through.'),
  authorized_keys_file: patternSchema(/^(?!.*\.\.)[A-Za-z0-9._%/-]{1,200}$/, {
    want: 'a path, absolute or below the home directory of the SSH user; %u stands for that user',
    hint: 'use one of the paths that the nodes’ sshd_config lists in AuthorizedKeysFile',
  })
    .default('.ssh/authorized_keys')
    .describe(
      'File on the nodes in which `ssh rotate-key` replaces the key. The SSH user must be able to write this file.',
    ),
  require_host_keys: z
    .boolean()
    .default(false)
    .describe(
      'Whether a new control plane needs `host_key` when no operator can verify its key. No operator can verify it if ' +
        '`apply` runs with `--yes` or without a terminal, if the node comes from an inventory, or if its SSH server is unreachable.',
    ),
});

export const reconcileSchema = strict({
  interval_seconds: intBetween({ least: 1, most: DAY_SECONDS })
    .default(60)
    .describe('Seconds between observations of an idle cluster. An event triggers an observation immediately.'),
  file_check_seconds: intBetween({ least: 10, most: DAY_SECONDS })
    .default(600)
    .describe('Seconds between checks that the files installed on a node are unchanged.'),
});

/**
 * The longest lifetime is ten years, as in Cybozu's CKE. The shortest is 72 seconds, enough to renew all certificates one after the other.
 * Such a short lifetime is for tests, and causes a warning.
 */
export const certificatesSchema = withPathRule(
  strict({
    lifetime_hours: numberBetween({ least: 0.02, most: 87_600 })
      .default(8760)
      .describe('Lifetime of a leaf certificate, in hours. Fractional values are meant for tests.'),
    renew_before_hours: numberBetween({ least: 0.005, most: 58_400 })
      .exactOptional()
      .describe(
        'Hours before expiry at which a certificate is renewed. Defaults to 720 or a third of the lifetime, whichever is less.',
      ),
    sans: withPathRule(z.array(withRule(z.string(), serverNameFinding)).max(50), repeatedNames)
      .exactOptional()
      .describe(
        'Additional DNS names and IP addresses to include in the API servers’ certificates, for example for a load balancer.',
      ),
  }),
  ({ lifetime_hours, renew_before_hours }) =>
    renew_before_hours === undefined || renew_before_hours <= (lifetime_hours * 2) / 3
      ? []
      : [{ at: ['renew_before_hours'], finding: renewsTooEarly }],
);

const renewsTooEarly: Finding = {
  code: 'invalid-duration',
  want: 'at most two thirds of lifetime_hours',
  hint: 'a certificate would be renewed almost as soon as it is issued',
};

export const caRotationSchema = strict({
  /** The overlap starts when the new key begins to sign tokens. */
  token_overlap_hours: intBetween({ least: 0, most: 87_600 })
    .default(25)
    .describe(
      'Hours for which the old key still verifies service account tokens. Kubelets renew mounted tokens within a day; raise ' +
        'this if clients keep their tokens longer.',
    ),
  pods: z
    .enum(['ask', 'restart', 'leave'])
    .default('ask')
    .describe(
      'What to do with pods that started before a new Kubernetes CA was published. `ask` lists the pods and waits. `restart` ' +
        'restarts their Deployment, DaemonSet or StatefulSet. `leave` leaves them running.',
    ),
});

/** A truncated CA certificate would make the KMS plugin crash on every control plane, with a cryptic message. */
function certificatesFinding(text: string): Finding | undefined {
  const beginLines = text.match(/-----BEGIN CERTIFICATE-----/g) ?? [];
  const certificates = text.match(/-----BEGIN CERTIFICATE-----[A-Za-z0-9+/=\s]+-----END CERTIFICATE-----/g) ?? [];
  const code = 'invalid-text';
  if (!/^\s*-----BEGIN CERTIFICATE-----/.test(text))
    return { code, want: 'certificates in PEM', hint: 'the content of the file, not its path' };
  return certificates.length === beginLines.length
    ? undefined
    : {
        code,
        want: 'whole certificates in PEM',
        hint: 'a certificate is truncated: its END line is missing or incomplete',
      };
}

export const secretsEncryptionSchema = withPathRule(
  strict({
    provider: z
      .enum(encryptionProviders)
      .describe(
        'The provider that encrypts Secrets. After changing it, run `cke-client secrets rotate-key` to switch providers.',
      ),
    vault: strict({
      address: withRule(z.string(), httpsUrlFinding).describe(
        'Address (`https://host:port`) at which the control planes reach Vault.',
      ),
      /** If absent, the system CAs of the plugin's image are used. */
      ca: withRule(z.string(), certificatesFinding)
        .exactOptional()
        .describe('CA that signed Vault’s server certificate, in PEM. If absent, public CAs are trusted.'),
    })
      .exactOptional()
      .describe('For the provider `kms`: the Vault whose transit engine wraps the data keys.'),
  }),
  ({ provider, vault }) => {
    if ((provider === 'kms') === (vault !== undefined)) return [];
    return [{ at: ['vault'], finding: provider === 'kms' ? vaultMissing : vaultUnused }];
  },
);

const vaultMissing: Finding = {
  code: 'required',
  want: 'the address of Vault, because provider is kms',
  hint: 'vault: {address: https://…:8200, ca: …}, with Vault’s address as the control planes reach it',
};

const vaultUnused: Finding = {
  code: 'conflict',
  want: 'no vault unless provider is kms',
  hint: 'remove the field vault; a KMS plugin that is still in use keeps running until cke-client secrets rotate-key has finished',
};

export const etcdBackupSchema = withPathRule(
  strict({
    schedule: withRule(z.string(), scheduleFinding).describe('Cron schedule with five fields, in UTC.'),
    retention: intBetween({ least: 1, most: 10_000 }).default(10).describe('How many snapshots are kept.'),
    directory: withRule(z.string(), pathFinding)
      .exactOptional()
      .describe('Directory for the snapshots, on the Temporal worker’s machine.'),
    s3: strict({
      endpoint: withRule(z.string(), httpUrlFinding).describe('Address of the S3 service.'),
      bucket: patternSchema(/^[a-z0-9][a-z0-9.-]{1,61}[a-z0-9]$/, {
        want: 'a bucket name',
        hint: '3 to 63 of a-z, 0-9, . and -',
      }).describe('Bucket.'),
      region: z.string().min(1).max(64).default('us-east-1').describe('Region.'),
      prefix: z.string().max(200).default('').describe('Prefix of each object’s name.'),
      /** The entry holds access_key_id and secret_access_key. */
      credentials_secret: vaultEntryNameSchema().describe('Entry in the cluster’s Vault KV with the credentials.'),
    })
      .exactOptional()
      .describe('S3 bucket.'),
  }),
  ({ directory, s3 }) =>
    (directory === undefined) === (s3 === undefined) ? [{ at: [], finding: needsExactlyOneDestination }] : [],
);

const needsExactlyOneDestination: Finding = {
  code: 'one-of',
  want: 'either directory or s3',
  hint: 'declare exactly one destination for the snapshots',
};

export const constraintsSchema = strict({
  /** Defaults to the number of control planes in `nodes`. */
  control_plane_count: intBetween({ least: 1, most: 7 })
    .exactOptional()
    .describe('Number of control planes that the declaration must have.'),
  minimum_workers_rate: intBetween({ least: 0, most: 100 })
    .default(80)
    .describe(
      'Minimum percentage of the inventory’s machines that must remain worker nodes. An inventory update that removes ' +
        'worker nodes waits for approval if it would leave a smaller percentage.',
    ),
  maximum_unreachable_nodes_for_reboot: intBetween({ least: 0, most: 5000 })
    .default(0)
    .describe('No reboot starts while more nodes than this are unreachable.'),
  maximum_repair_queue_entries: intBetween({ least: 0, most: 5000 })
    .default(0)
    .describe(
      'The inventory queues no repairs if the repair queue would grow beyond this length. With 0, the inventory never queues repairs.',
    ),
  wait_seconds_to_repair_rebooting: intBetween({ least: 0, most: DAY_SECONDS })
    .default(0)
    .describe(
      'Seconds that a machine may take to reboot. After that, other reboots no longer wait for the machine, and the inventory ' +
        'may queue a repair for it. 0 means 900.',
    ),
});

export const approvalsSchema = strict({
  required_for: z
    .array(
      z.enum([
        'control-plane-removal',
        'worker-removal',
        'data-loss',
        'outage',
        'version-upgrade',
        'certificate-authority-rotation',
        'reboot',
        'repair',
      ]),
    )
    .default(['data-loss'])
    .describe('Kinds of steps that wait for approval.'),
  expire_after_hours: intBetween({ least: 1, most: 720 }).default(24).describe('Hours for which an approval is valid.'),
  by_another_person: z
    .boolean()
    .exactOptional()
    .describe(
      'Whether the person who approves a change must differ from the person who applied it. Defaults to false.',
    ),
});

export const notificationsSchema = strict({
  webhooks: z
    .array(
      withPathRule(
        strict({
          name: patternSchema(/^[a-z0-9][a-z0-9-]{0,62}$/, {
            want: 'a short name',
            hint: 'a-z, 0-9 and hyphens',
          }).describe('Name.'),
          url: withRule(z.string(), httpsUrlFinding)
            .exactOptional()
            .describe('URL that receives each event as a JSON POST request.'),
          url_secret: vaultEntryNameSchema()
            .exactOptional()
            .describe('Entry in the cluster’s Vault KV that holds the URL.'),
          events: z
            .array(z.enum(['blocked', 'approval-needed', 'crash-loop', 'converged', 'failed', 'certificate-expiry']))
            .min(1)
            .default(['blocked', 'approval-needed', 'crash-loop', 'failed', 'certificate-expiry'])
            .describe('Events that are sent to this webhook.'),
        }),
        ({ url, url_secret }) =>
          (url === undefined) === (url_secret === undefined) ? [{ at: [], finding: needsExactlyOneUrl }] : [],
      ),
    )
    .max(20)
    .default([])
    .describe('Webhooks, each with the events that it gets.'),
});

const needsExactlyOneUrl: Finding = {
  code: 'one-of',
  want: 'either url or url_secret',
  hint: 'if the URL contains a token, store it in Vault and use url_secret',
};

export const updateStrategySchema = strict({
  max_concurrent_updates: intBetween({ least: 1, most: 1000 })
    .default(10)
    .describe('Maximum number of nodes on which rivers, kubelet or kube-proxy is updated at the same time.'),
  max_concurrent_drains: intBetween({ least: 0, most: 1000 })
    .default(0)
    .describe(
      'Maximum number of nodes that are drained at the same time for a change of the kubelet version. With 0, nodes are not ' +
        'drained and their pods keep running.',
    ),
  api_server_drain_seconds: intBetween({ least: 0, most: 60 })
    .default(3)
    .describe(
      'Seconds for which a stopping API server keeps answering requests after it has been taken out of service and reports ' +
        'not ready. A cluster with only one API server always uses 0.',
    ),
  rolling_replace: z
    .boolean()
    .default(false)
    .describe(
      'Allows a change that keeps fewer than a majority of the current control planes. The control planes are then replaced ' +
        'one at a time.',
    ),
});

/** Validates an additional name or address (SAN) for the certificates of the API servers. */
function serverNameFinding(text: string): Finding | undefined {
  if (canonicalAddress(text) !== undefined || /^[\d.]+$/.test(text)) return nodeAddressFinding(text);
  if (isDnsSubdomain(text)) return undefined;
  return {
    code: 'invalid-name',
    want: 'a DNS name such as k8s.example.com, or an IP address',
    hint: invalidNameHint(text),
  };
}

function invalidNameHint(text: string): string {
  if (text.startsWith('*')) return 'wildcards are not supported: list each name';
  if (text.includes('/') || /:\d+$/.test(text)) return 'write only the name, without https://, port or path';
  return /[A-Z]/.test(text)
    ? 'write it in lower case'
    : 'use only letters, digits, hyphens and dots, and at most 253 characters';
}

/** Reports names that repeat an earlier entry. */
function repeatedNames(names: readonly string[]): PathFinding[] {
  return names.flatMap((name, index) => {
    const first = names.indexOf(name);
    const finding = { code: 'duplicate', want: 'each name once', hint: `entry ${first} has the same name` };
    return first === index ? [] : [{ at: [index], finding }];
  });
}
