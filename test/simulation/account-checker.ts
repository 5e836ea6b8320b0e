// Replays the committed log of one partition through the naive model of accounts. At every offset the logged outcome
// must be the model's, money must be conserved, and limits must hold. The log has no operations, so the workload
// registers each request here under its key and content digest.
import { inspect, isDeepStrictEqual } from 'node:util';
import { decodeAccountOutcome, decodeAnnotations, type WireKey } from '@ledgerline/client/internal';
import type { LogPosition } from '../../consensus/vocabulary/types.ts';
import {
  type Books,
  type Decline,
  type Format,
  formatNeeded,
  isPremature,
  type Operation,
  type Outcome,
  type Request,
  type Transaction,
  type Version,
} from '../support/account-books.ts';
import { brokenBudget, brokenInvariant } from '../support/account-invariants.ts';
import { AccountModel } from '../support/account-model.ts';
import { budgetCasesOf } from '../support/budget-operations.ts';
import { cardCasesOf, cardNameOf, decidedOf } from '../support/card-cases.ts';
import { Scope } from '../support/grant-model.ts';
import { refundLinksOf } from '../support/refund-model.ts';
import { refundCasesOf } from '../support/refund-operations.ts';
import { detailsOf, keyOf } from './account-wire.ts';
import type { Coverage } from './coverage.ts';
import type { Report } from './violation.ts';

export const EXPIRY_TYPE = 'ledgerline.account.expire';
/** These three constants are from log/FORMAT.md, "Account effects". */
const CHECKPOINT_TRANSACTIONS = 32;
const DECLINE_HEAD_BYTES = { 2: 8, 3: 10 };
const RECORD_BYTES = 16;

export interface LoggedTransaction {
  readonly entry: LogPosition;
  readonly offset: number;
  readonly timestamp: number;
  readonly key: string;
  readonly content: string;
  readonly type: string;
  readonly isVoid: boolean;
  /** Whether it has data, deltas or locks. */
  readonly hasContent: boolean;
  /** Whether it has deltas or locks. */
  readonly usesState: boolean;
  /** The encoded `AccountOutcome`. */
  readonly outcome: Uint8Array | undefined;
  /** Whether it was admitted during the pause after a restore. Default: `no`. */
  readonly paused?: 'yes' | 'no' | 'maybe' | undefined;
}

/** What the log holds for a transaction with account operations. */
export interface LoggedOutcome {
  readonly bytes: Uint8Array;
  readonly decline: Decline | undefined;
  readonly isExpiry: boolean;
  readonly version: Version;
}

export interface AccountCheckerOptions {
  readonly report: Report;
  readonly coverage: Coverage;
  /** The true time. */
  readonly clock: () => number;
  /** The cluster format in which an entry was written or, without one, the current format. */
  readonly format: (entry?: LogPosition) => Format;
}

export interface RegisteredRequest extends Request {
  /** The latest limit of any attempt, or infinity. */
  readonly commitBefore: number;
  /** The books and the term of the newest committed transaction when the request was made. */
  readonly known: Books;
  readonly term: number;
}

export class AccountChecker {
  readonly model = new AccountModel();
  readonly clock: AccountCheckerOptions['clock'];
  readonly format: AccountCheckerOptions['format'];
  readonly #report: Report;
  readonly #coverage: Coverage;
  readonly #requests = new Map<string, RegisteredRequest>();
  /** The text of each named key of the account workload. The log indexes only its digest. */
  readonly #keyNames = new Map<string, string>();
  #term = 0;
  /** The offset of each record that a node must derive for its key index, in ascending order. */
  readonly #derived: number[] = [];
  /** For each account, the number of transactions with a leg on it. */
  readonly #transactions = new Map<string, number>();

  constructor(options: AccountCheckerOptions) {
    this.clock = options.clock;
    this.format = options.format;
    this.#report = options.report;
    this.#coverage = options.coverage;
  }

  /** Registers the request that a client is about to submit. */
  register({ key, content }: { readonly key: string; readonly content: string }, request: Request, limit = Number.POSITIVE_INFINITY): void {
    const commitBefore = Math.max(limit, this.#requests.get(key + content)?.commitBefore ?? 0);
    this.#requests.set(key + content, { ...request, commitBefore, known: this.model.books, term: this.#term });
  }

  /** Returns the model's name for a key. */
  registerKey(key: WireKey): string {
    const text = keyOf(key);
    if (key.kind === 'named') this.#keyNames.set(text, Buffer.from(key.bytes).toString());
    return text;
  }

  scopeAt(caller: string, offset: number): Scope {
    return new Scope(this.model, caller, { offset, nameOf: (key) => this.#keyNames.get(key) });
  }

  requestOf({ key, content }: { readonly key: string; readonly content: string }): RegisteredRequest | undefined {
    return this.#requests.get(key + content);
  }

  /** Called for every committed transaction, in log order. */
  add(logged: LoggedTransaction): LoggedOutcome | undefined {
    const { offset, timestamp, key, content, isVoid, outcome: bytes } = logged;
    const fail = (what: string): undefined => void this.#report('accounts', `offset ${offset} ${what}`);
    const isExpiry = logged.type === EXPIRY_TYPE;
    const requested = this.#requests.get(key + content);
    const format = this.format(logged.entry);
    this.#term = logged.entry.term;
    if (bytes === undefined) return isExpiry || (requested !== undefined && !isVoid) ? fail('has no effects') : undefined;
    const found: Outcome = decodeAccountOutcome(bytes);
    const decline = 'declined' in found ? found.declined : undefined;
    if (isVoid !== (decline !== undefined)) return fail(isVoid ? 'is a void with effects' : 'is declined, but not a void');
    if (isVoid && logged.hasContent) return fail('is declined, but keeps data, deltas or locks');
    const request: Request | undefined = isExpiry && 'holds' in found ? { operations: this.#expiries(found.holds, logged) } : requested;
    if (request === undefined) return fail('has effects that no client requested');
    if (isPremature(request, timestamp))
      return fail(`commits at ${timestamp}, too early for ${show([request.effectiveAt, request.operations])}`);
    if (format < formatNeeded(request)) return fail(`is in format ${format}, but has ${show(request.operations)}`);
    if (timestamp >= (requested?.commitBefore ?? Number.POSITIVE_INFINITY))
      return fail(`commits at ${timestamp}, after its \`commitBefore\``);
    const { operations } = request;
    const before = this.model.books;
    const recorded = { outcome: found, ...detailsOf(bytes, timestamp) };
    // Only scoped callers have a name in the simulator.
    const scope = decodeAnnotations(bytes).caller || undefined;
    if (scope !== undefined) this.#checkGrant(this.scopeAt(scope, offset), logged, operations);
    const transaction: Transaction = { ...request, key, offset, timestamp, format: format === 2 ? 2 : 3, scope };
    let version = this.#decide({ ...transaction, isPaused: logged.paused === 'yes' }, recorded);
    if (logged.paused === 'maybe' && (version.isInvalid || !isDeepStrictEqual(recorded, recordedOf(version))))
      version = this.#decide({ ...transaction, isPaused: true }, recorded);
    this.model.add(version);
    if (version.isInvalid) return fail(`has an invalid late clearing or refund: ${show(operations)}`);
    if (!isDeepStrictEqual(recorded, recordedOf(version)))
      return fail(`has ${show(recorded)}, but the model has ${show(recordedOf(version))} for ${show(operations)}`);
    const isPaused = (logged.paused ?? 'no') !== 'no';
    const broken = brokenInvariant(before, this.model.books, operations) ?? brokenBudget(before, version, { isPaused });
    if (broken !== undefined) return fail(`breaks an invariant: ${broken}`);
    for (let count = this.#recordsOf(version) + orderedRecordsOf(request, version); count > 0; count--) this.#derived.push(offset);
    if (decline !== undefined) this.#coverage.hit(`accounts: declined ${decline.reason}`);
    else for (const event of eventsOf(request, version)) this.#coverage.hit(`accounts: ${event}`);
    if (requested !== undefined) for (const event of this.#cardCases(requested, version, before)) this.#coverage.hit(`cards: ${event}`);
    for (const event of refundCasesOf(version)) this.#coverage.hit(`refunds: ${event}`);
    if (version.partlyReverses !== undefined && requested?.term !== this.#term) this.#coverage.hit('refunds: across a failover');
    for (const event of budgetCasesOf(before, version)) this.#coverage.hit(`budgets: ${event}`);
    if (version.books.budgets !== before.budgets && requested !== undefined && requested.term !== this.#term)
      this.#coverage.hit('budgets: across a failover');
    return { bytes, decline, isExpiry, version };
  }

  /** A decline may be of a hold or an original whose accounts the leader could not read. */
  #checkGrant(scope: Scope, { key, offset, usesState, isVoid }: LoggedTransaction, operations: readonly Operation[]): void {
    const write = { key, operations, usesState };
    const violations = isVoid ? scope.namedViolationsOf(write) : scope.violationsOf(write);
    this.#coverage.hit(`grants: ${isVoid ? 'declined' : 'committed'}`);
    if (violations.length > 0)
      this.#report('grants', `offset ${offset} of ${scope.name} lacks ${show(violations)} for ${show(operations)} in ${show(scope.grant)}`);
  }

  #cardCases({ known, term }: RegisteredRequest, version: Version, before: Books): string[] {
    const cases = cardCasesOf(this.model, version, known);
    for (const operation of decidedOf(version)) {
      const name = cardNameOf(operation);
      if (name !== undefined && term !== this.#term) cases.push(`${name} across a failover`);
      if (!('hold' in operation)) continue;
      const [earlier, hold] = [before, version.books].map(({ holds }) => holds.get(operation.hold));
      const { expiresAt: old = Number.POSITIVE_INFINITY } = earlier ?? {};
      if (hold?.state === 'open' && (hold.expiresAt ?? 0) > old && this.clock() > old) cases.push('renewal pending at the old expiry');
      const isOvertaken = known.holds.get(operation.hold)?.state === 'open' && earlier?.state === 'expired';
      if (isOvertaken && version.captures.length > 0) cases.push('late clearing overtaken by the expiry');
    }
    return cases;
  }

  /**
   * A decline may lack the details of any earlier transactions, because the leader skips unreadable ones. A late
   * clearing may lack the tags of its hold, and the oracle checks that the placement was compacted.
   */
  #decide(transaction: Transaction, recorded: unknown): Version {
    const complete = this.model.decide(transaction);
    const mayLack = ({ outcome, captures }: Version) => 'declined' in outcome || captures.some(({ isLate }) => isLate);
    // A refund of an unreadable original is declined as `ALREADY_REVERSED`, even if its legs would make it invalid.
    if (!complete.isInvalid && (!mayLack(complete) || isDeepStrictEqual(recorded, recordedOf(complete)))) return complete;
    const isDeclined = complete.isInvalid || 'declined' in complete.outcome;
    this.#coverage.hit(isDeclined ? 'accounts: decline without its history' : 'cards: late clearing without its tags');
    if (complete.isInvalid) this.#coverage.hit('refunds: invalid, but declined without its original');
    const subsets: number[][] = [[]];
    for (const offset of complete.consulted) subsets.push(...subsets.map((subset) => [...subset, offset]));
    const partial = subsets.map((unreadable) => this.model.decide(transaction, unreadable));
    return partial.find((version) => mayLack(version) && isDeepStrictEqual(recorded, recordedOf(version))) ?? complete;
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
   * Counts the derived records: one for each ended hold, late clearing, reversal, reinstated refund and statement
   * checkpoint, or those that store a decline.
   */
  #recordsOf({ operations, outcome, format, reinstates = [] }: Version): number {
    if ('declined' in outcome)
      return Math.ceil((DECLINE_HEAD_BYTES[format] + Buffer.byteLength(outcome.declined.account ?? '')) / RECORD_BYTES);
    let records = outcome.holds.filter(({ state }) => state !== 'open').length + operations.filter(({ kind }) => kind === 'reverse').length;
    for (const { key } of reinstates) records += this.model.committedWith(key)?.refunds.length ?? 0;
    for (const id of new Set(outcome.legs.flatMap(({ from, to }) => [from, to]))) {
      const transactions = (this.#transactions.get(id) ?? 0) + 1;
      this.#transactions.set(id, transactions);
      if (transactions % CHECKPOINT_TRANSACTIONS === 0) records++;
    }
    return records;
  }
}

/** What the log must record for a version. */
export function recordedOf(version: Version) {
  const { outcome, effectiveAt, tags, changed, reverses, refundedLegs, forcedLegs, attempt, failedOperation, operations, books } = version;
  const links = { reverses, refundedLegs, ...refundLinksOf(version) };
  const closedBefore = operations.some(({ kind }) => kind === 'closePeriod') ? books.closedBefore : undefined;
  return { outcome, effectiveAt, tags, changed, ...links, forcedLegs, attempt, failedOperation, closedBefore };
}

/** One record for each tag and each hold and, if the request has a value date, two for each account with a leg. */
function orderedRecordsOf({ effectiveAt }: Request, { tags, legs, outcome, format }: Version): number {
  const holds = format === 3 && 'holds' in outcome ? new Set(outcome.holds.map(({ id }) => id)).size : 0;
  return holds + Object.keys(tags).length + (effectiveAt === undefined ? 0 : 2 * new Set(legs.flatMap(({ from, to }) => [from, to])).size);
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
