// The CRL file of a node or gateway: loads and reloads it, matches each CRL with its CA, and reports unusable ones.
// rpc/tls/crl.ts parses a CRL, and rpc/tls/connections.ts checks each certificate of a path against this list.
import type { X509Certificate } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import type { SecureContextOptions } from 'node:tls';
import { certificatesIn, isDer, pemBlocks } from '@ledgerline/client/internal';
import { messageOf } from '../../consensus/vocabulary/message-of.ts';
import { hasCode } from '../../log/format/errors.ts';
import { type CertificateId, Crl, idOf } from '../../rpc/tls/crl.ts';

export interface RevokedOptions {
  /** The node's CA certificates, as PEM. They verify the signatures of CRLs. */
  readonly ca: string;
  /** The file was not configured explicitly: it may be absent, and errors in it do not prevent startup. */
  readonly isOptional?: boolean;
  readonly read?: (path: string, onStall: (reason: string) => void) => Promise<Buffer>;
  /** Called after new content has been loaded. */
  readonly changed: () => void;
  /** Called when the file or a CRL in it cannot be used, and again whenever the reason changes. */
  readonly failed: (reason: string) => void;
}

export class RevokedList {
  readonly file: string;
  readonly #options: RevokedOptions;
  #bytes: Buffer | undefined;
  #ca = '';
  #authorities: readonly X509Certificate[] = [];
  #lists: readonly Crl[] = [];
  /** The faults of the most recently read content. */
  #faults: readonly string[] = [];
  #failure = '';
  #isReading = false;

  private constructor(file: string, options: RevokedOptions) {
    this.file = file;
    this.#options = options;
  }

  /** Rejects with an operator-facing `Error` if a configured file has no usable CRL, or only unusable ones of a CA. */
  static async open(file: string, options: RevokedOptions): Promise<RevokedList> {
    const list = new RevokedList(file, options);
    const failure = await list.#load(options.ca);
    const isIncomplete = list.#lists.some((one) => list.#isOfKnownAuthority(one) && completeLike(one, list.#lists).length === 0);
    if ((list.isEmpty || isIncomplete) && options.isOptional !== true) throw new Error(failure);
    list.#report(failure);
    return list;
  }

  /** No CRL of a known CA is loaded. */
  get isEmpty(): boolean {
    return !this.#lists.some((list) => this.#isOfKnownAuthority(list));
  }

  /** The file, or a CRL in it, was unusable at the last reload. */
  get hasFault(): boolean {
    return this.#failure !== '';
  }

  /** Never rejects. A CRL that does not match a new `ca` is reported now, because it would fail the next startup. */
  async reload(ca: string): Promise<void> {
    // With concurrent reloads, the earlier one could finish last and restore the old CRLs.
    if (this.#isReading) return;
    this.#isReading = true;
    const before = this.#bytes;
    const failure = await this.#load(ca);
    this.#isReading = false;
    if (failure === '' && this.#bytes !== before) this.#options.changed();
    this.#report(failure);
  }

  /**
   * Whether the certificate is revoked. The CRL must be signed by `issuer` or, if that is omitted, by one of the node's
   * CAs. If none of them has the CRL's issuer name, as with the issuer of a trust anchor, only the issuer name and
   * serial number are compared.
   */
  has(certificate: Pick<X509Certificate, 'raw'>, issuer?: X509Certificate): boolean {
    return this.hasId(idOf(certificate), issuer);
  }

  /** Like `has`, for a certificate that a proxy has verified. */
  hasId(id: CertificateId, issuer?: X509Certificate): boolean {
    return this.#lists.some((list) => {
      if (!list.lists(id)) return false;
      const signers = issuer === undefined ? this.#authorities.filter((authority) => list.names(authority)) : [issuer];
      return signers.length === 0 || signers.some((signer) => list.isSignedBy(signer));
    });
  }

  /** Warnings about CRLs that are in effect but need attention. `now` is Unix time in milliseconds. */
  warnings(now: number): string[] {
    return this.#lists.flatMap((list) => {
      const start = `${this.file}: the CRL of ${list.issuer}`;
      if (!this.#isOfKnownAuthority(list))
        return [
          `${start} is not from a CA in tls.ca or tls.certificate: it applies only if a client presents that CA and its signature is valid`,
        ];
      const { nextUpdate = now } = list;
      return nextUpdate < now
        ? [`${start} was due for an update at ${new Date(nextUpdate).toISOString()}: later revocations are unknown`]
        : [];
    });
  }

  #report(failure: string): void {
    if (failure !== '' && failure !== this.#failure) this.#options.failed(failure);
    this.#failure = failure;
  }

  /** Returns what is wrong with the file, or `''`. Never rejects. */
  async #load(ca: string): Promise<string> {
    try {
      const bytes = await (this.#options.read?.(this.file, (reason) => this.#report(reason)) ?? readFile(this.file));
      const isSame = this.#bytes?.equals(bytes) === true;
      if (!isSame || ca !== this.#ca) {
        this.#authorities = certificatesIn(ca);
        this.#faults = await this.#apply(bytes);
        this.#ca = ca;
        if (!isSame) this.#bytes = bytes;
      }
      return this.#faults.join('; ');
    } catch (cause) {
      if (cause instanceof RangeError) return `${this.file}: ${cause.message}`;
      return this.#options.isOptional === true && this.#lists.length === 0 && hasCode(cause, 'ENOENT') ? '' : messageOf(cause);
    }
  }

  /** Returns the faults of the content. A faulty file never lifts a revocation: the earlier CRLs stay in effect. */
  async #apply(bytes: Buffer): Promise<string[]> {
    const blocks = pemBlocks(bytes).filter(({ label }) => label === 'X509 CRL' || label === 'CRL');
    const encoded = blocks.length === 0 && isDer(bytes) ? [bytes] : blocks.map(({ der }) => der);
    if (encoded.length === 0) return [`${this.file} has no line BEGIN X509 CRL`];
    const faults: string[] = [];
    const lists: Crl[] = [];
    for (const [at, der] of encoded.entries()) {
      try {
        lists.push(await Crl.parse(der));
      } catch (cause) {
        faults.push(`${this.file}: CRL ${at + 1} is damaged or cannot be read: ${messageOf(cause)}`);
      }
    }
    for (const list of lists) {
      const start = `${this.file}: the CRL of ${list.issuer}`;
      if (list.unsupported !== undefined) faults.push(`${start} ${list.unsupported}, which is not supported: use the full CRL of each CA`);
      if (list.lacksBase(lists)) faults.push(`${start} is a delta CRL without its base: add the current full CRL to the file`);
      if (!this.#isOfKnownAuthority(list) && this.#authorities.some((authority) => list.names(authority)))
        faults.push(`${start} is not signed by the CA of that name: replace it or remove it`);
    }
    if (faults.length === 0 && !lists.some((list) => this.#isOfKnownAuthority(list)))
      faults.push(`${this.file} has a CRL from ${lists.map(({ issuer }) => issuer).join(' and from ')}, which is not a CA in tls.ca`);
    const isReplaced = (old: Crl): boolean => {
      const signers = this.#authorities.filter((authority) => old.names(authority) && old.isSignedBy(authority));
      const successors = lists.filter(
        (list) => list.scope === old.scope && (list.unsupported === undefined || old.unsupported !== undefined),
      );
      return successors.some((list) => signers.every((signer) => list.isSignedBy(signer)));
    };
    const unreplaced = this.#lists.filter((old) => !isReplaced(old));
    const narrowed = unreplaced.find((old) => isNarrowed(old, lists));
    if (narrowed !== undefined)
      faults.push(
        `${this.file}: the CRL of ${narrowed.issuer} has a limited scope, and omits earlier revocations: add the CA's other CRLs`,
      );
    this.#lists = [...lists, ...(faults.length === 0 ? [] : unreplaced)];
    return faults;
  }

  #isOfKnownAuthority(list: Crl): boolean {
    const named = this.#authorities.filter((authority) => list.names(authority));
    if (named.length > 0) return named.some((authority) => list.isSignedBy(authority));
    return this.#authorities.some((authority) => list.covers(authority));
  }
}

/** The complete CRLs among `lists` that have the issuer of `list`. */
function completeLike(list: Crl, lists: readonly Crl[]): Crl[] {
  return lists.filter((other) => other.isComplete && other.hasIssuerOf(list));
}

/** Whether `lists` would lift revocations of `old` with CRLs that may not cover the revoked certificates. */
function isNarrowed(old: Crl, lists: readonly Crl[]): boolean {
  const next = completeLike(old, lists);
  return old.isComplete && next.length > 0 && next.every((list) => list.isScoped) && old.hasEntryBeyond(next);
}

/** The certificates that can verify a CRL: the trusted CAs and the intermediates of the node's own chain. */
export function crlSigners({ ca, cert }: SecureContextOptions): string {
  return `${ca}${cert}`;
}
