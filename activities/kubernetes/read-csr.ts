import { createPublicKey, type KeyObject } from 'node:crypto';
import type { SigningRequest, SubjectDetail } from '../../cluster/certificates/signing-request.ts';
import { addressText } from '../../cluster/declaration/subnet.ts';

type Subject = Pick<SigningRequest, 'commonName' | 'organizations' | 'details'>;
type Names = Pick<SigningRequest, 'dnsNames' | 'ipAddresses' | 'emailAddresses' | 'uris'>;

/** The contents of a PKCS #10 request that may be copied into a certificate. Other extensions are dropped, as by Kubernetes' own signer. */
export interface CsrContents extends Subject, Names {
  publicKey: KeyObject;
}

/** Parses the first CERTIFICATE REQUEST block of a PEM text, and throws if there is no valid block. Node.js has no parser for CSRs. */
export function readCsr(pem: string): CsrContents {
  const block = /-----BEGIN CERTIFICATE REQUEST-----([\s\S]+?)-----END CERTIFICATE REQUEST-----/.exec(pem);
  const [request] = elementsIn(Buffer.from(block?.[1] ?? '', 'base64'));
  const [info] = elementsIn(contentOf(request));
  const [, subject, publicKey, attributes] = elementsIn(contentOf(info));
  const key = required(publicKey).whole;
  return {
    ...subjectIn(contentOf(subject)),
    ...namesIn(attributes?.content ?? Buffer.alloc(0)),
    publicKey: createPublicKey({ key, format: 'der', type: 'spki' }),
  };
}

/** A DER element: its tag, its content, and its whole encoding. */
interface Element {
  tag: number;
  content: Buffer;
  whole: Buffer;
}

function elementsIn(der: Buffer): Element[] {
  const found: Element[] = [];
  for (let offset = 0; offset < der.length;) {
    const firstLengthByte = der.readUInt8(offset + 1);
    const lengthBytes = firstLengthByte < 0x80 ? 0 : firstLengthByte - 0x80;
    const start = offset + 2 + lengthBytes;
    const end = start + (lengthBytes === 0 ? firstLengthByte : der.readUIntBE(offset + 2, lengthBytes));
    if (end > der.length) throw new Error('the request is cut off');
    found.push({ tag: der.readUInt8(offset), content: der.subarray(start, end), whole: der.subarray(offset, end) });
    offset = end;
  }
  return found;
}

function required(element: Element | undefined): Element {
  if (element === undefined) throw new Error('it is not a PEM block of type CERTIFICATE REQUEST');
  return element;
}

const contentOf = (element: Element | undefined): Buffer => required(element).content;

/** Object identifiers, DER-encoded and in hex. */
const commonNameOid = '550403';
const organizationOid = '55040a';
const extensionRequestOid = '2a864886f70d01090e';
const subjectAltNameOid = '551d11';
const subjectDetailsByOid: Readonly<Record<string, SubjectDetail>> = {
  '550406': 'country',
  '550407': 'locality',
  '550408': 'province',
  '550409': 'street_address',
  '55040b': 'ou',
  '550411': 'postal_code',
};

/** Reads the subject from an X.509 Name. A Name is a sequence of sets, and each set holds (type, value) pairs. */
function subjectIn(name: Buffer): Subject {
  const pairs = elementsIn(name)
    .flatMap((set) => elementsIn(set.content))
    .map((pair) => {
      const [type, value] = elementsIn(pair.content);
      return { type: contentOf(type).toString('hex'), value: contentOf(value).toString('utf8') };
    });
  const valuesOf = (wantedType: string) => [
    ...new Set(pairs.filter(({ type }) => type === wantedType).map(({ value }) => value)),
  ];
  return {
    commonName: valuesOf(commonNameOid).at(-1) ?? '',
    organizations: valuesOf(organizationOid),
    details: Object.fromEntries(
      Object.entries(subjectDetailsByOid)
        .map(([type, detail]) => [detail, valuesOf(type)] as const)
        .filter(([, values]) => values.length > 0),
    ),
  };
}

/** The DER tag of each kind of subjectAltName. */
const altNameTags = { email: 0x81, dns: 0x82, uri: 0x86, ip: 0x87 };

function namesIn(attributes: Buffer): Names {
  const extensions = valuesWithOid(elementsIn(attributes), extensionRequestOid).flatMap((set) =>
    elementsIn(set.content),
  );
  const altNames = valuesWithOid(
    extensions.flatMap((sequence) => elementsIn(sequence.content)),
    subjectAltNameOid,
  )
    .flatMap((octetString) => elementsIn(octetString.content))
    .flatMap((names) => elementsIn(names.content));
  const contentsWithTag = (kind: number) => altNames.filter(({ tag }) => tag === kind).map(({ content }) => content);
  const textsWithTag = (kind: number) => [
    ...new Set(contentsWithTag(kind).map((content) => content.toString('latin1'))),
  ];
  return {
    dnsNames: textsWithTag(altNameTags.dns),
    ipAddresses: contentsWithTag(altNameTags.ip).map((content) =>
      addressText(content.length === 4 ? 4 : 6, BigInt(`0x${content.toString('hex')}`)),
    ),
    emailAddresses: textsWithTag(altNameTags.email),
    uris: textsWithTag(altNameTags.uri),
  };
}

/** Returns the value of each sequence whose OID is `identifier`. The value comes last, after an optional `critical` flag. */
function valuesWithOid(sequences: Element[], identifier: string): Element[] {
  return sequences.flatMap((sequence) => {
    const [type, ...rest] = elementsIn(sequence.content);
    return contentOf(type).toString('hex') === identifier ? rest.slice(-1) : [];
  });
}
