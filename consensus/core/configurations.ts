// Tracks the configuration at each index of the log: that of the latest membership entry, committed or not (thesis
// §4.1). Follows appends, truncation, compaction and resets. Keeps no history from before the latest recovered
// snapshot, because entries before it cannot be truncated.
import { assert, checkInteger, defined } from '../vocabulary/assert.ts';
import { type Configuration, electorsOf, isJoint } from '../vocabulary/configuration.ts';
import type { NodeId } from '../vocabulary/types.ts';
import type { ConfigurationChange } from './interface.ts';

export class Configurations {
  /** Sorted by index. The first is the configuration at a snapshot, or that of the genesis at index 0. */
  private readonly changes: ConfigurationChange[];
  /** The active configuration: that of the last membership entry in the log. */
  current: Configuration;
  /** The index of that entry. If `current` is the first known configuration, the index at which the history starts. */
  currentIndex: number;

  constructor(first: ConfigurationChange, later: readonly ConfigurationChange[]) {
    checkInteger(first.index, 0, 'the index of a configuration');
    this.changes = [first];
    this.current = first.configuration;
    this.currentIndex = first.index;
    for (const change of later) this.append(change);
  }

  static fromDump({ changes }: { readonly changes: readonly ConfigurationChange[] }): Configurations {
    return new Configurations(defined(changes[0], 'the first configuration'), changes.slice(1));
  }

  /** A dump omits the active configuration, which follows from the changes. */
  toJSON(): { readonly changes: readonly ConfigurationChange[] } {
    return { changes: this.changes };
  }

  /** All known configurations, sorted by index. */
  get all(): readonly ConfigurationChange[] {
    return [...this.changes];
  }

  /** The configuration at `index`, which must not precede the known history. */
  at(index: number): Configuration {
    const change = this.changes.findLast((earlier) => earlier.index <= index);
    return defined(change, 'a configuration').configuration;
  }

  /** The configuration before the active one, or the active one if no earlier one is known. */
  get before(): Configuration {
    return (this.changes.at(-2) ?? defined(this.changes[0], 'a configuration')).configuration;
  }

  /** The index from which the node has been no elector, as far as the history is known. `undefined` if it is one. */
  nonElectorSince(id: NodeId): number | undefined {
    const last = this.changes.findLastIndex(({ configuration }) => isElector(configuration, id));
    return this.changes[last + 1]?.index;
  }

  append(change: ConfigurationChange): void {
    assert(change.index > this.currentIndex, 'membership entries have increasing indexes');
    this.changes.push(change);
    this.follow(change);
  }

  /** Called when the log is truncated from `index` on. */
  truncateFrom(index: number): void {
    while (this.currentIndex >= index) {
      assert(this.changes.length > 1, 'the configuration of a snapshot is never truncated');
      this.changes.pop();
      this.follow(defined(this.changes.at(-1), 'a configuration'));
    }
  }

  /** Called when the log is reset to start after `first.index`. */
  resetTo(first: ConfigurationChange): void {
    this.changes.length = 0;
    this.changes.push(first);
    this.follow(first);
  }

  /** Drops the configurations that were superseded at or before the new base of the log. */
  compactTo(index: number): void {
    const at = this.changes.findLastIndex((change) => change.index <= index);
    if (at > 0) this.changes.splice(0, at);
  }

  private follow({ index, configuration }: ConfigurationChange): void {
    this.currentIndex = index;
    this.current = configuration;
  }
}

/** Whether the node is an incoming or outgoing voter. */
export function isElector(configuration: Configuration, id: NodeId): boolean {
  return configuration.voters.includes(id) || configuration.outgoing.includes(id);
}

/**
 * Whether the configuration allows this node to campaign. Electors of the active configuration can campaign. Electors
 * of the previous one can too, until they learn that the active one is committed: such a node may be the only one with
 * that entry, in which case no other node can win. Its own vote does not count in that case (thesis §4.2.2, Figure
 * 4.6).
 *
 * Older configurations do not matter. The previous one is committed, or no other would have been appended after it.
 */
export function isEligible(configurations: Configurations, id: NodeId, commitIndex: number): boolean {
  if (isElector(configurations.current, id)) return true;
  return configurations.currentIndex > commitIndex && isElector(configurations.before, id);
}

/** Whether this node is the only voter. */
export function isOnlyElector(configuration: Configuration, id: NodeId): boolean {
  return !isJoint(configuration) && configuration.voters.length === 1 && configuration.voters[0] === id;
}

/** All electors except this node. */
export function otherElectors(configuration: Configuration, id: NodeId): NodeId[] {
  return electorsOf(configuration).filter((elector) => elector !== id);
}
