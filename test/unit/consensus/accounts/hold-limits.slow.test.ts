// The `holdsMax` of a grant: which holds count, and that a leader counts them without a scan for each request.
import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { type AccountCapture, type AccountGrantInput, Ledgerline } from '@ledgerline/client';
import { Random } from '../../../../cmd/shared/random.ts';
import { memoryLedger } from '../../../../cmd/testkit/index.ts';
import { AccountLookup, type RequiredLookups } from '../../../../consensus/ledger/account-lookup.ts';
import { Ledger } from '../../../../consensus/ledger/ledger.ts';
import type { AccountOperation } from '../../../../consensus/vocabulary/accounts.ts';
import type { Submission } from '../../../../consensus/vocabulary/types.ts';
import { shortDigest } from '../../../../rpc/protocol/digests.ts';
import { worldOf } from '../../../support/account-cluster.ts';
import { batchOf, GENEROUS_LIMITS, named, submission } from '../../../support/submissions.ts';

const GRANT = { name: 'cards', keyPrefix: 'card:', debit: ['a'], credit: ['b'], holdsMax: 2 };
const CALLER = { name: GRANT.name, role: 'scoped' } as const;
const HOLD = { from: 'a', to: 'b', amount: 10n };
const REFUSED = { code: 'FORBIDDEN', denial: 'scope', outcome: 'none', message: /`holdsMax` allows \d+ open holds with the prefix "card/ };

async function limitedLedger(t: TestContext) {
  const memory = await memoryLedger();
  const scoped = await Ledgerline.connect(memory.url, { onBehalfOf: CALLER });
  t.after(async () => {
    await scoped.close();
    await memory.close();
  });
  const [admin, accounts] = [memory.ledger.accounts(), scoped.accounts()];
  await admin.open([
    { id: 'a', asset: 'EUR/2', min: -1000n },
    { id: 'b', asset: 'EUR/2' },
  ]);
  let grants = 0;
  const grant = (change: Partial<AccountGrantInput> = {}) => admin.grant({ key: `grant-${grants++}`, ...GRANT, ...change });
  await grant();
  return { memory, scoped, admin, accounts, grant, hold: (key: string) => accounts.hold({ key, ...HOLD }) };
}

test('a hold beyond the limit leaves its key unused, and a placed one can be retried and changed', async (t) => {
  const { admin, accounts, hold } = await limitedLedger(t);
  for (const key of ['card:1', 'card:2']) await hold(key);
  await assert.rejects(hold('card:3'), REFUSED);
  await assert.rejects(accounts.hold({ key: 'card:3', ...HOLD, amount: 5000n }), REFUSED, 'no decline uses up the key');
  assert.equal((await hold('card:2')).duplicate, true);
  await accounts.transfer({ key: 'card:transfer', ...HOLD });
  await accounts.adjust({ key: 'card:more', hold: 'card:1', by: 1n });
  await accounts.capture({ key: 'card:part', hold: 'card:1', amount: 1n, keepRest: true });
  await assert.rejects(hold('card:3'), REFUSED);
  await admin.capture({ key: 'rest', hold: 'card:1' });
  assert.equal((await hold('card:3')).duplicate, false);
  await assert.rejects(hold('card:4'), REFUSED);
});

test('holds count by their id, whoever placed them, and the limit binds only its caller', async (t) => {
  const { admin, grant, hold } = await limitedLedger(t);
  for (const key of ['card', 'cards:1', 'x:card:1']) await admin.hold({ key, ...HOLD });
  await hold('card:1');
  for (const id of ['card:2', 'card:v2:1']) await admin.hold({ key: `admin-${id}`, id, ...HOLD });
  await assert.rejects(hold('card:3'), REFUSED);
  await grant({ keyPrefix: 'card:v2:' });
  await hold('card:v2:2');
  await assert.rejects(hold('card:v2:3'), REFUSED);
  await grant({ keyPrefix: 'card', holdsMax: 7 });
  await hold('card:3');
  await assert.rejects(hold('card:4'), REFUSED);
  await grant({ holdsMax: undefined });
  await hold('card:4');
  await grant({ keyPrefix: 'card:v3:', holdsMax: 0 });
  await assert.rejects(hold('card:v3:1'), REFUSED);
});

test('the operations of one transaction count in their order', async (t) => {
  const { scoped, grant, hold } = await limitedLedger(t);
  const begin = () => scoped.begin({ type: 'holds.v1', key: 'card:list' });
  const id = (number: number) => ({ id: `card:${number}`, ...HOLD });
  await hold('card:1');
  await assert.rejects(begin().hold(id(2)).hold(id(3)).commit(), REFUSED);
  await assert.rejects(begin().hold(id(2)).hold(id(3)).release({ hold: 'card:1' }).commit(), REFUSED);
  await begin().hold(id(2)).release({ hold: 'card:2' }).hold(id(3)).release({ hold: 'card:1' }).hold(id(4)).commit();
  await assert.rejects(hold('card:5'), REFUSED);
  await grant({ force: ['a'] });
  const swap = (capture: AccountCapture) => scoped.begin({ type: 'swap.v1', key: 'card:swap' }).capture(capture).hold(id(5)).commit();
  await assert.rejects(swap({ hold: 'card:3', amount: 1n, keepRest: true }), REFUSED);
  await assert.rejects(swap({ hold: 'card:1', amount: 1n, excess: 'forced' }), REFUSED);
  await swap({ hold: 'card:3' });
});

test('of concurrent holds, exactly as many are placed as the limit allows', async (t) => {
  const { hold } = await limitedLedger(t);
  const results = await Promise.allSettled(Array.from({ length: 20 }, (_, at) => hold(`card:${at}`)));
  const codes = results.map((result) => (result.status === 'fulfilled' ? 'placed' : result.reason.code));
  assert.deepEqual(codes.sort(), [...Array(18).fill('FORBIDDEN'), 'placed', 'placed']);
});

test('an expiry frees one place, and the late clearing of its hold frees no other', async (t) => {
  const { memory, admin, accounts, hold } = await limitedLedger(t);
  await accounts.hold({ key: 'card:1', ...HOLD, expiresInMs: 3_600_000 });
  await hold('card:2');
  await assert.rejects(hold('card:3'), REFUSED);
  await memory.clock.advance(3_600_000);
  await hold('card:3');
  await admin.capture({ key: 'late', hold: 'card:1', amount: 1n, excess: 'forced' });
  await assert.rejects(hold('card:4'), REFUSED);
});

test('the count survives a change of leader, and a restart from a snapshot', async (t) => {
  const { cluster, leader, accounts, run, connectLedger } = await worldOf(t, { retention: { keep: 'snapshot' } });
  const atLeader = async () => (await connectLedger([await cluster.leading()], undefined, CALLER)).accounts();
  await run(accounts.grant({ key: 'grant', ...GRANT }));
  await run((await atLeader()).hold({ key: 'card:1', ...HOLD }));
  await cluster.snapshot();
  await cluster.stop(leader);
  const second = await atLeader();
  await run(second.hold({ key: 'card:2', ...HOLD }));
  await assert.rejects(run(second.hold({ key: 'card:3', ...HOLD })), REFUSED);
  for (const host of cluster.hosts) if (host !== leader) await cluster.stop(host);
  for (const host of cluster.hosts) await cluster.start(host);
  const third = await atLeader();
  await assert.rejects(run(third.hold({ key: 'card:3', ...HOLD })), REFUSED);
  await run(third.release({ key: 'card:release', hold: 'card:1' }));
  await run(third.hold({ key: 'card:3', ...HOLD }));
});

/** A ledger whose pending transactions are applied or lost on request. Its key index is empty. */
class Leader {
  readonly ledger = new Ledger({ limits: GENEROUS_LIMITS, namedKeysIndexedThrough: 0 });
  pending: Submission[] = [];
  #keys = 0;

  /** Each caller is named after its key prefix. */
  constructor(limits: Readonly<Record<string, number>>) {
    const rights = { debit: ['a'], credit: ['b'], read: [], manage: [], force: [], readTags: [], reverseKeys: [], readKeys: [] };
    for (const id of ['a', 'b']) this.admit({ kind: 'open', id, asset: 'EUR/2', min: null, max: null, metadata: '' });
    for (const [name, holdsMax] of Object.entries(limits)) this.admit({ kind: 'grant', name, keyPrefix: name, ...rights, holdsMax });
    this.commit();
  }

  /** Whether the operation becomes pending. Otherwise it is FORBIDDEN, once everything before it is applied. */
  admit(operation: AccountOperation, scope?: string): boolean {
    const accounts = { operations: [operation], keyBytes: Buffer.from(`${scope}${++this.#keys}`) };
    const [lookup, wanted] = [new AccountLookup(), { ids: new Map(), offsets: new Set() } satisfies RequiredLookups];
    this.ledger.listRequiredLookups(accounts, lookup, wanted);
    for (const text of wanted.ids.keys()) lookup.records.set(text, this.ledger.absentFromIndex());
    const request = submission({ key: named(this.#keys), accounts, ...(scope && { scope }) });
    const decision = this.ledger.admit(request, this.ledger.absentFromIndex(), 1000, lookup);
    if (decision.kind === 'decided' && decision.decline === undefined) return this.pending.push(decision.logged as Submission) > 0;
    assert.equal(decision.kind, this.pending.length > 0 ? 'waits' : 'answered');
    assert.match(JSON.stringify(decision), /FORBIDDEN.*holdsMax/);
    return false;
  }

  commit(count = this.pending.length): void {
    if (count > 0) this.ledger.apply({ firstOffset: this.ledger.appliedOffset + 1, ...batchOf(...this.pending.splice(0, count)) });
  }
}

const holdIdOf = (id: string) => ({ id, digest: shortDigest(Buffer.from(id)) });
const holdOf = (id: string): AccountOperation => ({ kind: 'hold', hold: holdIdOf(id), ...HOLD });

test('the count includes pending transactions, and forgets those that are lost', () => {
  const limits = { 'a:': 5, 'a:b:': 2, 'c:': 3 };
  const [leader, random] = [new Leader(limits), new Random(1)];
  // The open holds of the applied state, and after each pending transaction.
  let states: string[][] = [[]];
  let refusals = 0;
  for (let step = 0; step < 3000; step++) {
    const open = states.at(-1) ?? assert.fail();
    const [prefix, limit] = random.pick(Object.entries(limits));
    if (random.chance(0.05)) {
      leader.ledger.dropPending();
      [leader.pending, states] = [[], states.slice(0, 1)];
    } else if (random.chance(0.15)) {
      const count = random.integer(0, leader.pending.length);
      leader.commit(count);
      states = states.slice(count);
    } else if (open.length > 0 && random.chance(0.4)) {
      const id = random.pick(open);
      leader.admit({ kind: 'release', hold: holdIdOf(id) });
      states.push(open.filter((other) => other !== id));
    } else {
      const caller = random.chance(0.9) ? prefix : undefined;
      const isAllowed = caller === undefined || open.filter((id) => id.startsWith(prefix)).length < limit;
      assert.equal(leader.admit(holdOf(`${prefix}${step}`), caller), isAllowed, `step ${step}`);
      if (isAllowed) states.push([...open, `${prefix}${step}`]);
      else refusals++;
    }
  }
  assert.ok(refusals > 200, `only ${refusals} refusals`);
});

test('once a grant is applied, no leader reads all holds, however often the leadership changes', (t) => {
  const leader = new Leader({ 'a:': 10, 'b:': 10 });
  const scans = t.mock.method(leader.ledger.accounts.holds, 'scanForPrefix');
  for (let at = 0; at < 20; at++) {
    for (const prefix of ['a:', 'b:']) assert.equal(leader.admit(holdOf(`${prefix}${at}`), prefix), at < 10);
    leader.commit();
    leader.ledger.dropPending();
  }
  assert.equal(scans.mock.callCount(), 0);
});
