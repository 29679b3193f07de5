/** Debian releases that a node can run, oldest first. They differ in their versions of Docker, containerd and OpenSSH. */
export const systems = ['bookworm', 'trixie', 'forky'] as const;

export type System = (typeof systems)[number];

/**
 * How far a machine is set up. `prepared`: it has everything that Kubernetes needs. `as-installed`: only Docker's installation guide was
 * followed. With `as-installed`, containerd's CRI is off, CNI programs are missing, systemd-resolved answers on 127.0.0.53, and Docker and
 * sshd have their default settings.
 */
export const setups = ['prepared', 'as-installed'] as const;

export type Setup = (typeof setups)[number];

export interface MachineKind {
  readonly system: System;
  readonly setup: Setup;
}
