import type { RunResult } from '../command.ts';

/** Controls for one node: commands, power, network and services. */
export interface LabNode {
  readonly name: string;
  readonly address: string;
  /** Name of the host's network interface that leads to the node. */
  readonly link: string;
  /** Host path of the node's /var/lib. Throws LabError for a virtual machine. */
  readonly disk: string;
  /** Host PID of the node's init process, or undefined if the node is off or a virtual machine. `state` tells whether it is on. */
  pid(): number | undefined;
  /** Host path of the node's Docker socket. Throws LabError if the node is off or a virtual machine. */
  dockerSocket(): string;
  /** The host's command line that runs `argv` as root in the node. Throws LabError if the node is off, or a partitioned virtual machine. */
  commandLine(argv: readonly string[]): Promise<[string, ...string[]]>;
  /** Runs a command as root in the node and returns its output. Throws LabError if the command fails. */
  exec(argv: readonly string[], input?: string): Promise<string>;
  /** Like `exec`, but returns the exit code instead of throwing when the command fails. */
  tryExec(argv: readonly string[], input?: string): Promise<RunResult>;
  /** Fetches `url` from this node's network. Returns undefined unless a successful response arrives within 2 s (virtual machine: 10 s). */
  fetch(url: string): Promise<string | undefined>;
  powerOff(): Promise<void>;
  /** Returns when Docker, containerd and sshd answer; for a virtual machine, when it has booted and its clock is synchronised. */
  powerOn(): Promise<void>;
  /** Takes the node's network link down. */
  partition(): Promise<void>;
  /** Drops all packets from and to these addresses; other traffic is not affected. */
  cutFrom(addresses: readonly string[]): Promise<void>;
  /** Brings the link up again, and removes the rules of `cutFrom`. */
  heal(): Promise<void>;
  state(): Promise<'on' | 'off' | 'partitioned'>;
  /** Stops sshd, dockerd or containerd and keeps it down until startService. A virtual machine's sshd can't be stopped. */
  stopService(name: NodeService): Promise<void>;
  startService(name: NodeService): Promise<void>;
  /** CPU time used by all of the node's processes since power-on, in milliseconds. */
  processorMilliseconds(): number | undefined;
}

export type NodeService = 'sshd' | 'dockerd' | 'containerd';

/** The controls in which namespace nodes and virtual machines differ. */
export interface NodeControls extends Pick<
  LabNode,
  'pid' | 'dockerSocket' | 'fetch' | 'powerOff' | 'powerOn' | 'stopService' | 'startService' | 'processorMilliseconds'
> {
  readonly disk: () => string;
  readonly isOn: () => boolean;
  readonly commandLine: (argv: readonly string[]) => [string, ...string[]];
}
