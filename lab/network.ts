import { z } from 'zod';
import { tryRun, run } from './command.ts';
import type { LabRecord, NodeRecord } from './state.ts';

const ipAddrOutputSchema = z.array(
  z.object({ ifname: z.string(), addr_info: z.array(z.object({ local: z.string().optional() })) }),
);
const ipLinkOutputSchema = z.array(z.object({ flags: z.array(z.string()) }));

/** Whether any interface other than `except` has an address in the /24 `network` (three octets). */
export async function networkInUse(network: string, except: string): Promise<boolean> {
  const interfaces = ipAddrOutputSchema.parse(JSON.parse(await run('ip', ['-j', '-4', 'addr'])));
  return interfaces
    .filter(({ ifname }) => ifname !== except)
    .some(({ addr_info }) => addr_info.some(({ local }) => local?.startsWith(`${network}.`)));
}

/**
 * Derives a fixed MAC address from an IPv4 address. Otherwise a node would get a new MAC address at each boot, and the bridge would adopt
 * the lowest MAC address of its ports. After such a change, peers use the old MAC address until their ARP entry expires, for up to 50 s.
 */
export function macAddressOf(address: string): string {
  return ['02', '00', ...address.split('.').map((octet) => Number(octet).toString(16).padStart(2, '0'))].join(':');
}

/** Creates the lab's bridge unless it exists, sets its address and brings it up. */
export async function ensureBridge({ bridge, gateway, prefixLength }: LabRecord): Promise<void> {
  if (!(await linkExists(bridge)))
    await run('ip', ['link', 'add', bridge, 'address', macAddressOf(gateway), 'type', 'bridge', 'forward_delay', '0']);
  await run('ip', ['addr', 'replace', `${gateway}/${prefixLength}`, 'dev', bridge]);
  await run('ip', ['link', 'set', bridge, 'up']);
}

/** Gives the network namespace of process `pid` an eth0 whose other end is on the bridge. */
export async function connectNode({ bridge }: LabRecord, { link, address }: NodeRecord, pid: number): Promise<void> {
  await deleteLink(link);
  const eth0 = ['name', 'eth0', 'address', macAddressOf(address), 'netns', String(pid)];
  await run('ip', ['link', 'add', link, 'type', 'veth', 'peer', ...eth0]);
  await run('ip', ['link', 'set', link, 'master', bridge, 'up']);
}

/** Creates the tap device on the bridge through which QEMU connects a virtual machine. */
export async function connectVirtualMachine({ bridge }: LabRecord, { link }: NodeRecord): Promise<void> {
  await run('ip', ['tuntap', 'add', link, 'mode', 'tap']);
  await run('ip', ['link', 'set', link, 'master', bridge, 'up']);
}

/** Sets the node's link down or up. While it is down, no packet reaches or leaves the node, and no peer is notified. */
export async function setLink(link: string, state: 'up' | 'down'): Promise<void> {
  await run('ip', ['link', 'set', link, state]);
}

/** The administrative state of a link according to `ip`; "absent" if there is no such link. */
export async function linkState(link: string): Promise<'up' | 'down' | 'absent'> {
  const { code, stdout } = await tryRun('ip', ['-j', 'link', 'show', link]);
  if (code !== 0) return 'absent';
  const [first] = ipLinkOutputSchema.parse(JSON.parse(stdout));
  return first?.flags.includes('UP') ? 'up' : 'down';
}

export async function linkExists(link: string): Promise<boolean> {
  return (await linkState(link)) !== 'absent';
}

/** Removes a link if it exists. */
export async function deleteLink(link: string): Promise<void> {
  await tryRun('ip', ['link', 'del', link]);
}
