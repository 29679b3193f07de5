import ipaddr from 'ipaddr.js';

/** An address range: IP version, base address as a number, and prefix length. */
export interface Subnet {
  family: 4 | 6;
  base: bigint;
  prefix: number;
}

/** Converts an IP address in canonical form (without an IPv6 zone) to a number. Returns undefined for any other text. */
export function addressNumber(address: string): { family: 4 | 6; value: bigint } | undefined {
  // ipaddr.js also reads zones, octal and hexadecimal IPv4, IPv4 inside IPv6, and groups of more than four digits.
  const isPlainIpv6 = /^[\da-f:]+$/i.test(address) && !/[^:]{5}/.test(address) && ipaddr.IPv6.isValid(address);
  if (!isPlainIpv6 && !ipaddr.IPv4.isValidFourPartDecimal(address)) return undefined;
  const bytes = ipaddr.parse(address).toByteArray();
  return { family: isPlainIpv6 ? 6 : 4, value: bytes.reduce((value, byte) => (value << 8n) | BigInt(byte), 0n) };
}

/** Formats a number as an IP address. IPv6 addresses are formatted according to RFC 5952. */
export function addressText(family: 4 | 6, value: bigint): string {
  const length = family === 4 ? 4 : 16;
  const bytes = Array.from({ length }, (_, index) => Number((value >> BigInt(8 * (length - 1 - index))) & 255n));
  return ipaddr.fromByteArray(bytes).toString();
}

/** Parses a CIDR and clears its host bits. Returns undefined if the text is not a CIDR. */
export function parseSubnet(cidr: string): Subnet | undefined {
  const [address = '', length = '', ...rest] = cidr.split('/');
  const parsed = addressNumber(address);
  if (parsed === undefined || rest.length > 0 || !/^\d{1,3}$/.test(length)) return undefined;
  const bits = parsed.family === 4 ? 32 : 128;
  const prefix = Number(length);
  if (prefix > bits) return undefined;
  const hostBits = BigInt(bits - prefix);
  return { family: parsed.family, base: (parsed.value >> hostBits) << hostBits, prefix };
}

/** How many addresses a subnet has. */
export function subnetSize({ family, prefix }: Subnet): bigint {
  return 1n << BigInt((family === 4 ? 32 : 128) - prefix);
}

/** Whether the subnet contains the address; false if their IP versions differ. */
export function subnetContains(subnet: Subnet, address: string): boolean {
  const parsed = addressNumber(address);
  if (parsed === undefined || parsed.family !== subnet.family) return false;
  return parsed.value >= subnet.base && parsed.value < subnet.base + subnetSize(subnet);
}

/** Whether two subnets share an address. */
export function subnetsOverlap(a: Subnet, b: Subnet): boolean {
  return a.family === b.family && a.base < b.base + subnetSize(b) && b.base < a.base + subnetSize(a);
}

/** The subnet as canonical text. */
export function subnetText({ family, base, prefix }: Subnet): string {
  return `${addressText(family, base)}/${prefix}`;
}

/** The n-th address of a CIDR, counted from its base. Throws RangeError if the text is not a CIDR, so validate the text first. */
export function nthAddress(cidr: string, n: number): string {
  const subnet = parseSubnet(cidr);
  if (subnet === undefined) throw new RangeError(`not a subnet: ${cidr}`);
  return addressText(subnet.family, subnet.base + BigInt(n));
}
