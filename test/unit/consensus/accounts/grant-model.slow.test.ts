// Compares scoped callers of the real node and SDK with the naive model, on seeded random histories. Calls run one at a
// time, and the simulator covers their races. PROPERTY_RUNS=10 runs ten times as many histories.
import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { inspect } from 'node:util';
import { type AccountTransaction, Ledgerline, LedgerlineError } from '@ledgerline/client';
import type { MemoryLedger } from '@ledgerline/client/testing';
import { Random } from '../../../../cmd/shared/random.ts';
import { memoryLedger } from '../../../../cmd/testkit/memory-ledger.ts';
import { isPremature, type Version } from '../../../support/account-books.ts';
import { isSameRequest, type SdkCall, submitCall } from '../../../support/account-calls.ts';
import { collect } from '../../../support/account-journal.ts';
import { AccountModel } from '../../../support/account-model.ts';
import { anyOf, compareBytes, someHold, someTags, someTime } from '../../../support/account-reports.ts';
import type { AccountRequest } from '../../../support/account-requests.ts';
import { GENERATED, Scope, WRITE_RULES } from '../../../support/grant-model.ts';
import { GrantRequests, KEY_PREFIXES, SCOPED_CALLERS } from '../../../support/grant-requests.ts';
import { runsOf } from '../../../support/property-runs.ts';
import { refundCasesOf } from '../../../support/refund-operations.ts';
import { type ScopedRead, someRead, submitRead } from '../../../support/scoped-reads.ts';
import { comparable, expectedResult, FORBIDDEN, type KnownLog, transactionOf } from '../../../support/scoped-results.ts';
import { hidesConditions, isDelivered, mayTail, someConditions, type TailConditions } from '../../../support/tail-model.ts';

const HISTORIES = runsOf(1);
const FIRST_SEED = Number(process.env.PROPERTY_SEED ?? 1) * 10_000;
const STEPS = 900;
const ADMIN = 'opérateur';
const EXPIRIES_MS = [1, 2, 20, 100];
/** A tail covers this many of the newest transactions. */
const TAIL_OFFSETS = 40;

/** `undefined` is the admin. */
type Caller = string | undefined;

interface HistoryOptions {
  readonly random: Random;
  /** Collects the cases that have occurred. */
  readonly cases: Set<string>;
  /** The callers also tail the log, and their grants have the fields of cluster format 4. */
  readonly hasTails: boolean;
  /** Adds partial refunds, sources and `reverseKeys`. */
  readonly hasRefunds?: boolean;
}

class History implements KnownLog {
  readonly model = new AccountModel();
  readonly used = new Map<string, { readonly offset: number; readonly version?: Version; readonly call?: SdkCall | undefined }>();
  lastOffset = 0;
  readonly #testing: MemoryLedger;
  readonly #clients: ReadonlyMap<Caller, Ledgerline>;
  readonly #random: Random;
  readonly #requests: GrantRequests;
  readonly #cases: Set<string>;
  readonly #hasTails: boolean;
  readonly #calls: { readonly caller: Caller; readonly call: SdkCall }[] = [];
  readonly #matchedFilters = new Set<string>();
  readonly #generatedKeys = new Map<string, AccountTransaction['key']>();

  constructor(testing: MemoryLedger, clients: ReadonlyMap<Caller, Ledgerline>, { random, cases, hasTails, hasRefunds }: HistoryOptions) {
    const now = () => testing.clock.now();
    this.#testing = testing;
    this.#clients = clients;
    this.#random = random;
    this.#cases = cases;
    this.#hasTails = hasTails;
    const options = { books: () => this.model.books, now, expiriesMs: EXPIRIES_MS, cards: { clock: now, format: () => 5 as const } };
    this.#requests = new GrantRequests(random.fork('requests'), { ...options, hasFormat4Fields: hasTails, hasRefunds });
  }

  readonly callerOf = ({ scope, operations }: Version) => (operations[0]?.kind === 'expire' ? undefined : (scope ?? ADMIN));

  async step(): Promise<void> {
    const random = this.#random;
    const caller = random.pick(SCOPED_CALLERS);
    const choice = this.lastOffset === 0 ? 0 : random.integer(1, 100);
    if (choice <= 5) await this.#write(undefined, this.#callOf(undefined, this.#requests.next(undefined)));
    else if (choice <= 14) await this.#changeGrant(caller);
    else if (choice <= 22) await (this.#hasTails ? this.#tail(caller) : this.#scenario(caller));
    else if (choice <= 62) await this.#write(caller, this.#callOf(caller, this.#requests.next(caller)));
    else if (choice <= 66) await this.#retry();
    else await this.#read(caller);
    await this.#expire(random.chance(0.1) ? random.pick([1, 5]) : 0);
  }

  #callOf(caller: Caller, request: AccountRequest): SdkCall {
    const serial = this.#calls.length;
    // The API does not order FORBIDDEN, TOO_LATE and a date in the future.
    const timely = { commitBefore: undefined, ...(isPremature(request, this.#testing.clock.now()) && { effectiveAt: undefined }) };
    const key = request.call === 'open' ? `${GENERATED}open-${serial}` : request.key;
    const form = this.#random.pick(request.call === 'mixed' ? [0] : [0, 1, 2]);
    const call = { ...request, ...timely, key, serial, form, isStateless: this.#random.chance(0.92) };
    this.#calls.push({ caller, call });
    return call;
  }

  async #changeGrant(name: string): Promise<void> {
    await this.#write(undefined, this.#callOf(undefined, this.#requests.change(name)));
    const expected = [...this.model.books.grants.values()].sort((one, other) => compareBytes(one.name, other.name));
    assert.deepEqual(await this.#testing.ledger.accounts().grants(), expected);
  }

  /** Sends one request without one of the rights, then with all, and again as a duplicate without that right. */
  async #scenario(caller: string): Promise<void> {
    const { request, preparation, narrow, full } = this.#requests.scenario(caller);
    const call = this.#callOf(caller, request);
    await this.#write(undefined, this.#callOf(undefined, preparation));
    for (const change of [narrow, full, { ...narrow, key: `${narrow.key}-again` }]) {
      await this.#write(undefined, this.#callOf(undefined, change));
      await this.#write(caller, call);
    }
  }

  async #retry(): Promise<void> {
    const random = this.#random;
    const keyed = this.#calls.filter(({ caller, call }) => call.call !== 'open' && (caller !== undefined || random.chance(0.1)));
    if (keyed.length === 0) return;
    const { caller, call } = random.pick(keyed);
    await this.#write(random.chance(0.85) ? caller : random.pick(SCOPED_CALLERS), call);
  }

  async #write(caller: Caller, call: SdkCall): Promise<void> {
    const scope = caller === undefined ? undefined : new Scope(this.model, caller);
    const used = this.used.get(call.key);
    const original = used?.call !== undefined && isSameRequest(call, used.call) ? used.version : undefined;
    const write = { ...call, usesState: call.call === 'mixed' && !call.isStateless };
    const forUsedKey = () => (original === undefined ? scope?.namedViolationsOf(write) : scope?.duplicateViolationsOf(write, original));
    const violations = new Set(used === undefined ? scope?.violationsOf(write) : forUsedKey());
    const answer = await submitCall(this.#clients.get(caller) as Ledgerline, call);
    const error = LedgerlineError.is(answer) ? answer : undefined;
    const what = `${show({ caller, call, grant: scope?.grant, violations })} got ${error?.message ?? show(answer)}`;
    if (violations.size > 0) {
      assert.deepEqual([error?.code, error?.outcome], [FORBIDDEN, 'none'], what);
      const namesRule = [...violations].some((rule) => new RegExp(`\\b${rule.split(' ')[0]}\\b`).test(error?.message ?? ''));
      assert.ok(namesRule, what);
      if (violations.size === 1) for (const rule of violations) this.#cases.add(rule);
      return;
    }
    const timestamp = this.#testing.clock.now();
    const version = original ?? this.model.decide({ ...call, offset: this.lastOffset + 1, timestamp, format: 3, scope: caller });
    if (used !== undefined && original === undefined) {
      assert.equal(error?.code, used.version === undefined ? 'VOID' : 'KEY_REUSED', what);
      if (scope !== undefined) this.#cases.add(`${error?.code}`);
    } else if (original === undefined && (version.isInvalid || isPremature(call, timestamp))) assert.equal(error?.code, 'INVALID', what);
    else {
      const { offset, outcome } = version;
      const { reason, leg, account } = error ?? {};
      const { legs, balances, holds, created } = LedgerlineError.is(answer) ? NO_EFFECTS : answer;
      const found = error === undefined ? { legs, balances, holds, created } : { declined: { reason, leg, account } };
      const expected = 'declined' in outcome ? outcome : (scope?.visibleEffects(outcome) ?? outcome);
      assert.deepEqual(
        comparable([what, answer.offset, answer.duplicate, found]),
        comparable([what, offset, original !== undefined, expected]),
      );
      if (original === undefined) await this.#add(version, call);
      if (scope !== undefined) for (const name of refundCasesOf(version)) this.#cases.add(name);
      if (scope !== undefined && version.legs.some(({ from }) => !scope.has('debit', from))) this.#cases.add('refund without debit');
      if (scope !== undefined) this.#count(version, { isDuplicate: original !== undefined });
    }
  }

  #count({ outcome, operations }: Version, { isDuplicate }: { isDuplicate: boolean }): void {
    const isForced = operations.every((operation) => 'force' in operation && operation.force === true);
    if (isDuplicate) this.#cases.add('duplicate');
    else if (!('declined' in outcome)) for (const { kind } of operations) this.#cases.add(`committed ${kind}`);
    else if (isForced && outcome.declined.reason === 'LIMIT_EXCEEDED') this.#cases.add('max of a forced posting');
  }

  async #add(version: Version, call?: SdkCall): Promise<void> {
    const { key, offset } = version;
    this.model.add(version);
    this.used.set(key, { offset, version, call });
    this.lastOffset = offset;
    if (key.startsWith(GENERATED)) this.#generatedKeys.set(key, (await this.#logged(offset)).key);
  }

  async #logged(offset: number): Promise<AccountTransaction> {
    const [logged] = await collect(this.#testing.ledger.accounts().transactions({ since: offset, limit: 1, declined: true }));
    return logged ?? assert.fail(`offset ${offset} is in the log`);
  }

  async #expire(ms: number): Promise<void> {
    const { clock } = this.#testing;
    if (ms > 0 || this.model.dueAt(clock.now()).length > 0) await clock.advance(ms);
    while (this.model.dueAt(clock.now()).length > 0) {
      const { offset, timestamp, holds } = await this.#logged(this.lastOffset + 1);
      const operations = holds.map(({ id }) => ({ kind: 'expire', hold: id }) as const);
      await this.#add(this.model.decide({ key: `${GENERATED}expiry-${offset}`, offset, timestamp, format: 3, operations }));
    }
  }

  async #read(caller: string): Promise<void> {
    const scope = new Scope(this.model, caller);
    const read = this.#someRead(caller);
    const expected = expectedResult(read, scope, this);
    const answer = await submitRead(this.#clients.get(caller) as Ledgerline, read, (key) => this.#generatedKeys.get(key) ?? key);
    const found = LedgerlineError.is(answer) ? (answer.code === FORBIDDEN ? FORBIDDEN : answer.message) : answer;
    const isVoid = (found as Partial<AccountTransaction> | undefined)?.status === 'void';
    const what = show({ caller, read, grant: scope.grant });
    assert.deepEqual(comparable([what, isVoid ? { ...(found as object), effectiveAt: undefined } : found]), comparable([what, expected]));
    if (scope.grant !== undefined) this.#cases.add(`${read.kind} ${expected === FORBIDDEN ? 'refused' : 'allowed'}`);
    if (expected !== FORBIDDEN && isOpenedByFormat4(read, scope)) this.#cases.add(`${read.kind} by format 4`);
    if (read.kind === 'resolve' && expected !== FORBIDDEN && !this.used.has(read.key))
      this.used.set(read.key, { offset: ++this.lastOffset });
  }

  /** The tail must have the transactions that the model selects, with the fields that a search is expected to have. */
  async #tail(caller: string): Promise<void> {
    const scope = new Scope(this.model, caller);
    const conditions = someConditions(this.model, this.#random);
    const range = { from: Math.max(1, this.lastOffset - TAIL_OFFSETS), to: this.lastOffset };
    const what = show({ caller, range, conditions, grant: scope.grant });
    const tail = collect((this.#clients.get(caller) as Ledgerline).tail({ ...range, ...conditions }));
    if (this.#hidesCallers(caller, conditions)) return assert.rejects(tail, { code: 'INVALID', message: /`callers` cannot match/ }, what);
    this.#cases.add(`tail ${mayTail(scope, conditions) ? 'allowed' : 'refused'}`);
    if (!mayTail(scope, conditions)) return assert.rejects(tail, { code: FORBIDDEN, denial: 'scope' }, what);
    if (hidesConditions(scope, conditions)) return assert.rejects(tail, { code: 'INVALID', message: /can never match/ }, what);
    const versions = this.model.versions.filter((version) => version.offset >= range.from && isDelivered(scope, version, conditions));
    const expected = versions.map((version) => {
      const { assets, declined, ...fields } = transactionOf(version, scope, this) as AccountTransaction;
      const reason = declined && { reason: declined.reason, leg: declined.leg, account: declined.account };
      return { ...fields, assets: conditions.assets && assets, declined: conditions.declined ? declined : reason };
    });
    const found = (await tail).map(({ key, ...fields }) => ({
      ...fields,
      key: key && 'named' in key ? Buffer.from(key.named).toString() : key,
    }));
    assert.deepEqual([what, found.map(commonFieldsOf)], [what, expected.map(commonFieldsOf)]);
    if (versions.length > 0) for (const name of Object.keys(conditions)) this.#cases.add(`tail with ${name}`);
  }

  /** Without `readKeys`, a filter for other callers is valid only once the client has seen a transaction match it. */
  #hidesCallers(caller: string, { callers }: TailConditions): boolean {
    const scope = new Scope(this.model, caller);
    const { keyPrefix = '', readKeys = [] } = scope.grant ?? {};
    if (callers === undefined || callers.includes(caller) || keyPrefix === '' || readKeys.length > 0) return false;
    const filter = show([caller, callers]);
    if (this.model.versions.some((version) => isDelivered(scope, version, { callers }))) this.#matchedFilters.add(filter);
    return !this.#matchedFilters.has(filter);
  }

  /** Half of the keys and holds have the caller's usual prefix. Some keys are those of its next requests. */
  #someRead(caller: string): ScopedRead {
    const { model, lastOffset } = this;
    const random = this.#random;
    const prefix = KEY_PREFIXES[caller] as string;
    const ids = [...model.books.accounts.keys()];
    const own = (names: readonly string[]) =>
      anyOf<string | undefined>(random, [undefined, ...names.filter((name) => name.startsWith(prefix))]);
    const keys = [...this.#calls.filter(({ call }) => call.call !== 'open').map(({ call }) => call.key), `${prefix}key-0`];
    const nextKey = `${prefix}key-${keys.filter((key) => key.startsWith(prefix)).length + random.integer(0, 20)}`;
    const read = someRead(random, {
      lastOffset,
      account: () => random.pick(random.chance(0.6) ? ids.slice(0, 5) : [...ids, 'users:unknown']),
      prefix: () => random.pick(['', '', 'users:', 'b']),
      key: () =>
        random.pick([own(keys) ?? nextKey, own(keys) ?? nextKey, nextKey, random.pick(keys), random.pick([...this.#generatedKeys.keys()])]),
      hold: () => (random.chance(0.7) ? own([...model.books.holds.keys()]) : undefined) ?? someHold(model, random),
      tags: () => someTags(model, random),
      time: () => someTime(model, random),
    });
    return read.kind === 'denied' ? { ...read, key: nextKey } : read;
  }
}

const NO_EFFECTS = { legs: undefined, balances: undefined, holds: undefined, created: undefined };

const COMMON_FIELDS = [
  'offset',
  'key',
  'legs',
  'holds',
  'balances',
  'tags',
  'caller',
  'changed',
  'reverses',
  'partlyReverses',
  'reinstates',
  'refundedLegs',
  'forcedLegs',
  'declined',
  'assets',
];

/** A tail omits the lists and records that a search returns empty. */
function commonFieldsOf(transaction: object): unknown {
  const fields = COMMON_FIELDS.map((name) => [name, comparable(Reflect.get(transaction, name))]);
  return Object.fromEntries(
    fields.filter(([, value]) => value !== undefined && (typeof value !== 'object' || Object.keys(value ?? {}).length > 0)),
  );
}

/** Whether the read needs `readKeys`, or searches by one of `readTags`. */
function isOpenedByFormat4(read: ScopedRead, scope: Scope): boolean {
  if (read.kind === 'transactions') return Object.keys(read.tags).some((name) => scope.grant?.readTags?.includes(name));
  const name = read.kind === 'getHold' ? read.id : 'key' in read ? read.key : undefined;
  return scope.hasReadablePrefix(name) && !scope.hasPrefix(name);
}

function show(value: unknown): string {
  return inspect(value, { depth: 5, breakLength: Number.POSITIVE_INFINITY, compact: true });
}

async function runHistory(seed: number, options: Omit<HistoryOptions, 'random'>): Promise<void> {
  await using testing = await memoryLedger({ startTime: Date.UTC(2030, 0, 1) });
  const clients = new Map<Caller, Ledgerline>();
  try {
    for (const name of [undefined, ...SCOPED_CALLERS]) {
      const onBehalfOf = name === undefined ? ({ name: ADMIN, role: 'admin' } as const) : ({ name, role: 'scoped' } as const);
      clients.set(name, await Ledgerline.connect(testing.url, { onBehalfOf }));
    }
    const history = new History(testing, clients, { ...options, random: new Random(seed) });
    for (let step = 0; step < STEPS; step++) await history.step();
  } finally {
    for (const client of clients.values()) await client.close();
  }
}

/** Further histories run while a rare case is missing. */
async function runHistories(
  context: TestContext,
  wanted: readonly string[],
  features: Pick<HistoryOptions, 'hasTails' | 'hasRefunds'>,
): Promise<void> {
  const cases = new Set<string>();
  const missing = () => wanted.filter((what) => !cases.has(what));
  for (let count = 0; count < HISTORIES || (count < HISTORIES + 5 && missing().length > 0); count++) {
    context.diagnostic(`seed ${FIRST_SEED + count}${count < HISTORIES ? '' : `, for ${missing().join(', ')}`}`);
    await runHistory(FIRST_SEED + count, { cases, ...features });
  }
  assert.deepEqual(missing(), []);
}

test('scoped callers can do and see exactly what the model allows', async (context) => {
  const operations = ['open', 'update', 'leg', 'hold', 'adjust', 'capture', 'release', 'reverse', 'require'];
  const checkedReads = ['get', 'statement', 'holds', 'getHold', 'transactions', 'transaction', 'lookup', 'resolve'];
  const wanted = [
    ...WRITE_RULES,
    ...operations.map((kind) => `committed ${kind}`),
    ...[...checkedReads, 'list', 'totals', 'tree'].map((kind) => `${kind} allowed`),
    ...[...checkedReads, 'denied'].map((kind) => `${kind} refused`),
    ...['duplicate', 'KEY_REUSED', 'VOID', 'max of a forced posting'],
  ];
  await runHistories(context, wanted, { hasTails: false });
});

test('with the fields of cluster format 4, scoped callers can do, see and tail exactly what the model allows', async (context) => {
  const wanted = [
    ...['holdsMax', 'committed hold', 'tail allowed', 'tail refused'],
    ...['getHold', 'transactions', 'transaction', 'lookup'].map((kind) => `${kind} by format 4`),
    ...['accounts', 'accountPrefixes', 'callers', 'tags', 'declined', 'assets'].map((name) => `tail with ${name}`),
  ];
  await runHistories(context, wanted, { hasTails: true });
});

test('with refunds and sources, scoped callers can do, see and tail exactly what the model allows', async (context) => {
  const wanted = ['amount', 'amounts', 'reinstatement', 'several sources', 'refund without debit', 'read for a source', 'tail allowed'];
  await runHistories(context, wanted, { hasTails: true, hasRefunds: true });
});

// Random histories rarely reach some of these cases without another violation.
test('every right on every account gives no access to the payments and holds of others, or to the calls of an admin', async () => {
  await using testing = await memoryLedger();
  await using scoped = await Ledgerline.connect(testing.url, { onBehalfOf: { name: 'cards', role: 'scoped' } });
  const [admin, accounts] = [testing.ledger.accounts(), scoped.accounts()];
  const grant = { name: 'cards', keyPrefix: 'card:', debit: ['*'], credit: ['*'], read: ['*'], manage: ['*'], force: ['*'] };
  const leg = { from: 'bank', to: 'shop', amount: 5n };
  await admin.open([leg.from, leg.to].map((id) => ({ id, asset: 'EUR', min: null })));
  await admin.grant({ key: 'grant', ...grant });
  await admin.transfer({ key: 'payment', ...leg });
  await admin.hold({ key: 'hold', ...leg });
  const key = 'card:1';
  for (const call of [
    () => accounts.hold({ key, id: 'unused', ...leg }),
    () => accounts.adjust({ key, hold: 'hold', by: 1n }),
    () => accounts.capture({ key, hold: 'hold' }),
    () => accounts.release({ key, hold: 'hold' }),
    () => accounts.reverse({ key, of: 'payment' }),
    () => accounts.closePeriod({ key, before: new Date(0) }),
    () => accounts.grant({ key, ...grant }),
    () => accounts.revoke({ key, name: 'other' }),
  ])
    await assert.rejects(call, { code: FORBIDDEN, outcome: 'none' }, String(call));
  assert.equal((await accounts.transfer({ key, ...leg })).offset, 5);
});
