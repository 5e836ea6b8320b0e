// The peers that are asked for lost or corrupt entries: those in the member list, those that other peers named during
// discovery, and those that have sent messages to this node.
import type { PeerLogEnd } from '../../ports/peer-requests.ts';
import { type Configuration, electorsOf } from '../../vocabulary/configuration.ts';
import type { LogPosition, NodeId } from '../../vocabulary/types.ts';
import type { PartitionOptions, PeerDirectory } from '../background/context.ts';
import { askElectors } from './electorate.ts';

/** Returns the newest membership that this node knows, and the position of its entry. */
type NewestMembership = () => LogPosition & { readonly membership: Configuration };

export class KnownPeers implements PeerDirectory {
  readonly #options: PartitionOptions;
  readonly #newestMembership: NewestMembership;
  /** Named by peers in the last discovery round, but not in the member list. */
  #named: readonly NodeId[] = [];
  /** Peers that sent a message. They may be missing from the member list of this node and of all others. */
  readonly #seen = new Set<NodeId>();
  /**
   * Peers that did not respond during discovery, and that no responder named as an elector. They were presumably
   * removed while this node was down, and may never return. They are still probed in the background, but discovery does
   * not wait for them.
   */
  readonly #presumedRemoved = new Set<NodeId>();
  /** The nodes in `#presumedRemoved` with a probe in flight. */
  readonly #probing = new Set<NodeId>();

  constructor(options: PartitionOptions, newestMembership: NewestMembership) {
    this.#options = options;
    this.#newestMembership = newestMembership;
  }

  /** Records a message from an authenticated peer. The peer exists, even if no other node knows it. */
  markSeen(node: NodeId): void {
    this.#seen.add(node);
    this.#presumedRemoved.delete(node);
  }

  /** The peers in ascending order, excluding this node and those presumed removed. */
  all(): readonly NodeId[] {
    return this.#allKnown().filter((node) => !this.#presumedRemoved.has(node));
  }

  #allKnown(): readonly NodeId[] {
    const { id: own, node } = this.#options;
    return [...new Set([...node.memberIds(), ...this.#named, ...this.#seen])].filter((id) => id !== own).sort();
  }

  /**
   * Runs a discovery round when no responding peer has the needed data. This node may have lost membership entries, so
   * it asks its peers for the current electors. Returns true if it found a new node, in which case the data cannot be
   * declared lost yet. A peer whose own log has a corrupt tail refuses the request, and contributes no names.
   */
  async discover(): Promise<boolean> {
    const before = this.all();
    for (const node of this.#presumedRemoved) this.#probeInBackground(node);
    const round = await askElectors({
      id: this.#options.id,
      peers: before,
      electors: [],
      committedMembershipIndex: 0,
      ask: (node) => this.#logEnd(node),
    });
    const members = this.#options.node.memberIds();
    this.#named = [...round.electors].filter((node) => !members.includes(node));
    for (const node of round.electors) this.#presumedRemoved.delete(node);
    // Responders whose logs end before this node's newest membership cannot know that one of its electors was removed.
    // The log of a deposed leader may be longer, but it ends in an earlier term.
    const { index, term, membership } = this.#newestMembership();
    const areOutdated = [...round.answers.values()].every(({ last }) => last.index < index || last.term < term);
    const electors = new Set([...round.electors, ...(areOutdated ? electorsOf(membership) : [])]);
    // If no peer responded, none is presumed removed.
    const isPresumedRemoved = (node: NodeId) => round.answers.size > 0 && !round.answers.has(node) && !electors.has(node);
    for (const node of before) if (isPresumedRemoved(node)) this.#presumedRemoved.add(node);
    return this.all().some((node) => !before.includes(node));
  }

  #logEnd(node: NodeId): Promise<PeerLogEnd> {
    return this.#options.peerRequests.logEnd(node, this.#options.partition);
  }

  #probeInBackground(node: NodeId): void {
    if (this.#probing.has(node)) return;
    this.#probing.add(node);
    this.#logEnd(node).then(
      () => {
        this.#probing.delete(node);
        this.#presumedRemoved.delete(node);
      },
      () => this.#probing.delete(node),
    );
  }
}
