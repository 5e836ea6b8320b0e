// Replays the committed log of one partition through the naive model of accounts. At every offset the logged outcome
// must be the model's, money must be conserved, and limits must hold. The log has no operations, so the workload
// registers each request here under its key and content digest.
import { inspect, isDeepStrictEqual } from 'node:util';
import { decodeAccountOutcome } from '@ledgerline/client/internal';
import {
  type Decline,
  isPremature,
  type Operation,
  type Outcome,
  type Request,
  type Transaction,
  type Version,
} from '../support/account-books.ts';
import { brokenInvariant } from '../support/account-invariants.ts';
import { AccountModel } from '../support/account-model.ts';
import { detailsOf } from './account-wire.ts';
import type { Coverage } from './coverage.ts';
import type { Report } from './violation.ts';

const EXPIRY_TYPE = 'ledgerline.account.expire';
/** These three constants are from log/FORMAT.md, "Account effects". */
const CHECKPOINT_TRANSACTIONS = 32;
const DECLINE_HEAD_BYTES = 8;
const RECORD_BYTES = 16;

export interface LoggedTransaction {
  readonly offset: number;
  readonly timestamp: number;
  readonly key: string;
  readonly content: string;
  readonly type: string;
  readonly isVoid: boolean;
  /** Whether it has data, deltas or locks. */
  readonly hasContent: boolean;
  /** The encoded `AccountOutcome`. */
  readonly outcome: Uint8Array | undefined;
}

/** What the log holds for a transaction with account operations. */
export interface LoggedOutcome {
  readonly bytes: Uint8Array;
  readonly decline: Decline | undefined;
  readonly isExpiry: boolean;
}

export class AccountChecker {
  readonly model = new AccountModel();
  readonly #report: Report;
  readonly #coverage: Coverage;
  readonly #requests = new Map<string, Request>();
  /** The offset of each record that a node must derive for its key index, in ascending order. */
  readonly #derived: number[] = [];
  /** For each account, the number of transactions with a leg on it. */
  readonly #transactions = new Map<string, number>();

  constructor(options: { readonly report: Report; readonly coverage: Coverage }) {
    this.#report = options.report;
    this.#coverage = options.coverage;
  }

  /** Registers the request that a client is about to submit. */
  register({ key, content }: { readonly key: string; readonly content: string }, request: Request): void {
    this.#requests.set(key + content, request);
  }

  /** Whether the registered request is `INVALID` at this time of the cluster. */
  isPremature({ key, content }: { readonly key: string; readonly content: string }, time: number): boolean {
    const request = this.#requests.get(key + content);
    return request !== undefined && isPremature(request, time);
  }

  /** Called for every committed transaction, in log order. */
  add(logged: LoggedTransaction): LoggedOutcome | undefined {
    const { offset, timestamp, key, content, isVoid, outcome: bytes } = logged;
    const fail = (what: string): undefined => void this.#report('accounts', `offset ${offset} ${what}`);
    const isExpiry = logged.type === EXPIRY_TYPE;
    const requested = this.#requests.get(key + content);
    if (bytes === undefined) return isExpiry || (requested !== undefined && !isVoid) ? fail('has no effects') : undefined;
    const found: Outcome = decodeAccountOutcome(bytes);
    const decline = 'declined' in found ? found.declined : undefined;
    if (isVoid !== (decline !== undefined)) return fail(isVoid ? 'is a void with effects' : 'is declined, but not a void');
    if (isVoid && logged.hasContent) return fail('is declined, but keeps data, deltas or locks');
    const request = isExpiry && 'holds' in found ? { operations: this.#expiries(found.holds, logged) } : requested;
    if (request === undefined) return fail('has effects that no client requested');
    if (isPremature(request, timestamp)) return fail(`commits at ${timestamp}, too early for ${show(request)}`);
    const { operations } = request;
    const before = this.model.books;
    const recorded = { outcome: found, ...detailsOf(bytes, timestamp) };
    const version = this.#decide({ ...request, key, offset, timestamp }, recorded);
    this.model.add(version);
    if (!isDeepStrictEqual(recorded, recordedOf(version)))
      return fail(`has ${show(recorded)}, but the model has ${show(recordedOf(version))} for ${show(request)}`);
    const broken = brokenInvariant(before, this.model.books, operations);
    if (broken !== undefined) return fail(`breaks an invariant: ${broken}`);
    for (let count = this.#recordsOf(version) + orderedRecordsOf(request, version); count > 0; count--) this.#derived.push(offset);
    if (decline !== undefined) this.#coverage.hit(`accounts: declined ${decline.reason}`);
    else for (const event of eventsOf(request, version)) this.#coverage.hit(`accounts: ${event}`);
    return { bytes, decline, isExpiry };
  }

  /** A decline may lack the details of any earlier transactions, because the leader skips unreadable ones. */
  #decide(transaction: Transaction, recorded: unknown): Version {
    const complete = this.model.decide(transaction);
    if (!('declined' in complete.outcome) || isDeepStrictEqual(recorded, recordedOf(complete))) return complete;
    this.#coverage.hit('accounts: decline without its history');
    const subsets: number[][] = [[]];
    for (const offset of complete.consulted) subsets.push(...subsets.map((subset) => [...subset, offset]));
    const partial = subsets.map((unreadable) => this.model.decide(transaction, unreadable));
    return partial.find((version) => 'declined' in version.outcome && isDeepStrictEqual(recorded, recordedOf(version))) ?? complete;
  }

  /** The number of derived records that a snapshot must have among its named keys. */
  derivedRecordsBefore(offset: number): number {
    return this.#derived.findLastIndex((derived) => derived < offset) + 1;
  }

  #expiries(holds: readonly { readonly id: string }[], { offset, timestamp }: LoggedTransaction): Operation[] {
    const due = new Set(this.model.dueAt(timestamp).map(({ id }) => id));
    const early = holds.find(({ id }) => !due.has(id));
    if (early === undefined) return holds.map(({ id }) => ({ kind: 'expire', hold: id }));
    this.#report('expiry', `offset ${offset} at ${timestamp} expires ${show(this.model.books.holds.get(early.id))}`);
    return [];
  }

  /**
   * Counts the derived records: one for each ended hold, reversal and statement checkpoint, or those that store a
   * decline.
   */
  #recordsOf({ operations, outcome }: Version): number {
    if ('declined' in outcome) return Math.ceil((DECLINE_HEAD_BYTES + Buffer.byteLength(outcome.declined.account ?? '')) / RECORD_BYTES);
    let records = outcome.holds.filter(({ state }) => state !== 'open').length + operations.filter(({ kind }) => kind === 'reverse').length;
    for (const id of new Set(outcome.legs.flatMap(({ from, to }) => [from, to]))) {
      const transactions = (this.#transactions.get(id) ?? 0) + 1;
      this.#transactions.set(id, transactions);
      if (transactions % CHECKPOINT_TRANSACTIONS === 0) records++;
    }
    return records;
  }
}

function recordedOf({ outcome, effectiveAt, tags, changed, reverses, attempt, operations, books }: Version) {
  const closedBefore = operations.some(({ kind }) => kind === 'closePeriod') ? books.closedBefore : undefined;
  return { outcome, effectiveAt, tags, changed, reverses, attempt, closedBefore };
}

/** One record for each tag and, if the request has a value date, two for each account with a leg. */
function orderedRecordsOf({ effectiveAt }: Request, { tags, legs }: Version): number {
  return Object.keys(tags).length + (effectiveAt === undefined ? 0 : 2 * new Set(legs.flatMap(({ from, to }) => [from, to])).size);
}

function eventsOf({ tags = {} }: Request, version: Version): string[] {
  const { operations, effectiveAt, timestamp, legs } = version;
  const events: string[] = operations.map((operation) => ('force' in operation && operation.force ? 'forced' : operation.kind));
  if (legs.length > 0 && effectiveAt !== timestamp) events.push(effectiveAt < timestamp ? 'backdated' : 'dated ahead');
  if (Object.keys(version.tags).length > Object.keys(tags).length) events.push('inherited tags');
  return events;
}

/** Formats a value on one line. Supports bigints. */
export function show(value: unknown): string {
  return inspect(value, { depth: 5, breakLength: Number.POSITIVE_INFINITY, compact: true });
}
