// The Ledgerline client: its public methods, their argument checks, and its lifecycle. Other modules implement each
// call.

import type { ClusterLimits } from '../protocol/types/common.ts';
import type { LogEntry } from '../protocol/types/storage.ts';
import { type AccountReaders, selectAccounts } from './accounts/accounts.ts';
import { ownTransaction, readableTransaction } from './accounts/own-transaction.ts';
import { clusterActivity } from './admin/activity.ts';
import { transferLeadership } from './admin/leadership.ts';
import { changeMembers, clusterMembers } from './admin/members.ts';
import { REPLAY, sendReplay } from './admin/replay.ts';
import { clusterStatus } from './admin/status.ts';
import { clusterFormat, finalizeUpgrade } from './admin/upgrade.ts';
import type {
  CallOptions,
  ClusterStatus,
  CommittedTransaction,
  KeyInput,
  LeadershipTransfer,
  LeadershipTransferOptions,
  LookupAnswer,
  LookupOptions,
  PartitionOptions,
  ReadOptions,
  ResolveAnswer,
  RetryInput,
  SubmitReceipt,
  TransactionInput,
} from './api/api.ts';
import type { AnnotationOptions } from './api/api-account-annotations.ts';
import type { Accounts, AccountsOptions } from './api/api-accounts.ts';
import type { ActivityOptions, ClusterActivity } from './api/api-activity.ts';
import type { ConnectOptions } from './api/api-connect.ts';
import type { ConsumeOptions, Consumer, View, ViewOptions } from './api/api-derive.ts';
import type { ClusterMembers, MembersChange, MembersChanged } from './api/api-members.ts';
import type { NoTypes, PayloadInput, PayloadTypes, TypedInput, TypedTransaction } from './api/api-payload.ts';
import type { EntriesOptions, ReceiptOptions } from './api/api-storage.ts';
import type { TailOptions, TailPage } from './api/api-tail.ts';
import type { Decision, RowsDecision, RowsTransactOptions, TransactOptions, TransactResult } from './api/api-transact.ts';
import type { ClusterFormat, UpgradeFinalized } from './api/api-upgrade.ts';
import { invalid, LedgerlineError } from './api/errors.ts';
import { type CallScope, type ClientContext, withScope } from './cluster/call-scope.ts';
import { RESTORE_KIND } from './cluster/restore-metadata.ts';
import { connect } from './connect.ts';
import { LogConsumer } from './derive/consume/consumer.ts';
import { GracefulClose } from './derive/graceful-close.ts';
import { LedgerView } from './derive/view/view.ts';
import { viewPlanOf } from './derive/view/view-plan.ts';
import { checkOptionalText, checkOptions, checkTransactionRecord, NO_OPTIONS } from './input/arguments.ts';
import type { CallName } from './input/option-names.ts';
import { partitionOf } from './input/route.ts';
import { checkOffset, checkPartition } from './input/transaction-input.ts';
import { checkFieldNames, checkOptionNames } from './input/unknown-options.ts';
import { ANCESTRY } from './read/ancestry.ts';
import { clusterTime, endOfLog } from './read/end-of-log.ts';
import { KeyCalls } from './read/key-calls.ts';
import { KeyResolver } from './read/key-resolver.ts';
import { LiteralNames } from './read/literal-names.ts';
import { checkTime, offsetAt } from './read/offset-at.ts';
import { openTail } from './read/open-tail.ts';
import { presentRights } from './read/present-rights.ts';
import { readWithin } from './read/read-within.ts';
import { makeReceipt } from './read/receipt.ts';
import { checkUnscoped, onlyTransactionOf, positionIfHidden } from './read/scoped-transaction.ts';
import { PartitionSnapshots, readEntries } from './read/snapshots.ts';
import { PartitionState } from './read/state.ts';
import { StoredReads } from './read/stored-reads.ts';
import type { Tail } from './read/tail.ts';
import { type BeginOptions, OpenTransaction } from './submit/open-transaction.ts';
import { Submits } from './submit/submits.ts';
import { DecisionClock } from './transact/decision-clock.ts';
import { KeyQueues } from './transact/key-queues.ts';
import { ReadOnlyTypes } from './transact/read-only-types.ts';
import { StateReads } from './transact/state-reads.ts';
import { type Decide, RETRY, Transact, type TransactCalls } from './transact/transact.ts';
import { planOf, type TransactPlan } from './transact/transact-plan.ts';

/** How long `status` waits for the committed offset of a partition that may have no quorum. */
const STATUS_READ_MS = 1_000;

/** A client of a Ledgerline cluster. Create it with `Ledgerline.connect()`, and share one instance in a process. */
export class Ledgerline<Types extends PayloadTypes = NoTypes> implements AsyncDisposable {
  readonly #context: ClientContext;
  readonly #keyResolver: KeyResolver;
  readonly #keyCalls: KeyCalls;
  readonly #clock: DecisionClock;
  readonly #accountReaders: AccountReaders = new Map();
  /** By partition. */
  readonly #transactCalls = new Map<number, TransactCalls>();
  readonly #submits: Submits;
  /** Aborted at the start of `close`, before a graceful shutdown waits for the calls in flight. */
  readonly #closing = new AbortController();
  readonly #gracefulClose = new GracefulClose();
  readonly #names: LiteralNames = new LiteralNames(this);
  #isClosed = false;

  private constructor(context: ClientContext) {
    this.#context = context;
    Object.defineProperty(this, ANCESTRY, { value: () => context.cluster.findAncestry() });
    Object.defineProperty(this, RESTORE_KIND, { get: () => context.cluster.restoreKind });
    Object.defineProperty(this, REPLAY, { value: sendReplay.bind(undefined, context) });
    this.#keyResolver = new KeyResolver(context, (scope, range) => this.#searchLog(scope, range));
    const stored = new StoredReads(context, {
      byKey: (key, options) => ownTransaction(context, key, options),
      byOffset: (offset, options) => this.get(offset, options),
      range: (scope, range) => this.#read(scope, range),
    });
    this.#submits = new Submits(context, {
      search: (options) => this.#keyResolver.search(options),
      get: (offset, options) => this.get(offset, options),
      transaction: (key, options) => ownTransaction(this.#context, key, options),
      readStored: async (key, offset, options) => {
        this.#checkOpen();
        return stored.read(key, offset, options);
      },
      lookup: (key, options) => this.#keyCalls.lookupUse(key, options),
      resolve: (key, options) => this.#keyCalls.resolveUse(key, options),
      limits: () => this.limits,
      checkOpen: () => this.#checkOpen(),
      checkAcceptsWrites: () => this.#checkAcceptsWrites(),
    });
    this.#keyCalls = new KeyCalls(context, {
      resolver: this.#keyResolver,
      readStored: (key, offset, options) =>
        key !== undefined && context.cluster.isScoped() ? readableTransaction(context, key, options) : stored.read(key, offset, options),
      inDoubtKeys: (partition) => this.#submits.inDoubtKeys(partition),
      checkOpen: () => this.#checkOpen(),
    });
    this.#clock = new DecisionClock((options) => this.#call(options, (scope) => clusterTime(context.cluster, scope)));
  }

  /**
   * Connects to the cluster at `ledgerline://host:port,host:port`. One reachable node is enough, because the client
   * discovers the others. Retries until the deadline. Rejects with INVALID, UNREACHABLE, FORBIDDEN, VERSION_SKEW or
   * ABORTED. UNREACHABLE is not `retryable` if every node has a certificate from a CA that `tls.ca` lacks.
   */
  static async connect<const Types extends PayloadTypes = NoTypes>(
    url: string,
    options: ConnectOptions<Types> = {},
  ): Promise<Ledgerline<Types>> {
    return new Ledgerline<Types>(await connect(url, options));
  }

  /** The cluster id: 64 hexadecimal digits. */
  get cluster(): string {
    return this.#context.cluster.id;
  }

  /** The number of partitions in the cluster. They are numbered from 1. */
  get partitions(): number {
    return this.#context.cluster.partitions;
  }

  /**
   * Maps a routing key, such as a customer id, to a partition. Every client of a cluster maps the same key to the same
   * partition. Throws INVALID if the key is empty.
   */
  partitionOf(name: string | Uint8Array): number {
    return partitionOf(name, this.partitions);
  }

  /** The limits of the cluster, which are fixed at bootstrap. */
  get limits(): ClusterLimits {
    const { limits } = this.#context.cluster;
    if (limits === undefined) throw new LedgerlineError('CLOSED', 'the client never connected');
    return { ...limits };
  }

  /**
   * Submits a transaction, and resolves once it is committed: in the log and fsynced on a quorum. A cluster with
   * `acknowledge: received` responds earlier; see `SubmitReceipt.durable`. The client retries under the same
   * idempotency key until the deadline, and batches concurrent submits into one message. Rejects with LedgerlineError,
   * whose `outcome` reports whether the transaction may have committed.
   */
  submit(input: TypedInput<Types>, options?: CallOptions): Promise<SubmitReceipt>;
  /** Submits a transaction with `data` or `deltas`, or retries one under the `key` of its receipt or error. */
  submit(input: TransactionInput | RetryInput, options?: CallOptions): Promise<SubmitReceipt>;
  submit(input: object, options = NO_OPTIONS): Promise<SubmitReceipt> {
    return this.#submits.submit(input as TransactionInput, options);
  }

  /**
   * Returns the double-entry accounts of a partition: transfers, holds, balances and statements. The handle holds no
   * resources. Throws INVALID or UNKNOWN_PARTITION.
   */
  accounts(options: AccountsOptions = {}): Accounts<Types> {
    this.#checkOpen();
    const shared = { submits: this.#submits, readers: this.#accountReaders, names: this.#names };
    return selectAccounts(this.#context, shared, options) as Accounts<Types>;
  }

  /**
   * Runs a serializable read-modify-write transaction. The writes of `decide` commit only if nothing that it read has
   * changed. After a conflict, `decide` runs again until the deadline, so it must have no side effects. A result
   * without writes is linearizable. With `view`, `decide` queries that view instead of the state. Rejects as `submit`
   * does, or with the error that `decide` throws.
   */
  transact<T, Type extends keyof Types & string, Db>(
    options: RowsTransactOptions<Db> & { readonly type: Type },
    decide: (decision: RowsDecision<PayloadInput<Types[Type]>>, db: Db) => T | Promise<T>,
  ): Promise<TransactResult<T>>;
  transact<T, Db>(options: RowsTransactOptions<Db>, decide: (decision: RowsDecision, db: Db) => T | Promise<T>): Promise<TransactResult<T>>;
  // The overloads without `view` come last: the first matching `options` fixes the parameter types of `decide`.
  transact<T, Type extends keyof Types & string>(
    options: TransactOptions & { readonly type: Type },
    decide: (decision: Decision<PayloadInput<Types[Type]>>) => T | Promise<T>,
  ): Promise<TransactResult<T>>;
  transact<T>(options: TransactOptions, decide: (decision: Decision) => T | Promise<T>): Promise<TransactResult<T>>;
  async transact<T>(options: TransactOptions, decide: Decide<T>): Promise<TransactResult<T>> {
    const plan = this.#planOf(options, decide);
    const calls = this.#transactCallsOf(plan.partition);
    const transact = (limited: TransactPlan) =>
      withScope(this.#context, limited, (scope) => new Transact(calls, plan, decide, scope).run());
    const { replacement } = plan;
    const run = () =>
      replacement === undefined
        ? transact(plan)
        : this.#submits.replace(replacement, plan, RETRY).then((deadlineMs) => transact({ ...plan, deadlineMs }));
    return this.#submits.submitter(plan.partition).during(() => this.#submits.callbacks.run(run));
  }

  #transactCallsOf(partition: number): TransactCalls {
    const calls = this.#transactCalls.get(partition) ?? {
      ...this.#submits.calls,
      inDoubtKeys: this.#submits.submitter(partition).inDoubtKeys,
      clock: this.#clock,
      reads: new StateReads(this.#context, partition),
      queues: new KeyQueues(),
      readOnlyTypes: new ReadOnlyTypes(),
      committedOffset: () => this.#context.cluster.appliedOffset(partition),
    };
    this.#transactCalls.set(partition, calls);
    return calls;
  }

  #planOf(options: TransactOptions, decide: unknown): TransactPlan {
    try {
      this.#checkAcceptsWrites();
      const plan = planOf(options, this.#context, this.#submits);
      if (typeof decide !== 'function') throw invalid('transact: the second argument must be the transaction function');
      return plan;
    } catch (error) {
      throw this.#submits.unsent(error, options, { unknownHint: RETRY });
    }
  }

  /**
   * Starts a view: a projection of the log into tables of the service's own database. Each transaction is applied
   * exactly once. Instances of the service share a lease, and its holder updates the tables. Throws INVALID.
   */
  view<Db, Type extends keyof Types & string>(
    options: ViewOptions<Db, TypedTransaction<Types, Type>> & { readonly types: readonly Type[] },
  ): View<Db>;
  view<Db>(options: ViewOptions<Db>): View<Db>;
  view<Db>(options: object): View<Db> {
    this.#checkOpen();
    checkOptionNames('view', options);
    const plan = viewPlanOf(options as ViewOptions<Db>, this.partitions);
    const view = new LedgerView(plan, this, this.#context);
    this.#gracefulClose.add(LedgerView.workerOf(view));
    return view;
  }

  /** Starts building a transaction whose type has a schema, from account operations and its `payload`. */
  begin(options: TypedInput<Types> & AnnotationOptions & { readonly deltas?: undefined }): OpenTransaction;
  /** Starts building a transaction from deltas and account operations. Nothing is sent before `commit()`. */
  begin(options: BeginOptions): OpenTransaction;
  begin(given: object): OpenTransaction {
    const options = given as TransactionInput;
    try {
      this.#checkOpen();
      checkFieldNames('begin', checkTransactionRecord(options));
      return new OpenTransaction(options, {
        submit: (input, callOptions) => this.submit(input, callOptions),
        unsent: (error, input) => this.#submits.unsent(error, input),
      });
    } catch (error) {
      throw this.#submits.unsent(error, options);
    }
  }

  /** Returns a reader of the key-value state that results from the deltas of a partition. Default partition: 1. */
  state(options: { readonly partition?: number | undefined } = {}): PartitionState {
    this.#checkOpen();
    return new PartitionState(this.#context, checkPartition(this.#checkOptions('state', options).partition, this.partitions));
  }

  /**
   * Transfers the leadership of a partition to the node `to`, or to the node that can take over soonest. Concurrent
   * submits wait, and go to the new leader. `isTaken` is false if the node did not take over within an election
   * timeout, or was refused at once because it is unfit. A node that has just restarted can still count as unfit for
   * four election timeouts, so retry.
   *
   * `leader` differs from `to` if another node won the election, or was the target of a concurrent transfer.
   */
  async transferLeadership(options: LeadershipTransferOptions = {}): Promise<LeadershipTransfer> {
    this.#checkOpen();
    const to = checkOptionalText(this.#checkOptions('transferLeadership', options).to, 'to');
    return this.#call(options, (scope) => transferLeadership(this.#context.cluster, scope, to));
  }

  /** Returns the intended membership, the addresses of all members, and the progress of each partition. */
  async members(options: CallOptions = {}): Promise<ClusterMembers> {
    this.#checkOpen();
    return clusterMembers(this.#context, this.#checkOptions('members', options));
  }

  /**
   * Changes the intended membership, and resolves when the change is committed. The partitions converge afterwards,
   * which `members()` reports. Idempotent. Rejects with LedgerlineError, whose `outcome` reports whether the membership
   * may have changed.
   */
  async changeMembers(change: MembersChange, options: CallOptions = {}): Promise<MembersChanged> {
    this.#checkOpen();
    checkOptionNames('the change', change);
    if (change?.kind === 'replace') checkOptionNames('the new node', change.by);
    return changeMembers(this.#context, change, this.#checkOptions('changeMembers', options));
  }

  /** Returns the cluster format, which determines the available features. A new cluster has the newest. */
  async clusterFormat(options: CallOptions = {}): Promise<ClusterFormat> {
    this.#checkOpen();
    return clusterFormat(this.#context, this.#checkOptions('clusterFormat', options));
  }

  /**
   * Raises an upgraded cluster to the format of its newest node, after which it cannot be rolled back. Idempotent.
   * Rejects with UPGRADE_BLOCKED, and changes nothing, if a member runs an earlier version or cannot be reached.
   */
  async finalizeUpgrade(options: CallOptions = {}): Promise<UpgradeFinalized> {
    this.#checkOpen();
    return finalizeUpgrade(this.#context, this.#checkOptions('finalizeUpgrade', options));
  }

  /** Returns a handle to take, list, verify and download the snapshots of a partition. Default partition: 1. */
  snapshots(options: { readonly partition?: number | undefined } = {}): PartitionSnapshots {
    this.#checkOpen();
    return new PartitionSnapshots(this.#context, checkPartition(this.#checkOptions('snapshots', options).partition, this.partitions));
  }

  /** Streams the raw Raft log entries of every type in batches, for backups. To read transactions, use `tail`. */
  entries(options: EntriesOptions = {}): AsyncIterable<readonly LogEntry[]> {
    this.#checkOpen();
    return readEntries(this.#context, checkPartition(this.#checkOptions('entries', options).partition, this.partitions), options);
  }

  /**
   * Returns an inclusion proof for the transaction at the cursor `place`. An auditor who trusts a chain digest of the
   * log can check it offline with `verifyReceipt`. The proof contains every transaction from this one up to that
   * digest. Rejects with COMPACTED, or with OTHER_HISTORY if the log does not contain the cursor or the digest.
   */
  async receipt(place: string, options: ReceiptOptions = {}): Promise<string> {
    this.#checkOpen();
    return makeReceipt(this, place, this.#checkOptions('receipt', options));
  }

  /**
   * Subscribes to the committed log, from an offset, a time or a cursor. Transactions arrive in order, without gaps or
   * duplicates, indefinitely or up to `to`. The options can filter them, omit their content, and merge partitions. A
   * scoped caller receives what its grant shows, and FORBIDDEN in a partition without one.
   */
  tail<_Type extends keyof Types & string>(
    options: TailOptions & { readonly data: false },
  ): Tail<Omit<CommittedTransaction, 'data' | 'deltas'>>;
  tail<Type extends keyof Types & string>(options: TailOptions & { readonly types: readonly Type[] }): Tail<TypedTransaction<Types, Type>>;
  // All overloads have the same type parameter, so a program can implement `tail` without annotations.
  tail<_Type extends keyof Types & string>(options?: TailOptions): Tail;
  tail(options: TailOptions = {}): Tail {
    this.#checkOpen();
    return openTail(this.#context, checkOptionNames('tail', options), {
      committedOffset: (partition, signal) => this.committedOffset({ partition, signal }),
      offsetAt: (time, readOptions) => this.offsetAt(time, readOptions),
      rights: (partition, signal) => presentRights(this, { partition, signal }),
      names: this.#names,
    });
  }

  /**
   * Starts a consumer, which calls a handler at least once for each transaction, in log order by default. Instances of
   * the service share a lease, and only its holder calls the handler. Throws INVALID.
   */
  consume<Type extends keyof Types & string>(
    options: ConsumeOptions<TypedTransaction<Types, Type>> & { readonly types: readonly Type[] },
  ): Consumer;
  consume(options: ConsumeOptions): Consumer;
  consume(options: object): Consumer {
    this.#checkOpen();
    const consumer = new LogConsumer(this, options as ConsumeOptions, { ...this.#context, closing: this.#closing.signal });
    this.#gracefulClose.add(LogConsumer.workerOf(consumer));
    return consumer;
  }

  /**
   * Returns the transaction at an offset. Returns `undefined` if none is committed there yet, or if the node selected
   * by `node` does not have it yet. Rejects with FORBIDDEN if the grant of a scoped caller hides it.
   */
  async get(offset: number, options: ReadOptions = {}): Promise<CommittedTransaction | undefined> {
    checkOffset(offset, { min: 1, what: 'offset' });
    const { node } = this.#checkOptions('get', options);
    return this.#call(options, async (scope) => {
      if (offset > (await endOfLog(this.#context.cluster, scope, node))) return undefined;
      return this.#readOne(scope, offset, node);
    });
  }

  /**
   * Returns the latest committed offset. The read is linearizable: it includes everything that was acknowledged before
   * the call. With `node`, returns the offset that the given node has applied.
   */
  async committedOffset(options: ReadOptions = {}): Promise<number> {
    this.#checkOptions('committedOffset', options);
    return this.#call(options, (scope) => endOfLog(this.#context.cluster, scope, options.node));
  }

  /**
   * Returns the first offset committed at or after `time`, by the cluster's clock. If there is none, returns the offset
   * of the next transaction. A number is milliseconds since 1970. Rejects with COMPACTED if transactions from that time
   * may be neither retained nor archived; the error's `offset` is then the start of the log.
   */
  async offsetAt(time: Date | number, options: ReadOptions = {}): Promise<number> {
    const wanted = checkTime(time, 'time');
    this.#checkOptions('offsetAt', options);
    return this.#call(options, async (scope) => {
      const { node } = options;
      const end = await endOfLog(this.#context.cluster, scope, node);
      const timeOf = async (offset: number) => (await this.#readOne(scope, offset, node).catch(positionIfHidden)).timestamp;
      return offsetAt(wanted, { partition: scope.partition, end, timeOf });
    });
  }

  /**
   * Returns whether the write with a key has taken effect: `committed`, or `void` if it was declined, refused or
   * voided. `not-yet` is not final: the write may be in flight. A string is a named key. If neither the key nor the
   * options name a partition, all partitions are searched.
   */
  lookup(key: string | KeyInput, options: LookupOptions = {}): Promise<LookupAnswer> {
    return this.#keyCalls.lookup(key, options);
  }

  /**
   * Resolves an in-doubt write permanently: either it has taken effect, or its key is void and nothing can commit under
   * it. If neither the key nor the options name a partition, this applies to all partitions.
   *
   * Also takes the error of a write, or its parsed JSON. Rejects with INVALID if that has lost its key or partition.
   * `structuredClone` and `postMessage` drop the fields of every Error, so give them `{ ...error }`.
   */
  resolve(key: string | KeyInput | Pick<LedgerlineError, 'key' | 'outcome'>, options: PartitionOptions = {}): Promise<ResolveAnswer> {
    return this.#keyCalls.resolve(key, options);
  }

  /** Returns the leader, term and committed offset of each partition, and each node's progress and chain digest. */
  async status(options: CallOptions = {}): Promise<ClusterStatus> {
    this.#checkOpen();
    return withScope(this.#context, { ...this.#checkOptions('status', options), partition: 0 }, async (scope) => {
      const { signal } = scope;
      const committedOffset = (partition: number) =>
        this.committedOffset({ partition, signal, deadlineMs: Math.min(scope.remainingMs, STATUS_READ_MS) }).catch(() => undefined);
      const status = await clusterStatus({ cluster: this.#context.cluster, scope, committedOffset });
      scope.check();
      return status;
    });
  }

  /** Returns the recent role changes, write statistics and clients of each node that responds within a second. */
  async activity(options: ActivityOptions = {}): Promise<ClusterActivity> {
    this.#checkOpen();
    return clusterActivity(this.#context, this.#checkOptions('activity', options));
  }

  /**
   * Closes the client. Calls in flight and tails reject with CLOSED. Idempotent.
   *
   * `finish: true` makes the shutdown graceful: new `submit` and `transact` calls fail with CLOSED immediately, and
   * those in flight first complete or reach their deadlines. Consumers and views get `defaultDeadlineMs` to finish
   * their running functions and store their checkpoints, and at most another second to release their leases. If such
   * a function awaits this call, it resolves early, and the shutdown continues. A handler's `signal` is aborted at
   * once, and a handler that outlasts the deadline keeps its lease.
   */
  async close(options: { readonly finish?: boolean | undefined } = {}): Promise<void> {
    checkOptionNames('close', options);
    this.#closing.abort();
    if (options?.finish === true) {
      const closed = this.#gracefulClose.finish(this.#submits.idle(), this.#context.defaultDeadlineMs).then(() => this.close());
      return this.#submits.callbacks.waitUnlessInside(closed, this.#gracefulClose.callbacks);
    }
    if (this.#isClosed) return;
    this.#isClosed = true;
    this.#gracefulClose.cancel();
    this.#submits.close();
    for (const closing of [...this.#context.closing]) closing.onClose();
    this.#context.ticker.clear();
    this.#context.cluster.close();
  }

  /** Calls `close()` at the end of an `await using` block. */
  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  #checkAcceptsWrites(): void {
    this.#checkOpen();
    if (this.#closing.signal.aborted) throw new LedgerlineError('CLOSED', 'the client is closing: it only completes the calls in flight');
  }

  #checkOpen(): void {
    if (this.#isClosed) throw new LedgerlineError('CLOSED', 'the client was closed');
  }

  #checkOptions<T extends object>(call: CallName, options: T): T {
    return checkOptionNames(call, checkOptions(options));
  }

  #call<T>(options: PartitionOptions, call: (scope: CallScope) => Promise<T>): Promise<T> {
    this.#checkOpen();
    const partition = checkPartition(options.partition, this.partitions);
    return withScope(this.#context, { ...options, partition }, call);
  }

  /** Reads a range of the log within the deadline of a call. */
  #read(scope: CallScope, range: Pick<TailOptions, 'from' | 'to' | 'node'>): AsyncGenerator<TailPage> {
    return readWithin(scope, (options) => this.tail({ ...options, ...range }));
  }

  /** Reads a committed offset. Rejects with FORBIDDEN if it is hidden. */
  async #readOne(scope: CallScope, offset: number, node: string | undefined): Promise<CommittedTransaction> {
    for await (const page of this.#read(scope, { from: offset, to: offset, node })) return onlyTransactionOf(page);
    throw scope.failure();
  }

  /** Reads every transaction of a range, to prove that a key is not in it. */
  async *#searchLog(scope: CallScope, range: Pick<TailOptions, 'from' | 'to'>): AsyncGenerator<readonly CommittedTransaction[]> {
    for await (const page of this.#read(scope, range)) yield checkUnscoped(page, 'search for an expired key').transactions;
  }
}
