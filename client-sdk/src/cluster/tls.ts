// The TLS identity of a client or node, which is reloaded when its files change. In a certificate's subject, O is the
// role and CN the name. tls-files.ts parses the files, and dial-credentials.ts performs the handshake.
import { createSecureContext, type PeerCertificate, type SecureContext, type SecureContextOptions, type TLSSocket } from 'node:tls';
import type { ChannelCredentials } from '@grpc/grpc-js';
import { messageOf } from '../api/stopped-error.ts';
import { DialCredentials } from './dial-credentials.ts';
import { loadTls, READ_FILE, type TlsFiles } from './tls-files.ts';

/** The O in the subject of every node certificate. */
export const NODE_ORGANIZATION = 'ledgerline-node';
/** The expected identity when any node is acceptable. It is not a valid node id, because ids have no dots. */
export const ANY_NODE = 'any.ledgerline';
/** How often the files are reloaded, in milliseconds. Certificates are renewed hours before they expire. */
const RELOAD_MS = 10_000;

export interface TlsEvents {
  /** Validates new files after they have loaded, and returns the reason if they must not be used. Never rejects. */
  readonly faultOf?: (next: SecureContextOptions, used: SecureContextOptions) => Promise<string | undefined>;
  /** The files were replaced. New connections use them. */
  readonly renewed?: () => void;
  /**
   * The new files are invalid, so the old ones stay in use. The first failure is ignored, because files that are
   * replaced one by one are briefly inconsistent. Reported again when the reason changes.
   */
  readonly failed?: (message: string) => void;
  /** Overrides the reload interval, for tests. */
  readonly reloadIntervalMs?: number;
}

/** Reloads its files until it is closed. Does not keep the process alive. */
export class TlsIdentity {
  /** Updated in place, so that each new connection uses the current files. */
  readonly secureContext: SecureContext;
  /** As in `TlsOptions.plain`. */
  readonly isPlainAccepted: boolean;
  readonly #files: TlsFiles;
  readonly #events: TlsEvents;
  readonly #listeners = new Set<(options: SecureContextOptions) => void>();
  readonly #timer: NodeJS.Timeout;
  #options: SecureContextOptions;
  #failure = '';
  /** The failure that was last reported. */
  #reported = '';
  #isReloading = false;

  private constructor(files: TlsFiles, options: SecureContextOptions, events: TlsEvents) {
    this.#files = files;
    this.isPlainAccepted = files.plain === 'accepted';
    this.#options = options;
    this.#events = events;
    this.secureContext = createSecureContext(options);
    this.#timer = setInterval(() => void this.#reload(), events.reloadIntervalMs ?? RELOAD_MS).unref();
  }

  /** Throws INVALID, as `loadTls` does. */
  static async open(files: TlsFiles, events: TlsEvents = {}): Promise<TlsIdentity> {
    // Copied before the first `await`, because the caller may reuse the object. `loadTls` rejects a missing one.
    const { ca, certificate, key, passphraseFile, plain, [READ_FILE]: read } = files ?? {};
    return new TlsIdentity({ ca, certificate, key, passphraseFile, plain, [READ_FILE]: read }, await loadTls(files), events);
  }

  get options(): SecureContextOptions {
    return this.#options;
  }

  /** Calls `listener` after each reload that changed something. */
  follow(listener: (options: SecureContextOptions) => void): void {
    this.#listeners.add(listener);
  }

  close(): void {
    clearInterval(this.#timer);
  }

  /** Never rejects. If only some of the files have been replaced so far, the next reload succeeds. */
  async #reload(): Promise<void> {
    // With two concurrent reloads, the earlier one could finish last and restore the old files.
    if (this.#isReloading) return;
    this.#isReloading = true;
    try {
      const next = await loadTls(this.#files);
      const { ca, cert, key } = this.#options;
      const isSame = next.ca === ca && next.cert === cert && next.key === key;
      const fault = isSame ? undefined : await this.#events.faultOf?.(next, this.#options);
      if (fault !== undefined) throw new Error(fault);
      this.#failure = '';
      this.#reported = '';
      if (isSame) return;
      this.#options = next;
      this.secureContext.context = createSecureContext(next).context;
      for (const listener of this.#listeners) listener(next);
      this.#events.renewed?.();
    } catch (cause) {
      const message = messageOf(cause);
      if (message === this.#failure && message !== this.#reported) {
        this.#reported = message;
        this.#events.failed?.(message);
      }
      this.#failure = message;
    } finally {
      this.#isReloading = false;
    }
  }
}

/** The O attributes of the subject. A company may add its own name beside the role. */
export function organizationsOf({ subject }: Pick<PeerCertificate, 'subject'>): readonly string[] {
  return [subject?.O ?? []].flat();
}

/** The name of the certificate's owner. */
export function commonNameOf({ subject }: Pick<PeerCertificate, 'subject'>): string {
  return [subject?.CN ?? []].flat().join();
}

/** Returns why this is not a node certificate, or `undefined` if it is one. */
export function wrongNode(certificate: PeerCertificate): string | undefined {
  if (organizationsOf(certificate).includes(NODE_ORGANIZATION)) return undefined;
  return `the certificate of '${commonNameOf(certificate)}' is not that of a node: its subject lacks O=${NODE_ORGANIZATION}`;
}

/**
 * Credentials that dial with this identity. `wrong` returns a reason to reject a certificate from a trusted CA; `name`
 * is the channel option `grpc.ssl_target_name_override`.
 */
export function dialCredentials(
  { secureContext, isPlainAccepted }: TlsIdentity,
  wrong: (certificate: PeerCertificate, name: string, socket: TLSSocket) => string | undefined = wrongNode,
): ChannelCredentials {
  const refusalOf = (socket: TLSSocket, expected = ANY_NODE) => wrong(socket.getPeerCertificate(), expected, socket);
  return new DialCredentials({ secureContext, isPlainAccepted, refusalOf });
}

/** Extracts the reason for a failed handshake from a grpc-js error. Returns `undefined` for other failures. */
export function handshakeFailure(details: string): string | undefined {
  const [, reason] = /Last error: (?:Error: )?(.*?)\.?(?: Resolution note:.*)?$/s.exec(details) ?? [];
  return reason !== undefined && /certificate|\bSSL\b|\bTLS\b|tlsv1/i.test(reason) ? reason : undefined;
}
