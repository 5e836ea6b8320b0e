// The cluster membership of a simulated node, across its restarts. It is a member because its data directory records
// that, or because it joins through another node. From then on it accepts certain peers, until it learns that it was
// removed. If the plan has no membership changes, peers are not validated.

import type { Node } from '../../consensus/node/node.ts';
import type { Sender } from '../../consensus/ports/members-view.ts';
import type { Genesis, NodeId } from '../../consensus/vocabulary/types.ts';
import type { DataDirectory } from '../../log/data-directory.ts';
import { Acquaintance } from './acquaintance.ts';
import type { PartitionChecker } from './checkers.ts';
import { configurationText } from './configurations.ts';
import type { Coverage } from './coverage.ts';
import { Joiner } from './joiner.ts';
import type { SimNetwork } from './network.ts';
import type { Plan } from './plan.ts';
import type { SimProcess } from './process.ts';
import type { Report } from './violation.ts';

export interface BelongingOptions {
  readonly id: NodeId;
  readonly plan: Plan;
  readonly network: SimNetwork;
  readonly coverage: Coverage;
  readonly report: Report;
  /** By partition. */
  readonly checkers: ReadonlyMap<number, PartitionChecker>;
  /** The addresses that it contacts if it has no genesis. */
  readonly joinAt: readonly string[];
  readonly other: (node: NodeId) => Belonging | undefined;
  /** The node, once it is open. */
  readonly node: () => Node | undefined;
  /** Called when it is a member. */
  readonly onMember: () => void;
  /** Called when it concludes from its peers' responses that it was removed. */
  readonly onRemoved: () => void;
}

export class Belonging {
  readonly #options: BelongingOptions;
  #genesis: Genesis | undefined;
  #joiner: Joiner | undefined;
  #acquaintance: Acquaintance | undefined;
  /** Its most recent hello. */
  #lastHello: Sender | undefined;
  #isRemoved = false;

  constructor(options: BelongingOptions) {
    this.#options = options;
  }

  /** Makes it an initial member. */
  form(genesis: Genesis): void {
    this.#genesis = genesis;
  }

  /** Discards the membership, because the disk is lost. */
  forget(): void {
    this.#genesis = undefined;
  }

  /** Called for each new process. Resolves when the node is a member, which may never happen. */
  async begin(life: { readonly process: SimProcess; readonly directory: DataDirectory; readonly incarnation: string }): Promise<Genesis> {
    const { id, plan, network, coverage, other, joinAt, node, onMember } = this.#options;
    const { directory } = life;
    if (plan.membership === undefined) {
      if (this.#genesis === undefined || directory.genesisText === undefined) throw new Error(`${id} lost its genesis`);
      return this.#genesis;
    }
    const common = { ...life, id, network, coverage };
    this.#joiner = new Joiner({
      ...common,
      addresses: joinAt,
      newestMembership: () => node()?.newestMembership(),
      other: (there) => other(there)?.joiner,
    });
    const genesis = await this.#joiner.join();
    this.#genesis = genesis;
    onMember();
    this.#acquaintance = new Acquaintance({
      ...common,
      genesis,
      joined: directory.joined,
      view: () => node()?.membersView(),
      other: (there) => other(there)?.acquaintance,
      onRemoved: () => this.#removed(),
    });
    return genesis;
  }

  /** Called when the process has exited. */
  end(): void {
    this.#joiner = undefined;
    this.#acquaintance = undefined;
    this.#isRemoved = false;
  }

  /** Responds to the introductions of joining nodes. */
  get joiner(): Joiner | undefined {
    return this.#joiner;
  }

  /** Validates the senders of incoming messages. */
  get acquaintance(): Acquaintance | undefined {
    return this.#acquaintance;
  }

  /** Whether it has concluded that it was removed. */
  get isRemoved(): boolean {
    return this.#isRemoved;
  }

  /** Its current hello, or its last one if it is down. */
  get sender(): Sender | undefined {
    this.#lastHello = this.#acquaintance?.hello ?? this.#lastHello;
    return this.#lastHello;
  }

  /** Whether it accepts messages from that node, given that node's most recent hello. */
  hears(node: NodeId): boolean {
    if (this.#acquaintance === undefined) return this.#options.plan.membership === undefined;
    const sender = this.#options.other(node)?.sender;
    return sender === undefined || this.#acquaintance.hears(sender);
  }

  /** Whether it has an address of that node. */
  knows(node: NodeId): boolean {
    return this.#acquaintance?.knows(node) ?? true;
  }

  #removed(): void {
    const { id, checkers, report, onRemoved } = this.#options;
    for (const { committed } of checkers.values()) {
      const { newest } = committed.memberships;
      if (newest.members.some((member) => member.id === id)) {
        report('membership', `${id} concludes that it was removed, but is a member of ${configurationText(newest)}`);
      }
    }
    this.#isRemoved = true;
    onRemoved();
  }
}
