import type { z } from 'zod';
import type { evictionLimits, rebootSchema, repairSchema, trustedRestMappings } from './schema/maintenance-schema.ts';
import type { approvalsSchema, etcdBackupSchema, notificationsSchema } from './schema/operations-schema.ts';

/**
 * Eviction limits, used by both reboots and repairs. Without `protected_namespaces`, all namespaces are protected. Without
 * `protected_job_pods`, all running Job pods are protected.
 */
export type EvictionLimits = z.output<z.ZodObject<typeof evictionLimits>>;

/** A Kubernetes label selector. */
export type LabelSelector = NonNullable<EvictionLimits['protected_namespaces']>;
export type LabelSelectorRequirement = NonNullable<LabelSelector['matchExpressions']>[number];

export type Reboot = z.output<typeof rebootSchema>;

export type Repair = z.output<typeof repairSchema>;
export type RepairOperation = Repair['repair_procedures'][number]['repair_operations'][number];
export type RepairStep = RepairOperation['repair_steps'][number];

export type S3Target = NonNullable<z.output<typeof etcdBackupSchema>['s3']>;

type ApprovalsInput = z.output<typeof approvalsSchema>;

/**
 * The reasons why a step may need approval. `approval-policy` (a change to the approval policy itself) always needs approval, so
 * declarations don't list it.
 */
export type ApprovalReason = ApprovalsInput['required_for'][number] | 'approval-policy';

export interface ApprovalPolicy extends Omit<ApprovalsInput, 'required_for'> {
  required_for: ApprovalReason[];
}

/** Exactly one of `url` and `url_secret` is set. */
export type Webhook = z.output<typeof notificationsSchema>['webhooks'][number];
export type NotificationEvent = Webhook['events'][number];

export type TrustedRestMapping = z.output<typeof trustedRestMappings>[number];
