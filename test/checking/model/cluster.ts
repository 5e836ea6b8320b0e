// The model's global state: the messages that were sent, the leaders that were elected, and the committed entries. The
// properties of Figure 3 refer to this state, which no node of a real cluster can observe.
import type { Configuration } from '../../../consensus/vocabulary/configuration.ts';
import type { Message } from '../../../consensus/vocabulary/messages.ts';
import type { LogPosition, NodeId } from '../../../consensus/vocabulary/types.ts';
import type { Instance, Log, ModelNode } from './model-node.ts';

interface Sending {
  readonly by: Instance;
  readonly waitsFor: number;
  /** The terms of an append's entries. */
  readonly terms: readonly number[];
}

export interface Elected {
  readonly node: NodeId;
  /** Its log when it was elected. */
  readonly log: Log;
}

export class ModelCluster {
  readonly nodes = new Map<NodeId, ModelNode>();
  /** By term. */
  readonly leaders = new Map<number, Elected>();
  /** `committed[index]`: the term of the entry there. */
  readonly committed: Log = [0];
  /** `committedIn[index]`: the first term whose leader has committed it. */
  readonly committedIn: number[] = [0];
  /**
   * Entries up to this index were committed and compacted on some node before the trace began. Their terms are known
   * only if a log still has them.
   */
  compactedBefore = 0;
  /** The configuration before the first membership entry. */
  genesis: Configuration | undefined;
  /** Membership entries up to this index predate the trace, and may be unknown. */
  changesUnknownUpTo = 0;
  /** The configuration in each membership entry, by index and term. */
  readonly #changes = new Map<string, Configuration>();
  readonly #sent = new Map<string, Sending[]>();
  /** The parts of all appends that could leave at once. */
  readonly #appendParts = new Set<string>();
  /** The snapshot offers, without their positions. */
  readonly #offers = new Set<string>();
  /** For every entry that any log has held, by index and term: the term of the preceding entry. */
  readonly #before = new Map<string, number>();

  noteSent(message: Message, { by, waitsFor }: Omit<Sending, 'terms'>): void {
    const key = keyOf(message);
    const terms = termsOf(message);
    if (waitsFor <= by.persistedSequence) for (const part of partsOf(message)) this.#appendParts.add(part);
    if (message.kind === 'install-snapshot') this.#offers.add(offerKeyOf(message));
    const others = this.#sent.get(key);
    if (others === undefined) this.#sent.set(key, [{ by, waitsFor, terms }]);
    // A duplicate from the same instance can be delivered as soon as the first copy can.
    else if (!others.some((other) => other.by === by && other.waitsFor <= waitsFor && isBeginning(terms, other.terms)))
      others.push({ by, waitsFor, terms });
  }

  /**
   * Whether this message was sent, and whether the write that it waits for is durable. A message may arrive late,
   * repeatedly, or never. An append may be truncated to a non-empty prefix of its entries, and the driver may coalesce
   * the appends of one term to one follower. It may also replace an offered snapshot with that of any committed entry.
   */
  sendingOf(message: Message): 'never-sent' | 'held' | 'left' {
    const terms = termsOf(message);
    const sendings = (this.#sent.get(keyOf(message)) ?? []).filter((sending) => isBeginning(terms, sending.terms));
    if (sendings.length === 0) return this.#isFromDriver(message) ? 'left' : 'never-sent';
    return sendings.some(({ by, waitsFor }) => waitsFor <= by.persistedSequence) ? 'left' : 'held';
  }

  #isFromDriver(message: Message): boolean {
    if (message.kind === 'install-snapshot')
      return this.#offers.has(offerKeyOf(message)) && this.committed[message.index] === message.indexTerm;
    return termsOf(message).length > 0 && partsOf(message).every((part) => this.#appendParts.has(part));
  }

  noteChange({ index, term }: LogPosition, configuration: Configuration): void {
    this.#changes.set(`${index}^${term}`, configuration);
  }

  /** Returns `undefined` if no membership entry is known at this position. */
  changeAt({ index, term }: LogPosition): Configuration | undefined {
    return this.#changes.get(`${index}^${term}`);
  }

  /** The configuration in effect at a committed entry, or `undefined` if it may predate the trace. */
  changeUpTo(index: number): Configuration | undefined {
    for (let at = index; at > 0; at--) {
      const known = this.changeAt({ index: at, term: this.committed[at] ?? 0 });
      if (known !== undefined) return known;
      if (at <= this.changesUnknownUpTo) return undefined;
    }
    return this.genesis;
  }

  /** Records an entry and its predecessor, and returns whether all logs so far agree (Log Matching, by induction). */
  maybeNoteEntry({ index, term }: LogPosition, termBefore: number | undefined): boolean {
    if (termBefore === undefined) return true;
    const key = `${index}^${term}`;
    const known = this.#before.get(key);
    if (known === undefined) this.#before.set(key, termBefore);
    return known === undefined || known === termBefore;
  }
}

function termsOf(message: Message): readonly number[] {
  return message.kind === 'append' ? message.terms : [];
}

function offerKeyOf(offer: Extract<Message, { kind: 'install-snapshot' }>): string {
  return keyOf({ ...offer, index: 0, indexTerm: 0 });
}

/** Keys for the start, the commit index and each entry of an append. Each also has all its other fields. */
function partsOf(message: Message): string[] {
  if (message.kind !== 'append') return [];
  const { previousIndex, previousTerm, commit, terms } = message;
  const rest = keyOf({ ...message, previousIndex: 0, previousTerm: 0, commit: 0 });
  const entries = terms.map((term, at) => `entry ${previousIndex + 1 + at}^${term}`);
  return [`after ${previousIndex}^${previousTerm}`, `commit ${commit}`, ...entries].map((part) => rest + part);
}

/** Whether `terms` is a prefix of `whole`. An empty list matches only an empty list. */
function isBeginning(terms: readonly number[], whole: readonly number[]): boolean {
  if (terms.length === 0 || terms.length > whole.length) return terms.length === whole.length;
  return terms.every((term, position) => term === whole[position]);
}

/**
 * A key that is equal for equal messages, regardless of property order and of an append's entries. Sizes only matter
 * for flow control, and false and absent fields are the same on the wire.
 */
function keyOf(message: Message): string {
  let key = '';
  for (const [name, value] of Object.entries(message).sort(([one], [other]) => (one < other ? -1 : 1))) {
    if (name !== 'sizes' && name !== 'terms' && value !== undefined && value !== false) key += `${name} ${value};`;
  }
  return key;
}
