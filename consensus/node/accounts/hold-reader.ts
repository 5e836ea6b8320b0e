// Reads one hold, open or ended, and finds its transactions (docs/internals/accounts.md, "Holds").

import { byteString } from '#model/bytes.js';
import type { AccountBook } from '../../accounts/account-book.ts';
import { endedHoldId, endedHoldOf } from '../../accounts/derived-records.ts';
import { amountOf, holdPrefix, orderedId } from '../../accounts/ordered-records.ts';
import { reportedHolds } from '../../accounts/reported-holds.ts';
import type { Account } from '../../accounts/table-view.ts';
import type { FoundHold, OffsetRange } from '../../ports/account-reads.ts';
import type { ByteString, HoldId } from '../../vocabulary/accounts.ts';
import { defined } from '../../vocabulary/assert.ts';
import { placementIn } from '../../vocabulary/effects.ts';
import type { Posted } from '../../vocabulary/posted.ts';
import { UNAVAILABLE } from './account-history.ts';
import type { HoldPlacements, PlacementSource } from './hold-placements.ts';
import { HistoryError, isGoneHistory, LegChain } from './leg-chain.ts';
import { recordsIn } from './ordered-reads.ts';
import type { Candidates } from './transaction-search.ts';

export interface HoldSource extends PlacementSource {
  readonly book: AccountBook;
  readonly placements: HoldPlacements;
}

interface LocatedHold {
  readonly hold: Omit<FoundHold, 'captured'>;
  /** The offsets of its transactions in cluster format 3, ascending. */
  readonly indexed: readonly number[];
  /** What those have added to the sum of its held and captured amounts, less what an earlier end has freed. */
  readonly total: bigint;
  /** `undefined` while it is open. */
  readonly endedAt: number | undefined;
}

/** Must be created in the synchronous step that reads `source.log`. Any method may reject with `HistoryError`. */
export class HoldReader {
  readonly #source: HoldSource;
  readonly #id: ByteString;
  readonly #digest: ByteString;
  readonly #open: LocatedHold['hold'] | undefined;
  #located: Promise<LocatedHold | undefined> | undefined;

  constructor({ id, digest }: HoldId, source: HoldSource) {
    const { holds, table } = source.book;
    this.#source = source;
    this.#id = id;
    this.#digest = byteString(digest);
    const open = holds.get(this.#digest);
    if (open === undefined) return;
    const { amount, expiresAt, placedAt } = open;
    this.#open = { id, from: table.idOf(open.from), to: table.idOf(open.to), state: 'open', amount, expiresAt, placedAt };
  }

  async read(): Promise<FoundHold | undefined> {
    const located = await this.#locate();
    if (located === undefined) return undefined;
    const { hold, indexed, total } = located;
    if (indexed[0] === hold.placedAt) return { ...hold, captured: total - hold.amount };
    if (this.#accountsOf(hold).some(({ lastOffset }) => lastOffset < hold.placedAt)) return { ...hold, captured: 0n };
    if (hold.state === 'open' && hold.placedAt < this.#source.history.firstOffset) return { ...hold, captured: undefined };
    const posted = await this.#postedAt(hold.placedAt).catch(hold.state === 'open' ? noneIfGone : undefined);
    if (posted === undefined) return { ...hold, captured: undefined };
    const placed = defined(placementIn(posted.mutations(), this.#digest), 'the placement of a hold');
    return { ...hold, captured: placed.amount + total - hold.amount };
  }

  /** The next part of the range to search, and ascending offsets that include the hold's transactions in it. */
  async candidates(rest: OffsetRange, { newestFirst }: { readonly newestFirst: boolean }): Promise<Candidates> {
    this.#located ??= this.#locate();
    const located = await this.#located;
    if (located === undefined || located.indexed[0] === located.hold.placedAt) return { ...rest, offsets: located?.indexed ?? [] };
    const { history, pacer, log } = this.#source;
    const { hold, indexed, endedAt = log.lastOffset + 1 } = located;
    // The intact log is searched first, because it may fill the page.
    const intact = history.firstIntactOffset;
    const range = newestFirst && intact < rest.until ? { ...rest, since: Math.max(rest.since, intact) } : rest;
    // Before format 3, only captures change an open hold, and each has a leg on both accounts.
    const [from, to] = this.#accountsOf(hold);
    const chain = new LegChain(from.transactions < to.transactions ? from : to, history, pacer, log.wait);
    const end = Math.min(endedAt, indexed[0] ?? endedAt);
    const linked = { since: Math.max(range.since, hold.placedAt), until: Math.min(range.until, end) };
    const captures = linked.since >= linked.until ? [] : await (newestFirst ? chain.newestOffsets(linked) : chain.oldestOffsets(linked));
    const part = newestFirst ? { since: captures[0] ?? range.since } : { until: (captures.at(-1) ?? range.until - 1) + 1 };
    return { ...range, ...part, offsets: [...new Set([hold.placedAt, ...captures, end, ...indexed])] };
  }

  async #locate(): Promise<LocatedHold | undefined> {
    const { history, log, placements } = this.#source;
    const [prefix, end] = [holdPrefix(this.#digest), log.lastOffset + 1];
    const indexed: number[] = [];
    let total = 0n;
    for await (const records of recordsIn(history, { from: orderedId(prefix, 0), to: orderedId(prefix, end), isDescending: false }, end)) {
      for (const record of records) {
        indexed.push(record.offset);
        total += amountOf(record);
      }
    }
    if (this.#open !== undefined) return { hold: this.#open, indexed, total, endedAt: undefined };
    const records = await history.records([endedHoldId(this.#digest)]);
    if (records === UNAVAILABLE) throw new HistoryError(records);
    const [record] = records;
    if (record === undefined || record.offset >= end) return undefined;
    const endedAt = record.offset;
    const { state, placedAt: recorded } = endedHoldOf(record.content);
    const reported = reportedHolds((await this.#postedAt(endedAt)).decodeOutcome()).get(this.#id);
    const last = defined(reported, 'the end of a hold');
    const placedAt = recorded === 0 ? await placements.find(this.#digest, endedAt, this.#source) : recorded;
    return { hold: { ...last, state, amount: 0n, placedAt }, indexed, total: recorded === 0 ? total - last.amount : total, endedAt };
  }

  #accountsOf({ from, to }: LocatedHold['hold']): [Account, Account] {
    const { book } = this.#source;
    return [defined(book.find(from), 'an account of a hold'), defined(book.find(to), 'an account of a hold')];
  }

  async #postedAt(offset: number): Promise<Posted> {
    const { history, pacer, log } = this.#source;
    const logged = await pacer.run(() => history.transactionAt(offset, log.wait));
    if (typeof logged === 'string') throw new HistoryError(logged);
    return logged.posted;
  }
}

/** An open hold does not depend on its placement, which may be lost, or be compacted during the read. */
function noneIfGone(error: unknown): undefined {
  if (isGoneHistory(error)) return undefined;
  throw error;
}
