// Node ids and their addresses: those that the newest description of the members names, and those where nodes have
// identified themselves. Members come and go while a client runs. routes.ts owns the connections, and writes
// the address of a node behind a load balancer as `host:port/node`.
import type { WireMember } from '../codec/messages-members.ts';

export class AddressBook {
  /** Node id → the address at which it identified itself. */
  readonly #identified = new Map<string, string>();
  #members = new Map<string, WireMember>();
  /** Applied index of partition 1 at the node that named the members. A node that lags behind knows nothing newer. */
  #asOf = -1;

  /** Ids of the members, sorted; empty before the first description. */
  get ids(): string[] {
    return [...this.#members.keys()].sort();
  }

  /**
   * Takes over the members of a description that a node made at this applied index of partition 1. Older descriptions
   * are ignored. Forgets the addresses of nodes that are no longer members, or that now have another incarnation.
   */
  learn(members: readonly WireMember[], asOf: number): void {
    if (asOf < this.#asOf) return;
    this.#asOf = asOf;
    const before = this.#members;
    this.#members = new Map(members.map((member) => [member.id, member]));
    for (const id of this.#identified.keys()) {
      const [was, is] = [before.get(id), this.#members.get(id)];
      if (is === undefined || (was !== undefined && was.incarnation !== is.incarnation)) this.#identified.delete(id);
    }
  }

  /**
   * `node` has answered at `address`, so no other node does. `isUsable`: whether an address where it answered before
   * still works.
   */
  identify(node: string, address: string, isUsable: (before: string) => boolean): void {
    for (const [id, known] of this.#identified) if (known === address && id !== node) this.#identified.delete(id);
    const before = this.#identified.get(node);
    if (before === undefined || before === address || !isUsable(before)) this.#identified.set(node, address);
  }

  /** The address where the node identified itself, else the one that it advertises. */
  addressOf(node: string): string | undefined {
    return this.#identified.get(node) ?? this.#members.get(node)?.clientAddress;
  }

  identifiedAt(node: string): string | undefined {
    return this.#identified.get(node);
  }

  /** `undefined` if the node is no member. */
  advertisedBy(node: string): string | undefined {
    return this.#members.get(node)?.clientAddress;
  }

  /** Where members have identified themselves, one address each. A removed node that still runs is not among them. */
  identifiedAddresses(): string[] {
    return [...this.#identified].filter(([id]) => this.#members.size === 0 || this.#members.has(id)).map(([, address]) => address);
  }

  /**
   * All addresses worth asking. Of each member: where it identified itself. If that does not work, also the address
   * that it advertises.
   */
  addresses(isUsable: (address: string) => boolean): string[] {
    const addresses: string[] = [];
    for (const [id, { clientAddress }] of this.#members) {
      const identified = this.#identified.get(id);
      if (identified !== undefined) addresses.push(identified);
      if (identified === undefined || !isUsable(identified)) addresses.push(clientAddress);
    }
    return addresses;
  }

  /** Whether a member has answered at this address, or advertises it. */
  isUsed(address: string): boolean {
    return (
      [...this.#identified.values()].includes(address) || [...this.#members.values()].some(({ clientAddress }) => clientAddress === address)
    );
  }
}
