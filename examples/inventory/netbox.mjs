// Prints NetBox's devices as a JSON list of machines. Use it in an inventory template like this:
//   inventory: {command: [node, /etc/cke/netbox.mjs, 'https://netbox.example.com/api/dcim/devices/?tag=kubernetes', /etc/cke/netbox-token]}
// A device's custom field ssh_host_key holds the fingerprint of the node's SSH host key (SHA256:…).
import { readFileSync } from 'node:fs';

const [, , address, tokenFile] = process.argv;
const authorization = `Token ${readFileSync(tokenFile, 'utf8').trim()}`;

/** Maps a device's status in NetBox to a machine state. Devices with any other status are not used. */
const states = {
  active: 'healthy',
  failed: 'unhealthy',
  offline: 'unreachable',
  decommissioning: 'retiring',
};

const machines = [];
for (let page = address; page !== null;) {
  const response = await fetch(page, { headers: { authorization }, signal: AbortSignal.timeout(20_000) });
  if (!response.ok) throw new Error(`NetBox answered ${response.status}`);
  const { results, next } = await response.json();
  machines.push(...results.filter((device) => device.primary_ip !== null).map(machineOf));
  page = next;
}
console.log(JSON.stringify(machines));

function machineOf({ name, serial, primary_ip, role, status, rack, position, custom_fields }) {
  const rackNumber = /\d+$/.exec(rack?.name ?? '')?.[0];
  return {
    serial: serial || name,
    address: primary_ip.address.split('/')[0],
    hostname: name,
    role: role.slug,
    state: states[status.value] ?? 'uninitialized',
    ...(custom_fields?.ssh_host_key && { host_key: custom_fields.ssh_host_key }),
    ...(rackNumber !== undefined && { rack: Number(rackNumber) }),
    ...(position !== null && { index_in_rack: Math.floor(position) }),
  };
}
