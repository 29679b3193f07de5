import { createPrivateKey, X509Certificate } from 'node:crypto';
import { addressNumber } from '../../../cluster/declaration/subnet.ts';
import type { CertificateRequest, IssuedCertificate } from '../../../cluster/certificates/certificate.ts';

const usageNames: Record<string, string> = { '1.3.6.1.5.5.7.3.1': 'server', '1.3.6.1.5.5.7.3.2': 'client' };

/** The content of a certificate in comparable form: sorted lists, IP addresses as numbers. */
function contents(leaf: X509Certificate): Record<string, string[]> {
  const subject = leaf.toLegacyObject().subject as { CN?: unknown; O?: unknown };
  const names = (leaf.subjectAltName ?? '').split(', ').filter((name) => name !== '');
  const namesWithPrefix = (prefix: string) =>
    names.filter((name) => name.startsWith(prefix)).map((name) => name.slice(prefix.length));
  return {
    'common name': [subject.CN ?? ''].flat().map(String),
    organizations: [subject.O ?? []].flat().map(String).sort(),
    'DNS names': namesWithPrefix('DNS:').sort(),
    'IP addresses': namesWithPrefix('IP Address:').map(comparableAddress).sort(),
    'other names': names.filter((name) => !/^(DNS|IP Address):/.test(name)).sort(),
    usages: leaf.keyUsage.map((usage) => usageNames[usage] ?? usage).sort(),
  };
}

function comparableAddress(address: string): string {
  const number = addressNumber(address.toLowerCase());
  return number === undefined ? address : `${number.family}:${number.value}`;
}

/** The requested content of a certificate. */
type RequestedContent = Pick<
  CertificateRequest,
  'commonName' | 'organizations' | 'dnsNames' | 'ipAddresses' | 'usages' | 'lifetimeHours'
> & {
  /** SubjectAltNames of other kinds, as OpenSSL writes them, e.g. `email:a@b.c`. */
  otherNames?: string[];
};

/**
 * Compares a certificate with the request (C-02, C-04). If a private key is given, also checks that the key matches and that at least 90%
 * of the requested lifetime remains. Returns the differences as sentences.
 */
export function differencesFromRequest(
  { certificate, privateKey }: { certificate: string; privateKey?: string },
  request: RequestedContent,
): string[] {
  const leaf = new X509Certificate(certificate);
  const wanted: Record<string, string[]> = {
    'common name': [request.commonName],
    organizations: [...request.organizations].sort(),
    'DNS names': [...request.dnsNames].sort(),
    'IP addresses': request.ipAddresses.map(comparableAddress).sort(),
    'other names': [...(request.otherNames ?? [])].sort(),
    usages: [...request.usages].sort(),
  };
  const differences = Object.entries(contents(leaf)).flatMap(([name, seen]) => {
    const expected = wanted[name] ?? [];
    return seen.join(' ') === expected.join(' ')
      ? []
      : [`${name}: got ${seen.join(' ') || 'none'}, want ${expected.join(' ') || 'none'}`];
  });
  if (privateKey === undefined) return differences;
  const hours = (leaf.validToDate.getTime() - Date.now()) / 3_600_000;
  if (hours < request.lifetimeHours * 0.9)
    differences.push(`it expires in ${hours.toFixed(1)} hours, want ${request.lifetimeHours}`);
  if (!leaf.checkPrivateKey(createPrivateKey(privateKey))) differences.push('it does not match its private key');
  return differences;
}

/** Public facts about a certificate. The serial number is in Vault's format: lower-case hex pairs with colons. */
export function issuedCertificateOf(certificate: string, { kind }: CertificateRequest): IssuedCertificate {
  const leaf = new X509Certificate(certificate);
  return {
    kind,
    serial:
      leaf.serialNumber
        .toLowerCase()
        .padStart(leaf.serialNumber.length + (leaf.serialNumber.length % 2), '0')
        .match(/../g)
        ?.join(':') ?? '',
    notBefore: leaf.validFromDate.toISOString(),
    notAfter: leaf.validToDate.toISOString(),
  };
}
