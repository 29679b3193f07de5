import { z } from 'zod';
import { argv, withRule, withPathRule, strict, intBetween } from './field.ts';
import { labelValueFinding, qualifiedNameFinding } from '../kubernetes-names.ts';
import type { Finding } from '../problems/problem.ts';

const DAY_SECONDS = 86_400;
const WEEK_SECONDS = 7 * DAY_SECONDS;

const count = intBetween({ least: 0, most: 100 });
const seconds = intBetween({ least: 0, most: DAY_SECONDS });

const labelRequirement = withPathRule(
  strict({
    key: withRule(z.string(), qualifiedNameFinding).describe('Label key.'),
    operator: z.enum(['In', 'NotIn', 'Exists', 'DoesNotExist']).describe('How the values are compared.'),
    values: z.array(withRule(z.string(), labelValueFinding)).max(100).exactOptional().describe('Label values.'),
  }),
  ({ operator, values = [] }) => {
    const wantsValues = operator === 'In' || operator === 'NotIn';
    if (wantsValues === values.length > 0) return [];
    const want = wantsValues ? 'at least one value' : 'no values';
    return [
      { at: ['values'], finding: { code: 'invalid-selector', want, hint: `because the operator is ${operator}` } },
    ];
  },
);

const selector = strict({
  matchLabels: z
    .record(withRule(z.string(), qualifiedNameFinding), withRule(z.string(), labelValueFinding))
    .exactOptional()
    .describe('Labels that an object must have, with exactly these values.'),
  matchExpressions: z
    .array(labelRequirement)
    .max(100)
    .exactOptional()
    .describe('Label expressions that an object must also match.'),
});

export const evictionLimits = {
  eviction_timeout_seconds: intBetween({ least: 1, most: DAY_SECONDS })
    .default(600)
    .describe('Timeout of a drain, in seconds. A drain that times out is abandoned and retried later.'),
  evict_retries: count.default(0).describe('Minimum number of eviction retries before a drain is abandoned.'),
  evict_interval: seconds.default(0).describe('Seconds between eviction attempts. Values below 5 are treated as 5.'),
  protected_namespaces: selector
    .exactOptional()
    .describe(
      'Selects the namespaces whose pods a drain may evict but never delete. If absent, all namespaces are protected.',
    ),
  protected_job_pods: selector
    .exactOptional()
    .describe('Selects the running Job pods that block a drain. If absent, every running Job pod blocks a drain.'),
};

export const rebootSchema = strict({
  reboot_command: argv
    .default([])
    .describe(
      'Command that reboots a node. It runs on the Temporal worker’s machine, with the node’s address appended. If empty, ' +
        '`systemctl reboot` is run on the node instead.',
    ),
  boot_check_command: argv
    .default([])
    .describe(
      'Command that prints `true` once a node has booted. The node’s address and the Unix time of the reboot are appended. If ' +
        'empty, a change of the kernel’s boot id is used instead.',
    ),
  max_concurrent_reboots: intBetween({ least: 1, most: 1000 })
    .default(1)
    .describe('Maximum number of nodes that reboot at the same time.'),
  command_timeout_seconds: intBetween({ least: 0, most: WEEK_SECONDS })
    .default(0)
    .describe('Timeout of one attempt, in seconds. 0 means 1800 for `reboot_command` and 60 for `boot_check_command`.'),
  command_retries: count.default(0).describe('Number of retries if the command fails.'),
  command_interval: seconds.default(0).describe('Seconds between attempts.'),
  ...evictionLimits,
});

const repairStep = strict({
  repair_command: argv.min(1).describe('Command that repairs a machine. The machine’s address is appended.'),
  command_timeout_seconds: intBetween({ least: 0, most: WEEK_SECONDS })
    .default(30)
    .describe('Timeout of one attempt, in seconds; 0 means no timeout.'),
  command_retries: count.default(0).describe('Number of retries if the command fails.'),
  command_interval: seconds.default(0).describe('Seconds between attempts.'),
  need_drain: z.boolean().default(false).describe('Whether the node is drained first.'),
  watch_seconds: seconds.default(0).describe('Seconds to wait for the machine to become healthy after the command.'),
});

const repairOperation = strict({
  operation: z.string().min(1).max(100).describe('Name of the operation.'),
  repair_steps: z.array(repairStep).min(1).max(50).describe('Steps, in order.'),
  health_check_command: argv.min(1).describe('Command that prints `true` for a healthy machine.'),
  command_timeout_seconds: intBetween({ least: 0, most: WEEK_SECONDS })
    .default(30)
    .describe('Timeout of the health check, in seconds; 0 means no timeout.'),
  success_command: argv.default([]).describe('Command that runs after a successful repair.'),
  success_command_timeout: intBetween({ least: 0, most: WEEK_SECONDS })
    .default(30)
    .describe('Timeout of `success_command`, in seconds; 0 means no timeout.'),
});

export const repairSchema = strict({
  repair_procedures: z
    .array(
      strict({
        machine_types: z
          .array(z.string().min(1).max(100))
          .min(1)
          .describe('Machine types that this procedure applies to.'),
        repair_operations: z
          .array(repairOperation)
          .min(1)
          .describe('Repair operations that are available for these machine types.'),
      }),
    )
    .max(100)
    .default([])
    .describe('Procedures by machine type.'),
  max_concurrent_repairs: intBetween({ least: 1, most: 1000 })
    .default(1)
    .describe('Maximum number of machines under repair at the same time.'),
  ...evictionLimits,
});

export const trustedRestMappings = withPathRule(
  z.array(
    strict({
      group: z.string().default('').describe('API group; empty for the core group.'),
      version: z.string().min(1).describe('API version, such as `v1`.'),
      kind: z.string().min(1).describe('Kind.'),
      resource: z.string().min(1).describe('Plural resource name.'),
      namespaced: z.boolean().default(false).describe('Whether the resource is namespaced.'),
    }),
  ),
  (mappings) =>
    mappings.flatMap((mapping, index) => {
      const first = mappings.findIndex((other) => sameKind(other, mapping));
      return first === index ? [] : [{ at: [index], finding: duplicateKind(first) }];
    }),
);

interface GroupVersionKind {
  group: string;
  version: string;
  kind: string;
}

function sameKind(a: GroupVersionKind, b: GroupVersionKind): boolean {
  return a.group === b.group && a.version === b.version && a.kind === b.kind;
}

const duplicateKind = (first: number): Finding => ({
  code: 'duplicate-mapping',
  want: 'each group, version and kind once',
  hint: `trusted_rest_mappings/${first} names the same kind`,
});
