/** The states of a machine. They are the states of the inventory service sabakan, in lower case. */
export const machineStates = [
  'uninitialized',
  'healthy',
  'unhealthy',
  'unreachable',
  'updating',
  'retiring',
  'retired',
] as const;

export type MachineState = (typeof machineStates)[number];

/** A machine as an inventory lists it. */
export interface Machine {
  serial: string;
  /** IP address. It identifies the machine's node. */
  address: string;
  /** Kubernetes node name; the address when absent. */
  hostname?: string;
  /** Role, such as `compute`. It selects the machine's node template. */
  role?: string;
  /** Machine type, such as `r640`. It selects a procedure in the declaration's `repair` section. In sabakan, this is the BMC type. */
  type?: string;
  state: MachineState;
  /** Seconds since the machine entered this state. */
  secondsInState: number;
  rack?: number;
  indexInRack?: number;
  /** When the machine was registered in the inventory, RFC 3339. */
  registeredAt?: string;
  /** When the machine's lease or warranty ends, RFC 3339. */
  retiresAt?: string;
  /** Labels of its Kubernetes node. */
  labels: Record<string, string>;
}
