// Linearizable reads of the accounts, on any node. Each waits until the ledger has applied the leader's committed
// offset, and then reads only applied state. Statements are in statements.ts, and large scans in scan-steps.ts.

import type { Account } from '../../accounts/table-view.ts';
import type { Ledger } from '../../ledger/ledger.ts';
import type {
  AccountAnswer,
  AccountQuery,
  AccountScan,
  AccountScanQuery,
  BalancesQuery,
  LogBound,
  LoggedDecoder,
  PastBalance,
  StatementQuery,
} from '../../ports/account-reads.ts';
import { ArchiveUnavailableError } from '../../ports/archive.ts';
import type { AccountReadOptions, PartitionService, ReleaseBudget } from '../../ports/service.ts';
import { allSnapshots } from '../../ports/snapshot-store.ts';
import type { Cancel } from '../../ports/timers.ts';
import type { ByteString } from '../../vocabulary/accounts.ts';
import { ACCOUNT_HISTORY_CALL_MS } from '../../vocabulary/limits.ts';
import type { Refusal } from '../../vocabulary/types.ts';
import type { PartitionContext, RunningReplica } from '../background/context.ts';
import { Deadline } from '../background/deadline.ts';
import type { ArchiveWait } from '../log/archive-fetches.ts';
import type { HistoryReader } from '../log/history-reader.ts';
import { linearizableOffset } from '../state/read-index.ts';
import type { AccountHistory } from './account-history.ts';
import { HistoryError, LegChain } from './leg-chain.ts';
import { type AppliedLog, firstOffsetAt } from './offset-at-time.ts';
import { OpenScans } from './open-scans.ts';
import { ReadPacer } from './read-pacer.ts';
import { ScanSteps, stateOf } from './scan-steps.ts';
import { balanceAt, EMPTY_PAGE, statementPage } from './statements.ts';

const SHUTTING_DOWN: Refusal = { kind: 'refused', code: 'SHUTTING_DOWN', outcome: 'none' };
const NOT_FINALIZED: Refusal = { kind: 'refused', code: 'NOT_FINALIZED', outcome: 'none' };
const OVERLOADED: Refusal = { kind: 'refused', code: 'OVERLOADED', outcome: 'none' };
const RESTORING: Refusal = { ...OVERLOADED, detail: 'the node is restoring a snapshot' };
const UNREADABLE: Refusal = { ...OVERLOADED, detail: 'the node currently cannot read part of the log' };

/** How long a call waits once it needs the archive. With the wait for the leader, it fits in a client's attempt. */
const ARCHIVE_CALL_MS = 1_200;
/** How long the read behind such a call waits for one request. */
const ARCHIVE_REQUEST_MS = 10_000;

export interface ReadReplica extends RunningReplica {
  readonly ledger: Ledger;
  readonly history: AccountHistory;
  readonly historyReader: HistoryReader;
  readonly isHalted: boolean;
}

export class AccountReads {
  readonly #context: PartitionContext;
  readonly #replica: ReadReplica;
  readonly #service: PartitionService;
  readonly #pacer: ReadPacer;
  readonly #scans: OpenScans;

  constructor(context: PartitionContext, replica: ReadReplica, service: PartitionService) {
    this.#context = context;
    this.#replica = replica;
    this.#service = service;
    this.#pacer = new ReadPacer(context);
    this.#scans = new OpenScans(context, this.#pacer);
  }

  /** See `PartitionService.readAccounts`. */
  async read(query: AccountQuery, { timeoutMs, schedule, decoder }: AccountReadOptions): Promise<AccountAnswer | Refusal> {
    const refusal = await this.#catchUp(timeoutMs);
    if (refusal !== undefined) return refusal;
    if (query.kind === 'get') {
      const get = () => this.#unavailability() ?? this.#get(query.ids);
      return query.ids.length === 1 ? get() : this.#pacer.run(get);
    }
    try {
      return await schedule(async (release) => this.#unavailability() ?? this.#readHistory(query, decoder, release));
    } catch (error) {
      if (error instanceof ArchiveUnavailableError) return this.#unavailability() ?? { ...OVERLOADED, detail: error.message };
      if (!(error instanceof HistoryError)) throw error;
      return this.#unavailability() ?? (error.reason === 'compacted' ? this.#compacted(query) : UNREADABLE);
    }
  }

  /** See `PartitionService.scanAccounts`. */
  async scan(query: AccountScanQuery, timeoutMs: number): Promise<AccountScan | Refusal> {
    const refusal = await this.#catchUp(timeoutMs);
    if (refusal !== undefined) return refusal;
    const { ledger } = this.#replica;
    const book = ledger.accounts;
    const steps = new ScanSteps(query, book, () => ledger.appliedOffset);
    // Restoring a snapshot replaces the `AccountBook`.
    return this.#scans.open(steps, () => this.#unavailability() ?? (ledger.accounts === book ? undefined : RESTORING));
  }

  close(): void {
    this.#scans.close();
  }

  /** Waits until everything that was acknowledged before the call is applied here. */
  async #catchUp(timeoutMs: number): Promise<Refusal | undefined> {
    const deadline = new Deadline(this.#context.timers, timeoutMs);
    try {
      const offset = await linearizableOffset({ context: this.#context, replica: this.#replica, service: this.#service }, deadline);
      if (typeof offset !== 'number') return offset;
      if (!(await this.#waitUntilApplied(offset, deadline))) return this.#unavailability() ?? OVERLOADED;
      return this.#context.clusterFormat() === 1 ? NOT_FINALIZED : this.#unavailability();
    } finally {
      deadline.cancel();
    }
  }

  async #waitUntilApplied(offset: number, deadline: Deadline): Promise<boolean> {
    const isApplied = (): boolean => this.#replica.ledger.appliedOffset >= offset;
    if (isApplied() || deadline.isExpired) return isApplied();
    await new Promise<void>((resolve) => {
      const done = (): void => {
        cancel();
        resolve();
      };
      const cancel = this.#service.onApplied(() => isApplied() && done());
      deadline.onExpired(done);
    });
    return isApplied();
  }

  #unavailability(): Refusal | undefined {
    if (this.#replica.isHalted || this.#context.closableTimers.isClosed) return SHUTTING_DOWN;
    return this.#replica.restorer.isActive ? RESTORING : undefined;
  }

  #get(ids: readonly ByteString[]): AccountAnswer {
    const accounts = ids.map((id) => this.#find(id)).map((account) => account && stateOf(account));
    return { kind: 'accounts', offset: this.#replica.ledger.appliedOffset, accounts };
  }

  /**
   * If the archive takes too long, the call is rejected, but the read continues to its first line or balance. The links
   * that it has followed are remembered, so the client's retries make progress.
   */
  #readHistory(query: BalancesQuery | StatementQuery, decoder: LoggedDecoder, release?: ReleaseBudget): Promise<AccountAnswer | Refusal> {
    return new Promise((resolve, reject) => {
      let cancel: Cancel | undefined;
      const onWait = (): void => {
        release?.();
        cancel ??= this.#context.timers.after(ARCHIVE_CALL_MS, () => reject(this.#replica.historyReader.slowError()));
      };
      const log = this.#appliedLog({ ms: ARCHIVE_REQUEST_MS, onWait });
      const read = query.kind === 'balances' ? this.#balances(query, log, decoder) : this.#statement(query, log, decoder);
      void read.then(resolve, reject).then(() => cancel?.());
    });
  }

  async #balances({ ids, asOf }: BalancesQuery, log: AppliedLog, decoder: LoggedDecoder): Promise<AccountAnswer | Refusal> {
    const isTimeUp = this.#startTimeBudget();
    if (asOf.kind === 'offset' && asOf.offset > log.lastOffset) return beyondLog('asOf', asOf.offset, log);
    const end = asOf.kind === 'offset' ? asOf.offset + 1 : await firstOffsetAt(log, asOf.time + 1);
    if (end === undefined || end < log.reader.start.nextOffset) throw new HistoryError('compacted');
    const offset = end - 1;
    const balances: (PastBalance | undefined)[] = [];
    for (const id of ids) {
      const account = await this.#pacer.run(() => this.#find(id));
      if (account === undefined || account.openedAt > offset) balances.push(undefined);
      else balances.push({ asset: account.settings.asset, balance: await balanceAt(this.#chainOf(account, log), offset, decoder) });
      if (isTimeUp()) break;
    }
    return { kind: 'balances', offset, balances };
  }

  async #statement(query: StatementQuery, log: AppliedLog, decoder: LoggedDecoder): Promise<AccountAnswer | Refusal> {
    const { since, until, after, limit, newestFirst } = query;
    const isTimeUp = this.#startTimeBudget();
    const account = this.#find(query.account);
    const { table } = this.#replica.ledger.accounts;
    const next = log.lastOffset + 1;
    if (since?.kind === 'offset' && since.offset > next) return beyondLog('since', since.offset, log);
    if (until?.kind === 'offset' && until.offset > next) return beyondLog('until', until.offset, log);
    if (after !== undefined && after.offset >= next) return foreignCursor(after.offset, log);
    // A time in the compacted prefix has no known offset. Widen the range, so that any compacted line yields COMPACTED.
    const from = Math.max(1, since === undefined ? 1 : ((await offsetOf(since, log)) ?? 1));
    const end = until === undefined ? next : ((await offsetOf(until, log)) ?? log.reader.start.nextOffset);
    if (account === undefined) return { kind: 'statement', untilOffset: end, ...EMPTY_PAGE };
    const source = { chain: this.#chainOf(account, log), table, decoder, firstOffset: log.reader.start.nextOffset, isTimeUp };
    return { kind: 'statement', untilOffset: end, ...(await statementPage(source, { from, end, after, limit, newestFirst })) };
  }

  #find(id: ByteString): Account | undefined {
    const { table } = this.#replica.ledger.accounts;
    const number = table.find(id);
    return number === undefined ? undefined : table.read(number, id);
  }

  #chainOf(account: Account, { wait }: AppliedLog): LegChain {
    return new LegChain(account, this.#replica.history, this.#pacer, wait);
  }

  #appliedLog(wait: ArchiveWait): AppliedLog {
    const { historyReader: reader, appliedIndex, ledger } = this.#replica;
    return {
      reader,
      wait,
      base: reader.base,
      lastIndex: appliedIndex,
      lastOffset: ledger.appliedOffset,
      snapshots: allSnapshots(this.#context.snapshots),
    };
  }

  #startTimeBudget(): () => boolean {
    const { timers } = this.#context;
    const startedAt = timers.monotonic();
    return () => timers.monotonic() - startedAt >= ACCOUNT_HISTORY_CALL_MS;
  }

  #compacted(query: BalancesQuery | StatementQuery): Refusal {
    const offset = this.#replica.history.firstOffset;
    const detail = `${query.kind === 'statement' ? 'the statement' : '`asOf`'} needs history before offset ${offset}, where the retained log begins`;
    return { kind: 'refused', code: 'COMPACTED', outcome: 'none', offset, detail };
  }
}

async function offsetOf(bound: LogBound, log: AppliedLog): Promise<number | undefined> {
  return bound.kind === 'offset' ? bound.offset : firstOffsetAt(log, bound.time);
}

function beyondLog(name: string, offset: number, { lastOffset }: AppliedLog): Refusal {
  const detail = `\`${name}\` is offset ${offset}, but the log ends at offset ${lastOffset}; a number is an offset, and a time is a Date`;
  return { kind: 'refused', code: 'INVALID', outcome: 'none', offset: lastOffset, detail };
}

function foreignCursor(offset: number, { lastOffset }: AppliedLog): Refusal {
  const detail = `the cursor is at offset ${offset}, but the log ends at offset ${lastOffset}: it is from another cluster or history`;
  return { kind: 'refused', code: 'INVALID', outcome: 'none', offset: lastOffset, detail };
}
