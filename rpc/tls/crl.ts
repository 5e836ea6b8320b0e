// One certificate revocation list (RFC 5280 §5): its issuer, its entries and its signature, which OpenSSL verifies.
// The CRL check of the TLS handshake is not used: it refuses every certificate whose CA has no CRL or an outdated one,
// and cannot be repeated for an open connection.
import { constants, type KeyObject, verify, type X509Certificate } from 'node:crypto';
import { setImmediate as yieldToEventLoop } from 'node:timers/promises';
import { childrenOf, contentOf, type Element, elementAt, hexOf, required, TAG, timeOf } from './der.ts';

/** Object identifiers are compared as the hexadecimal form of their DER content. */
const OID = {
  crlNumber: '551d14',
  reasonCode: '551d15',
  deltaIndicator: '551d1b',
  distributionPoint: '551d1c',
  certificateIssuer: '551d1d',
  keyIdentifier: '551d23',
  rsaPss: '2a864886f70d01010a',
} as const;
/** Extensions that distinguish CRLs with one issuer name. As in OpenSSL, no other extension may be critical. */
const SCOPE_OIDS: readonly string[] = [OID.deltaIndicator, OID.distributionPoint, OID.keyIdentifier];
const INDIRECT = 'is indirect';
/** The unsupported fields of an issuing distribution point (RFC 5280 §5.2.5), by their tag. */
const UNSUPPORTED_SCOPES: Readonly<Record<number, string>> = {
  131: 'covers only some revocation reasons',
  132: INDIRECT,
  133: 'covers only attribute certificates',
};
/** The reason code removeFromCRL as DER: the entry lifts a hold. */
const REMOVE_FROM_CRL = '0a0108';

/** The hash of each signature algorithm and, for RSA-PSS, of each hash algorithm. `null`: the key type implies it. */
const HASHES: Readonly<Record<string, string | null>> = {
  '2b0e03021a': 'sha1',
  '2a864886f70d010104': 'md5',
  '2a864886f70d010105': 'sha1',
  '2a8648ce3d0401': 'sha1',
  // RSA, ECDSA, and the hashes themselves.
  ...numbered('2a864886f70d0101', 11, ['sha256', 'sha384', 'sha512', 'sha224', 'sha512-224', 'sha512-256']),
  ...numbered('2a8648ce3d0403', 1, ['sha224', 'sha256', 'sha384', 'sha512']),
  ...numbered('6086480165030402', 1, ['sha256', 'sha384', 'sha512', 'sha224', 'sha512-224', 'sha512-256']),
  // DSA with SHA-2; DSA, ECDSA and RSA with SHA-3; ML-DSA.
  ...numbered('6086480165030403', 1, ['sha224', 'sha256', 'sha384', 'sha512']),
  ...numbered('6086480165030403', 5, Array(3).fill(['sha3-224', 'sha3-256', 'sha3-384', 'sha3-512']).flat()),
  ...numbered('6086480165030403', 17, [null, null, null]),
  // Ed25519 and Ed448.
  ...numbered('2b65', 112, [null, null]),
};

const ATTRIBUTE_NAMES: Readonly<Record<string, string>> = { '550403': 'CN', '550406': 'C', '55040a': 'O', '55040b': 'OU' };

/** The number of entries to index before yielding to the event loop: a few milliseconds of work. */
const ENTRIES_PER_ITERATION = 2_000;

/** What a CRL identifies a certificate by: the serial number in hexadecimal, and the name of the issuer. */
export interface CertificateId {
  readonly serial: string;
  readonly issuer: string;
}

export class Crl {
  /** The distinguished name of the issuer, for messages. */
  readonly issuer: string;
  /** In milliseconds since 1970. */
  readonly nextUpdate: number | undefined;
  /** The extension cRLNumber; 0 if it is absent. */
  readonly number: bigint;
  /** Equal for successive versions of one CRL. A CA can publish several CRLs, each with a part of its revocations. */
  readonly scope: string;
  /** For a delta CRL, the number of the CRL since which it lists the changes (RFC 5280 §5.2.4). */
  readonly #baseNumber: bigint | undefined;
  /** The issuing distribution point, which can limit the CRL to some certificates of its CA. */
  readonly #distributionPoint: string | undefined;
  readonly #entries: Element | undefined;
  readonly #serials = new Set<string>();
  readonly #isSignedBy: (key: KeyObject) => boolean;
  /** Cached signature checks, keyed by the fingerprint of the CA certificate. */
  readonly #verified = new Map<string, boolean>();
  #unsupported: string | undefined;

  /** Rejects if the bytes are not a CRL, or if its signature algorithm is unknown. */
  static async parse(der: Buffer): Promise<Crl> {
    const crl = new Crl(der);
    const { contentStart = 0, end = 0 } = crl.#entries ?? {};
    for (let at = contentStart, count = 1; at < end; count++) {
      const entry = elementAt(der, at, end);
      crl.#index(entry);
      at = entry.end;
      if (count % ENTRIES_PER_ITERATION === 0) await yieldToEventLoop();
    }
    return crl;
  }

  private constructor(der: Buffer) {
    const [signed, algorithm, signature] = childrenOf(required(elementAt(der), TAG.sequence));
    this.#isSignedBy = verifierOf({ signed: required(signed), algorithm: required(algorithm), signature: required(signature) });
    const fields = childrenOf(signed);
    const [, issuer, thisUpdate, ...optional] = fields[0]?.tag === TAG.integer ? fields.slice(1) : fields;
    required(thisUpdate, TAG.utcTime, TAG.generalizedTime);
    this.issuer = nameText(required(issuer, TAG.sequence));
    const nextUpdate = optional.find(({ tag }) => tag === TAG.utcTime || tag === TAG.generalizedTime);
    this.nextUpdate = nextUpdate === undefined ? undefined : timeOf(nextUpdate);
    const extensions = this.#readExtensions(childrenOf(optional.find(({ tag }) => tag === TAG.context0))[0], SCOPE_OIDS);
    this.scope = [this.issuer, ...SCOPE_OIDS.map((oid) => extensions.get(oid)).map((value) => value && hexOf(value))].join('/');
    this.number = integerIn(extensions.get(OID.crlNumber)) ?? 0n;
    this.#baseNumber = integerIn(extensions.get(OID.deltaIndicator));
    const point = extensions.get(OID.distributionPoint);
    this.#distributionPoint = point && hexOf(point);
    // Some encoders write the default value of a flag, which is a zero byte.
    const limits = childrenOf(point && required(elementAt(contentOf(point)), TAG.sequence)).filter((field) => hexOf(field) !== '00');
    for (const { tag } of limits) this.#unsupported ??= UNSUPPORTED_SCOPES[tag];
    this.#entries = optional.find(({ tag }) => tag === TAG.sequence);
  }

  /** Why the CRL cannot be fully interpreted, as the rest of a sentence that starts with "the CRL". */
  get unsupported(): string | undefined {
    return this.#unsupported;
  }

  /** Whether the CRL lists every revocation in its scope. */
  get isComplete(): boolean {
    return this.#unsupported === undefined && this.#baseNumber === undefined;
  }

  /** Whether the scope of the CRL may exclude some certificates of its CA. */
  get isScoped(): boolean {
    return this.#distributionPoint !== undefined;
  }

  /** Whether this is a delta CRL, and none of `lists` has the revocations that precede it. */
  lacksBase(lists: readonly Crl[]): boolean {
    const number = this.#baseNumber;
    if (number === undefined) return false;
    const sameScope = lists.filter((list) => list.hasIssuerOf(this) && list.#distributionPoint === this.#distributionPoint);
    return !sameScope.some((list) => list.isComplete && list.number >= number);
  }

  /** Whether this CRL has an entry that is in none of `lists`. */
  hasEntryBeyond(lists: readonly Crl[]): boolean {
    return [...this.#serials].some((serial) => !lists.some((list) => list.#serials.has(serial)));
  }

  /** Like OpenSSL, ignores case, extra white space and the string type. */
  hasIssuerOf(other: { readonly issuer: string }): boolean {
    return other.issuer.toLowerCase() === this.issuer.toLowerCase();
  }

  /** The serial numbers in hexadecimal, with their revocation dates. */
  entries(): Map<string, Date> {
    const pairs = childrenOf(this.#entries).map(childrenOf);
    return new Map(pairs.map(([serial, date]) => [hexOf(required(serial)), new Date(timeOf(required(date)))]));
  }

  /** Whether the certificate has the issuer name of this CRL and a listed serial number. */
  lists(id: CertificateId): boolean {
    return this.#serials.has(id.serial) && this.hasIssuerOf(id);
  }

  /** Whether the certificate has the issuer name of this CRL. */
  covers(certificate: Pick<X509Certificate, 'raw'>): boolean {
    return this.hasIssuerOf(idOf(certificate));
  }

  /** Whether the subject of the CA is the issuer name of this CRL. */
  names(authority: X509Certificate): boolean {
    return this.hasIssuerOf({ issuer: nameText(fieldsOf(authority).subject) });
  }

  isSignedBy(authority: X509Certificate): boolean {
    const isSigned = this.#verified.get(authority.fingerprint256) ?? this.#isSignedBy(authority.publicKey);
    this.#verified.set(authority.fingerprint256, isSigned);
    return isSigned;
  }

  #index(entry: Element): void {
    const [serial, , more] = childrenOf(entry);
    const extensions = this.#readExtensions(more, [OID.certificateIssuer]);
    const reason = extensions.get(OID.reasonCode);
    if (extensions.has(OID.certificateIssuer)) this.#unsupported ??= INDIRECT;
    if (reason === undefined || hexOf(reason) !== REMOVE_FROM_CRL) this.#serials.add(hexOf(required(serial, TAG.integer)));
  }

  /** The value of each extension, by its object identifier. A critical one that is not `known` is unsupported. */
  #readExtensions(extensions: Element | undefined, known: readonly string[]): Map<string, Element> {
    const values = new Map<string, Element>();
    for (const [id, ...rest] of childrenOf(extensions).map(childrenOf)) {
      const oid = hexOf(required(id, TAG.oid));
      const isCritical = rest.length > 1 && hexOf(required(rest[0])) !== '00';
      if (isCritical && !known.includes(oid)) this.#unsupported ??= 'has an unknown critical extension';
      values.set(oid, required(rest.at(-1)));
    }
    return values;
  }
}

export function idOf(certificate: Pick<X509Certificate, 'raw'>): CertificateId {
  const { serial, issuer } = fieldsOf(certificate);
  return { serial: hexOf(serial), issuer: nameText(issuer) };
}

/** Encodes the ids of a path for the metadata of a proxy (client.proto). Whole certificates could exceed its limit. */
export function encodeIds(path: readonly X509Certificate[]): Buffer {
  const elements = path.map(fieldsOf).flatMap(({ serial, issuer }) => [serial, issuer]);
  return Buffer.concat(elements.map(({ bytes, start, end }) => bytes.subarray(start, end)));
}

/** Throws if the bytes are malformed. */
export function decodeIds(bytes: Buffer): CertificateId[] {
  const ids: CertificateId[] = [];
  for (let at = 0; at < bytes.length; ) {
    const serial = required(elementAt(bytes, at), TAG.integer);
    const issuer = required(elementAt(bytes, serial.end), TAG.sequence);
    ids.push({ serial: hexOf(serial), issuer: nameText(issuer) });
    at = issuer.end;
  }
  return ids;
}

/** Consecutive object identifiers that differ in their last byte. */
function numbered(prefix: string, first: number, hashes: readonly (string | null)[]): Record<string, string | null> {
  return Object.fromEntries(hashes.map((hash, at) => [`${prefix}${(first + at).toString(16).padStart(2, '0')}`, hash]));
}

function verifierOf({ signed, algorithm, signature }: Record<'signed' | 'algorithm' | 'signature', Element>): (key: KeyObject) => boolean {
  const [id, parameters] = childrenOf(algorithm);
  const oid = hexOf(required(id, TAG.oid));
  const isPss = oid === OID.rsaPss;
  const [pssHash] = childrenOf(childrenOf(childrenOf(isPss ? parameters : undefined).find(({ tag }) => tag === TAG.context0))[0]);
  const hash = isPss && pssHash === undefined ? 'sha1' : HASHES[pssHash === undefined ? oid : hexOf(pssHash)];
  if (hash === undefined) throw new Error('its signature algorithm is not supported');
  const data = signed.bytes.subarray(signed.start, signed.end);
  // The first byte of a BIT STRING is the number of unused bits.
  const bits = contentOf(signature).subarray(1);
  return (key) => {
    try {
      return verify(hash, data, isPss ? { key, padding: constants.RSA_PKCS1_PSS_PADDING } : key, bits);
    } catch {
      // OpenSSL throws if the key type does not match the algorithm.
      return false;
    }
  };
}

function integerIn(extension: Element | undefined): bigint | undefined {
  return extension && BigInt(`0x${hexOf(elementAt(contentOf(extension)))}`);
}

function fieldsOf({ raw }: Pick<X509Certificate, 'raw'>): Record<'serial' | 'issuer' | 'subject', Element> {
  const fields = childrenOf(childrenOf(elementAt(raw))[0]);
  const [serial, , issuer, , subject] = fields[0]?.tag === TAG.context0 ? fields.slice(1) : fields;
  return { serial: required(serial), issuer: required(issuer), subject: required(subject) };
}

function nameText(name: Element): string {
  const attributes = childrenOf(name).flatMap(childrenOf).map(childrenOf);
  const texts = attributes.map(([type, value]) => {
    const oid = hexOf(required(type, TAG.oid));
    const content = contentOf(required(value));
    const text = value?.tag === TAG.bmpString ? Buffer.from(content).swap16().toString('utf16le') : content.toString();
    return `${ATTRIBUTE_NAMES[oid] ?? oid}=${text.trim().replace(/\s+/g, ' ')}`;
  });
  return texts.join(', ');
}
