// The assertions of the suite: a step's expected result, and the invariants of attempts and postings.
import assert from 'node:assert/strict';
import type { Ledgerline } from '@ledgerline/client';
import type { Result } from './driver.ts';
import type { Attempt } from './proxy.ts';
import { LOGIN_PATH, type Step } from './scenarios/scenario.ts';

const PAYMENTS = ['transfer', 'transferMany', 'capture', 'reverse'];
const LOOKUPS = ['resolve', 'transaction', 'getState'];
const NO_RECEIPTS = /,"receipts":false|"receipts":false,/;
/** Timers can fire slightly early. */
const TIMER_SLACK_MS = 20;

/** What the client reported for one key. */
export interface Report extends Result {
  readonly method: string;
  readonly key: string;
  readonly partition: number;
}

/** Returns the parts of `actual` that `expected` names, in a form that equals `expected` if they match. */
function comparable(actual: unknown, expected: unknown): unknown {
  if (actual === undefined || actual === null) return ['false', '0', '""', '[]'].includes(JSON.stringify(expected)) ? expected : null;
  if (expected instanceof RegExp) return expected.test(String(actual)) ? expected : actual;
  if (expected === null) return actual === '' ? null : actual;
  if (typeof expected !== 'object' || typeof actual !== 'object') return actual;
  if (Array.isArray(expected)) return Array.isArray(actual) ? actual.map((item, at) => comparable(item, expected[at])) : actual;
  return Object.fromEntries(Object.entries(expected).map(([name, value]) => [name, comparable(Reflect.get(actual, name), value)]));
}

export function checkResult(step: Step, { value, error }: Result): void {
  const expected = { error: step.error ?? null, ...(step.value !== undefined && { value: step.value }) };
  assert.deepEqual(comparable({ value, error: error && { ...error, text: `${error.message} ${error.hint}` } }, expected), expected);
}

function keysOf(batch: unknown): string[] {
  return Object(batch).transfers.map(({ key }: { readonly key: string }) => key);
}

export function reportsOf({ method, key, args, partition = 1 }: Step, result: Result): Report[] {
  if (method !== 'transferMany') return key === undefined ? [] : [{ method, key, partition, ...result }];
  const results = (result.value ?? []) as readonly Result[];
  assert.equal(results.length, keysOf(args).length, 'each transfer has a result');
  // A result without a receipt has no partition.
  const complete = (one?: Result) => (args?.receipts === false && one?.value ? { value: { ...Object(one.value), partition } } : one);
  return keysOf(args).map((key, at) => ({ method, key, partition, ...complete(results[at]) }));
}

export function checkAttempts(step: Step, attempts: readonly Attempt[]): void {
  assert.ok(attempts.length >= (step.faults?.length ?? 0), 'the client stopped before the last fault');
  assert.ok(attempts.length <= (step.attemptsMax ?? Infinity), 'the client made too many attempts');
  for (const { url, body, gateway } of attempts) {
    assert.equal(gateway, step.gateway ?? gateway, 'the client chose the wrong gateway');
    assert.notEqual(url, LOGIN_PATH, 'the client followed a redirect');
    assert.match(url, /^\/v1\/[a-z/-]+(\?|$)/, 'an id is in the path');
    assert.doesNotMatch(body, /": ?null/, 'an unset field was sent');
  }
  const writes = attempts.filter(({ method }) => method !== 'GET');
  const texts = writes.map(({ method, url, headers, body }) => `${method} ${url} ${headers['idempotency-key']} ${body}`);
  if (step.method === 'transferMany') {
    if (step.args?.receipts !== false) assert.doesNotMatch(texts.join(), NO_RECEIPTS);
    else for (const text of texts) assert.match(text, NO_RECEIPTS);
    const sent = writes.filter((_, at) => texts[at] !== texts[at - 1]).flatMap(({ body }) => keysOf(JSON.parse(body)));
    if (step.sentKeys !== undefined) checkPartialRetries(writes, step.sentKeys);
    else assert.deepEqual(sent, keysOf(step.args).slice(0, sent.length), 'batches must be sent in order, and repeated unchanged');
  } else assert.ok(new Set(texts).size <= (step.copies ?? 1), `the attempts differ:\n${texts.join('\n')}`);
}

function checkPartialRetries(writes: readonly Attempt[], sentKeys: NonNullable<Step['sentKeys']>): void {
  const bodies = writes.map(({ body }) => JSON.parse(body));
  assert.deepEqual(bodies.map(keysOf), sentKeys, 'a retry must have exactly the unsettled transfers, in order');
  const items = writes.flatMap(({ url }, at) => bodies[at].transfers.map((item: unknown) => `${url} ${JSON.stringify(item)}`));
  assert.equal(new Set(items).size, new Set(sentKeys.flat()).size, 'a transfer must be repeated unchanged');
}

/** Checks where and when each retry was sent. It needs two gateways, one call at a time, and no lost attempt. */
export function checkRetries(attempts: readonly Attempt[]): void {
  if (attempts.length > 0 && attempts.every(({ fault }) => fault.kind === 'respond' && fault.status === 401))
    assert.equal(new Set(attempts.map(({ gateway }) => gateway)).size, 2, 'each gateway must be tried after a 401');
  for (const [at, { fault, gateway, method, isReusedConnection, timeMs }] of attempts.entries()) {
    const next = attempts[at + 1];
    if (next === undefined) return;
    // HTTP libraries repeat other requests by themselves after a reset.
    const isConnectionFailure = fault.kind === 'cut-body' || (fault.kind === 'reset' && method !== 'GET' && !isReusedConnection);
    if (isConnectionFailure) assert.notEqual(next.gateway, gateway, 'a retry must move to the next gateway');
    if (fault.kind !== 'respond' || fault.status === 401 || (fault.status === 400 && fault.body.includes('receipts'))) continue;
    assert.equal(next.gateway === gateway, fault.status === 429, 'a retry must move to the next gateway, except after 429');
    const waitMs = 1_000 * (Number(fault.headers['retry-after']) || 0);
    assert.ok(next.timeMs - timeMs >= waitMs - TIMER_SLACK_MS, 'a retry must wait for Retry-After');
  }
}

/** Compares the reports with the ledger, and returns the number of transactions that moved the account's money. */
export async function checkPostings(ledger: Ledgerline, account: string, partition: number, all: readonly Report[]): Promise<number> {
  const accounts = ledger.accounts({ partition });
  const reports = all.filter((report) => report.partition === partition);
  const offsets = new Map<string, number>();
  for await (const { key, offset } of accounts.statement(account)) {
    assert.equal(offsets.get(String(key)) ?? offset, offset, `${key} was posted twice`);
    offsets.set(String(key), offset);
  }
  const requested = new Set(reports.map(({ key }) => key));
  for (const key of offsets.keys()) assert.ok(requested.has(key), `money moved under the unrequested key ${key}`);
  for (const { method, key, value, error } of reports) {
    const receipt = Object(value);
    const isUnpaid = error?.kind === 'Declined' || error?.kind === 'Voided' || receipt.kind === 'void';
    if (isUnpaid) assert.ok(!offsets.has(key), `${key} was paid, but reported as unpaid`);
    if (error || LOOKUPS.includes(method)) continue;
    const offset = PAYMENTS.includes(method) ? offsets.get(key) : Object(await ledger.lookup(key, { partition })).offset;
    assert.ok(offset !== undefined, `${key} has a receipt, but was not committed`);
    assert.deepEqual([receipt.key, receipt.partition, receipt.offset], [key, partition, offset]);
  }
  return offsets.size;
}
