// The client: a service opens one and uses it for everything. Here are the public methods, the checks of their
// arguments, and what opens and closes with the client. Other files do the work of each call. It has more than 500
// lines because the public class, with its overloads and their documentation, must be declared in one file.
import type {
  CallOptions,
  ClusterLimits,
  ClusterStatus,
  CommittedTransaction,
  ConnectOptions,
  KeyInput,
  LookupAnswer,
  LookupOptions,
  PartitionOptions,
  ReadOptions,
  RepeatInput,
  ResolveAnswer,
  SubmitReceipt,
  TransactionInput,
  Transfer,
  TransferOptions,
} from './api/api.ts';
import type { ConsumeOptions, Consumer, View, ViewOptions } from './api/api-derive.ts';
import type { ClusterMembers, MembersChange, MembersChanged } from './api/api-members.ts';
import type { NoTypes, PayloadInput, PayloadTypes, TypedInput, TypedTransaction } from './api/api-payload.ts';
import type { LogEntry } from './api/api-storage.ts';
import type { TailOptions } from './api/api-tail.ts';
import type { Decision, RowsDecision, RowsTransactOptions, Transacted, TransactOptions } from './api/api-transact.ts';
import type { Transfers, TransfersOptions } from './api/api-transfers.ts';
import { asUnknown, invalid, LedgerlineError } from './api/errors.ts';
import { type CallScope, type ClientContext, checkDeadline, clientContext, withScope } from './cluster/call-scope.ts';
import { Cluster } from './cluster/cluster.ts';
import { firstContact } from './cluster/first-contact.ts';
import { callLeader } from './cluster/leader-call.ts';
import { TlsIdentity } from './cluster/tls.ts';
import { parseTarget } from './cluster/url.ts';
import { decodeTransferLeadershipResponse, encodeTransferLeadershipRequest } from './codec/codec-leadership.ts';
import { KeyGenerator } from './codec/generated-key.ts';
import { LogConsumer } from './derive/consume/consumer.ts';
import { viewPlanOf } from './derive/view/plan.ts';
import { LedgerView } from './derive/view/view.ts';
import { checkOptionalText, checkOptions, checkSubmitOptions, checkTracer, checkTransactionRecord } from './input/arguments.ts';
import { copyInput } from './input/copy-input.ts';
import { isOfEarlierCall, keyOfFailed, type PlacedKey, submittedKey } from './input/keys.ts';
import { partitionOf } from './input/route.ts';
import { checkInput, checkOffset, checkPartition, KnownTypes } from './input/transaction-input.ts';
import { type EncodedPayload, Payloads, withPayloadText } from './payload/payloads.ts';
import { clusterTime, endOfLog } from './read/end-of-log.ts';
import { KeyCalls } from './read/key-calls.ts';
import { KeyFates } from './read/key-fates.ts';
import { changeMembers, clusterMembers } from './read/members.ts';
import { checkTime, offsetAt } from './read/offset-at.ts';
import { openTail } from './read/open-tail.ts';
import { makeReceipt, type ReceiptOptions } from './read/receipt.ts';
import { type EntriesOptions, PartitionSnapshots, readEntries } from './read/snapshots.ts';
import { PartitionState } from './read/state.ts';
import { clusterStatus } from './read/status.ts';
import type { Tail } from './read/tail.ts';
import type { KeySearch } from './submit/expired-key.ts';
import { type BeginOptions, OpenTransaction } from './submit/open-transaction.ts';
import { type RetryCheck, submitIfKeyTaken } from './submit/retries.ts';
import { refusalError, SubmitCall, type SubmitCallOptions } from './submit/submit-call.ts';
import { SubmitSpan } from './submit/submit-span.ts';
import { Submitter } from './submit/submitter.ts';
import { DecisionClock } from './transact/decision-clock.ts';
import { planOf, type TransactPlan, warnOfMissingKey } from './transact/plan.ts';
import { AGAIN, type Decide, Transact, type TransactCalls } from './transact/transact.ts';
import { LedgerTransfers } from './transfers/transfers.ts';

const DEFAULT_DEADLINE_MS = 10_000;
/** A status without a quorum is complete after this time, milliseconds. */
const STATUS_READ_MS = 1_000;
const NAME_BYTES_MAX = 64;
const NO_PAYLOAD: RetryCheck = { original: undefined };

/** A connection to a Ledgerline cluster. Safe to share: one instance serves a whole process. */
export class Ledgerline<Types extends PayloadTypes = NoTypes> implements AsyncDisposable {
  readonly #context: ClientContext;
  readonly #keys = new KeyGenerator();
  readonly #types = new KnownTypes();
  readonly #fates: KeyFates;
  readonly #keyCalls: KeyCalls;
  /** What decisions and the comparison of retries use. */
  readonly #calls: Omit<TransactCalls, 'unsettledKeys'>;
  readonly #submitters = new Map<number, Submitter>();
  /** Aborted first of all when the client closes, or only finishes what is under way. */
  readonly #ending = new AbortController();
  #isClosed = false;
  #hasWarnedOfMissingKey = false;

  private constructor(context: ClientContext) {
    this.#context = context;
    this.#fates = new KeyFates(context, (scope, range) => this.#read(scope, range));
    const unsettledKeys = (partition: number) => this.#submitters.get(partition)?.unsettledKeys;
    this.#keyCalls = new KeyCalls(context, { fates: this.#fates, unsettledKeys, checkOpen: () => this.#checkOpen() });
    this.#calls = {
      submit: (input, options, retry) => new Promise((resolve, reject) => this.#submit(input, options, { resolve, reject, retry })),
      payloads: context.payloads,
      clock: new DecisionClock((options) => this.#call(options, (scope) => clusterTime(context.cluster, scope))),
      state: (options) => this.state(options),
      get: (offset, options) => this.get(offset, options),
      lookup: (key, options) => this.lookup(key, { ...options, linearizable: true }),
    };
  }

  /**
   * Connects to the cluster that answers at `ledgerline://host:port,host:port`. One reachable node is enough: it names
   * the others. Waits for it until the deadline. Rejects with INVALID, UNREACHABLE, FORBIDDEN, VERSION_SKEW or
   * ABORTED.
   */
  static async connect<const Types extends PayloadTypes = NoTypes>(
    url: string,
    options: ConnectOptions<Types> = {},
  ): Promise<Ledgerline<Types>> {
    const name = checkOptionalText(checkOptions(options).name, 'name') ?? 'ledgerline-client';
    if (Buffer.byteLength(name) > NAME_BYTES_MAX) throw invalid(`the name has more than ${NAME_BYTES_MAX} bytes`);
    const payloads = new Payloads(options.types ?? {});
    const tracer = checkTracer(options.tracer);
    const { addresses, onlyGivenAddresses } = parseTarget(url, options);
    const defaultDeadlineMs = checkDeadline(options.defaultDeadlineMs ?? DEFAULT_DEADLINE_MS);
    const { deadlineMs, signal } = options;
    const tls = options.tls === undefined ? undefined : await TlsIdentity.open(options.tls);
    const cluster = new Cluster(addresses, name, tls, { onlyGivenAddresses });
    const context = clientContext(cluster, { payloads, defaultDeadlineMs, tracer });
    try {
      await withScope(context, { deadlineMs, signal, partition: 0 }, (scope) => firstContact(cluster, scope));
    } catch (cause) {
      context.ticker.clear();
      cluster.close();
      throw cause;
    }
    cluster.startRefreshing();
    return new Ledgerline<Types>(context);
  }

  /** 64 hexadecimal digits. */
  get cluster(): string {
    return this.#context.cluster.id;
  }

  /** How many partitions the cluster has: 1..partitions. */
  get partitions(): number {
    return this.#context.cluster.partitions;
  }

  /**
   * The partition of what belongs together, such as all about one account. The same text always leads to the same
   * partition of a cluster, in every client. Throws INVALID if it is empty.
   */
  partitionOf(name: string | Uint8Array): number {
    return partitionOf(name, this.partitions);
  }

  /** Fixed when the cluster was formed. */
  get limits(): ClusterLimits {
    const { limits } = this.#context.cluster;
    if (limits === undefined) throw new LedgerlineError('CLOSED', 'the client never connected');
    return { ...limits };
  }

  /**
   * Submits a transaction. Resolves once it is committed: in the log, and synced on a quorum. (If the cluster
   * acknowledges early, sooner: see `SubmitReceipt.durable`.) Retries with the same key until the deadline.
   * Transactions that are submitted at once share a message.
   * Rejects with LedgerlineError. Its `outcome` says whether the transaction may still be in the log.
   */
  submit(input: TypedInput<Types>, options?: CallOptions): Promise<SubmitReceipt>;
  submit(input: TransactionInput | RepeatInput, options?: CallOptions): Promise<SubmitReceipt>;
  submit(input: object, options: CallOptions = {}): Promise<SubmitReceipt> {
    return new Promise((resolve, reject) => {
      try {
        this.#checkTakesMore();
        const given = checkTransactionRecord(input as TransactionInput);
        const payload = this.#context.payloads.ofInput(given);
        const written = payload === undefined ? given : withPayloadText(given, payload.text);
        if (payload?.unstable === undefined) this.#submit(written, options, { resolve, reject, retry: payload ?? NO_PAYLOAD });
        else resolve(this.#submitUnstable(copyInput(written), options, payload));
      } catch (error) {
        reject(this.#unsent(error, input));
      }
    });
  }

  /** A payload that readers would parse differently is INVALID, unless this is a retry of a committed transaction. */
  async #submitUnstable(input: TransactionInput, options: CallOptions, retry: EncodedPayload): Promise<SubmitReceipt> {
    try {
      const key = submittedKey(input, this.partitions)?.handle;
      const { deadlineMs = this.#context.defaultDeadlineMs, signal } = checkOptions(options);
      const receipt = key && (await submitIfKeyTaken(this.#calls, { input, key, retry }, { deadlineMs, signal }));
      if (receipt === undefined) throw retry.unstable;
      return receipt;
    } catch (error) {
      throw LedgerlineError.is(error) && ['KEY_REUSED', 'VOID'].includes(error.code) ? error : this.#unsent(error, input);
    }
  }

  #submit(
    input: TransactionInput | RepeatInput,
    options: CallOptions,
    answer: Pick<SubmitCallOptions, 'resolve' | 'reject' | 'retry'>,
  ): void {
    this.#checkOpen();
    checkSubmitOptions(input, options);
    const own = submittedKey(input, this.partitions);
    const partition = own?.partition ?? checkPartition(input.partition, this.partitions);
    const submitter = this.#submitter(partition);
    const checked = checkInput(input, own?.wire, { limits: this.#context.cluster.limits ?? this.limits, types: this.#types });
    const { tracer } = this.#context;
    const call = new SubmitCall({
      owner: submitter,
      partition,
      givenKey: own?.handle,
      isUnsettled: isOfEarlierCall(input.key),
      seen: input.seen,
      deadlineMs: options.deadlineMs === undefined ? this.#context.defaultDeadlineMs : checkDeadline(options.deadlineMs),
      signal: options.signal,
      span: tracer === undefined ? undefined : new SubmitSpan(tracer, { partition, type: input.type }),
      retry: answer.retry,
      resolve: answer.resolve,
      reject: answer.reject,
    });
    submitter.submit(call, checked);
  }

  /**
   * Commits what `decide` writes, and only if all that it read was still true then. If a rival came first, `decide`
   * runs again, until the deadline: so it must do nothing but read, compute and write through what it is handed. What
   * it returns without writing was true after everything that was acknowledged before the call. Rejects as `submit`
   * does, and with what `decide` throws.
   */
  transact<T, Type extends keyof Types & string, Db>(
    options: RowsTransactOptions<Db> & { readonly type: Type },
    decide: (decision: RowsDecision<PayloadInput<Types[Type]>>, db: Db) => T | Promise<T>,
  ): Promise<Transacted<T>>;
  transact<T, Db>(options: RowsTransactOptions<Db>, decide: (decision: RowsDecision, db: Db) => T | Promise<T>): Promise<Transacted<T>>;
  // The overloads without `view` come last: the first matching `options` fixes the parameter types of `decide`.
  transact<T, Type extends keyof Types & string>(
    options: TransactOptions & { readonly type: Type },
    decide: (decision: Decision<PayloadInput<Types[Type]>>) => T | Promise<T>,
  ): Promise<Transacted<T>>;
  transact<T>(options: TransactOptions, decide: (decision: Decision) => T | Promise<T>): Promise<Transacted<T>>;
  async transact<T>(options: TransactOptions, decide: Decide<T>): Promise<Transacted<T>> {
    const plan = this.#planOf(options, decide);
    const submitter = this.#submitter(plan.partition);
    const calls: TransactCalls = { ...this.#calls, unsettledKeys: submitter.unsettledKeys };
    return submitter.during(() => withScope(this.#context, plan, (scope) => new Transact(calls, plan, decide, scope).run()));
  }

  #planOf(options: TransactOptions, decide: unknown): TransactPlan {
    try {
      this.#checkTakesMore();
      const plan = planOf(options, { partitions: this.partitions, deadlineMs: this.#context.defaultDeadlineMs });
      if (typeof decide !== 'function') throw invalid('transact: the second argument is the function that decides');
      if (plan.request !== undefined && plan.key === undefined && !this.#hasWarnedOfMissingKey) {
        this.#hasWarnedOfMissingKey = true;
        warnOfMissingKey(plan.type);
      }
      return plan;
    } catch (error) {
      throw this.#unsent(error, options, AGAIN);
    }
  }

  /**
   * Tables in the service's own database that follow the log: each transaction is applied exactly once. Begins at once,
   * and shares the work with the other instances of the service. Throws INVALID.
   */
  view<Db, Type extends keyof Types & string>(
    options: ViewOptions<Db, TypedTransaction<Types, Type>> & { readonly types: readonly Type[] },
  ): View<Db>;
  view<Db>(options: ViewOptions<Db>): View<Db>;
  view<Db>(options: object): View<Db> {
    this.#checkOpen();
    return new LedgerView(viewPlanOf(options as ViewOptions<Db>, this.partitions), this, this.#context);
  }

  /** Pays between accounts of any partitions, each payment once, also if a process dies meanwhile. Throws INVALID. */
  transfers(options: TransfersOptions): Transfers;
  transfers<Extra extends object>(options: TransfersOptions<Extra>): Transfers<Extra>;
  transfers(options: TransfersOptions): Transfers {
    this.#checkOpen();
    return new LedgerTransfers(this, options, { deadlineMs: this.#context.defaultDeadlineMs });
  }

  /** A transaction to be put together piece by piece. Nothing is sent before its `commit`. */
  begin(options: BeginOptions): OpenTransaction {
    try {
      this.#checkOpen();
      return new OpenTransaction(checkTransactionRecord(options), (input, callOptions) => this.submit(input, callOptions));
    } catch (error) {
      throw this.#unsent(error, options);
    }
  }

  /** The state of a partition: what the puts and deletes of its log amount to. */
  state(options: { readonly partition?: number | undefined } = {}): PartitionState {
    this.#checkOpen();
    return new PartitionState(this.#context, checkPartition(checkOptions(options).partition, this.partitions));
  }

  /**
   * Hands the leadership of a partition to the node `to`, or to the node that can take over soonest. Transactions that
   * are submitted in the meantime wait and go to the new leader. `isTaken` is false if that node did not take over
   * within an election timeout. Then `leader` is the old one.
   */
  async transferLeadership(options: TransferOptions = {}): Promise<Transfer> {
    this.#checkOpen();
    const { cluster } = this.#context;
    const to = checkOptionalText(checkOptions(options).to, 'to');
    return withScope(this.#context, { ...options, partition: checkPartition(options.partition, this.partitions) }, async (scope) => {
      const request = () => encodeTransferLeadershipRequest({ hello: cluster.hello(), partition: scope.partition, to });
      const call = { method: 'transferLeadership', request, decode: decodeTransferLeadershipResponse, writes: false } as const;
      const answer = await callLeader(cluster, scope, call);
      if (answer.kind === 'refused') throw refusalError(scope, answer);
      if (answer.kind === 'transferred') return { leader: answer.leader, isTaken: true, changed: answer.changed };
      return { leader: undefined, isTaken: false, changed: false };
    });
  }

  /** Who belongs to the cluster: the intended set, and how far each partition is. */
  async members(options: CallOptions = {}): Promise<ClusterMembers> {
    this.#checkOpen();
    return clusterMembers(this.#context, checkOptions(options));
  }

  /**
   * Changes the intended set, and resolves when the change is committed. The partitions follow after that: `members()`
   * shows how far they are. Idempotent. Rejects with LedgerlineError. Its `outcome` says whether the set may have
   * changed.
   */
  async changeMembers(change: MembersChange, options: CallOptions = {}): Promise<MembersChanged> {
    this.#checkOpen();
    return changeMembers(this.#context, change, checkOptions(options));
  }

  /** The snapshots of a partition. */
  snapshots(options: { readonly partition?: number | undefined } = {}): PartitionSnapshots {
    this.#checkOpen();
    return new PartitionSnapshots(this.#context, checkPartition(checkOptions(options).partition, this.partitions));
  }

  /**
   * Entries of the Raft log, of every type, in pieces as they come: for backups. Readers of transactions want `tail`.
   */
  entries(options: EntriesOptions = {}): AsyncIterable<readonly LogEntry[]> {
    this.#checkOpen();
    return readEntries(this.#context, checkPartition(checkOptions(options).partition, this.partitions), options);
  }

  /**
   * A text that proves a transaction to somebody who has no access to the cluster, but holds a chain digest of its log:
   * `verifyReceipt` checks it. It holds all transactions from this one to the digest. Rejects with COMPACTED, or with
   * OTHER_HISTORY if the log does not have the place or the digest.
   */
  async receipt(place: string, options: ReceiptOptions = {}): Promise<string> {
    this.#checkOpen();
    return makeReceipt(this, place, checkOptions(options));
  }

  /**
   * The committed log from an offset or a time on, or after a place, in order, without gaps or repeats, for ever or up
   * to `to`. All of it, or what a filter wants. With `partitions`: those of several as one.
   */
  tail<Type extends keyof Types & string>(options: TailOptions & { readonly types: readonly Type[] }): Tail<TypedTransaction<Types, Type>>;
  // The type parameters are those of the first: so a program that has a `tail` of its own need not say its types.
  tail<_Type extends keyof Types & string>(options?: TailOptions): Tail;
  tail(options: TailOptions = {}): Tail {
    this.#checkOpen();
    return openTail(this.#context, options, {
      committedOffset: (partition, signal) => this.committedOffset({ partition, signal }),
      offsetAt: (time, readOptions) => this.offsetAt(time, readOptions),
    });
  }

  /** Calls a handler for each transaction, at least once and in order, by one instance at a time. Throws INVALID. */
  consume<Type extends keyof Types & string>(
    options: ConsumeOptions<TypedTransaction<Types, Type>> & { readonly types: readonly Type[] },
  ): Consumer;
  consume(options: ConsumeOptions): Consumer;
  consume(options: object): Consumer {
    this.#checkOpen();
    return new LogConsumer(this, options as ConsumeOptions, { ending: this.#ending.signal });
  }

  /**
   * The transaction at an offset. `undefined` if none is committed there yet, or if the node that was asked does not
   * have it yet.
   */
  async get(offset: number, options: ReadOptions = {}): Promise<CommittedTransaction | undefined> {
    checkOffset(offset, { min: 1, what: 'offset' });
    const { node } = checkOptions(options);
    return this.#call(options, async (scope) => {
      if (offset > (await endOfLog(this.#context.cluster, scope, node))) return undefined;
      for await (const [transaction] of this.#read(scope, { from: offset, to: offset, node })) return transaction;
      return undefined;
    });
  }

  /**
   * An offset up to which the log is committed. It includes everything that was acknowledged before the call
   * (linearizable, by ReadIndex). With `node`: what that node has applied.
   */
  async committedOffset(options: ReadOptions = {}): Promise<number> {
    return this.#call(options, (scope) => endOfLog(this.#context.cluster, scope, options.node));
  }

  /**
   * The first offset that was committed at this time or later, by the clock of the cluster. If there is none, it is the
   * offset that the next transaction gets. A number is milliseconds since 1970. Rejects with COMPACTED if the log may
   * have lost some of that time; `offset` of the error is where the log begins.
   */
  async offsetAt(time: Date | number, options: ReadOptions = {}): Promise<number> {
    const wanted = checkTime(time, 'time');
    return this.#call(options, async (scope) => {
      const { node } = options;
      const end = await endOfLog(this.#context.cluster, scope, node);
      const timeOf = async (offset: number): Promise<number> => {
        for await (const [transaction] of this.#read(scope, { from: offset, to: offset, node })) {
          if (transaction !== undefined) return transaction.timestamp;
        }
        throw scope.failure();
      };
      return offsetAt(wanted, { partition: scope.partition, end, timeOf });
    });
  }

  /**
   * Returns whether a transaction is committed under a key. A string is a named key. `not-yet` is no guarantee: the
   * transaction may be in flight. If neither the key nor the options name a partition, all partitions are searched.
   */
  lookup(key: string | KeyInput, options: LookupOptions = {}): Promise<LookupAnswer> {
    return this.#keyCalls.lookup(key, options);
  }

  /**
   * Resolves an in-doubt transaction for good: either it is committed, or its key is made void and nothing can commit
   * under it. If neither the key nor the options name a partition, this applies to all partitions.
   */
  resolve(key: string | KeyInput, options: PartitionOptions = {}): Promise<ResolveAnswer> {
    return this.#keyCalls.resolve(key, options);
  }

  /** Leaders, terms, committed offsets, and how far each node is, with a digest to compare their histories by. */
  async status(options: CallOptions = {}): Promise<ClusterStatus> {
    this.#checkOpen();
    return withScope(this.#context, { ...checkOptions(options), partition: 0 }, async (scope) => {
      const { signal } = scope;
      const committedOffset = (partition: number) =>
        this.committedOffset({ partition, signal, deadlineMs: Math.min(scope.remainingMs, STATUS_READ_MS) }).catch(() => undefined);
      const status = await clusterStatus({ cluster: this.#context.cluster, scope, committedOffset });
      scope.check();
      return status;
    });
  }

  /**
   * Ends everything: calls under way and tails reject with CLOSED. Idempotent. With `finish: true` new submits and
   * decisions are CLOSED at once, and those under way finish first, at the latest at their deadlines.
   */
  async close(options: { readonly finish?: boolean | undefined } = {}): Promise<void> {
    this.#ending.abort();
    if (options?.finish === true) await Promise.all([...this.#submitters.values()].map((submitter) => submitter.idle()));
    if (this.#isClosed) return;
    this.#isClosed = true;
    for (const submitter of this.#submitters.values()) submitter.close();
    for (const closing of [...this.#context.closing]) closing.onClose();
    this.#context.ticker.clear();
    this.#context.cluster.close();
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  #checkTakesMore(): void {
    this.#checkOpen();
    if (this.#ending.signal.aborted) throw new LedgerlineError('CLOSED', 'the client is closing: it only finishes what is under way');
  }

  /**
   * The error of a call that was refused before anything was sent. It must not say that nothing was written while an
   * earlier call under the same key has no answer: the caller would make the payment again, under another key.
   */
  #unsent(error: unknown, about: Pick<TransactOptions, 'key' | 'partition' | 'route'>, unknownHint?: string): unknown {
    const own = keyOfFailed(about, this.partitions);
    if (!LedgerlineError.is(error) || own === undefined) return error;
    return isOfEarlierCall(about.key) || this.#isUnsettled(own) ? asUnknown(error, own.handle, unknownHint) : error;
  }

  #isUnsettled({ partition, handle }: PlacedKey): boolean {
    return this.#submitters.get(partition)?.unsettledKeys.has(handle) === true;
  }

  #checkOpen(): void {
    if (this.#isClosed) throw new LedgerlineError('CLOSED', 'the client was closed');
  }

  #submitter(partition: number): Submitter {
    this.#checkOpen();
    let submitter = this.#submitters.get(partition);
    if (submitter === undefined) {
      const search: KeySearch = (options) => this.#fates.search(options);
      submitter = new Submitter({ context: this.#context, partition, keys: this.#keys, search, calls: this.#calls });
      this.#submitters.set(partition, submitter);
    }
    return submitter;
  }

  #call<T>(options: PartitionOptions, call: (scope: CallScope) => Promise<T>): Promise<T> {
    this.#checkOpen();
    const partition = checkPartition(checkOptions(options).partition, this.partitions);
    return withScope(this.#context, { ...options, partition }, call);
  }

  /** A range of the log, within the time of a call. */
  async *#read(scope: CallScope, range: Pick<TailOptions, 'from' | 'to' | 'node'>): AsyncGenerator<readonly CommittedTransaction[]> {
    const tail = this.tail({ partition: scope.partition, ...range, signal: scope.signal });
    try {
      yield* tail.batches();
    } catch (cause) {
      scope.check();
      throw cause;
    }
  }
}
