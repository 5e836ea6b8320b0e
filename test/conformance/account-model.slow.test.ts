// Compares the real node and SDK with the naive model, on seeded random histories. Calls run concurrently, and are
// checked in log order. PROPERTY_RUNS=10 runs ten times as many histories, and PROPERTY_SEED selects others.
import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { inspect } from 'node:util';
import { type CommittedTransaction, LedgerlineError, type SubmitReceipt } from '@ledgerline/client';
import { type MemoryLedger, memoryLedger } from '@ledgerline/client/testing';
import { Random } from '../../cmd/shared/random.ts';
import {
  AHEAD_MS_MAX,
  type Books,
  isIncompleteClearing,
  isPremature,
  type Operation,
  type Outcome,
  REASONS,
} from '../support/account-books.ts';
import { isSameRequest, orderKeyOf, type SdkCall, submitCall, usesTransact } from '../support/account-calls.ts';
import { brokenBudget, brokenInvariant } from '../support/account-invariants.ts';
import { AccountModel } from '../support/account-model.ts';
import { AccountRequests } from '../support/account-requests.ts';
import { BUDGET_CASES, BUDGET_ZONES, budgetCasesOf } from '../support/budget-operations.ts';
import { CARD_CASES, cardCasesOf } from '../support/card-cases.ts';
import { runsOf } from '../support/property-runs.ts';
import { REFUND_CASES, refundCasesOf } from '../support/refund-operations.ts';
import { compareHolds, compareReads } from './account-reads.ts';
import { BookkeepingReads } from './bookkeeping-reads.ts';

const HISTORIES = runsOf(3);
const FIRST_SEED = Number(process.env.PROPERTY_SEED ?? 1) * 10_000;
const ROUNDS = 80;
const CARD_ROUNDS = 120;
/** Some races are rare. `make sim` requires all of them. */
const CARD_CASES_MISSING_MAX = 8;
const CALLS_MAX = 12;
/** More concurrent reads can miss their deadline on a loaded machine. */
const READS_MAX = 32;
const HOUR_MS = 3_600_000;
const START_TIME = Date.UTC(2030, 0, 1);
/** The clock advances by the same steps, so it often stops at an expiry time, or one millisecond before it. */
const EXPIRIES_MS = [0, 1, 2, 3, 5, 20];
/** The fraction of rounds after which the clock passes the latest value dates. */
const LONG_PAUSE_SHARE = 0.03;

type Answer = SubmitReceipt | LedgerlineError;

interface Committed {
  readonly call: SdkCall;
  readonly offset: number;
  readonly outcome: Outcome;
  readonly failedOperation: number | undefined;
}

interface Features {
  readonly hasCards?: boolean;
  readonly hasRefunds?: boolean;
  readonly hasBudgets?: boolean;
}

class History {
  readonly model = new AccountModel();
  /** By offset, from 1. */
  readonly log: CommittedTransaction[] = [];
  readonly #testing: MemoryLedger;
  readonly #random: Random;
  readonly #requests: AccountRequests;
  readonly #seen: Set<string>;
  readonly #calls: SdkCall[] = [];
  readonly #byKey = new Map<string, Committed>();

  /** `seen` collects the cases that have occurred. */
  constructor(
    testing: MemoryLedger,
    random: Random,
    { seen, hasCards, hasRefunds, hasBudgets }: Features & { readonly seen: Set<string> },
  ) {
    this.#testing = testing;
    this.#random = random;
    this.#seen = seen;
    this.#requests = new AccountRequests(random.fork('requests'), {
      prefix: 'é€:',
      books: () => this.model.books,
      now: () => testing.clock.now(),
      // The SDK refuses a lifetime of 0.
      expiriesMs: EXPIRIES_MS.filter((ms) => ms > 0),
      hasRefunds,
      budgetZones: hasBudgets ? BUDGET_ZONES : undefined,
      cards: hasCards ? { clock: () => testing.clock.now(), format: () => 3 } : undefined,
    });
  }

  get now(): number {
    return this.#testing.clock.now();
  }

  async round(): Promise<void> {
    const { ledger, clock } = this.#testing;
    const random = this.#random;
    const calls = Array.from({ length: this.log.length === 0 ? 1 : random.integer(1, CALLS_MAX) }, () => this.#nextCall());
    const start = { time: clock.now(), offset: this.log.length, books: this.model.books };
    const answering = Promise.all(calls.map((call) => submitCall(ledger, call)));
    // The clock moves while the calls are in flight, or after them.
    if (random.chance(0.5)) await answering;
    await clock.advance(random.chance(0.5) ? 0 : random.pick(EXPIRIES_MS));
    const answers = await answering;
    await clock.advance(random.chance(LONG_PAUSE_SHARE) ? AHEAD_MS_MAX : 0);
    const firsts = new Map<number | undefined, SdkCall | undefined>();
    for (const [at, answer] of answers.entries()) if (isFirst(answer)) firsts.set(answer.offset, calls[at]);
    const to = await ledger.committedOffset();
    if (to > this.log.length)
      for await (const logged of ledger.tail({ from: this.log.length + 1, to }))
        this.#replay(logged, firsts.get(logged.offset), start.books);
    assert.equal(answers.filter(isFirst).length, firsts.size, 'only one call gets a non-duplicate result for a transaction');
    assert.deepEqual(this.model.dueAt(clock.now()), [], 'every hold that is due has expired');
    for (const [at, call] of calls.entries()) this.#checkAnswer(call, answers[at] as Answer, start);
  }

  /** Checks each call's result against key lookups and the state. */
  async checkKeys(): Promise<void> {
    const { ledger } = this.#testing;
    const keyed = [...this.#byKey].filter(([, { call }]) => call.call !== 'open');
    const checks = keyed.map(([key, { offset, outcome }]) => async () => {
      const declined = 'declined' in outcome ? outcome : undefined;
      assert.deepEqual(await ledger.lookup(key), {
        kind: declined === undefined ? 'committed' : 'void',
        offset,
        isVoid: declined !== undefined,
        ...declined,
      });
      assert.deepEqual(await ledger.resolve(key), declined === undefined ? { kind: 'committed', offset } : { kind: 'void', ...declined });
    });
    const orders = this.#calls.map((call) => async () => {
      if (call.call !== 'mixed') return;
      const committed = this.#byKey.get(call.key);
      const isApplied = committed?.call === call && !('declined' in committed.outcome);
      assert.equal((await ledger.state().get(orderKeyOf(call))).value !== undefined, isApplied, `the put of ${show(call)}`);
    });
    const unused = this.#calls.filter(({ key }) => !this.#byKey.has(key));
    const absences = unused.map(
      ({ key }) =>
        async () =>
          assert.equal(await ledger.accounts().transaction(key), undefined),
    );
    const reads = [...checks, ...orders, ...absences];
    while (reads.length > 0) await Promise.all(reads.splice(0, READS_MAX).map((read) => read()));
  }

  /** Returns a new call, or a retry of an earlier one. `open` has no key, so it is not retried. */
  #nextCall(): SdkCall {
    const random = this.#random;
    const earlier = this.#calls.length > 0 && random.chance(0.15) ? random.pick(this.#calls.slice(random.pick([0, -3]))) : undefined;
    if (earlier !== undefined && earlier.call !== 'open') return earlier;
    const serial = this.#calls.length;
    const request = this.#requests.next();
    const call = { ...request, ...(request.call === 'open' && { key: `open-${serial}` }), serial, form: random.integer(0, 5) };
    this.#calls.push(call);
    return call;
  }

  #replay(logged: CommittedTransaction, call: SdkCall | undefined, known: Books): void {
    const { offset, timestamp, type, holds = [] } = logged;
    this.log.push(logged);
    const isExpiry = type === 'ledgerline.account.expire';
    assert.equal(call === undefined, isExpiry, `offset ${offset} is an expiry, or the first answer of a call`);
    const operations = call?.operations ?? holds.map(({ id }): Operation => ({ kind: 'expire', hold: id }));
    const key = call?.key ?? `expiry-${offset}`;
    assert.ok(!this.#byKey.has(key), `${key} commits once`);
    const before = this.model.books;
    const request = { operations, tags: call?.tags, effectiveAt: call?.effectiveAt };
    assert.ok(!isPremature(request, timestamp), `${show(request)} commits at ${timestamp}`);
    const version = this.model.decide({ ...request, key, offset, timestamp, format: 3 });
    this.model.add(version);
    const { outcome, failedOperation } = version;
    assert.ok(!version.isInvalid && timestamp < (call?.commitBefore ?? Number.POSITIVE_INFINITY), `${show(call)} commits at ${timestamp}`);
    for (const what of [...cardCasesOf(this.model, version, known), ...refundCasesOf(version), ...budgetCasesOf(before, version)])
      this.#seen.add(what);
    assertOutcome(logged, outcome, `offset ${offset}: ${show(operations)}`);
    assert.equal(brokenInvariant(before, this.model.books, operations) ?? brokenBudget(before, version), undefined);
    assert.equal(logged.isVoid, 'declined' in outcome);
    if (call !== undefined) this.#byKey.set(key, { call, offset, outcome, failedOperation });
    if ('declined' in outcome) {
      assert.deepEqual([logged.data.length, logged.deltas, logged.locks], [0, [], []]);
      this.#seen.add(outcome.declined.reason);
      return;
    }
    for (const field of ['effectiveAt', 'tags', 'changed', 'reverses', 'partlyReverses', 'reinstates'] as const)
      assert.deepEqual({ request, [field]: logged[field] }, { request, [field]: version[field] });
    assert.deepEqual({ request, forcedLegs: logged.forcedLegs ?? [] }, { request, forcedLegs: version.forcedLegs });
    for (const operation of operations) this.#seen.add('force' in operation && operation.force ? 'forced' : operation.kind);
    if (version.legs.length > 0 && version.effectiveAt < 0) this.#seen.add('dated before 1970');
    if (version.legs.length > 0 && version.effectiveAt > timestamp) this.#seen.add('dated ahead');
    if (isExpiry && Object.keys(version.tags).length > 0) this.#seen.add('expiry with tags');
  }

  #checkAnswer(call: SdkCall, answer: Answer, start: { readonly time: number; readonly offset: number }): void {
    const what = `${show(call)} got ${LedgerlineError.is(answer) ? answer.message : show(answer)}`;
    const code = LedgerlineError.is(answer) ? answer.code : undefined;
    const committed = this.#byKey.get(call.key);
    if (code === 'INVALID' || code === 'TOO_LATE') {
      const invalid = this.model.hasInvalidRefund(call) ? 'invalid refund' : 'incomplete late clearing';
      const reason = code === 'TOO_LATE' ? 'too late' : isPremature(call, start.time) ? 'too early' : invalid;
      if (reason === 'too late') assert.ok(this.#testing.clock.now() >= (call.commitBefore ?? Number.POSITIVE_INFINITY), what);
      if (reason === 'incomplete late clearing') assert.ok(this.#mayClearLate(call), what);
      assert.ok(committed === undefined || committed.offset > start.offset, `the key is checked first: ${what}`);
      this.#seen.add(reason);
      return;
    }
    assert.ok(committed !== undefined, what);
    const { offset, outcome, failedOperation } = committed;
    // A decline stores no `request`, so `transact` treats every call with its key as a retry.
    const repeatsDecline = usesTransact(call) && 'declined' in outcome;
    if (!repeatsDecline && !isSameRequest(call, committed.call)) {
      assert.equal(code, 'KEY_REUSED', `${what} after ${show(committed)}`);
      this.#seen.add('reused key');
      return;
    }
    assert.deepEqual([code, answer.offset], ['declined' in outcome ? 'DECLINED' : undefined, offset], what);
    if (LedgerlineError.is(answer)) {
      const { reason, leg, account } = answer;
      assert.deepEqual([{ declined: { reason, leg, account } }, answer.outcome, answer.retryable], [outcome, 'none', false], what);
      assert.equal(answer.operation, failedOperation, what);
    } else assertOutcome(answer, outcome, what);
    if (answer.duplicate === true) this.#seen.add(code === undefined ? 'repeat' : 'repeat of a decline');
  }

  /** Whether an incomplete clearing names a hold that has ended uncaptured, or that the call itself may end. */
  #mayClearLate({ operations }: SdkCall): boolean {
    return operations.some((operation, at) => {
      if (operation.kind !== 'capture' || !isIncompleteClearing(operation)) return false;
      const state = this.model.books.holds.get(operation.hold)?.state;
      return state === 'released' || state === 'expired' || at > 0;
    });
  }
}

function isFirst(answer: Answer): boolean {
  return answer.duplicate === false && (!LedgerlineError.is(answer) || answer.code === 'DECLINED');
}

function assertOutcome(found: SubmitReceipt | CommittedTransaction, expected: Outcome, what: string): void {
  const { legs, balances, holds, created } = found;
  const declined = 'declined' in found ? found.declined : undefined;
  const nothing = { legs: [], balances: undefined, holds: undefined, created: undefined, declined: undefined };
  assert.deepEqual({ what, legs, balances, holds, created, declined }, { what, ...nothing, ...expected });
}

function show(value: unknown): string {
  return inspect(value, { depth: 5, breakLength: Number.POSITIVE_INFINITY, compact: true });
}

/** Returns the cases that have occurred. */
async function runHistories(
  context: TestContext,
  { hasCards = false, hasRefunds = false, hasBudgets = false }: Features,
): Promise<Set<string>> {
  const seen = new Set<string>();
  for (let seed = FIRST_SEED; seed < FIRST_SEED + HISTORIES; seed++) {
    await using testing = await memoryLedger({ startTime: START_TIME });
    const random = new Random(seed);
    const history = new History(testing, random, { seen, hasCards, hasRefunds, hasBudgets });
    const reads = new BookkeepingReads(testing, history, { random: random.fork('reads'), seen });
    try {
      for (let round = 0; round < (hasCards ? CARD_ROUNDS : ROUNDS); round++) {
        // The model learns of the resulting expiries in the round.
        if (hasBudgets && random.chance(0.15)) await testing.clock.advance(random.pick([9, 24, 200]) * HOUR_MS);
        await history.round();
        if (!hasCards && !hasBudgets && random.chance(hasRefunds ? 0.2 : 0.6)) await reads.compareSome();
      }
      await reads.compareAll();
      await history.checkKeys();
      await compareReads(testing.ledger.accounts(), history, random);
      await compareHolds(testing.ledger.accounts(), history, random);
    } catch (error) {
      context.diagnostic(`the history of seed ${seed} fails`);
      throw error;
    }
  }
  return seen;
}

test(`accounts behave as the model in ${HISTORIES} random histories, which reach every reason for a decline`, async (context) => {
  const seen = await runHistories(context, { hasCards: false });
  const reasons = REASONS.filter((reason) => !['CONDITION_FAILED', 'EXCEEDS_ORIGINAL', 'BUDGET_EXCEEDED'].includes(reason));
  const operations = ['open', 'update', 'leg', 'hold', 'capture', 'release', 'reverse', 'expire', 'closePeriod', 'forced'];
  const bookkeeping = ['dated before 1970', 'dated ahead', 'too early', 'expiry with tags', ...BookkeepingReads.CASES];
  const wanted = [...reasons, ...operations, ...bookkeeping, 'repeat', 'repeat of a decline', 'reused key'];
  assert.deepEqual(
    wanted.filter((what) => !seen.has(what)),
    [],
  );
});

test(`card payments behave as the model in ${HISTORIES} random histories`, async (context) => {
  const seen = await runHistories(context, { hasCards: true });
  const missing = [...CARD_CASES, 'too late', 'incomplete late clearing'].filter((what) => !seen.has(what));
  context.diagnostic(`did not happen: ${missing.join('; ') || 'nothing'}`);
  assert.ok(missing.length <= CARD_CASES_MISSING_MAX, missing.join('; '));
});

test('budgets behave as the model in random histories', async (context) => {
  const seen = await runHistories(context, { hasBudgets: true });
  assert.deepEqual(
    BUDGET_CASES.filter((what) => !seen.has(what)),
    [],
  );
});

test('refunds and legs with sources behave as the model in random histories', async (context) => {
  const seen = await runHistories(context, { hasRefunds: true });
  assert.deepEqual(
    [...REFUND_CASES, 'invalid refund'].filter((what) => !seen.has(what)),
    [],
  );
});
