import type { ClusterTrust } from '../certificates/trust.ts';
import type { Addon } from './addons.ts';
import type { Images } from './images.ts';
import type { ApprovalPolicy } from './maintenance.ts';
import type { DeclarationInput } from './schema.ts';

/**
 * cluster.yaml, validated and normalised: every default is filled in, addresses and subnets are canonical. schema.ts describes the fields;
 * only those that differ from the schema's output are listed here. `parseDeclaration` creates it; workflow code may import this type.
 */
export interface Declaration extends Omit<DeclarationInput, 'images' | 'approvals'> {
  nodes: NodeDeclaration[];
  node_cidr_mask_size: number;
  cluster_dns_address: string;
  /** All image references, with the mirror and the overrides applied. */
  images: Images;
  certificates: DeclarationInput['certificates'] & { renew_before_hours: number };
  constraints: DeclarationInput['constraints'] & { control_plane_count: number };
  approvals: ApprovalPolicy;
  addons: Addon[];
  /** Which CAs are trusted. Stored beside the text of the revision, not in the file; absent until a CA was rotated. */
  trust?: ClusterTrust;
}

type NodeInput = DeclarationInput['nodes'][number];

/** A normalised node. Its labels and taints include those of its pool; `optionsOf` merges the pool's other settings. */
export interface NodeDeclaration extends NodeInput {
  /** The Kubernetes node name: `hostname`, or the address if there is no `hostname`. */
  name: string;
  ssh: NodeInput['ssh'] & { port: number };
}
