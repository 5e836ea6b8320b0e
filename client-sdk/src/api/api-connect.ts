// The public types of `Ledgerline.connect()`: the options of a client, and its TLS credentials.
import type { CallOptions } from './api.ts';
import type { NoTypes, PayloadTypes } from './api-payload.ts';
import type { Tracer } from './api-tracing.ts';

/**
 * The TLS credentials of the client. `ca`, `certificate` and `key` are each the path of a PEM or DER file, or PEM text.
 * The client reloads files that are replaced while it runs.
 */
export interface TlsOptions {
  /** The trusted CAs. An intermediate CA is a trust anchor unless its issuer is listed too. */
  readonly ca: string;
  /** The certificate with the client's name and role, and any intermediate CAs between it and `ca`. */
  readonly certificate: string;
  /** The private key of the certificate. */
  readonly key: string;
  /** For an encrypted key: the path of a file whose first line is the passphrase. */
  readonly passphraseFile?: string | undefined;
  /**
   * Falls back to plaintext for nodes that do not have TLS yet. Use it only while a cluster migrates to TLS, because it
   * allows a man in the middle to force plaintext. Default: TLS is required.
   */
  readonly plain?: 'accepted' | undefined;
}

/** The party for which a proxy acts, such as a caller of the HTTP gateway. The proxy must authenticate it. */
export interface OnBehalfOf {
  /** Its name in the audit log: 1 to 64 bytes, without control characters. */
  readonly name: string;
  /** Its role. A call may do only what both this role and the role in the client's certificate allow. */
  readonly role: 'scoped' | 'reader' | 'writer' | 'admin';
}

/** Options that have no effect. */
export interface RetiredOptions {
  readonly strict?: boolean | 0 | 1 | 2 | 3 | undefined;
}

/** The options of `Ledgerline.connect()`. `deadlineMs` and `signal` apply only to connecting. */
export interface ConnectOptions<Types extends PayloadTypes = NoTypes> extends CallOptions, RetiredOptions {
  /** The default `deadlineMs` of every call of this client, in milliseconds. Default: 10,000. */
  readonly defaultDeadlineMs?: number | undefined;
  /** The name of this client in the nodes' logs, at most 64 bytes. Default: `ledgerline-client`. */
  readonly name?: string | undefined;
  /**
   * The payload schema of each transaction type, as in `{ 'transfer.v1': schema }`. Payloads of these types are
   * validated before they are submitted, and when they are read. Default: no schemas.
   */
  readonly types?: Types | undefined;
  /**
   * Connect only to the addresses of the URL, never to those that the nodes advertise. The same as
   * `?onlyGivenAddresses=true` in the URL. Default: false.
   */
  readonly onlyGivenAddresses?: boolean | undefined;
  /** The credentials for a cluster with TLS. Default: plaintext connections. */
  readonly tls?: TlsOptions | undefined;
  /**
   * Makes every call on behalf of another party, with at most its role.
   * Default: the client acts for itself.
   */
  readonly onBehalfOf?: OnBehalfOf | undefined;
  /**
   * Lets this client write while a restored cluster is paused, to resubmit lost transactions. Its certificate must have
   * the role admin. A party in `onBehalfOf` keeps its own role and grant. During the pause, a write that would be
   * declined fails with WOULD_DECLINE. Never use such a client for new traffic. Default: false.
   */
  readonly reconcile?: boolean | undefined;
  /** An OpenTelemetry tracer, with which the client creates a span for each submit. Default: no tracing. */
  readonly tracer?: Tracer | undefined;
}
