// Linearizable reads of the accounts, on any node. Each waits until the ledger has applied the leader's committed
// offset, and then reads only applied state. history-queries.ts reads the history, and scan-steps.ts runs large scans.

import type { AccountBook } from '../../accounts/account-book.ts';
import { Grant } from '../../accounts/grant.ts';
import { forbidden, noGrant } from '../../accounts/grant-checks.ts';
import type { Ledger } from '../../ledger/ledger.ts';
import {
  type AccountAnswer,
  type AccountQuery,
  type AccountScan,
  type AccountScanQuery,
  type HistoryQuery,
  isPointQuery,
  type PastQuery,
} from '../../ports/account-reads.ts';
import { ArchiveUnavailableError, LostHistoryError } from '../../ports/archive.ts';
import type { ScopedLog, ScopedLogOptions } from '../../ports/scoped-log.ts';
import type { AccountReadOptions, PartitionService, ReleaseBudget } from '../../ports/service.ts';
import { allSnapshots } from '../../ports/snapshot-store.ts';
import type { Cancel } from '../../ports/timers.ts';
import type { ByteString } from '../../vocabulary/accounts.ts';
import { ACCOUNT_HISTORY_CALL_MS, ACCOUNT_SCAN_IDLE_MS, PAST_REPORTS_MAX } from '../../vocabulary/limits.ts';
import type { Refusal } from '../../vocabulary/types.ts';
import type { PartitionContext, RunningReplica } from '../background/context.ts';
import { Deadline } from '../background/deadline.ts';
import type { ArchiveWait } from '../log/archive-fetches.ts';
import type { HistoryReader } from '../log/history-reader.ts';
import { linearizableOffset } from '../state/read-index.ts';
import type { AccountHistory } from './account-history.ts';
import { DatedBalances } from './dated-balance.ts';
import { DatedStatements } from './dated-statements.ts';
import { GrantIndex } from './grant-index.ts';
import { HistoryQueries, NO_TRANSACTIONS, type QueryParts, resolveAsOf } from './history-queries.ts';
import { HoldPlacements } from './hold-placements.ts';
import { HistoryError } from './leg-chain.ts';
import type { AppliedLog } from './offset-at-time.ts';
import { OpenScans, type Steps } from './open-scans.ts';
import { type PastParts, PastSteps, type PastSums } from './past-steps.ts';
import { ReadPacer } from './read-pacer.ts';
import { ScanSteps, stateOf } from './scan-steps.ts';
import { GrantedLog } from './scoped-log.ts';
import { checkQuery } from './scoped-reads.ts';

type Kind = (AccountQuery | AccountScanQuery)['kind'];

/** What needs the history, in the detail of COMPACTED. */
const SUBJECTS: Partial<Record<Kind, string>> = {
  balances: '`asOf`',
  statement: 'the statement',
  datedStatement: 'the statement',
  transaction: 'the key is used, but its transaction',
  transactions: 'the search',
  hold: 'the hold has ended, and reading it',
};

const SHUTTING_DOWN: Refusal = { kind: 'refused', code: 'SHUTTING_DOWN', outcome: 'none' };
const OVERLOADED: Refusal = { kind: 'refused', code: 'OVERLOADED', outcome: 'none' };
const RESTORING: Refusal = { ...OVERLOADED, detail: 'the node is restoring a snapshot' };
const GRANT_CHANGED: Refusal = { ...OVERLOADED, detail: "the caller's grant changed during the read" };
const REPLAYING: Refusal = { ...OVERLOADED, detail: 'the node is replaying its log' };
const TOO_MANY_REPORTS: Refusal = {
  ...OVERLOADED,
  detail: `the node is already reading the log for ${PAST_REPORTS_MAX} reports over past balances in this partition`,
};
const UNREADABLE: Refusal = { ...OVERLOADED, detail: 'the node currently cannot read part of the log' };

/** The SDK combines single reads into a `get` of up to this many ids, which must not wait behind long reads. */
const UNPACED_IDS_MAX = 99;
/** How long a call waits once it needs the archive. With the wait for the leader, it fits in a client's attempt. */
const ARCHIVE_CALL_MS = 1_200;
/** How long the read behind such a call waits for one request. */
const ARCHIVE_REQUEST_MS = 10_000;
/** How long that read continues after the call. Meanwhile, the client tries up to four other nodes, and returns. */
export const ARCHIVE_RETRY_MS = 6_000;
/** How long the sums of a report over past counters are kept for its next page. */
const UNDONE_KEPT_MS = 120_000;
/** A page of movements consists of two reports. */
const UNDONE_KEPT_MAX = 2;

export interface ReadReplica extends RunningReplica {
  readonly ledger: Ledger;
  readonly history: AccountHistory;
  readonly historyReader: HistoryReader;
  readonly isHalted: boolean;
  /** The cluster's time, as far as this node knows it. */
  nextTimestamp(): number;
}

interface HistoryCall extends Pick<AccountReadOptions, 'isCancelled'> {
  readonly release: ReleaseBudget | undefined;
}

export class AccountReads {
  readonly #context: PartitionContext;
  readonly #replica: ReadReplica;
  readonly #service: PartitionService;
  readonly #pacer: ReadPacer;
  readonly #scans: OpenScans;
  readonly #datedBalances = new DatedBalances();
  readonly #datedStatements = new DatedStatements(this.#datedBalances);
  readonly #placements = new HoldPlacements();
  readonly #grantIndex: GrantIndex;
  /** The sums of recent reports, oldest first, and the timers that drop them. */
  readonly #kept = new Map<PastSums, Cancel>();
  /** The reports over past counters that have yet to finish reading the log, and until when each counts as active. */
  readonly #summing = new Set<{ activeUntil: number }>();
  /** By their timeout. See `#applyCommitted`. */
  readonly #unstartedWaits = new Map<number, Promise<Refusal | undefined>>();

  constructor(context: PartitionContext, replica: ReadReplica, service: PartitionService) {
    this.#context = context;
    this.#replica = replica;
    this.#service = service;
    this.#pacer = new ReadPacer(context);
    this.#scans = new OpenScans(context, this.#pacer);
    this.#grantIndex = new GrantIndex(context.timers, (grant) => this.#isCurrent(grant));
  }

  /** See `PartitionService.readAccounts`. */
  async read(query: AccountQuery, { timeoutMs, schedule, scope, isCancelled }: AccountReadOptions): Promise<AccountAnswer | Refusal> {
    const grant = (await this.#catchUp(timeoutMs)) ?? this.#authorize(query, scope);
    if (grant !== undefined && !(grant instanceof Grant)) return grant;
    if (query.kind === 'keyAccess') return NO_TRANSACTIONS;
    if (query.kind === 'grants') return this.#unavailability() ?? { kind: 'grants', grants: this.#replica.ledger.accounts.sortedGrants() };
    if (query.kind === 'get') {
      if (query.ids.length <= UNPACED_IDS_MAX) return this.#unavailability() ?? this.#get(query.ids);
      return this.#pacer.run(() => this.#interruption(grant) ?? this.#get(query.ids));
    }
    const isThrottled = !isPointQuery(query);
    if (isThrottled) await this.#pacer.throttle();
    try {
      const answer = await schedule(
        async (release) => this.#interruption(grant) ?? this.#readHistory(query, grant, { release, isCancelled }),
      );
      if (isThrottled) this.#charge(answer);
      return answer;
    } catch (error) {
      return this.#refusalOf(error, query.kind);
    }
  }

  /** See `PartitionService.scanAccounts`. */
  async scan(query: AccountScanQuery, timeoutMs: number, scope?: string): Promise<AccountScan | Refusal> {
    const grant = (await this.#catchUp(timeoutMs)) ?? this.#authorize(query, scope);
    if (grant !== undefined && !(grant instanceof Grant)) return grant;
    const { ledger } = this.#replica;
    const book = ledger.accounts;
    const steps =
      query.kind === 'past'
        ? await this.#admitReport(query, book, grant)
        : new ScanSteps(query, book, () => ledger.appliedOffset, { grant, calendar: ledger.calendarAt(this.#replica.nextTimestamp()) });
    if ('kind' in steps) return steps;
    return this.#scans.open(steps, () => {
      // Restoring a snapshot replaces the `AccountBook`.
      if (ledger.accounts !== book) return this.#unavailability() ?? RESTORING;
      return this.#interruption(grant);
    });
  }

  /** See `PartitionService.openScopedLog`. */
  async follow(options: ScopedLogOptions): Promise<ScopedLog | Refusal> {
    const { partition } = this.#context;
    const parts = { partition, ledger: this.#replica.ledger, index: this.#grantIndex, unavailability: () => this.#unavailability() };
    return (await this.#applyCommitted(options.timeoutMs)) ?? new GrantedLog(parts, options);
  }

  /** See `PartitionService.assetsOf`. An account is never deleted, and keeps its asset. */
  assetsOf(ids: readonly ByteString[]): readonly ByteString[] | Refusal {
    const unavailable = this.#unavailability();
    if (unavailable !== undefined) return unavailable;
    const { table } = this.#replica.ledger.accounts;
    const numbers = ids.map((id) => table.find(id));
    // The entries may have been read before the replica restarted.
    return numbers.every((number) => number !== undefined) ? numbers.map((number) => table.assetOf(number)) : REPLAYING;
  }

  #charge(answer: AccountAnswer | Refusal): void {
    this.#pacer.charge('call');
    if (answer.kind === 'statement') this.#pacer.charge('loggedItem', answer.lines.length);
    if (answer.kind === 'transactions') this.#pacer.charge('loggedItem', answer.transactions.length);
    if (answer.kind === 'balances') this.#pacer.charge('loggedItem', answer.balances.length);
  }

  /** Checked after every wait. A client can delay its reads, and they must not see what follows its revocation. */
  #interruption(grant: Grant | undefined): Refusal | undefined {
    const isCurrent = grant === undefined || this.#isCurrent(grant);
    return this.#unavailability() ?? (isCurrent ? undefined : GRANT_CHANGED);
  }

  #isCurrent(grant: Grant): boolean {
    return this.#replica.ledger.accounts.grants.get(grant.fields.name) === grant;
  }

  /** Returns the grant of a scoped caller if it allows the query, and `undefined` for any other caller. */
  #authorize(query: AccountQuery | AccountScanQuery, scope: string | undefined): Grant | Refusal | undefined {
    if (scope === undefined) return undefined;
    const grant = this.#replica.ledger.accounts.grants.get(scope);
    if (grant === undefined) return this.#unavailability() ?? noGrant(scope, this.#context.partition);
    const violation = checkQuery(grant, query);
    return this.#unavailability() ?? (violation === undefined ? grant : forbidden(scope, violation));
  }

  close(): void {
    this.#scans.close();
    this.#grantIndex.dropCache();
    for (const sums of this.#kept.keys()) this.#drop(sums);
  }

  /** A report counts toward the limit from before its first request to the archive, unless its reader has stalled. */
  async #admitReport(query: PastQuery, book: AccountBook, grant: Grant | undefined): Promise<Steps | Refusal> {
    const { timers } = this.#context;
    if ([...this.#summing].filter(({ activeUntil }) => activeUntil > timers.monotonic()).length >= PAST_REPORTS_MAX)
      return TOO_MANY_REPORTS;
    const slot = { activeUntil: 0 };
    const whileActive = async <T>(step: Promise<T>): Promise<T | Refusal> => {
      slot.activeUntil = Number.POSITIVE_INFINITY;
      try {
        return await step;
      } catch (error) {
        this.#summing.delete(slot);
        return this.#refusalOf(error, query.kind);
      } finally {
        slot.activeUntil = timers.monotonic() + ACCOUNT_SCAN_IDLE_MS;
      }
    };
    this.#summing.add(slot);
    const onSummed = (): void => void this.#summing.delete(slot);
    const steps = await whileActive(this.#pastSteps(query, { book, grant, onSummed }));
    if ('kind' in steps) {
      onSummed();
      return steps;
    }
    return {
      get memoryBytes() {
        return steps.memoryBytes;
      },
      get heapBytes() {
        return steps.heapBytes;
      },
      get isCatchingUp() {
        return steps.isCatchingUp;
      },
      next: (release) => whileActive(steps.next(release)),
      close: () => steps.close(),
    };
  }

  async #pastSteps(
    { asOf, effectiveBefore = Number.POSITIVE_INFINITY, report }: PastQuery,
    parts: Pick<PastParts, 'book' | 'grant' | 'onSummed'>,
  ): Promise<PastSteps | Refusal> {
    const { book } = parts;
    const appliedLog = (onWait?: ReleaseBudget): AppliedLog => this.#appliedLog({ ms: ARCHIVE_REQUEST_MS, onWait });
    // With `asOf`, the result ignores what commits from now on, so a later close does not make it final.
    const wasClosed = effectiveBefore <= book.closedBefore;
    const resolved = await resolveAsOf(asOf, appliedLog());
    if ('kind' in resolved) return resolved;
    const bounds = { asOf: asOf === undefined ? Number.POSITIVE_INFINITY : resolved.offset, effectiveBefore };
    const isFinal = (): boolean => resolved.isFinal || (asOf === undefined ? effectiveBefore <= book.closedBefore : wasClosed);
    // Stored balances were chosen for one `asOf`.
    const earlier = [...this.#kept.keys()].find(({ undone, stored }) => undone.maybeReuseFor(bounds, { isExact: stored !== undefined }));
    if (earlier !== undefined) this.#drop(earlier);
    const keep = (sums: PastSums): void => this.#keep(sums);
    const { timers, closableTimers } = this.#context;
    return new PastSteps(report, bounds, { ...parts, pacer: this.#pacer, timers, closableTimers, appliedLog, isFinal, earlier, keep });
  }

  #keep(sums: PastSums): void {
    if (this.#unavailability() !== undefined) return;
    const cancel = this.#context.timers.after(UNDONE_KEPT_MS, () => this.#drop(sums));
    this.#kept.set(sums, cancel);
    for (const oldest of [...this.#kept.keys()].slice(0, -UNDONE_KEPT_MAX)) this.#drop(oldest);
  }

  #drop(sums: PastSums): void {
    this.#kept.get(sums)?.();
    this.#kept.delete(sums);
  }

  async #catchUp(timeoutMs: number): Promise<Refusal | undefined> {
    return (await this.#applyCommitted(timeoutMs)) ?? this.#unavailability();
  }

  /**
   * Waits until everything that was acknowledged before the call is applied here. The reads of one message share a
   * wait. A read joins only a wait that has not started, because an earlier read index may miss an acknowledged write.
   */
  #applyCommitted(timeoutMs: number): Promise<Refusal | undefined> {
    let wait = this.#unstartedWaits.get(timeoutMs);
    if (wait === undefined) {
      wait = Promise.resolve().then(() => {
        this.#unstartedWaits.delete(timeoutMs);
        return this.#waitForReadIndex(timeoutMs);
      });
      this.#unstartedWaits.set(timeoutMs, wait);
    }
    return wait;
  }

  async #waitForReadIndex(timeoutMs: number): Promise<Refusal | undefined> {
    const deadline = new Deadline(this.#context.timers, timeoutMs);
    try {
      const offset = await linearizableOffset({ context: this.#context, replica: this.#replica, service: this.#service }, deadline);
      if (typeof offset !== 'number') return offset;
      return (await this.#waitUntilApplied(offset, deadline)) ? undefined : (this.#unavailability() ?? OVERLOADED);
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
    const { ledger } = this.#replica;
    const calendar = ledger.calendarAt(this.#replica.nextTimestamp());
    const accounts = ids.map((id) => ledger.accounts.find(id)).map((account) => account && stateOf(account, ledger.accounts, calendar));
    return { kind: 'accounts', offset: ledger.appliedOffset, accounts };
  }

  /**
   * The read ends with its call, with one exception. If the archive takes too long, the call is rejected, but the read
   * continues for a while. The links that it has followed are remembered, so the client's retries make progress.
   */
  #readHistory(query: HistoryQuery, grant: QueryParts['grant'], { release, isCancelled }: HistoryCall): Promise<AccountAnswer | Refusal> {
    const { timers } = this.#context;
    return new Promise((resolve, reject) => {
      let cancel: Cancel | undefined;
      let continuesUntil: number | undefined;
      const isAbandoned = (): boolean => (continuesUntil === undefined ? isCancelled?.() === true : timers.monotonic() >= continuesUntil);
      const onWait = (): void => {
        release?.();
        cancel ??= timers.after(ARCHIVE_CALL_MS, () => {
          if (!isAbandoned()) continuesUntil = timers.monotonic() + ARCHIVE_RETRY_MS;
          reject(this.#replica.historyReader.slowError());
        });
      };
      const log = this.#appliedLog({ ms: ARCHIVE_REQUEST_MS, onWait, isAbandoned });
      const { ledger, history } = this.#replica;
      const parts = {
        ledger,
        history,
        pacer: this.#pacer,
        datedBalances: this.#datedBalances,
        datedStatements: this.#datedStatements,
        placements: this.#placements,
      };
      const read = new HistoryQueries({ ...parts, grant, log, isTimeUp: this.#startTimeBudget() }).run(query);
      void read.then(resolve, reject).then(() => cancel?.());
    });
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

  /** Rethrows an error not caused by missing history, unless the replica has halted and may have closed its log. */
  #refusalOf(error: unknown, kind: Kind): Refusal {
    if (this.#replica.isHalted) return SHUTTING_DOWN;
    if (error instanceof LostHistoryError)
      return { kind: 'refused', code: 'COMPACTED', outcome: 'none', offset: error.end.offset, detail: error.message };
    if (error instanceof ArchiveUnavailableError) return this.#unavailability() ?? { ...OVERLOADED, detail: error.message };
    if (!(error instanceof HistoryError)) throw error;
    const offset = this.#replica.history.firstOffset;
    const detail = `${SUBJECTS[kind] ?? 'the report'} needs history before offset ${offset}, where the retained log begins`;
    return (
      this.#unavailability() ??
      (error.reason === 'compacted' ? { kind: 'refused', code: 'COMPACTED', outcome: 'none', offset, detail } : UNREADABLE)
    );
  }
}
