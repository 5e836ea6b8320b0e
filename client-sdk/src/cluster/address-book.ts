// Maps node ids to addresses: the advertised ones from the newest member list, and those at which nodes have identified
// themselves. Membership can change while a client runs. routes.ts owns the connections, and writes the address of a
// node behind a load balancer as `host:port/node`.
import type { Member } from '../../protocol/types/members.ts';

export class AddressBook {
  /** Node id → the address at which it identified itself. */
  readonly #identified = new Map<string, string>();
  #members = new Map<string, Member>();
  /** The applied index of partition 1 on the node that reported the members. Lists from lagging nodes are ignored. */
  #asOf = -1;

  /** Ids of the members, sorted; empty before the first Describe response. */
  get ids(): string[] {
    return [...this.#members.keys()].sort();
  }

  /**
   * Adopts the member list that a node reported at this applied index of partition 1, unless a newer one is known.
   * Forgets the addresses of nodes that are no longer members, or that have a new incarnation.
   */
  learn(members: readonly Member[], asOf: number): void {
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
   * Records that `node`, and therefore no other node, responds at `address`. Its previous address is kept if `isUsable`
   * returns true for it.
   */
  identify(node: string, address: string, isUsable: (before: string) => boolean): void {
    for (const [id, known] of this.#identified) if (known === address && id !== node) this.#identified.delete(id);
    const before = this.#identified.get(node);
    if (before === undefined || before === address || !isUsable(before)) this.#identified.set(node, address);
  }

  /** The address at which the node identified itself, or else the one that it advertises. */
  addressOf(node: string): string | undefined {
    return this.#identified.get(node) ?? this.#members.get(node)?.clientAddress;
  }

  identifiedAt(node: string): string | undefined {
    return this.#identified.get(node);
  }

  /** Returns `undefined` if the node is not a member. */
  advertisedBy(node: string): string | undefined {
    return this.#members.get(node)?.clientAddress;
  }

  /** The address at which each member has identified itself. Excludes removed nodes that are still running. */
  identifiedAddresses(): string[] {
    const addresses: string[] = [];
    for (const [id, address] of this.#identified) if (this.#members.size === 0 || this.#members.has(id)) addresses.push(address);
    return addresses;
  }

  /** The addresses to try for all members: where each identified itself, and its advertised address if that fails. */
  addresses(isUsable: (address: string) => boolean): string[] {
    const addresses: string[] = [];
    for (const [id, { clientAddress }] of this.#members) {
      const identified = this.#identified.get(id);
      if (identified !== undefined) addresses.push(identified);
      if (identified === undefined || !isUsable(identified)) addresses.push(clientAddress);
    }
    return addresses;
  }

  /** Whether a member has responded at this address, or advertises it. */
  isUsed(address: string): boolean {
    return (
      [...this.#identified.values()].includes(address) || [...this.#members.values()].some(({ clientAddress }) => clientAddress === address)
    );
  }
}
