// Random reads of a scoped caller from a simulated node. It checks only what depends on the grant, because
// account-reader.ts checks the rest.
import { byteStringOf, textOfBytes } from '@ledgerline/client/internal';
import type { PartitionService } from '../../consensus/ports/service.ts';
import type { NodeId } from '../../consensus/vocabulary/types.ts';
import { envelopeReference } from '../../rpc/protocol/envelope.ts';
import { openHoldsOf, totalsOf } from '../support/account-books.ts';
import { compareBytes, someHold, someTags, statementOf } from '../support/account-reports.ts';
import type { Scope } from '../support/grant-model.ts';
import { KEY_PREFIXES } from '../support/grant-requests.ts';
import { FORBIDDEN } from '../support/scoped-results.ts';
import { AccountQueries } from './account-queries.ts';
import type { AccountReaderOptions } from './account-reader.ts';
import { encodedTagsOf, holdIdOf } from './account-wire.ts';
import { assetTotalsOf, lineOf } from './bookkeeping-reads.ts';
import { GrantChecker } from './grant-checker.ts';

/** A search covers this many of the newest transactions. */
const SEARCH_OFFSETS = 10;
const UNBOUNDED = { since: undefined, until: undefined, limit: 5, newestFirst: true };

/** The response is compared only if the node has not refused. */
interface ScopedRead {
  readonly isAllowed: (scope: Scope) => boolean;
  readonly found?: unknown;
  readonly expected?: (scope: Scope) => unknown;
  readonly isAnswered: boolean;
}

interface ScopedReaderOptions extends AccountReaderOptions {
  readonly searchesTags: boolean;
}

export class ScopedReader {
  readonly #caller: string;
  readonly #options: ScopedReaderOptions;
  readonly #grants: GrantChecker;

  constructor(caller: string, options: ScopedReaderOptions) {
    this.#caller = caller;
    this.#options = options;
    this.#grants = new GrantChecker(options);
  }

  /** Runs on the node, without the simulated network. */
  async read(node: NodeId, service: PartitionService): Promise<void> {
    const { checker, random, report, coverage } = this.#options;
    const { accounts, lastOffset: floor } = checker.committed;
    const queries = new AccountQueries({ service, floor, format: 3, report, coverage, scope: byteStringOf(this.#caller) });
    const id = random.pick([...accounts.model.books.accounts.keys(), 'unknown']);
    const reads = [this.#get, this.#statement, this.#holds, this.#report, this.#hold, this.#key, this.#search];
    const { isAllowed, isAnswered, found, expected } = await random.pick(reads).call(this, queries, id);
    if (!isAnswered && !queries.isForbidden) return;
    const status = service.status();
    const call = {
      caller: this.#caller,
      floor,
      kind: status.role === 'leader' ? 'read' : 'read on a follower',
      asked: queries.asked,
    } as const;
    this.#grants.check({ ...call, node, status }, isAnswered ? found : FORBIDDEN, (scope) => {
      if (scope.grant === undefined || !isAllowed(scope)) return FORBIDDEN;
      return isAnswered ? expected?.(scope) : undefined;
    });
  }

  get #model() {
    return this.#options.checker.committed.accounts.model;
  }

  async #get(node: AccountQueries, id: string): Promise<ScopedRead> {
    const answer = await node.query({ kind: 'get', ids: [byteStringOf(id)] });
    return { isAllowed: (scope) => scope.has('read', id), isAnswered: answer !== undefined };
  }

  async #statement(node: AccountQueries, id: string): Promise<ScopedRead> {
    const answer = await node.query({ kind: 'statement', account: byteStringOf(id), ...UNBOUNDED, after: undefined }, () => 1);
    const { lines = [], untilOffset = 0 } = answer?.kind === 'statement' ? answer : {};
    const found = lines.map((line) => line.key && lineOf(line).key);
    const expected = (scope: Scope) => {
      const all = statementOf(this.#model, id, { asOf: untilOffset - 1 }).toReversed();
      return all.slice(0, lines.length).map((line) => scope.visibleLine(line).key);
    };
    return { isAllowed: (scope) => scope.has('read', id), isAnswered: answer !== undefined, found, expected };
  }

  async #holds(node: AccountQueries, id: string): Promise<ScopedRead> {
    const answer = await node.scan({ kind: 'holds', account: byteStringOf(id), afterOffset: 0 });
    const found = answer?.holds.map((hold) => textOfBytes(hold.id) || undefined);
    const expected = (scope: Scope) => openHoldsOf(this.#model.booksAt(answer?.offset ?? 0), id).map((hold) => scope.visibleHold(hold).id);
    return { isAllowed: (scope) => scope.has('read', id), isAnswered: answer !== undefined, found, expected };
  }

  async #report(node: AccountQueries): Promise<ScopedRead> {
    const isList = this.#options.random.chance(0.5);
    const answer = await node.scan(isList ? { kind: 'list', prefix: '', after: '' } : { kind: 'totals', prefix: '' });
    const found = isList ? answer?.accounts.map((account) => textOfBytes(account?.id ?? '')) : assetTotalsOf(answer?.totals ?? []);
    const expected = (scope: Scope) => {
      const accounts = scope.readable(this.#model.booksAt(answer?.offset ?? 0).accounts);
      return isList ? [...accounts.keys()].sort(compareBytes) : totalsOf({ accounts });
    };
    return { isAllowed: () => true, isAnswered: answer !== undefined, found, expected };
  }

  async #hold(node: AccountQueries): Promise<ScopedRead> {
    const id = someHold(this.#model, this.#options.random);
    const answer = await node.query({ kind: 'hold', hold: holdIdOf(id) }, () => 1);
    return { isAllowed: (scope) => scope.mayGetHold(id), isAnswered: answer !== undefined };
  }

  /** `keyAccess` is the check of a lookup. */
  async #key(node: AccountQueries): Promise<ScopedRead> {
    const { random } = this.#options;
    const name = `${random.pick([KEY_PREFIXES[this.#caller], ...Object.values(KEY_PREFIXES)])}key-${random.integer(0, 50)}`;
    const key = envelopeReference({ kind: 'named', bytes: Buffer.from(name) });
    const answer = await node.query(random.chance(0.5) ? { kind: 'keyAccess', key } : { kind: 'transaction', key }, () => 1);
    return { isAllowed: (scope) => scope.forKeyedReads().hasReadablePrefix(name), isAnswered: answer !== undefined };
  }

  async #search(node: AccountQueries): Promise<ScopedRead> {
    const [since, until] = [Math.max(1, node.floor - SEARCH_OFFSETS), node.floor + 1];
    const range = { since: { kind: 'offset', offset: since }, until: { kind: 'offset', offset: until }, afterOffset: undefined } as const;
    const tags = this.#options.searchesTags ? someTags(this.#model, this.#options.random) : {};
    const answer = await node.query(
      { kind: 'transactions', ...UNBOUNDED, ...range, tags: encodedTagsOf(tags), declined: true },
      () => since,
    );
    const { transactions = [], rest = undefined } = answer?.kind === 'transactions' ? answer : {};
    const expected = (scope: Scope) => {
      const offsets = scope.matchesOf({ tags, declined: true }).map(({ offset }) => offset);
      return offsets.filter((offset) => offset >= (rest?.until ?? since) && offset < until).reverse();
    };
    return { isAllowed: () => true, isAnswered: answer !== undefined, found: transactions.map(({ offset }) => offset), expected };
  }
}
