// Random account reads from a simulated node. Each is compared with the model at the offset of its response.
import { isDeepStrictEqual } from 'node:util';
import { byteStringOf, textOfBytes } from '@ledgerline/client/internal';
import type { Random } from '../../cmd/shared/random.ts';
import type { AccountState, FoundHold } from '../../consensus/ports/account-reads.ts';
import type { PartitionService } from '../../consensus/ports/service.ts';
import type { NodeId } from '../../consensus/vocabulary/types.ts';
import { type Account, balanceOf, openHoldsOf, totalsOf } from '../support/account-books.ts';
import type { AccountModel } from '../support/account-model.ts';
import { holdAt, someHold, statementOf } from '../support/account-reports.ts';
import { show } from './account-checker.ts';
import { AccountQueries, type Read } from './account-queries.ts';
import { holdIdOf } from './account-wire.ts';
import { assetTotalsOf, BookkeepingReads, lineOf } from './bookkeeping-reads.ts';
import type { PartitionChecker } from './checkers.ts';
import type { Coverage } from './coverage.ts';
import type { Report } from './violation.ts';

/** The first accounts have the most postings. */
const HOT_ACCOUNTS = 3;

export interface AccountReaderOptions {
  readonly checker: PartitionChecker;
  readonly random: Random;
  readonly report: Report;
  readonly coverage: Coverage;
  readonly hasCards: boolean;
}

export class AccountReader {
  readonly #options: AccountReaderOptions;
  readonly #bookkeeping: BookkeepingReads;

  constructor(options: AccountReaderOptions) {
    this.#options = options;
    this.#bookkeeping = new BookkeepingReads(options.checker.committed, options.random.fork('bookkeeping'));
  }

  /** Runs on the node, without the simulated network. */
  async read(node: NodeId, service: PartitionService): Promise<void> {
    const { checker, random, report, coverage } = this.#options;
    const { accounts, lastOffset: floor } = checker.committed;
    const queries = new AccountQueries({ service, floor, format: accounts.format(), report, coverage });
    const nextPage = this.#bookkeeping.takeNextPage();
    const read = await (nextPage !== undefined && random.chance(0.7) ? nextPage(queries) : this.#startRead(queries));
    if (read === undefined) return;
    const { kind, offset = floor, found } = read;
    coverage.hit(`accounts: read ${kind}`);
    checker.acknowledges(node, offset, service.status());
    if (offset < floor) report('linearizability', `${node} reads accounts at offset ${offset}, but ${floor} was committed before`);
    const expected = read.expected(accounts.model);
    if (!isDeepStrictEqual(found, expected))
      report('accounts', `${node} reads ${show(queries.asked)} as ${show(found)}, not ${show(expected)}`);
  }

  #startRead(node: AccountQueries): Promise<Read | undefined> {
    const { checker, random, hasCards } = this.#options;
    if (hasCards && random.chance(0.6)) {
      const hold = someHold(checker.committed.accounts.model, random);
      return random.chance(0.6) ? this.#hold(node, hold) : this.#bookkeeping.search(node, hold);
    }
    const ids = [...checker.committed.accounts.model.books.accounts.keys(), 'unknown'];
    const id = random.pick(random.chance(0.6) ? ids.slice(0, HOT_ACCOUNTS) : ids);
    const past = random.integer(0, node.floor);
    return random.pick([
      () => this.#get(node, ids),
      () => this.#get(node, ids),
      () => this.#balances(node, ids, past),
      () => this.#statement(node, id, past + 1),
      () => (random.chance(0.5) ? this.#totals(node) : this.#holds(node, id)),
      () => this.#bookkeeping.balances(node, [id, random.pick(ids)]),
      () => this.#bookkeeping.report(node),
      () => this.#bookkeeping.statement(node, id),
      () => this.#bookkeeping.statement(node, id),
      () => this.#bookkeeping.search(node),
      () => this.#bookkeeping.search(node),
      () => this.#bookkeeping.transaction(node),
    ])();
  }

  async #get(node: AccountQueries, ids: readonly string[]): Promise<Read | undefined> {
    const answer = await node.query({ kind: 'get', ids: ids.map(byteStringOf) });
    if (answer?.kind !== 'accounts') return undefined;
    const { offset, accounts } = answer;
    const expected = (model: AccountModel) => ids.map((id) => fieldsOf(model.booksAt(offset).accounts.get(id)));
    return { kind: 'get', offset, found: accounts.map(fieldsOf), expected };
  }

  async #balances(node: AccountQueries, ids: readonly string[], offset: number): Promise<Read | undefined> {
    const answer = await node.query({ kind: 'balances', ids: ids.map(byteStringOf), asOf: { kind: 'offset', offset } }, () => offset + 1);
    if (answer?.kind !== 'balances') return undefined;
    const found = answer.balances.map((past) => past?.balance);
    const expected = (model: AccountModel) => {
      const accounts = ids.slice(0, Math.max(1, found.length)).map((id) => model.booksAt(offset).accounts.get(id));
      return accounts.map((account) => account && balanceOf(account));
    };
    return { kind: 'asOf', offset: undefined, found, expected };
  }

  /** Reads the first page, which must not skip a line. */
  async #statement(node: AccountQueries, id: string, since: number): Promise<Read | undefined> {
    const newestFirst = this.#options.random.chance(0.5);
    const range = { since: { kind: 'offset', offset: since }, until: undefined, after: undefined, limit: undefined } as const;
    const answer = await node.query({ kind: 'statement', account: byteStringOf(id), ...range, newestFirst }, () => since);
    if (answer?.kind !== 'statement') return undefined;
    const { lines, more, untilOffset } = answer;
    const expected = (model: AccountModel) => {
      const all = statementOf(model, id, { asOf: untilOffset - 1 }).filter(({ offset }) => offset >= since);
      return (newestFirst ? all.toReversed() : all).slice(0, more ? lines.length : undefined);
    };
    return { kind: 'statement', offset: untilOffset - 1, found: lines.map(lineOf), expected };
  }

  async #totals(node: AccountQueries): Promise<Read | undefined> {
    const answer = await node.scan({ kind: 'totals', prefix: '' });
    if (answer === undefined) return undefined;
    const { offset, totals } = answer;
    return { kind: 'totals', offset, found: assetTotalsOf(totals), expected: (model) => totalsOf(model.booksAt(offset)) };
  }

  /** The response has no offset, so it may reflect any that has committed since the call arrived. */
  async #hold(node: AccountQueries, id: string): Promise<Read | undefined> {
    const { checker, coverage } = this.#options;
    const { model } = checker.committed.accounts;
    const placedAt = () => model.placementOf(id)?.offset ?? Number.POSITIVE_INFINITY;
    const answer = await node.query({ kind: 'hold', hold: holdIdOf(id) }, () =>
      model.endOf(id) === undefined ? Number.POSITIVE_INFINITY : placedAt(),
    );
    if (answer?.kind !== 'hold') return undefined;
    const named = ({ placedAt: offset, ...hold }: FoundHold) => ({
      ...hold,
      id: textOfBytes(hold.id),
      from: textOfBytes(hold.from),
      to: textOfBytes(hold.to),
      offset,
    });
    const found = answer.hold && named(answer.hold);
    const expected = () => {
      const isOld = model.placementOf(id)?.format === 2;
      const isUnknown = isOld && found?.state === 'open' && found.captured === undefined && placedAt() < node.firstOffset;
      if (found !== undefined)
        coverage.hit(`cards: read ${found.state === 'open' ? 'an open' : 'an ended'} hold${isOld ? ' from format 2' : ''}`);
      const offsets = [node.floor, ...model.historyOf(id).flatMap(({ offset }) => (offset > node.floor ? [offset] : []))];
      const states = offsets
        .map((offset) => holdAt(model, id, offset))
        .map((hold) => (hold && isUnknown ? { ...hold, captured: undefined } : hold));
      return states[
        Math.max(
          0,
          states.findIndex((hold) => isDeepStrictEqual(hold, found)),
        )
      ];
    };
    return { kind: 'hold', offset: undefined, found, expected };
  }

  async #holds(node: AccountQueries, account: string): Promise<Read | undefined> {
    const answer = await node.scan({ kind: 'holds', account: byteStringOf(account), afterOffset: 0 });
    if (answer === undefined) return undefined;
    const { offset, holds } = answer;
    const found = holds.map(({ id, amount, expiresAt }) => [textOfBytes(id), amount, expiresAt]);
    const expected = (model: AccountModel) =>
      openHoldsOf(model.booksAt(offset), account).map(({ id, amount, expiresAt }) => [id, amount, expiresAt]);
    return { kind: 'holds', offset, found, expected };
  }
}

function fieldsOf(account: Account | AccountState | undefined): unknown {
  if (account === undefined) return undefined;
  const { asset, debits, credits, heldDebits, heldCredits, min, max, status } = account;
  return { asset: 'openedWith' in account ? asset : textOfBytes(asset), debits, credits, heldDebits, heldCredits, min, max, status };
}
