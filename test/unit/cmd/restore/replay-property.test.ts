// A replay restores any suffix of any history: a source commits random transactions, a restored cluster replays the
// end of its log, and both must then give the same answers.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { inspect } from 'node:util';
import { ByteReader, bytesOf } from '#model/bytes.js';
import type { ClusterFormat } from '#model/formats.js';
import { LINKS, type Outcome } from '#model/outcome.js';
import { storedOutcome } from '#model/outcome-reader.js';
import { TransferRow } from '#model/transfer-row.js';
import { encodeTags, type WireKey } from '#protocol';
import { earlierOf } from '../../../../cmd/restore/reconcile/replay-items.ts';
import { type Change, isUnpaid, type LoggedTransaction, UNKNOWN_ID } from '../../../../cmd/restore/source/logged-changes.ts';
import { Random } from '../../../../cmd/shared/random.ts';
import { NO_BUDGETS } from '../../../../consensus/accounts/budgets.ts';
import { decodeSettings, settingsOf } from '../../../../consensus/accounts/settings.ts';
import { Ledger } from '../../../../consensus/ledger/ledger.ts';
import type { AccountQuery } from '../../../../consensus/ports/account-reads.ts';
import { type Mutation, mutationsOf } from '../../../../consensus/vocabulary/effects.ts';
import { postedOf } from '../../../../consensus/vocabulary/posted.ts';
import type { SubmitResult } from '../../../../consensus/vocabulary/types.ts';
import { envelopeHold, envelopeReference } from '../../../../rpc/protocol/envelope.ts';
import { DescribedWrites, describedNames, NEAR_MS, named, namesIn, STATE_KEYS, TAGS, writeOf } from '../../../support/described-writes.ts';
import { logInFormat2 } from '../../../support/format-2-writer.ts';
import { runsOf } from '../../../support/property-runs.ts';
import { type CalledWrite, RESUME_KEY, ReplaySite } from '../../../support/replay-site.ts';

const MESSAGES = 120;
const DAY_MS = 86_400_000;
const LATER_REFUNDS = 40;
const FIRST_SEED = Number(process.env.PROPERTY_SEED ?? 1) * 1_000_000;

/** The lost transactions must include each of these, from its cluster format on. */
const CASES: Readonly<Record<string, readonly [ClusterFormat, (one: LoggedTransaction) => boolean]>> = {
  decline: [2, ({ kind }) => kind === 'decline'],
  expiry: [2, ({ kind }) => kind === 'expiry'],
  'generated key': [2, ({ kind, row }) => kind === 'payment' && row.keyKind === 'generated'],
  'deltas and legs': [2, ({ kind, row }) => kind === 'payment' && row.hasDeltas],
  'leg of nothing': [2, ({ outcome }) => outcome.legs.some(({ amount }) => amount === 0n)],
  'plain transfer row': [3, ({ row }) => row instanceof TransferRow && row.isPlain],
  'other transfer row': [3, ({ row }) => row instanceof TransferRow && !row.isPlain],
  'late clearing': [3, ({ kind, outcome }) => kind === 'payment' && outcome.holds.some(({ state }) => state === 'expired')],
  'late clearing of a due hold': [
    3,
    ({ outcome: { holds } }) => holds.some(({ id, state }, at) => state === 'expired' && holds[at + 1]?.id === id),
  ],
  'value date': [3, ({ kind, outcome }) => kind === 'payment' && outcome.effectiveAt !== undefined],
  tags: [3, ({ kind, outcome }) => kind === 'payment' && outcome.tags !== ''],
  caller: [3, ({ kind, outcome }) => kind === 'payment' && outcome.via === 'gateway'],
  'shares of several legs': [
    5,
    ({ row }) => !(row instanceof TransferRow) && mutationsOf(row.effects).some((one) => one.kind === 'step' && one.shares.length > 1),
  ],
};

interface History {
  readonly writes: DescribedWrites;
  readonly answered: { readonly write: CalledWrite; readonly result: SubmitResult }[];
}

/** From the message `aheadFrom` on, the clock of the source is a day ahead. */
async function runHistory(source: ReplaySite, random: Random, { aheadFrom = MESSAGES } = {}): Promise<History> {
  const history: History = { writes: new DescribedWrites(random, source.format), answered: [] };
  for (let message = 0, observed = 0; message < MESSAGES; message++) {
    if (message === aheadFrom) await source.restartAhead(DAY_MS);
    const added = source.log(observed);
    observed += added.length;
    history.writes.observe(added, source.now);
    const writes = Array.from({ length: random.integer(1, 5) }, () => ({
      ...history.writes.next(),
      caller: random.chance(0.5) ? 'shop' : undefined,
      // No cluster closes a period that has not ended.
    })).filter(({ accountOperations = [] }) => message < aheadFrom || accountOperations.every(({ kind }) => kind !== 'closePeriod'));
    const results = await source.submit(writes);
    history.answered.push(...writes.map((write, at) => ({ write, result: results[at] ?? assert.fail() })));
  }
  await source.cluster.time.pass(20 * NEAR_MS);
  return history;
}

/** Cluster format 2 does not always log the account of an update. Its service knows it. */
function changesOf({ offset, changes }: LoggedTransaction, { answered }: History): Change[] {
  const request = answered.find(({ result }) => result.kind === 'committed' && result.offset === offset)?.write;
  const ids = request?.accountOperations?.flatMap((one) => (one.kind === 'update' ? one.id : [])) ?? [];
  return changes.map((change) => {
    if (change.kind !== 'update') return change;
    const id = ids.shift() ?? assert.fail();
    if (change.id !== UNKNOWN_ID) assert.equal(change.id, id);
    return { ...change, id };
  });
}

function withoutBudgets(settings: string): string {
  return settingsOf({ ...decodeSettings(settings), budgets: NO_BUDGETS }).encoded;
}

/** Removes what a replay changes from one cluster's answers: offsets, entries, default value dates and `budgetUsed`. */
class View {
  readonly site: ReplaySite;
  readonly #sourceOffset: (offset: number) => number;
  /** Cluster format 2 has no annotations. */
  readonly #isAnnotated: boolean;

  constructor(site: ReplaySite, { fork, shift, isAnnotated }: { fork: number; shift: number; isAnnotated: boolean }) {
    this.site = site;
    this.#sourceOffset = (offset) => (offset > fork ? offset - shift : offset);
    this.#isAnnotated = isAnnotated;
  }

  #outcome(outcome: Outcome): unknown {
    const { accounts, legs, holds } = outcome;
    return this.plain(this.#isAnnotated ? { ...outcome, effectiveAt: undefined } : { accounts, legs, holds });
  }

  plain(value: unknown, name = ''): unknown {
    if (typeof value === 'number') return /offset|placedAt/i.test(name) ? this.#sourceOffset(value) : value;
    if (value instanceof Uint8Array)
      return /outcome/i.test(name) ? this.#outcome(storedOutcome(value)) : Buffer.from(value).toString('hex');
    if (Array.isArray(value)) return value.map((one) => this.plain(one, name));
    if (typeof value !== 'object' || value === null) return value;
    const { entry: _entry, timestamp, final: _final, budgetUsed: _used, ...fields } = value as Record<string, unknown>;
    if ('counterparty' in fields) fields.effectiveAt ??= timestamp;
    return Object.fromEntries(Object.entries(fields).flatMap(([key, one]) => (one === undefined ? [] : [[key, this.plain(one, key)]])));
  }

  async read(queries: readonly AccountQuery[]): Promise<unknown[]> {
    const { cluster, partition } = this.site;
    const answers = await cluster.resolved(
      Promise.all(queries.map((query) => partition.readAccounts(query, { timeoutMs: 10_000, schedule: (read) => read() }))),
    );
    return answers.map((answer) => (answer.kind === 'refused' ? assert.fail(inspect(answer)) : this.plain(answer)));
  }

  /** What later transactions depend on, although no read shows it: the shares of refunds, for example. */
  mutations({ row }: LoggedTransaction): unknown {
    const mutations = postedOf(row)
      .mutations()
      .filter(({ kind }) => kind !== 'leg' && kind !== 'date');
    // Counts and memberships have offsets, and a replayed update may state them again. `counts` compares them.
    const comparable = (one: Mutation) => ('settings' in one ? { ...one, settings: withoutBudgets(one.settings) } : one);
    return this.plain(mutations.filter(({ kind }) => kind !== 'counts').map(comparable));
  }

  /** The last counts of every budget, by the number of its owner. `compacted` is what its log no longer has. */
  counts(compacted: readonly LoggedTransaction[] = []): unknown {
    const logged = [...compacted, ...this.site.log()].flatMap(({ row }) =>
      postedOf(row)
        .mutations()
        .filter((one) => one.kind === 'counts'),
    );
    const latest = new Map(logged.map(({ account, counts }) => [account, new ByteReader(bytesOf(counts))]));
    // Only the source logs the empty counts of an update that removes nothing.
    const sorted = [...latest].filter(([, reader]) => !reader.isAtEnd).sort(([left], [right]) => left - right);
    return sorted.map(([account, reader]) => {
      const counts = [];
      while (!reader.isAtEnd) counts.push({ start: reader.u32(), sinceOffset: reader.u48(), used: reader.u128() });
      return this.plain({ account, counts });
    });
  }

  async state(): Promise<unknown> {
    return this.plain(await this.site.cluster.get(this.site.leader, STATE_KEYS, this.site.lastOffset));
  }
}

function queriesOf(source: ReplaySite, { writes }: History, random: Random): AccountQuery[] {
  const ids = writes.accounts;
  const current: AccountQuery[] = [{ kind: 'get', ids }];
  if (source.format < 3) return current;
  const log = source.log();
  const all = { since: undefined, until: undefined, limit: undefined, newestFirst: false };
  const search = { kind: 'transactions', ...all, afterOffset: undefined, declined: false } as const;
  const paid = log.filter(({ kind }) => kind === 'payment');
  return [
    ...current,
    { kind: 'grants' },
    ...writes.holds.map((id) => ({ kind: 'hold', hold: envelopeHold(id) }) as const),
    ...writes.holds.slice(-10).map((id) => ({ ...search, tags: '', hold: envelopeHold(id) })),
    ...TAGS.map((tag) => ({ ...search, tags: encodeTags([tag]) })),
    ...paid.map(({ fields }) => ({ kind: 'transaction', key: envelopeReference(fields.key) }) as const),
    ...ids.slice(0, 3).map((account) => ({ kind: 'datedStatement', account, ...all, untilOffset: undefined, after: undefined }) as const),
    ...[1, 2, 3, 4].map(() => ({ kind: 'datedBalances', ids, asOf: undefined, effectiveBefore: random.pick(log).timestamp }) as const),
  ];
}

/** Returns the `describedNames` and the `CASES` that it has replayed. */
async function checkSeed(seed: number, formats: { source: ClusterFormat; restored: ClusterFormat }): Promise<string[]> {
  const random = new Random(seed);
  let isFormat2 = formats.source === 2;
  using _writer = { [Symbol.dispose]: logInFormat2(Ledger.prototype, () => isFormat2) };
  await using source = await ReplaySite.started(formats.source);
  const history = await runHistory(source, random);
  const ends = source.leader.log.entries.flatMap(({ firstOffset, count }) => (count > 0 ? firstOffset + count - 1 : []));
  const fork = random.pick(ends.slice(0, ends.length / 2));
  const lost = source.log(fork);
  isFormat2 = false;
  await using restored = await source.restored({ fork, format: formats.restored, aheadMs: random.pick([0, 5_000, 86_400_000]) });
  const shift = random.integer(0, 2);
  for (let at = 0; at < shift; at++) await restored.cluster.resolved(restored.sendVoid(named(`shift-${at}`)));

  const items = source.itemsAfter(fork, (one) => changesOf(one, history));
  for (let done = 0; done < items.length; ) {
    const answer = await restored.replay(items.slice(done, done + random.pick([1, 10, 200])));
    if (answer.kind === 'refused') assert.fail(inspect({ answer, outcome: lost[done]?.outcome }, { depth: 5 }));
    done += answer.count;
  }
  await restored.cluster.resolved(restored.sendVoid(RESUME_KEY));
  // The resume key takes an offset.
  await source.cluster.resolved(source.sendVoid(named('in place of the resume key')));

  const isAnnotated = formats.source >= 3;
  const [old, now] = [new View(source, { fork, shift: 0, isAnnotated }), new View(restored, { fork, shift, isAnnotated })];
  const queries = queriesOf(source, history, random);
  const expected = await old.read(queries);
  for (const [at, answer] of (await now.read(queries)).entries()) assert.deepEqual(answer, expected[at]);
  assert.deepEqual(await now.state(), await old.state());
  assert.deepEqual(now.counts(), old.counts());
  const copies = restored.log(fork + shift);
  for (const [at, original] of lost.entries()) {
    const copy = copies[at] ?? assert.fail();
    if (isUnpaid(original)) continue;
    assert.deepEqual(now.plain(copy.fields), old.plain(original.fields));
    if (formats.source === formats.restored) assert.deepEqual(now.mutations(copy), old.mutations(original));
  }

  const logged = history.answered.filter(({ result }) => result.kind === 'committed' || (result.kind === 'refused' && result.decline));
  const retries = await restored.submit(logged.map(({ write }) => write));
  for (const [at, { result }] of logged.entries()) {
    const retry = retries[at] ?? assert.fail();
    if (result.kind === 'committed') assert.deepEqual(now.plain(retry), old.plain({ ...result, duplicate: true }));
    else assert.equal(retry.kind === 'refused' && retry.code, (result.offset ?? 0) > fork ? 'VOID' : 'DECLINED');
  }

  // What earlier refunds have left shows in the rounding of later ones.
  const refunded = lost.flatMap(({ outcome }) => LINKS.flatMap((link) => outcome[link].flatMap(({ key }) => key ?? [])));
  const later = Array.from({ length: formats.source < 5 ? 0 : LATER_REFUNDS }, (_, at) => {
    const of: WireKey = random.pick(refunded);
    return writeOf(named(`later-${at}`), [{ kind: 'reverse', of, amount: BigInt(random.integer(1, 5)), force: true }]);
  });
  if (later.length > 0) {
    assert.deepEqual(now.plain(await restored.submit(later)), old.plain(await source.submit(later)));
    assert.deepEqual(
      await now.read([{ kind: 'get', ids: history.writes.accounts }]),
      await old.read([{ kind: 'get', ids: history.writes.accounts }]),
    );
  }

  const replayed = logged.filter(({ result }) => result.kind === 'committed' && result.offset > fork);
  return [
    ...replayed.flatMap(({ write }) => write.accountOperations?.flatMap(namesIn) ?? []),
    ...Object.entries(CASES).flatMap(([name, [, isCase]]) => (lost.some(isCase) ? name : [])),
  ];
}

for (const [source, restored, runs] of [
  [2, 5, runsOf(8, { quick: 2 })],
  [3, 3, runsOf(16, { quick: 3 })],
  [5, 5, runsOf(32, { quick: 6 })],
  [6, 6, runsOf(32, { quick: 6 })],
] as const) {
  test(`a replay of cluster format ${source} in format ${restored} restores every kind of transaction`, async () => {
    const covered = new Set<string>();
    for (let seed = FIRST_SEED; seed < FIRST_SEED + runs; seed++) {
      const names = await checkSeed(seed, { source, restored }).catch((cause: unknown) => {
        throw new Error(`seed ${seed} fails`, { cause });
      });
      for (const name of names) covered.add(name);
    }
    const wanted = [...describedNames(source), ...Object.entries(CASES).flatMap(([name, [format]]) => (format <= source ? name : []))];
    assert.deepEqual(
      wanted.filter((name) => !covered.has(name)),
      [],
      'these were never replayed',
    );
  });
}

const HARDSHIPS = ['a compacted log', 'a slow disk', 'a clock that was ahead', 'a second restore after every batch'] as const;

/** Returns how often the hardship has affected the replay. */
async function checkHardship(seed: number, hardship: (typeof HARDSHIPS)[number]): Promise<number> {
  const random = new Random(seed);
  await using source = await ReplaySite.started(6);
  const wasAhead = hardship === 'a clock that was ahead';
  const history = await runHistory(source, random, wasAhead ? { aheadFrom: MESSAGES / 2 } : {});
  const log = source.log();
  const ends = source.leader.log.entries.flatMap(({ firstOffset, count }) => (count > 0 ? firstOffset + count - 1 : []));
  const fork = random.pick(ends.slice(Math.floor(ends.length / 4), ends.length / 3));
  const isCompacted = hardship === 'a compacted log';
  const storage = isCompacted ? { retention: { keep: 'snapshot' } as const } : {};
  let site = await source.restored({ fork, aheadMs: wasAhead ? -DAY_MS : 0, storage });
  let affected = 0;
  try {
    if (isCompacted) await site.compact();
    const shift = site.lastOffset - fork;
    const items = source.itemsAfter(fork, (one) => changesOf(one, history));
    for (let done = 0; done < items.length; ) {
      const batch = items.slice(done, done + random.pick([10, 40]));
      // The command sends a batch again if its response is late.
      const attempts = Array.from({ length: hardship === 'a slow disk' ? 2 : 1 }, () => site.sendReplay(batch));
      const [answer = assert.fail(), resent] = await site.cluster.resolved(Promise.all(attempts));
      if (resent?.kind === 'refused' && resent.code === 'SEEN_AHEAD') affected++;
      if (answer.kind === 'refused' && answer.code === 'COMPACTED' && answer.offset !== undefined) {
        const [item = assert.fail()] = batch;
        assert.ok(answer.offset <= fork && item.earlier.every(({ offset }) => offset !== answer.offset));
        items[done] = { ...item, earlier: [...item.earlier, earlierOf(log[answer.offset - 1] ?? assert.fail())] };
        affected++;
      } else if (answer.kind === 'refused' && resent?.kind !== 'replayed') assert.fail(inspect(answer));
      done = site.lastOffset - fork - shift;
      if (hardship !== 'a second restore after every batch') continue;
      await using replaced = site;
      site = await replaced.restored({ fork: replaced.lastOffset, aheadMs: 0 });
      affected++;
    }
    const [old, now] = [new View(source, { fork, shift: 0, isAnnotated: true }), new View(site, { fork, shift, isAnnotated: true })];
    const queries = [{ kind: 'get', ids: history.writes.accounts }] as const;
    const accountsOf = async (view: View) => (await view.read(queries)).map((answer) => ({ ...Object(answer), offset: undefined }));
    assert.deepEqual(await accountsOf(now), await accountsOf(old));
    assert.deepEqual(now.counts(isCompacted ? log.slice(0, fork) : []), old.counts());
    const copies = site.log(fork + shift);
    for (const [at, original] of log.slice(fork).entries()) {
      const copy = copies[at] ?? assert.fail();
      if (isUnpaid(original)) continue;
      assert.deepEqual(now.mutations(copy), old.mutations(original));
      const [date, newDate] = [original, copy].map(({ outcome, timestamp }) => outcome.effectiveAt ?? timestamp) as [number, number];
      if (original.kind !== 'payment' || newDate === date) continue;
      assert.deepEqual([date > copy.timestamp + 60_000, newDate], [true, copy.timestamp]);
      affected++;
    }
  } finally {
    await site[Symbol.asyncDispose]();
  }
  return affected;
}

for (const hardship of HARDSHIPS) {
  test(`a replay restores every transaction despite ${hardship}`, async () => {
    let affected = 0;
    for (let seed = FIRST_SEED; seed < FIRST_SEED + runsOf(12, { quick: 2 }); seed++) {
      affected += await checkHardship(seed, hardship).catch((cause: unknown) => {
        throw new Error(`seed ${seed} fails: ${cause}`, { cause });
      });
    }
    assert.notEqual(affected, 0);
  });
}
