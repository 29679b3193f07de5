/** Debian releases that a node can run, from the oldest Docker, containerd and OpenSSH to the newest. */
export const systems = ['bookworm', 'trixie', 'forky'] as const;

export type System = (typeof systems)[number];

/**
 * How much an operator has done to a machine: everything that Kubernetes needs, or no more than Docker's installation pages say. With
 * `as-installed`, containerd's CRI is off, CNI programs are missing, systemd-resolved answers on 127.0.0.53, and Docker and sshd have
 * their default settings.
 */
export const setups = ['prepared', 'as-installed'] as const;

export type Setup = (typeof setups)[number];

export interface MachineKind {
  readonly system: System;
  readonly setup: Setup;
}
