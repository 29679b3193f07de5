// @peculiar/x509 needs this polyfill to be loaded first.
import 'reflect-metadata';
import { createPublicKey, type KeyObject } from 'node:crypto';
import {
  ExtensionsAttribute,
  Pkcs10CertificateRequest,
  SubjectAlternativeNameExtension,
  type GeneralNameType,
  type Name,
} from '@peculiar/x509';
import { fromBER } from 'asn1js';
import ipaddr from 'ipaddr.js';
import type { SigningRequest, SubjectDetail } from '../../cluster/certificates/signing-request.ts';

type Subject = Pick<SigningRequest, 'commonName' | 'organizations' | 'details'>;
type Names = Pick<SigningRequest, 'dnsNames' | 'ipAddresses' | 'emailAddresses' | 'uris'>;

/** The contents of a PKCS #10 request that may be copied into a certificate. Other extensions are dropped, as by Kubernetes' own signer. */
export interface CsrContents extends Subject, Names {
  publicKey: KeyObject;
}

/** Parses the first CERTIFICATE REQUEST block of a PEM text, and throws if there is no valid block. Node.js has no parser for CSRs. */
export function readCsr(pem: string): CsrContents {
  const block = /-----BEGIN CERTIFICATE REQUEST-----([\s\S]+?)-----END CERTIFICATE REQUEST-----/.exec(pem);
  if (block?.[1] === undefined) throw new Error('it is not a PEM block of type CERTIFICATE REQUEST');
  try {
    const der = requireExactLengths(Buffer.from(block[1], 'base64'));
    const request = new Pkcs10CertificateRequest(der);
    // The library encodes the key anew, and so repairs wrong tags.
    const key = Buffer.from(request.publicKey.rawData);
    if (!der.includes(key)) throw new Error('the public key is not DER');
    return {
      ...subjectIn(request.subjectName),
      ...namesIn(request),
      publicKey: createPublicKey({ key, format: 'der', type: 'spki' }),
    };
  } catch (cause) {
    throw new Error('the request is cut off or malformed', { cause });
  }
}

/**
 * Throws unless the bytes are one ASN.1 element in which every length is right. The library alone tolerates an element that overruns its
 * parent, and may then omit a group or a name.
 */
function requireExactLengths(der: Buffer<ArrayBuffer>): Buffer<ArrayBuffer> {
  if (!der.equals(Buffer.from(fromBER(der).result.toBER()))) throw new Error('a length is wrong');
  return der;
}

const subjectDetailsByOid: Readonly<Record<string, SubjectDetail>> = {
  '2.5.4.6': 'country',
  '2.5.4.7': 'locality',
  '2.5.4.8': 'province',
  '2.5.4.9': 'street_address',
  '2.5.4.11': 'ou',
  '2.5.4.17': 'postal_code',
};

function subjectIn(name: Name): Subject {
  const fields = name.toJSON().flatMap((set) => Object.values(set).flat());
  const valuesOf = (type: string) => {
    const values = name.getField(type);
    // For a value that is not a text, `getField` returns its encoding in hex, and `toJSON` the same after a `#`.
    if (values.some((value) => /^(?:[\da-f]{2}){2,}$/u.test(value) && fields.includes(`#${value}`)))
      throw new Error(`the value of ${type} is not a text`);
    return [...new Set(values)];
  };
  return {
    commonName: valuesOf('CN').at(-1) ?? '',
    organizations: valuesOf('O'),
    details: Object.fromEntries(
      Object.entries(subjectDetailsByOid)
        .map(([type, detail]) => [detail, valuesOf(type)] as const)
        .filter(([, values]) => values.length > 0),
    ),
  };
}

/** Reads every subjectAltName. `request.extensions` would not do: it omits all lists of extensions but the first, and Vault reads more. */
function namesIn(request: Pkcs10CertificateRequest): Names {
  const attributes = request.attributes.filter((attribute) => attribute instanceof ExtensionsAttribute);
  if (attributes.some(({ values }) => values.length > 1))
    throw new Error('an attribute has several lists of extensions');
  const extensions = attributes
    .flatMap(({ items }) => items)
    .filter((extension) => extension instanceof SubjectAlternativeNameExtension);
  for (const { value } of extensions) requireExactLengths(Buffer.from(value));
  const altNames = extensions.flatMap(({ names }) => names.items);
  const valuesOf = (kind: GeneralNameType) => altNames.filter(({ type }) => type === kind).map(({ value }) => value);
  return {
    dnsNames: [...new Set(valuesOf('dns'))],
    ipAddresses: valuesOf('ip').map((address) => ipaddr.parse(address).toString()),
    emailAddresses: [...new Set(valuesOf('email'))],
    uris: [...new Set(valuesOf('url'))],
  };
}
