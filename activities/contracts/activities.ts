import type { EtcdUserActivities, SshKeyActivities } from './access.ts';
import type {
  OperationActivities,
  ApprovalActivities,
  NotifyActivities,
  ViewActivities,
  VaultUpkeepActivities,
  BackupActivities,
  DrillActivities,
  RestoreActivities,
  RecoveryActivities,
  ImageActivities,
  WatchActivities,
} from './operations.ts';
import type {
  DestructionActivities,
  CampaignActivities,
  RotationActivities,
  EncryptionActivities,
} from './campaigns.ts';
import type { InventoryActivities } from './inventory.ts';
import type { PeopleActivities } from './people.ts';
import type { StepActivities } from '../../cluster/reconcile/step-activities.ts';

export type Activities = OperationActivities &
  ApprovalActivities &
  NotifyActivities &
  StepActivities &
  DestructionActivities &
  CampaignActivities &
  RotationActivities &
  EncryptionActivities &
  ViewActivities &
  VaultUpkeepActivities &
  BackupActivities &
  DrillActivities &
  RestoreActivities &
  RecoveryActivities &
  SshKeyActivities &
  EtcdUserActivities &
  ImageActivities &
  InventoryActivities &
  PeopleActivities &
  WatchActivities;
