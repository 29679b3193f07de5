/** State of a machine, in sabakan's words, in lower case. */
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
  /** Selects the machine's node template, such as `compute`. */
  role?: string;
  /** Selects the procedure in `repair`, such as `r640`; in sabakan, the type of the machine's BMC. */
  type?: string;
  state: MachineState;
  /** Seconds since the machine entered this state. */
  secondsInState: number;
  rack?: number;
  indexInRack?: number;
  /** RFC 3339. */
  registeredAt?: string;
  /** RFC 3339: when its lease or its warranty ends. */
  retiresAt?: string;
  /** Labels of its Kubernetes node. */
  labels: Record<string, string>;
}
