// Decodes certificate, key and CRL files in the forms that editors, shells and secret stores produce. It does not
// interpret the DER inside; tls-files.ts decides which blocks a setting needs.
import { isUtf8 } from 'node:buffer';
import { X509Certificate } from 'node:crypto';

export interface PemBlock {
  /** The text after `BEGIN`, such as `CERTIFICATE`. */
  readonly label: string;
  /** The RFC 1421 header lines of a key in OpenSSL's traditional encrypted format. Otherwise empty. */
  readonly headers: readonly string[];
  /** Empty if the block is truncated or is not base64. */
  readonly der: Buffer;
}

const BEGIN = '-----BEGIN ';
const BLOCK = /-----BEGIN ([A-Z0-9 #]+)-----([^-]*(?:-(?!----)[^-]*)*)(-----END \1-----)?/g;
const HEADER = /(?:Proc-Type|DEK-Info): *\S+/g;
const NOT_BASE64 = /[^A-Za-z0-9+/=\s]/;
const CERTIFICATE_LABELS = ['CERTIFICATE', 'TRUSTED CERTIFICATE', 'X509 CERTIFICATE'];

/** Drops a byte-order mark. Throws a `RangeError` unless the bytes are UTF-8. */
function decodeText(bytes: Buffer): string {
  // A zero byte is valid UTF-8, but text has one only in UTF-16.
  if (!isUtf8(bytes) || bytes.includes(0)) throw new RangeError('it is not UTF-8: save the file as UTF-8');
  return new TextDecoder().decode(bytes);
}

/** Whether a setting holds PEM itself, possibly base64-encoded as in a Kubernetes secret, instead of a path. */
export function isInlinePem(value: string): boolean {
  return value.includes(BEGIN) || (value.length > 64 && Buffer.from(value, 'base64').includes(BEGIN));
}

/**
 * All blocks of a PEM file. Line breaks may be missing, replaced by spaces or escaped as `\n`, and the whole file may
 * be base64-encoded. Text between blocks is ignored. DER has no blocks. Throws a `RangeError` if a file is neither DER
 * nor UTF-8.
 */
export function pemBlocks(content: Buffer | string): PemBlock[] {
  if (typeof content !== 'string' && isDer(content)) return [];
  const decoded = typeof content === 'string' ? content : decodeText(content);
  const text = decoded.includes(BEGIN) ? decoded : Buffer.from(decoded, 'base64').toString();
  return [...text.replace(/\\+[rn]/g, '\n').matchAll(BLOCK)].map(([, label = '', body = '', end]) => {
    const base64 = body.replace(HEADER, '');
    const isIntact = end !== undefined && !NOT_BASE64.test(base64);
    return { label, headers: body.match(HEADER) ?? [], der: Buffer.from(isIntact ? base64 : '', 'base64') };
  });
}

/** The block as OpenSSL writes it. */
export function encodePem({ label, headers, der }: PemBlock): string {
  const lines = der.toString('base64').match(/.{1,64}/g) ?? [];
  const head = headers.length === 0 ? [] : [...headers, ''];
  return [`${BEGIN}${label}-----`, ...head, ...lines, `-----END ${label}-----`, ''].join('\n');
}

/** Whether the bytes start with a DER SEQUENCE whose length is in the long form or matches the size of the input. */
export function isDer(bytes: Buffer): boolean {
  const [tag, length = 0] = bytes;
  return tag === 0x30 && (length >= 0x80 || length === bytes.length - 2);
}

export interface CertificateBlock extends PemBlock {
  readonly certificate: X509Certificate;
}

/**
 * The certificates of a PEM file. Throws if one is corrupt or truncated, because OpenSSL would silently ignore it and
 * all that follow.
 */
export function certificateBlocks(content: Buffer | string): CertificateBlock[] {
  const blocks = pemBlocks(content).filter(({ label }) => CERTIFICATE_LABELS.includes(label));
  return blocks.map((block) => ({ ...block, certificate: new X509Certificate(encodePem(block)) }));
}

/** Like `certificateBlocks`, but returns only the certificates. */
export function certificatesIn(content: Buffer | string): X509Certificate[] {
  return certificateBlocks(content).map(({ certificate }) => certificate);
}
