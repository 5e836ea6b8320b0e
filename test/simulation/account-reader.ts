// Random account reads from a simulated node. Each is compared with the model at the offset of its response.
import { isDeepStrictEqual } from 'node:util';
import { byteStringOf, textOfBytes } from '@ledgerline/client/internal';
import type { Random } from '../../cmd/shared/random.ts';
import type { AccountQuery, AccountScanQuery, AccountState, ScanPart } from '../../consensus/ports/account-reads.ts';
import type { PartitionService } from '../../consensus/ports/service.ts';
import type { NodeId } from '../../consensus/vocabulary/types.ts';
import { accountsOf, labelOf, balanceOf as loggedBalanceOf } from '../../rpc/protocol/statement-fields.ts';
import { type Account, type AccountModel, balanceOf, openHoldsOf, totalsOf } from '../support/account-model.ts';
import { show } from './account-checker.ts';
import type { PartitionChecker } from './checkers.ts';
import type { Coverage } from './coverage.ts';
import type { Report } from './violation.ts';

const READ_MS = 300;
const DECODER = { accountsOf, labelOf, balanceOf: loggedBalanceOf };

export interface AccountReaderOptions {
  readonly checker: PartitionChecker;
  readonly random: Random;
  readonly report: Report;
  readonly coverage: Coverage;
}

/** A node's response, and the model's value at the same offset. */
interface Read {
  readonly kind: string;
  /** The newest offset that the response reflects. `undefined` for a historical read. */
  readonly offset: number | undefined;
  readonly found: unknown;
  readonly expected: (model: AccountModel) => unknown;
}

export class AccountReader {
  readonly #options: AccountReaderOptions;

  constructor(options: AccountReaderOptions) {
    this.#options = options;
  }

  /** Runs on the node, without the simulated network. */
  async read(node: NodeId, service: PartitionService): Promise<void> {
    const { checker, random, report, coverage } = this.#options;
    const { accounts, lastOffset: floor } = checker.committed;
    const ids = [...accounts.model.books.accounts.keys(), 'unknown'];
    const id = random.pick(ids);
    const past = random.integer(0, floor);
    const read = await random.pick([
      () => this.#get(service, ids),
      () => this.#balances(service, ids, past),
      () => this.#statement(service, id, past + 1),
      () =>
        this.#scan(
          service,
          random.pick([
            { kind: 'totals', prefix: '' },
            { kind: 'holds', account: byteStringOf(id), afterOffset: 0 },
          ]),
        ),
    ])();
    if (read === undefined) return;
    const { kind, offset = floor, found } = read;
    coverage.hit(`accounts: read ${kind}`);
    checker.acknowledges(node, offset, service.status());
    if (offset < floor) report('linearizability', `${node} reads accounts at offset ${offset}, but ${floor} was committed before`);
    const expected = read.expected(accounts.model);
    if (!isDeepStrictEqual(found, expected)) report('accounts', `${node} reads ${kind} of ${id} as ${show(found)}, not ${show(expected)}`);
  }

  async #get(service: PartitionService, ids: readonly string[]): Promise<Read | undefined> {
    const answer = await this.#query(service, { kind: 'get', ids: ids.map(byteStringOf) }, Number.POSITIVE_INFINITY);
    if (answer.kind !== 'accounts') return undefined;
    const { offset, accounts } = answer;
    const expected = (model: AccountModel) => ids.map((id) => fieldsOf(model.booksAt(offset).accounts.get(id)));
    return { kind: 'get', offset, found: accounts.map(fieldsOf), expected };
  }

  async #balances(service: PartitionService, ids: readonly string[], offset: number): Promise<Read | undefined> {
    const answer = await this.#query(
      service,
      { kind: 'balances', ids: ids.map(byteStringOf), asOf: { kind: 'offset', offset } },
      offset + 1,
    );
    if (answer.kind !== 'balances') return undefined;
    const found = answer.balances.map((past) => past?.balance);
    const expected = (model: AccountModel) => {
      const accounts = ids.slice(0, Math.max(1, found.length)).map((id) => model.booksAt(offset).accounts.get(id));
      return accounts.map((account) => account && balanceOf(account));
    };
    return { kind: 'asOf', offset: undefined, found, expected };
  }

  /** Reads the first page, which must not skip a line. */
  async #statement(service: PartitionService, id: string, since: number): Promise<Read | undefined> {
    const newestFirst = this.#options.random.chance(0.5);
    const range = { since: { kind: 'offset', offset: since }, until: undefined, after: undefined, limit: undefined } as const;
    const answer = await this.#query(service, { kind: 'statement', account: byteStringOf(id), ...range, newestFirst }, since);
    if (answer.kind !== 'statement') return undefined;
    const { lines, more, untilOffset } = answer;
    const found = lines.map(({ offset, timestamp, counterparty, amount, balance }) => [
      offset,
      timestamp,
      textOfBytes(counterparty),
      amount,
      balance,
    ]);
    const expected = (model: AccountModel) => {
      const all = model.statement(id).filter(({ offset }) => offset >= since && offset < untilOffset);
      const page = (newestFirst ? all.toReversed() : all).slice(0, more ? lines.length : undefined);
      return page.map(({ offset, timestamp, counterparty, amount, balance }) => [offset, timestamp, counterparty, amount, balance]);
    };
    return { kind: 'statement', offset: untilOffset - 1, found, expected };
  }

  async #scan(service: PartitionService, query: Extract<AccountScanQuery, { kind: 'totals' | 'holds' }>): Promise<Read | undefined> {
    const scan = await service.scanAccounts(query, READ_MS);
    if (scan.kind === 'refused') return undefined;
    const parts: ScanPart[] = [];
    while (parts.at(-1)?.isLast !== true) {
      const part = await scan.next();
      if (part.kind === 'refused') return undefined;
      parts.push(part);
    }
    const offset = parts.at(-1)?.offset ?? 0;
    if (query.kind === 'totals') {
      const totals = parts.flatMap((part) => part.totals);
      const found = Object.fromEntries(totals.map(({ asset, debits, credits }) => [asset, { debits, credits, balance: 0n }]));
      return { kind: 'totals', offset, found, expected: (model) => totalsOf(model.booksAt(offset)) };
    }
    const found = parts.flatMap(({ holds }) => holds).map(({ id, amount, expiresAt }) => [textOfBytes(id), amount, expiresAt]);
    const expected = (model: AccountModel) =>
      openHoldsOf(model.booksAt(offset), textOfBytes(query.account)).map(({ id, amount, expiresAt }) => [id, amount, expiresAt]);
    return { kind: 'holds', offset, found, expected };
  }

  /** The read needs the log from `firstNeeded` on, so COMPACTED is valid only if that offset was compacted. */
  async #query(service: PartitionService, query: AccountQuery, firstNeeded: number): ReturnType<PartitionService['readAccounts']> {
    const answer = await service.readAccounts(query, { timeoutMs: READ_MS, schedule: (read) => read(), decoder: DECODER });
    if (answer.kind !== 'refused') return answer;
    const isWrong = answer.code === 'INVALID' || (answer.code === 'COMPACTED' && firstNeeded >= (answer.offset ?? 0));
    if (isWrong) this.#options.report('answer', `${show(query)} is refused with ${show(answer)}`);
    if (answer.code === 'COMPACTED') this.#options.coverage.hit('accounts: read below retention');
    return answer;
  }
}

function fieldsOf(account: Account | AccountState | undefined): unknown {
  if (account === undefined) return undefined;
  const { asset, debits, credits, heldDebits, heldCredits, min, max, status } = account;
  return { asset, debits, credits, heldDebits, heldCredits, min, max, status };
}
