// Checks every response of the cluster against the committed log. An attempt without a response is *unknown*: it may or
// may not be in the log, which decides at the end of the run. Responses are checked on the node, even if they never
// reach the client.
import { isDeepStrictEqual } from 'node:util';
import { publicDecline, textOfBytes } from '@ledgerline/client/internal';
import type { PartitionStatus, StateAnswer, StateQuery } from '../../consensus/ports/service.ts';
import type { Decline } from '../../consensus/vocabulary/accounts.ts';
import type { Committed, LookupResult, NodeId, Refusal, ResolveResult, SubmitResult } from '../../consensus/vocabulary/types.ts';
import { type Format, formatNeeded, isIncompleteClearing, isPremature, type Request } from '../support/account-books.ts';
import { cardNameOf, decidedOf } from '../support/card-cases.ts';
import { type LoggedOutcome, show } from './account-checker.ts';
import type { PartitionChecker } from './checkers.ts';
import { type CommittedTransaction, keyText, printable, textOf } from './committed-log.ts';
import type { Coverage } from './coverage.ts';
import { GrantChecker } from './grant-checker.ts';
import type { Report } from './violation.ts';
import type { PreparedTransaction } from './workload.ts';

/** One arrival of a transaction at a node. */
export interface Attempt {
  readonly transaction: PreparedTransaction;
  readonly node: NodeId;
  /** The committed offset of the cluster when it arrived. */
  readonly floor: number;
  /** The number of node crashes before it arrived. */
  readonly crashes: number;
  /** The cluster format when it arrived. */
  readonly format: Format;
  /** The offset at which this attempt was accepted (`acknowledge: received`), or 0. */
  acceptedAt: number;
  /** `first`: this attempt wrote the entry. `settled`: it wrote nothing, because it was refused or a duplicate. */
  state: 'unknown' | 'first' | 'settled';
  offset: number;
  answered: boolean;
}

export interface SubmitAnswer {
  readonly result: SubmitResult;
  readonly isVoid: boolean;
  readonly status: PartitionStatus;
  /** The first offset that the node retains. Default: 1. */
  readonly firstOffset?: number;
}

export class Oracle {
  readonly #checker: PartitionChecker;
  readonly #report: Report;
  readonly #coverage: Coverage;
  readonly #crashes: () => number;
  readonly #grants: GrantChecker;
  /**
   * By the bytes of the transaction. Those with account operations are also listed by key and content digest, which is
   * all that a decline retains.
   */
  readonly #attempts = new Map<string, Attempt[]>();
  readonly #streams: Attempt[][] = [];
  /** Accepted attempts whose offset is not yet known to be committed. */
  #accepted: Attempt[] = [];
  acknowledged = 0;

  constructor(options: {
    readonly checker: PartitionChecker;
    readonly report: Report;
    readonly coverage: Coverage;
    /** The total number of node crashes so far. */
    readonly crashes: () => number;
  }) {
    this.#checker = options.checker;
    this.#report = options.report;
    this.#coverage = options.coverage;
    this.#crashes = options.crashes;
    this.#grants = new GrantChecker(options);
  }

  /** Registers a new client stream. Its transactions must commit in order. */
  openStream(): Attempt[] {
    const stream: Attempt[] = [];
    this.#streams.push(stream);
    return stream;
  }

  /** Records that `transaction` arrived at `node`. */
  arrived(transaction: PreparedTransaction, node: NodeId, stream?: Attempt[]): Attempt {
    const attempt: Attempt = {
      transaction,
      node,
      floor: this.#checker.committed.lastOffset,
      crashes: this.#crashes(),
      format: this.#checker.committed.accounts.format(),
      acceptedAt: 0,
      state: 'unknown',
      offset: 0,
      answered: false,
    };
    const { bytes, key, submission } = transaction;
    for (const name of submission.accounts === undefined ? [bytes] : [bytes, key + textOf(submission.content)]) {
      const attempts = this.#attempts.get(name);
      if (attempts === undefined) this.#attempts.set(name, [attempt]);
      else attempts.push(attempt);
    }
    stream?.push(attempt);
    this.#settleAccepted();
    return attempt;
  }

  submitAnswered(attempt: Attempt, answer: SubmitAnswer): void {
    const { transaction, node } = attempt;
    const { result, isVoid, status, firstOffset = 1 } = answer;
    if (attempt.answered) this.#report('answer', `${node} responds to a transaction twice`);
    attempt.answered = true;
    const isScoped = transaction.submission.scope !== undefined;
    if (isScoped) this.#grants.submitAnswered(attempt, answer);
    if (result.kind === 'refused') {
      if (result.outcome === 'none') attempt.state = 'settled';
      this.#checkRefusal(transaction, { node, refusal: result, status });
      if (result.code === 'DECLINED') this.#checkDeclined(attempt, { refusal: result, status });
      if (result.code === 'COMPACTED') this.#checkCompacted(attempt, { firstOffset, status });
      if (result.code === 'TOO_LATE') this.#checkTooLate(attempt, status);
      if (result.code === 'NOT_FINALIZED' && attempt.format >= formatNeeded(this.#requestOf(transaction)))
        this.#report('answer', `${node} responds with NOT_FINALIZED to a request that its format allows`);
      return;
    }
    this.acknowledged++;
    if (result.kind === 'accepted') {
      this.#noteAccepted(attempt, result);
      return;
    }
    this.#coverage.hit(result.duplicate ? 'submit: duplicate' : 'submit: committed');
    const committed = this.#committedAt(result.offset, { node, status, transaction });
    if (committed === undefined) return;
    attempt.state = result.duplicate ? 'settled' : 'first';
    attempt.offset = result.offset;
    if (!result.duplicate && committed.bytes !== transaction.bytes) {
      this.#report('answer', `${node} reports an attempt at ${result.offset}, but the log has a different one there`);
    }
    if (!result.duplicate && result.offset <= attempt.floor) {
      this.#report('linearizability', `${node} commits at ${result.offset} a transaction that arrived when ${attempt.floor} was committed`);
    }
    if (isVoid !== committed.isVoid) this.#report('answer', `${node} reports the wrong void flag at ${result.offset}`);
    if (transaction.submission.isVoid) return;
    if (committed.isVoid) this.#report('answer', `${node} reports a void as committed at ${result.offset}`);
    else if (committed.content !== textOf(transaction.submission.content)) {
      this.#report('answer', `${node} treats a transaction as a duplicate of a different one at ${result.offset}`);
    }
    // The outcome in a response to a scoped caller has omissions, and is already checked.
    if (!isScoped || result.accountOutcome === undefined) this.#checkOutcome(node, committed, { result, firstOffset });
  }

  /** A response must carry the logged outcome. Only a duplicate whose entry was compacted may lack it. */
  #checkOutcome(node: NodeId, { index, offset, outcome }: CommittedTransaction, answer: { result: Committed; firstOffset: number }): void {
    const { accountOutcome, duplicate } = answer.result;
    if (outcome === undefined && accountOutcome === undefined) return;
    // An archived entry precedes the local log but not `firstOffset`, and the archive may be unavailable.
    const isCompacted = offset < answer.firstOffset || index <= this.#checker.baseIndex(node);
    const isDropped = accountOutcome === undefined && duplicate && isCompacted;
    if (duplicate) this.#coverage.hit(isDropped ? 'accounts: repeat after retention' : 'accounts: repeat');
    if (!duplicate && outcome?.version.unreadable.some((source) => source >= answer.firstOffset))
      this.#report('accounts', `offset ${offset} lacks the tags of a hold that ${node} retains`);
    this.#countCards(outcome, { duplicate, firstOffset: answer.firstOffset });
    const isSame = outcome !== undefined && accountOutcome !== undefined && Buffer.compare(outcome.bytes, accountOutcome) === 0;
    if (!isSame && !isDropped) this.#report('answer', `${node} does not respond with the account outcome of offset ${offset}`);
  }

  #countCards(outcome: LoggedOutcome | undefined, { duplicate, firstOffset }: { duplicate: boolean; firstOffset: number }): void {
    for (const operation of outcome === undefined ? [] : decidedOf(outcome.version)) {
      const name = cardNameOf(operation);
      const placement = 'hold' in operation ? this.#checker.committed.accounts.model.placementOf(operation.hold) : undefined;
      if (name === undefined) continue;
      if (duplicate) this.#coverage.hit(`cards: ${name} retried`);
      else if (placement !== undefined && placement.offset < firstOffset) this.#coverage.hit(`cards: ${name} of a compacted hold`);
    }
  }

  /** The refusal is final, so the log must have passed the limit. A retry of a committed key gets its result. */
  #checkTooLate({ transaction, node, floor }: Attempt, status: PartitionStatus): void {
    this.#advance(node, status);
    const { timestamp, byKey } = this.#checker.committed;
    const { commitBefore = Number.POSITIVE_INFINITY } = transaction.submission;
    if (timestamp < commitBefore) this.#report('answer', `${node} responds with TOO_LATE at ${timestamp}, before ${commitBefore}`);
    const used = byKey.get(transaction.key);
    if (used !== undefined && used.offset <= floor)
      this.#report('answer', `${node} responds with TOO_LATE for the key of offset ${used.offset}`);
  }

  /** Whether an incomplete clearing names a hold that was released, may have expired, or may end in the request. */
  #mayClearLate({ operations }: Request): boolean {
    return operations.some((operation, at) => {
      if (operation.kind !== 'capture' || !isIncompleteClearing(operation)) return false;
      const { state, expiresAt } = this.#checker.committed.accounts.model.books.holds.get(operation.hold) ?? {};
      return state === 'released' || expiresAt !== undefined || at > 0;
    });
  }

  #requestOf({ key, submission }: PreparedTransaction): Request {
    return this.#checker.committed.accounts.requestOf({ key, content: textOf(submission.content) }) ?? { operations: [] };
  }

  /** Checks that a decline of exactly this request is committed under its key. */
  #checkDeclined(attempt: Attempt, { refusal, status }: { refusal: Refusal; status: PartitionStatus }): void {
    const { transaction, node, floor } = attempt;
    const { offset = 0, duplicate = false } = refusal;
    const committed = this.#committedAt(offset, { node, status, transaction });
    if (committed?.outcome?.decline === undefined || committed.content !== textOf(transaction.submission.content)) {
      this.#report('answer', `${node} declines a request at ${offset}, but the log has no such decline there`);
      return;
    }
    this.#checkDecline(node, committed, refusal.decline, transaction.submission.scope);
    if (duplicate) {
      this.#coverage.hit('accounts: repeat of a decline');
      return;
    }
    attempt.state = 'first';
    attempt.offset = offset;
    if (offset <= floor)
      this.#report('linearizability', `${node} declines at ${offset} a request that arrived when ${floor} was committed`);
  }

  /** Every response about a declined key must carry that decline, and no other response may carry one. */
  #checkDecline(node: NodeId, { offset, outcome }: CommittedTransaction, decline: Decline | undefined, scope?: string): void {
    const shown = decline === undefined ? undefined : publicDecline(decline);
    // A grant may hide the owner of a budget.
    const isHidden = scope !== undefined && shown?.reason === 'BUDGET_EXCEEDED' && shown.account === undefined;
    const answered = isHidden ? { ...shown, account: outcome?.decline?.account } : shown;
    const [found, logged] = [
      [answered, decline?.operation],
      [outcome?.decline, outcome?.version.failedOperation],
    ];
    if (isDeepStrictEqual(found, logged)) return;
    this.#report('answer', `${node} reports the decline ${show(found)} at ${offset}, but the log has ${show(logged)}`);
  }

  /**
   * COMPACTED is valid for a reversal if the node has compacted the original or may have evicted its key, and for a
   * late clearing if it has compacted the end of the hold.
   */
  #checkCompacted({ transaction, node }: Attempt, { firstOffset, status }: { firstOffset: number; status: PartitionStatus }): void {
    this.#advance(node, status);
    const { byKey, evictedOffset, accounts } = this.#checker.committed;
    const isExcused = transaction.submission.accounts?.operations.some((operation) => {
      if (operation.kind === 'capture' && operation.excess === 'forced') {
        const isCompacted = (accounts.model.endOf(textOfBytes(operation.hold.id))?.offset ?? firstOffset) < firstOffset;
        if (isCompacted) this.#coverage.hit('cards: late clearing below retention');
        return isCompacted;
      }
      if (operation.kind !== 'reverse') return false;
      const { of } = operation;
      const original = byKey.get(keyText(of.kind, of.id));
      return (original !== undefined && original.offset < firstOffset) || (of.kind === 'generated' && of.creationOffset < evictedOffset);
    });
    if (isExcused !== true) this.#report('answer', `${node} responds with COMPACTED, but retains everything that the request needs`);
  }

  /**
   * An accepted transaction is not committed yet, and may never be. It is checked against the log later. A void is
   * never acknowledged before it is committed.
   */
  #noteAccepted(attempt: Attempt, { offset, duplicate }: { readonly offset: number; readonly duplicate: boolean }): void {
    const { transaction, node, floor } = attempt;
    this.#coverage.hit(duplicate ? 'submit: duplicate accepted' : 'submit: accepted');
    if (transaction.submission.isVoid) this.#report('answer', `${node} accepts a void at ${offset}`);
    if (transaction.submission.accounts !== undefined) this.#report('answer', `${node} accepts account operations at ${offset}`);
    if (duplicate) attempt.state = 'settled';
    else {
      attempt.acceptedAt = offset;
      this.#accepted.push(attempt);
    }
    if (!duplicate && offset <= floor) {
      this.#report('linearizability', `${node} accepts at ${offset} a transaction that arrived when ${floor} was committed`);
    }
  }

  resolveAnswered(attempt: Attempt, answer: { result: ResolveResult; status: PartitionStatus }): void {
    const { transaction, node } = attempt;
    const { result, status } = answer;
    if (transaction.submission.scope !== undefined) this.#grants.resolveAnswered(attempt, answer);
    if (result.kind === 'refused') {
      if (result.outcome === 'none') attempt.state = 'settled';
      this.#checkRefusal(transaction, { node, refusal: result, status });
      return;
    }
    this.#coverage.hit(`resolve: ${result.kind}`);
    const committed = this.#committedAt(result.offset, { node, status, transaction });
    if (committed !== undefined && committed.isVoid !== (result.kind === 'void')) {
      this.#report('answer', `${node} resolves a key at ${result.offset} as ${result.kind}`);
    }
    if (committed !== undefined && result.kind === 'void')
      this.#checkDecline(node, committed, result.decline, transaction.submission.scope);
  }

  /** The key's transaction, if a node with this status has applied it. Called when the lookup arrives. */
  known(key: string, status: PartitionStatus): CommittedTransaction | undefined {
    const committed = this.#checker.committed.byKey.get(key);
    return committed !== undefined && committed.offset <= status.appliedOffset ? committed : undefined;
  }

  lookupAnswered(
    asked: { transaction: PreparedTransaction; node: NodeId; known: CommittedTransaction | undefined },
    answer: { result: LookupResult; status: PartitionStatus },
  ): void {
    const { transaction, node, known } = asked;
    const { result, status } = answer;
    this.#coverage.hit(`lookup: ${result.kind}`);
    if (result.kind === 'refused') {
      this.#checkRefusal(transaction, { node, refusal: result, status });
    } else if (result.kind === 'not-yet') {
      if (known !== undefined) this.#report('answer', `${node} does not find the key that it applied at ${known.offset}`);
    } else {
      const committed = this.#committedAt(result.offset, { node, status, transaction });
      if (committed !== undefined && committed.isVoid !== result.isVoid)
        this.#report('answer', `${node} reports the wrong void flag at ${result.offset}`);
      if (committed !== undefined) this.#checkDecline(node, committed, result.decline);
    }
  }

  /** `floor`: the committed offset of the cluster when the read arrived. */
  committedOffsetAnswered(node: NodeId, read: { floor: number; offset: number; status: PartitionStatus }): void {
    this.#coverage.hit('read: committed offset');
    this.#checker.acknowledges(node, read.offset, read.status);
    if (read.offset < read.floor) {
      this.#report('linearizability', `${node} reads committed offset ${read.offset}, but ${read.floor} was committed before`);
    }
  }

  /** `floor`: the lowest offset that the response may reflect. */
  stateAnswered(asked: { node: NodeId; query: StateQuery; floor: number }, answer: { result: StateAnswer; status: PartitionStatus }): void {
    const { node, query, floor } = asked;
    const { result, status } = answer;
    const { offset } = result;
    this.#coverage.hit(`state: ${query.kind}`);
    this.#checker.acknowledges(node, offset, status);
    if (offset < floor) this.#report('linearizability', `${node} reads the state at offset ${offset}, but at least ${floor} was required`);
    const { state } = this.#checker.committed;
    if (query.kind === 'get-many' && result.kind === 'values') {
      const expected = query.keys.map((key) => state.valueAt(textOf(key), offset));
      const found = result.values.map((value) => (value === undefined ? undefined : textOf(value)));
      const wrong = expected.findIndex((value, at) => value !== found[at]);
      if (wrong >= 0)
        this.#report('state', `${node} reads a wrong value of ${textOf(query.keys[wrong] ?? new Uint8Array(0))} at offset ${offset}`);
    } else if (query.kind === 'range' && result.kind === 'pairs') {
      const all = state.pairsAt(offset, { from: textOf(query.from), to: query.to === undefined ? undefined : textOf(query.to) });
      const expected = all.slice(0, result.more ? result.pairs.length : undefined);
      const isSame =
        expected.length === result.pairs.length &&
        result.more === all.length > expected.length &&
        result.pairs.every(({ key, value }, at) => textOf(key) === expected[at]?.[0] && textOf(value) === expected[at]?.[1]);
      if (!isSame) this.#report('state', `${node} reads a wrong range of the state at offset ${offset}`);
    }
  }

  snapshotPointAnswered(node: NodeId, index: number, status: PartitionStatus): void {
    this.#checker.acknowledges(node, 0, status);
    this.#coverage.hit('snapshot: requested');
    if (this.#checker.committed.entries[index]?.type !== 'snapshot-point')
      this.#report('answer', `${node} reports entry ${index} as a snapshot-point, which it is not`);
  }

  /**
   * Called at the end, when the whole log is known, to check every unknown attempt. `hasStopped`: the cluster may have
   * stopped, so accepted transactions may still be uncommitted.
   */
  finish({ hasStopped }: { readonly hasStopped: boolean }): void {
    const { transactions, restoredOffset } = this.#checker.committed;
    for (const committed of transactions.slice(restoredOffset + 1)) {
      if (committed === undefined || committed.outcome?.isExpiry === true) continue;
      const attempts =
        this.#attempts.get(committed.outcome?.decline === undefined ? committed.bytes : committed.key + committed.content) ?? [];
      const first = attempts.filter(({ state }) => state === 'first').length;
      if (first > 1) this.#report('answer', `two attempts were reported as the writer of offset ${committed.offset}`);
      if (!attempts.some(({ state }) => state !== 'settled')) {
        const answers =
          attempts.length === 0 ? 'was never sent' : 'was refused with outcome none, or reported as a duplicate, on every attempt';
        this.#report('answer', `the transaction at offset ${committed.offset} ${answers}`);
      }
    }
    this.#settleAccepted();
    if (!hasStopped) for (const attempt of this.#accepted) this.#checkAccepted(attempt);
    for (const stream of this.#streams) this.#checkOrder(stream);
  }

  /**
   * Checks accepted transactions soon after their offsets are committed, so that a later crash cannot excuse a wrong
   * entry.
   */
  #settleAccepted(): void {
    if (this.#accepted.length === 0) return;
    const isSettled = ({ acceptedAt }: Attempt) => acceptedAt <= this.#checker.committed.lastOffset;
    for (const attempt of this.#accepted) if (isSettled(attempt)) this.#checkAccepted(attempt);
    this.#accepted = this.#accepted.filter((attempt) => !isSettled(attempt));
  }

  /**
   * An accepted transaction must commit at its offset, unless a node that may have received it has crashed. Elections
   * compare all received entries, so nothing else can lose it.
   */
  #checkAccepted({ acceptedAt, transaction, node, crashes }: Attempt): void {
    if (this.#checker.committed.transactions[acceptedAt]?.bytes === transaction.bytes) return;
    this.#coverage.hit('accepted and lost');
    if (crashes === this.#crashes())
      this.#report('durability', `${node} accepted a transaction at ${acceptedAt} that was lost, although no node crashed`);
  }

  #checkOrder(stream: readonly Attempt[]): void {
    let last = 0;
    for (const { state, offset } of stream) {
      if (state !== 'first') continue;
      if (offset <= last) this.#report('offsets', `a stream's later transaction is at ${offset}, an earlier one at ${last}`);
      last = offset;
    }
  }

  /** Returns the transaction at the offset in a response. It must be committed, and have the requested key. */
  #committedAt(
    offset: number,
    asked: { node: NodeId; status: PartitionStatus; transaction: PreparedTransaction },
  ): CommittedTransaction | undefined {
    const { node, status, transaction } = asked;
    this.#checker.acknowledges(node, offset, status);
    const committed = this.#checker.committed.transactions[offset];
    if (committed === undefined) return undefined;
    if (committed.key !== transaction.key) {
      this.#report(
        'answer',
        `${node} reports ${printable(transaction.key)} at ${offset}, but the log has ${printable(committed.key)} there`,
      );
      return undefined;
    }
    return committed;
  }

  #checkRefusal(transaction: PreparedTransaction, answer: { node: NodeId; refusal: Refusal; status: PartitionStatus }): void {
    const { node, refusal, status } = answer;
    const { submission } = transaction;
    const offset = refusal.offset ?? 0;
    this.#coverage.hit(`refused: ${refusal.code}, ${refusal.outcome}`);
    const fail = (why: string) => this.#report('answer', `${node} responds ${refusal.code} with offset ${offset}: ${why}`);
    const { committed } = this.#checker;
    switch (refusal.code) {
      case 'CONFLICT': {
        this.#checker.acknowledges(node, offset, status);
        const name = refusal.lock === undefined ? '' : textOf(refusal.lock);
        if (!submission.locks.some((lock) => lock.mode !== 'append' && textOf(lock.name) === name))
          fail('the transaction does not check that lock');
        if (submission.seen === undefined || submission.seen >= offset) fail(`it had seen ${submission.seen}`);
        if (committed.transactions[offset]?.recorded.includes(name) !== true) fail(`the transaction at that offset did not write ${name}`);
        return;
      }
      case 'VOID':
      case 'KEY_REUSED': {
        this.#checker.acknowledges(node, offset, status);
        const holder = committed.transactions[offset];
        // For a request without account operations, a decline counts as a void.
        const isDecline = holder?.outcome?.decline !== undefined && submission.accounts !== undefined;
        if (holder?.key !== transaction.key) fail('the key is not at that offset');
        else if ((holder.isVoid && !isDecline) !== (refusal.code === 'VOID'))
          fail('the code does not match the transaction at that offset');
        else if (refusal.code === 'KEY_REUSED' && holder.content === textOf(submission.content)) fail('the request is a plain retry');
        else this.#checkDecline(node, holder, refusal.decline, submission.scope);
        return;
      }
      case 'FORBIDDEN':
        if (submission.scope === undefined) fail('the caller is not scoped');
        return;
      case 'STALE':
        this.#advance(node, status);
        if (offset > committed.horizon) fail(`the horizon is ${committed.horizon}`);
        if (submission.seen === undefined || submission.seen >= offset) fail(`it had seen ${submission.seen}`);
        return;
      case 'KEY_EXPIRED':
        this.#advance(node, status);
        if (offset > committed.evictedOffset) fail(`the newest evicted key is ${committed.evictedOffset}`);
        if (submission.key.kind === 'named' || submission.key.creationOffset >= offset) fail('the key is not that old');
        return;
      case 'INVALID': {
        this.#advance(node, status);
        // The node's time is at least that of the entries that it has applied.
        const time = committed.entries[status.appliedIndex]?.timestamp ?? 0;
        const request = this.#requestOf(transaction);
        if (isPremature(request, time)) return;
        if (this.#mayClearLate(request)) this.#coverage.hit('cards: incomplete late clearing');
        else if (committed.accounts.model.hasInvalidRefund(request)) this.#coverage.hit('refunds: invalid');
        else fail(`the request is valid at ${time}`);
        return;
      }
      case 'SEEN_AHEAD': {
        const creationOffset = submission.key.kind === 'generated' ? submission.key.creationOffset : 0;
        if (Math.max(creationOffset, submission.seen ?? 0) <= offset)
          fail(`it was created at ${creationOffset} and had seen ${submission.seen}`);
        return;
      }
      default:
        return;
    }
  }

  /**
   * Adds the entries that the responding node has committed, so that the model's tables are as current as that node's.
   */
  #advance(node: NodeId, status: PartitionStatus): void {
    this.#checker.acknowledges(node, 0, status);
  }
}
