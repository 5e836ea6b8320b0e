// The connections of a client, and the route to each node: the address at which the node has responded, the one that it
// advertises, or a load balancer among the given addresses. cluster.ts decides which node to call.
import type { ChannelCredentials, ClientOptions } from '@grpc/grpc-js';
import type { Member } from '../../protocol/types/members.ts';
import { LedgerlineError } from '../api/errors.ts';
import { AddressBook } from './address-book.ts';
import { Balancer } from './balancer.ts';
import { NodeConnection } from './connection.ts';
import type { ConnectTarget } from './url.ts';

/** How long to wait for the first response from an advertised address before also searching for the node elsewhere. */
const HEAD_START_MS = 200;

export class Routes {
  readonly #target: ConnectTarget;
  readonly #credentials: ChannelCredentials | undefined;
  readonly #clientOptions: ClientOptions;
  readonly #describeRequest: () => Buffer;
  readonly #addresses = new AddressBook();
  /** By route: `host:port`, or `host:port/node` for a node behind a load balancer. */
  readonly #connections = new Map<string, NodeConnection>();
  readonly #balancers = new Map<string, Balancer>();
  /** Address → the ids of the nodes that have responded there. */
  readonly #responders = new Map<string, Set<string>>();
  #isClosed = false;

  constructor(
    target: ConnectTarget,
    credentials: ChannelCredentials | undefined,
    describeRequest: () => Buffer,
    clientOptions: ClientOptions = {},
  ) {
    this.#target = target;
    this.#credentials = credentials;
    this.#clientOptions = clientOptions;
    this.#describeRequest = describeRequest;
  }

  /** Ids of the members, sorted; empty before the first Describe response. */
  get members(): string[] {
    return this.#addresses.ids;
  }

  /** Adopts the members that a node listed at this applied index of partition 1, unless a newer list is known. */
  learnMembers(members: readonly Member[], asOf: number): void {
    this.#addresses.learn(members, asOf);
    for (const ids of this.#responders.values()) for (const id of ids) if (!this.#isMember(id)) ids.delete(id);
    this.#closeUnused();
  }

  /** Records that `node` has responded on this connection. An existing route to it that still works is kept. */
  identify(node: string, { address, targetNode }: NodeConnection): void {
    const answered = this.#responders.get(address) ?? new Set<string>();
    this.#responders.set(address, answered.add(node));
    const isShared = this.#isShared(address);
    // The direct connection to a load balancer may lead to any node from now on.
    for (const id of isShared ? answered : [])
      if (this.#addresses.identifiedAt(id) === address) this.#bind(id, `${address}/${id}`, () => false);
    this.#bind(node, isShared || targetNode !== undefined ? `${address}/${node}` : address, this.#isUsable);
  }

  #bind(node: string, route: string, isUsable: (before: string) => boolean): void {
    this.#addresses.identify(node, route, isUsable);
    if (!this.#isClosed) this.#connection(route);
  }

  /** The best connection to a node; `undefined` if there is no such node. */
  to(node: string): NodeConnection | undefined {
    const route = this.#addresses.addressOf(node);
    if (route === undefined) return undefined;
    if (route === this.#addresses.identifiedAt(node) || this.#isDirect(route)) return this.#connection(route);
    return this.#connection(`${this.#searchable()[0] ?? this.#target.addresses[0]}/${node}`);
  }

  /** Whether the node has responded on a connection that has not failed since. */
  isReached(node: string): boolean {
    const route = this.#addresses.identifiedAt(node);
    return route !== undefined && this.#isUsable(route);
  }

  /** The connection on which each member has responded. Excludes removed nodes that are still running. */
  identified(): NodeConnection[] {
    return this.#addresses.identifiedAddresses().map((route) => this.#connection(route));
  }

  /** The connections to the addresses of the connect URL. */
  given(): NodeConnection[] {
    return this.#target.addresses.map((address) => this.#connection(address));
  }

  /** Every connection to try: the given addresses, and each route to each member that may work. */
  all(): NodeConnection[] {
    const known = this.#addresses.addresses(this.#isUsable).filter((route) => route.includes('/') || this.#isDirect(route));
    const missing = this.members.filter((id) => !this.isReached(id) && !this.#hasHeadStart(id));
    const searches = missing.length === 0 ? [] : this.#searchable().flatMap((address) => missing.map((id) => `${address}/${id}`));
    return [...new Set([...this.#target.addresses, ...known, ...searches])].map((route) => this.#connection(route));
  }

  close(): void {
    this.#isClosed = true;
    for (const connection of this.#connections.values()) connection.close();
    for (const balancer of this.#balancers.values()) balancer.close();
  }

  readonly #isUsable = (route: string): boolean => this.#connections.get(route)?.isFailing === false;

  #isMember(node: string): boolean {
    return this.#addresses.advertisedBy(node) !== undefined;
  }

  /** Whether the client may dial this address, and it leads to only one node. */
  #isDirect(address: string): boolean {
    return (!this.#target.onlyGivenAddresses || this.#target.addresses.includes(address)) && !this.#isShared(address);
  }

  /** Whether several current members have responded at this address. */
  #isShared(address: string): boolean {
    const answered = this.#responders.get(address);
    return answered !== undefined && answered.size > 1 && [...answered].filter((id) => this.#isMember(id)).length > 1;
  }

  /** Whether the member's advertised address is new, and has neither responded nor failed yet. */
  #hasHeadStart(node: string): boolean {
    const address = this.#addresses.advertisedBy(node);
    if (address === undefined || !this.#isDirect(address)) return false;
    const connection = this.#connection(address);
    return connection.node === undefined && !connection.isFailing && performance.now() - connection.createdAt < HEAD_START_MS;
  }

  /** The addresses that are or may be load balancers: they respond, and are not the address of exactly one member. */
  #searchable(): string[] {
    const advertised = this.members.flatMap((id) => this.#addresses.advertisedBy(id) ?? []);
    return [...new Set([...this.#target.addresses, ...advertised])].filter((address) => {
      if (this.#isShared(address)) return true;
      const connection = this.#connections.get(address);
      return connection?.node !== undefined && !connection.isFailing && advertised.filter((one) => one === address).length !== 1;
    });
  }

  #connection(route: string): NodeConnection {
    const known = this.#connections.get(route);
    if (known !== undefined) return known;
    if (this.#isClosed) throw new LedgerlineError('CLOSED', 'the client was closed');
    const [address = route, node] = route.split('/');
    const via = node === undefined ? undefined : { node, balancer: this.#balancer(address) };
    const connection = new NodeConnection(address, this.#credentials, via, this.#clientOptions);
    this.#connections.set(route, connection);
    return connection;
  }

  #balancer(address: string): Balancer {
    const balancer = this.#balancers.get(address) ?? new Balancer(address, this.#credentials, this.#describeRequest, this.#clientOptions);
    this.#balancers.set(address, balancer);
    return balancer;
  }

  /** Closes failed connections that belong to no member. Those that still work may have calls in flight. */
  #closeUnused(): void {
    for (const [route, connection] of this.#connections) {
      if (!connection.isFailing || this.#target.addresses.includes(route) || this.#addresses.isUsed(route)) continue;
      if (connection.targetNode !== undefined && this.#isMember(connection.targetNode)) continue;
      this.#connections.delete(route);
      connection.close();
    }
  }
}
