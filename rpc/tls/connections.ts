// Tracks the open TLS connections of a node, incoming and outgoing, and the identity at the other end. A connection is
// closed when a certificate of its path expires, is revoked or is no longer trusted. access.ts authorizes the calls.

import type { X509Certificate } from 'node:crypto';
import { constants, type Http2Session } from 'node:http2';
import type { PeerCertificate, TLSSocket } from 'node:tls';
import { commonNameOf, organizationsOf } from '@ledgerline/client/internal';
import { type Endpoints, endpointsKey } from '../connection-limit.ts';
import type { LogRpc } from '../events.ts';
import { organizationOf, type Role, roleAmong } from '../roles.ts';
import { certificateFault } from './certificate-fault.ts';
import { authorityFault, type Chain, expiryOf, type IsRevoked, pathOf, presentedBy, revocationFault } from './chain.ts';
import { type ClientCertificate, ClientCertificates } from './client-certificates.ts';
import type { CertificateId } from './crl.ts';

/** Bounds the memory for names that were reported in `scoped-role-ignored`. Further names are not reported. */
const REPORTED_NAMES_MAX = 1_000;

/** If `why` is set, every call is refused for that reason. */
export type Caller = { readonly name: string; readonly role: Role; readonly path: Chain } | { readonly why: string };

/** The party for which a proxy makes a call, and the certification path that it presented to the proxy. */
export interface Party {
  readonly name: string;
  readonly path: readonly CertificateId[];
}

/** An incoming gRPC connection. */
export interface Connection {
  readonly session: Http2Session;
  readonly caller: Caller;
  /** The parties of its open calls. The connection is closed when the certificate of one is revoked. */
  readonly parties: Set<Party>;
}

interface Verified {
  readonly name: string;
  readonly role: Role;
  readonly presented: Chain;
  path: Chain;
  /** The authorities from which `path` was built. */
  trustedBy: readonly X509Certificate[] | undefined;
}

interface OpenConnection extends Verified {
  readonly remote: string;
  readonly close: () => void;
}

export interface ConnectionsOptions {
  /** The name of this process in a refusal. Default: `this node`. */
  readonly verifier?: string;
  readonly log?: LogRpc;
  readonly isRevoked?: IsRevoked;
  readonly isIdRevoked?: (id: CertificateId) => boolean;
  /** The CAs that are trusted now, as a new array after each change. `undefined`: presented chains are used as is. */
  readonly authorities?: () => readonly X509Certificate[] | undefined;
}

export class Connections {
  readonly #isRevoked: IsRevoked;
  readonly #isIdRevoked: (id: CertificateId) => boolean;
  readonly #verifier: string;
  readonly #log: LogRpc;
  readonly #authorities: () => readonly X509Certificate[] | undefined;
  readonly #accepted = new Map<string, Connection>();
  readonly #open = new Set<OpenConnection>();
  readonly #clients = new ClientCertificates();
  readonly #reportedNames = new Set<string>();
  #refusals = 0;

  constructor({
    verifier = 'this node',
    log = () => undefined,
    isRevoked = () => false,
    isIdRevoked = () => false,
    authorities = () => undefined,
  }: ConnectionsOptions = {}) {
    this.#verifier = verifier;
    this.#log = log;
    this.#authorities = authorities;
    this.#isRevoked = isRevoked;
    this.#isIdRevoked = isIdRevoked;
  }

  /** The number of connections refused because of the remote certificate. */
  get refusals(): number {
    return this.#refusals;
  }

  /** Registers an incoming gRPC connection. */
  accept(session: Http2Session): void {
    const socket = session.socket as TLSSocket;
    const endpoints = endpointsKey(socket);
    const close = (): void => session.destroy(undefined, constants.NGHTTP2_CANCEL);
    const connection = { session, caller: this.#register(socket, session, close), parties: new Set<Party>() };
    this.#accepted.set(endpoints, connection);
    session.once('close', () => {
      // A newer connection may already have reused the same address and port.
      if (this.#accepted.get(endpoints) === connection) this.#accepted.delete(endpoints);
    });
  }

  /** Registers an outgoing connection, or an incoming one that does not use HTTP/2. */
  acceptSocket(socket: TLSSocket): Caller {
    return this.#register(socket, socket, () => socket.destroy());
  }

  /** Returns `undefined` if the connection is closed. */
  at(endpoints: Endpoints): Connection | undefined {
    return this.#accepted.get(endpointsKey(endpoints));
  }

  isPartyRevoked({ path }: Party): boolean {
    return path.some((id) => this.#isIdRevoked(id));
  }

  /**
   * The certificates of current and recent clients. Peer nodes are excluded, because each reports its own certificate.
   * `now` is in milliseconds since 1970.
   */
  clientCertificates(now: number): ClientCertificate[] {
    const clients = [...this.#open].filter(({ role }) => role !== 'node');
    this.#clients.record(clients, now);
    return this.#clients.list(now);
  }

  /**
   * Closes the connections whose path has become invalid. Those that were refused from the start stay open, so that
   * their calls return the reason. `now` is in milliseconds since 1970.
   */
  endInvalid(now: number): void {
    for (const open of this.#open) {
      const why = this.#whyInvalid(open, now);
      if (why === undefined) continue;
      this.#log({ kind: 'certificate-ended', name: open.name, remote: open.remote, why });
      open.close();
    }
    for (const { session, parties } of this.#accepted.values()) {
      const party = [...parties].find((one) => this.isPartyRevoked(one));
      if (party === undefined || session.destroyed) continue;
      const { remoteAddress, remotePort } = session.socket;
      this.#log({ kind: 'certificate-ended', name: party.name, remote: `${remoteAddress}:${remotePort}`, why: 'revoked' });
      session.destroy(undefined, constants.NGHTTP2_CANCEL);
    }
  }

  #whyInvalid(open: OpenConnection, now: number): 'revoked' | 'expired' | 'untrusted' | undefined {
    const authorities = this.#authorities();
    if (authorities !== undefined && authorities !== open.trustedBy) {
      const path = pathOf(open.presented, authorities);
      if (path === undefined) return 'untrusted';
      open.path = path;
      open.trustedBy = authorities;
    }
    if (revocationFault(open.path, this.#isRevoked) !== undefined) return 'revoked';
    return expiryOf(open.path) <= now ? 'expired' : undefined;
  }

  #register(socket: TLSSocket, closing: Pick<TLSSocket | Http2Session, 'once'>, close: () => void): Caller {
    const verified = this.#verify(socket);
    if ('why' in verified) {
      this.#refusals++;
      return verified;
    }
    const open = { ...verified, remote: `${socket.remoteAddress}:${socket.remotePort}`, close };
    this.#open.add(open);
    closing.once('close', () => this.#open.delete(open));
    if (open.role !== 'node') this.#clients.record([open], Date.now());
    return { name: open.name, role: open.role, path: open.path };
  }

  #verify(socket: TLSSocket): Verified | { readonly why: string } {
    // Without a certificate, Node.js returns an empty object.
    const certificate: Partial<PeerCertificate> = socket.getPeerCertificate() ?? {};
    const { subject } = certificate;
    if (subject === undefined) return { why: `${this.#verifier} requires a client certificate, and none was presented` };
    const name = commonNameOf({ subject });
    const refusal = (fault: string) => ({ why: `the certificate of '${name}' ${fault}` });
    const handshakeFault = certificateFault(socket, certificate, 'client', this.#verifier);
    if (handshakeFault !== undefined) return refusal(handshakeFault);
    const trustedBy = this.#authorities();
    const presented = presentedBy(socket, trustedBy);
    const path = trustedBy === undefined ? presented : pathOf(presented, trustedBy);
    if (path === undefined) return refusal(`is from a CA that ${this.#verifier} does not trust`);
    const pathFault = revocationFault(path, this.#isRevoked) ?? authorityFault(path, Date.now());
    if (pathFault !== undefined) return refusal(pathFault);
    const organizations = organizationsOf({ subject });
    const role = roleAmong(organizations);
    if (role === undefined) return refusal(`has no role: its subject lacks O=${organizationOf('reader')}, or another role`);
    if (role !== 'scoped' && organizations.includes(organizationOf('scoped'))) this.#reportIgnoredScope(name, role);
    return { name, role, presented, path, trustedBy };
  }

  #reportIgnoredScope(name: string, role: Role): void {
    if (this.#reportedNames.has(name) || this.#reportedNames.size >= REPORTED_NAMES_MAX) return;
    this.#reportedNames.add(name);
    this.#log({ kind: 'scoped-role-ignored', name, role });
  }
}
