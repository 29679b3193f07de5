import type { ClusterTrust } from '../certificates/trust.ts';
import type { Addon } from './addons.ts';
import type { Images } from './images.ts';
import type { ApprovalPolicy } from './maintenance.ts';
import type { DeclarationInput } from './schema/schema.ts';

/**
 * cluster.yaml, validated and normalised: every default is filled in, and addresses and subnets are canonical. `parseDeclaration` returns
 * this type, and workflow code may import it. schema.ts describes all fields. This interface lists only the fields that differ from the
 * schema's output.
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
  /**
   * The CAs that the cluster trusts. This field is not part of cluster.yaml: it is stored with each accepted revision of the file. It is
   * absent until the first CA rotation.
   */
  trust?: ClusterTrust;
}

type NodeInput = DeclarationInput['nodes'][number];

/** A normalised node. Its labels and taints include those of its pool; `optionsOf` merges the pool's other settings. */
export interface NodeDeclaration extends NodeInput {
  /** The Kubernetes node name: `hostname`, or the address if there is no `hostname`. */
  name: string;
  ssh: NodeInput['ssh'] & { port: number };
}

/** The valid fields of a document, and its nodes as they were written. */
export interface DeclarationParts {
  fields: Partial<DeclarationInput>;
  /** Names of all top-level fields, including invalid fields. */
  declaredFields: string[];
  nodes: RawNode[];
  /** Names of all pools, including invalid pools. */
  poolNames: string[];
}

/** A node as written: any field may be invalid. */
export interface RawNode {
  index: number;
  address: string | undefined;
  hostname: string | undefined;
  hostKey: string | undefined;
  pool: string | undefined;
  /** `unclear` if `control_plane` is not a boolean. */
  controlPlane: boolean | 'unclear';
}
