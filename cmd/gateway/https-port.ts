// The TLS of the gateway's port: its certificate, and the client certificates of its connections. The files are
// reloaded, and a connection is closed when its certificate expires, is revoked or is no longer trusted.

import { constants, X509Certificate } from 'node:crypto';
import type { Server, ServerOptions } from 'node:https';
import { isIP, type Socket } from 'node:net';
import { dirname, join } from 'node:path';
import type { SecureContextOptions, TLSSocket } from 'node:tls';
import { certificatesIn, READ_FILE, TlsIdentity } from '@ledgerline/client/internal';
import type { Logger } from 'pino';
import { messageOf } from '../../consensus/vocabulary/message-of.ts';
import { SCOPED_ROLE_IGNORED } from '../../rpc/events.ts';
import { expiryWarning, ownPath } from '../../rpc/tls/chain.ts';
import { type Caller, Connections } from '../../rpc/tls/connections.ts';
import { REVOKED_FILE } from '../shared/certs-directory.ts';
import { CommandError, EXIT } from '../shared/exit.ts';
import { crlSigners, RevokedList } from '../shared/revoked-list.ts';
import type { TlsFileReader } from '../shared/tls-file-reader.ts';
import type { HttpsFiles } from './settings.ts';

/** How often the files are reloaded and the open connections are checked. */
const CHECK_INTERVAL_MS = 2_000;

const FLAG_OF_SETTING: Readonly<Record<string, string>> = {
  'tls.ca': '--https-client-ca',
  'tls.certificate': '--https-certificate',
  'tls.key': '--https-key',
};

export class HttpsPort {
  readonly #identity: TlsIdentity;
  /** Defined if client certificates are accepted. */
  readonly #revoked: RevokedList | undefined;
  readonly #log: Logger;
  readonly #connections: Connections;
  readonly #callers = new WeakMap<Socket, Caller>();
  readonly #timer: NodeJS.Timeout;
  #own: X509Certificate;
  #authorities: readonly X509Certificate[];
  #warnings: readonly string[] = [];

  private constructor(identity: TlsIdentity, revoked: RevokedList | undefined, log: Logger) {
    this.#identity = identity;
    this.#revoked = revoked;
    this.#log = log;
    this.#own = new X509Certificate(String(identity.options.cert));
    this.#authorities = certificatesIn(String(identity.options.ca));
    identity.follow(({ ca, cert }) => {
      this.#own = new X509Certificate(String(cert));
      this.#authorities = certificatesIn(String(ca));
    });
    this.#connections = new Connections({
      verifier: 'the gateway',
      log: ({ kind, ...fields }) =>
        log.warn(
          { event: kind, ...fields },
          kind === 'scoped-role-ignored' ? SCOPED_ROLE_IGNORED : 'closed a connection whose certificate is no longer valid',
        ),
      isRevoked: (certificate, issuer) => revoked?.has(certificate, issuer) === true,
      authorities: () => this.#authorities,
    });
    this.#timer = setInterval(() => void this.#check(), CHECK_INTERVAL_MS).unref();
  }

  /** Throws a `CommandError` if a file is unusable. */
  static async open({ certificate, key, clientCa, revoked }: HttpsFiles, log: Logger, { read }: TlsFileReader): Promise<HttpsPort> {
    // `TlsIdentity` requires a CA. Without a client CA, no client certificate is requested, so it is never used.
    const files = { ca: clientCa ?? certificate, certificate, key, [READ_FILE]: (path: string) => read(path, failed) };
    const withFlags = (reason: string): string =>
      reason
        .replace(/put it in a file, and set tls\.passphraseFile.*/, 'decrypt it with `openssl pkey`')
        .replace(/\btls\.(?:ca|certificate|key)\b(?=[:\s]|$)/g, (name) =>
          name === 'tls.ca' && clientCa === undefined ? '--https-certificate' : (FLAG_OF_SETTING[name] ?? name),
        );
    const failed = (reason: string) =>
      log.error({ event: 'certificates-refused', reason: withFlags(reason) }, 'a TLS file is unusable; the previous one stays in effect');
    const renewed = (file: string) => () => log.info({ event: 'certificates-renewed', file }, 'reloaded the TLS files');
    const faultOf = async (next: SecureContextOptions) => purposeFault(next);
    let identity: TlsIdentity | undefined;
    try {
      identity = await TlsIdentity.open(files, { reloadIntervalMs: CHECK_INTERVAL_MS, renewed: renewed(certificate), failed, faultOf });
      const fault = purposeFault(identity.options);
      if (fault !== undefined) throw new Error(fault);
      if (clientCa === undefined) return new HttpsPort(identity, undefined, log);
      const file = revoked ?? join(dirname(clientCa), REVOKED_FILE);
      const options = { ca: crlSigners(identity.options), isOptional: revoked === undefined, changed: renewed(file), failed, read };
      return new HttpsPort(identity, await RevokedList.open(file, options), log);
    } catch (cause) {
      identity?.close();
      const hint = 'correct the --https-* files; `ledgerline certs issue gateway --role admin --san HOST` issues a server certificate';
      throw new CommandError(withFlags(messageOf(cause)), { exit: EXIT.usage, code: 'TLS', hint });
    }
  }

  /** A connection with an invalid client certificate is accepted, so that its requests can be refused with a reason. */
  get serverOptions(): ServerOptions {
    return { ...this.#contextOptions(), requestCert: this.#revoked !== undefined, rejectUnauthorized: false };
  }

  attachTo(server: Server): void {
    this.#identity.follow(() => server.setSecureContext(this.#contextOptions()));
    if (this.#revoked === undefined) return;
    server.prependListener('secureConnection', (socket: TLSSocket) => {
      if (socket.getPeerCertificate()?.subject !== undefined) this.#callers.set(socket, this.#connections.acceptSocket(socket));
    });
  }

  /** Returns `undefined` if the connection has no client certificate. */
  callerOf(socket: Socket): Caller | undefined {
    return this.#callers.get(socket);
  }

  isInCertificate(host: string): boolean {
    return (isIP(host) === 0 ? this.#own.checkHost(host) : this.#own.checkIP(host)) !== undefined;
  }

  close(): void {
    clearInterval(this.#timer);
    this.#identity.close();
  }

  /** Disables session tickets, because a resumed session skips the verification of the client's certificate. */
  #contextOptions(): SecureContextOptions {
    const { options } = this.#identity;
    if (this.#revoked !== undefined) return { ...options, secureOptions: constants.SSL_OP_NO_TICKET };
    return { cert: options.cert, key: options.key, minVersion: options.minVersion };
  }

  /** Never rejects. */
  async #check(): Promise<void> {
    await this.#revoked?.reload(crlSigners(this.#identity.options));
    const now = Date.now();
    this.#connections.endInvalid(now);
    // The expiry warning counts days, so it changes, and is logged, once a day.
    const warnings = [expiryWarning(ownPath(this.#identity.options), now) ?? [], this.#revoked?.warnings(now) ?? []].flat();
    for (const reason of warnings)
      if (!this.#warnings.includes(reason)) this.#log.warn({ event: 'certificate-warning', reason }, 'a TLS file needs attention');
    this.#warnings = warnings;
  }
}

const SERVER_AUTH = '1.3.6.1.5.5.7.3.1';

function purposeFault({ cert }: SecureContextOptions): string | undefined {
  const purposes: readonly string[] | undefined = new X509Certificate(String(cert)).keyUsage;
  if (purposes === undefined || purposes.includes(SERVER_AUTH)) return undefined;
  return '--https-certificate is not for servers: it lacks the extended key usage serverAuth';
}
