// The rows of a mirror equal those that the naive model of accounts predicts, for random histories and awkward values,
// and for the histories of earlier cluster formats. PROPERTY_RUNS and PROPERTY_SEED select more or other histories.

import assert from 'node:assert/strict';
import { after, before, describe, type TestContext, test } from 'node:test';
import { Ledgerline, LedgerlineError } from '@ledgerline/client';
import { type MemoryLedger, memoryLedger } from '@ledgerline/client/testing';
import { BinaryValues } from '../../../cmd/feeds/mirror/binary-values.ts';
import { Random } from '../../../cmd/shared/random.ts';
import { DevCluster } from '../../../cmd/testkit/dev-cluster.ts';
import { decimalText } from '../../../rpc/formats/amounts.ts';
import { balanceOf, COUNTER_MAX, type Request, type Version } from '../../support/account-books.ts';
import { type SdkCall, submitCall } from '../../support/account-calls.ts';
import { collect } from '../../support/account-journal.ts';
import { AccountModel } from '../../support/account-model.ts';
import { AccountRequests } from '../../support/account-requests.ts';
import { liftDrill } from '../../support/drill.ts';
import { MirrorDatabase, openAccounts, pay } from '../../support/mirror.ts';
import { TestPostgres } from '../../support/postgres.ts';
import { needs } from '../../support/prerequisites.ts';
import { Cleanups, commandInProcess, READY_MS, temporaryDirectory } from '../../support/processes.ts';
import { runsOf } from '../../support/property-runs.ts';

const FIRST_SEED = Number(process.env.PROPERTY_SEED ?? 1) * 10_000;
const CALLS = 400;
const ROUND_CALLS = 8;
const EXPIRIES_MS = [1, 5, 20, 200];
/** Each is valid as an id, an asset, a type and the value of a tag. */
const TEXTS = [
  '\0',
  'a\0b',
  '[base64:AA==]!',
  '[generated:',
  "'); DROP TABLE x; --",
  '\\',
  '"{,}"',
  'NULL',
  '\n',
  '💶',
  '\ufeff',
  'toJSON',
];
const STRING_PARTS = [
  'a',
  'é',
  '\\u0000',
  '\\\\',
  '\\\\u0000',
  'u0000',
  '\\ud83d',
  '\\uDCB6',
  '\\ud83d\\udcb6',
  '\\"',
  '[',
  '1e999999',
  '\\uffff',
];
const NUMBERS = ['0', '-1.5', '1e400', '1E-1000', '1e1000', '1e131072', '1e-16384', '0e9999999999', '9'.repeat(400)];
const cleanups = new Cleanups();
let postgres: TestPostgres;

const msOf = (column: string): string => `(extract(epoch FROM ${column}) * 1000)::float8`;

/** Reverses the escaping, as the page describes it. */
function decoded(value: unknown): unknown {
  if (value?.constructor === Object) return Object.fromEntries(Object.entries(value).map((pair) => pair.map(decoded)));
  const [, base64] = /^\[base64:(.*)\]$/.exec(typeof value === 'string' ? value : '') ?? [];
  return base64 === undefined ? value : Buffer.from(base64, 'base64').toString();
}

async function decodedRows(db: MirrorDatabase, text: string): Promise<unknown[][]> {
  return (await db.rows(text)).map((row) => row.map(decoded));
}

function decimalOf(units: bigint, asset: string): string {
  const decimals = Number(asset.split('/')[1] ?? 0);
  const [magnitude, unit] = [units < 0n ? -units : units, 10n ** BigInt(decimals)];
  return `${units < 0n ? '-' : ''}${magnitude / unit}${decimals === 0 ? '' : `.${String(unit + (magnitude % unit)).slice(1)}`}`;
}

/** Submits rounds of concurrent requests. The model decides each, and takes only offsets and times from the log. */
async function playHistory({ ledger, clock }: MemoryLedger, seed: number): Promise<AccountModel> {
  const [model, random] = [new AccountModel(), new Random(seed)];
  const requests = new AccountRequests(random.fork('requests'), {
    ...{ books: () => model.books, now: () => clock.now(), expiriesMs: EXPIRIES_MS, prefix: TEXTS[seed % 3] ?? '' },
    cards: { clock: () => clock.now(), format: () => 3 },
  });
  for (let serial = 0; serial < CALLS; ) {
    const nextCall = (): SdkCall => ({ ...requests.next(), serial: serial++, form: random.integer(0, 5) });
    const calls = Array.from({ length: serial === 0 ? 1 : ROUND_CALLS }, nextCall);
    const byOffset = new Map<number | undefined, SdkCall | undefined>();
    for (const [at, answer] of (await Promise.all(calls.map((call) => submitCall(ledger, call)))).entries())
      if (answer.duplicate === false && (!LedgerlineError.is(answer) || answer.code === 'DECLINED')) byOffset.set(answer.offset, calls[at]);
    await clock.advance(random.pick(EXPIRIES_MS));
    const range = { from: model.versions.length + 1, to: await ledger.committedOffset() };
    for (const { offset, timestamp, key, holds = [] } of range.to < range.from ? [] : await collect(ledger.tail(range))) {
      const call = byOffset.get(offset);
      const expiry: Request = { operations: holds.map(({ id }) => ({ kind: 'expire', hold: id })) };
      const { operations, tags, effectiveAt } = call ?? expiry;
      const named = call !== undefined && call.call !== 'open' ? call.key : String(key);
      model.add(model.decide({ operations, tags, effectiveAt, key: named, offset, timestamp, format: 3 }));
    }
  }
  return model;
}

function transactionRow({ offset, key, outcome, timestamp, effectiveAt, tags, reverses }: Version): unknown[] {
  const status = 'declined' in outcome ? ['declined', outcome.declined.reason] : ['committed', null];
  return [offset, key, ...status, timestamp, effectiveAt, tags, reverses.length === 0 ? null : reverses.map((original) => original.offset)];
}

function postingRows({ offset, legs, books, effectiveAt, forcedLegs }: Version): unknown[][] {
  return legs.flatMap(({ from, to, amount }, leg) => {
    const asset = books.accounts.get(from)?.asset ?? '';
    const rest = (units: bigint) => [asset, String(units), decimalOf(units, asset), effectiveAt, forcedLegs.includes(leg)];
    return [
      [offset, leg, 'credit', to, from, ...rest(amount)],
      [offset, leg, 'debit', from, to, ...rest(-amount)],
    ];
  });
}

async function checkAgainstModel(db: MirrorDatabase, model: AccountModel): Promise<void> {
  const times = `${msOf('committed_at')}, ${msOf('effective_at')}`;
  assert.deepEqual(
    await decodedRows(
      db,
      `SELECT log_offset::int, key, status, decline_reason, ${times}, tags, reverses::int[] FROM ledger.transactions ORDER BY 1`,
    ),
    model.versions.map(transactionRow),
  );
  const posted = `account, counterparty, asset, units, amount, ${msOf('effective_at')}, forced`;
  assert.deepEqual(
    await decodedRows(db, `SELECT log_offset::int, leg, side, ${posted} FROM ledger.postings ORDER BY 1, 2, 3`),
    model.versions.flatMap(postingRows),
  );
  const byId = (rows: readonly unknown[][]) => new Map(rows.map(([id, ...rest]) => [id, rest]));
  const accounts = [...model.books.accounts.values()].map((account) => {
    const { id, asset, min, max, status, metadata } = account;
    return [id, asset, ...[balanceOf(account), min, max].map((amount) => amount?.toString() ?? null), status, metadata];
  });
  assert.deepEqual(
    byId(await decodedRows(db, 'SELECT id, asset, balance, min, max, status, metadata FROM ledger.accounts')),
    byId(accounts),
  );
  const holds = [...model.books.holds.values()].map(({ id, from, to, state, amount, expiresAt }) => {
    return [id, from, to, state, state === 'open' ? String(amount) : '0', expiresAt ?? null, model.placementOf(id)?.offset];
  });
  const held = `id, from_account, to_account, state, units, ${msOf('expires_at')}, log_offset::int`;
  assert.deepEqual(byId(await decodedRows(db, `SELECT ${held} FROM ledger.holds`)), byId(holds));
}

function randomJson(random: Random, depth = 0): string {
  const text = () => `"${Array.from({ length: random.integer(0, 3) }, () => random.pick(STRING_PARTS)).join('')}"`;
  const choice = random.integer(0, depth < 2 ? 5 : 2);
  if (choice <= 2) return [text(), random.pick(NUMBERS), random.pick(['null', 'true', 'false'])][choice] ?? '';
  if (choice === 3) return `{${text()}: ${randomJson(random, depth + 1)}}`;
  return `[${randomJson(random, depth + 1)},\n${randomJson(random, depth + 1)}]`;
}

async function mirrorOf(cluster: { readonly url: string }, db?: MirrorDatabase): Promise<MirrorDatabase> {
  const mirrored = db ?? (await MirrorDatabase.create(postgres));
  await mirrored.succeeds(cluster, 'run --once');
  await mirrored.succeeds(cluster, 'verify --full');
  return mirrored;
}

async function restoreFixture(context: TestContext, fixture: string): Promise<DevCluster> {
  const scope = new Cleanups();
  context.after(() => scope.run());
  const cluster = await DevCluster.prepare({ nodes: 1, partitions: 1, basePort: 0, directory: await temporaryDirectory(scope) });
  scope.after(() => cluster.stop('SIGKILL'));
  const { code, err } = await commandInProcess([
    'restore',
    `test/fixtures/${fixture}/backup`,
    '--drill',
    '--config',
    cluster.configFile('n1'),
  ]);
  assert.equal(code, 0, err);
  await liftDrill(cluster.dataDirectory('n1'));
  cluster.startNode('n1');
  return cluster;
}

function connectTo({ url }: DevCluster): Promise<Ledgerline> {
  return Ledgerline.connect(url, { deadlineMs: READY_MS, defaultDeadlineMs: READY_MS });
}

describe('the rows of a mirror', { skip: needs('PostgreSQL') }, () => {
  before(async () => {
    postgres = await TestPostgres.start(cleanups);
  });
  after(() => cleanups.run());

  test('equal those of the model, whether a random history is written in many batches or in one', async () => {
    const seen = new Set<string>();
    for (let seed = FIRST_SEED; seed < FIRST_SEED + runsOf(2); seed++) {
      await using testing = await memoryLedger({ startTime: Date.UTC(2030, 0, 1) });
      const db = await MirrorDatabase.create(postgres);
      const live = db.start(cleanups, testing.ledger);
      const model = await playHistory(testing, seed);
      await db.caughtUp(testing.ledger, live);
      await live.mirror.close();
      await checkAgainstModel(db, model);
      await db.succeeds(testing, 'verify --full');
      await db.succeeds(testing, 'run --once --schema later');
      assert.deepEqual(await db.contents('later'), await db.contents());
      for (const { outcome, operations, forcedLegs } of model.versions) {
        if ('declined' in outcome) seen.add('decline');
        else for (const { kind } of operations) seen.add(kind);
        if (forcedLegs.length > 0) seen.add('force');
      }
    }
    const wanted = 'open update leg hold adjust capture release expire reverse closePeriod require decline force'.split(' ');
    assert.deepEqual(
      wanted.filter((what) => !seen.has(what)),
      [],
    );
  });

  test('have every awkward text reversibly, and ordinary text unchanged', async () => {
    await using testing = await memoryLedger();
    const accounts = testing.ledger.accounts();
    for (const text of TEXTS) {
      await accounts.open([text, `${text}2`].map((id) => ({ id, asset: text, min: null, metadata: { [text]: text } })));
      await accounts.transfer({
        key: text,
        type: text,
        from: text,
        to: `${text}2`,
        amount: 1n,
        tags: { [text.replace(/[:=]/g, '')]: text },
      });
      await accounts.hold({ key: `hold ${text}`, id: text, from: text, to: `${text}2`, amount: 1n });
    }
    await accounts.open({ id: 'surrogate', asset: 'X', metadata: { name: '\ud800' } });
    await testing.ledger.submit({ type: 'binary', key: Uint8Array.of(0xff, 0), data: 'x' });
    const db = await mirrorOf(testing);
    const rows = await decodedRows(
      db,
      `SELECT key, type, account, postings.asset, tag.value, holds.id, from_account FROM ledger.transactions
         JOIN ledger.postings USING (partition, log_offset) JOIN ledger.holds ON holds.id = account, jsonb_each_text(tags) AS tag (name, value)
       WHERE side = 'debit' ORDER BY transactions.log_offset`,
    );
    assert.deepEqual(
      rows,
      TEXTS.map((text) => Array(7).fill(text)),
    );
    const keys = (await db.rows("SELECT key FROM ledger.transactions WHERE type NOT LIKE 'ledgerline.%' ORDER BY log_offset")).flat();
    const escaped = ['[base64:AA==]', '[base64:YQBi]', '[base64:W2Jhc2U2NDpBQT09XSE=]', '[base64:W2dlbmVyYXRlZDo=]'];
    assert.deepEqual(keys, [...escaped, ...TEXTS.slice(4), '[base64:/wA=]']);
    const metadata = await db.rows('SELECT id, metadata FROM ledger.accounts');
    const parsed = new Map(
      metadata.map(([id, value]) => [decoded(id), typeof value === 'string' ? JSON.parse(String(decoded(value))) : value]),
    );
    for (const text of TEXTS) assert.deepEqual(parsed.get(text), { [text]: text });
    assert.deepEqual(parsed.get('surrogate'), { name: '\ud800' });
  });

  test('have the extreme amounts, scales and times, and every kind of transaction without legs', async () => {
    await using testing = await memoryLedger({ startTime: 1_000_000 });
    const { ledger } = testing;
    const accounts = ledger.accounts();
    const assets = ['JPY', 'X/0', 'X/18', 'X/99', 'X/100'];
    const effectiveAt = new Date('0001-01-02T00:00:00.001Z');
    for (const asset of assets) {
      await accounts.open([`from ${asset}`, `to ${asset}`].map((id) => ({ id, asset, min: -COUNTER_MAX, max: COUNTER_MAX })));
      await accounts.transfer({ key: asset, from: `from ${asset}`, to: `to ${asset}`, amount: COUNTER_MAX, effectiveAt });
    }
    const hold = { from: 'to JPY', to: 'from JPY', amount: 1n };
    await accounts.hold({ key: 'last day', ...hold, expiresAt: new Date('9999-12-31T23:59:59.999Z') });
    await accounts.hold({ key: 'longest', ...hold, expiresInMs: 2 ** 52 });
    const { key } = await ledger.submit({ type: 'plain', data: '{"a": 1}' });
    await ledger.submit({ type: 'state', key: 'deltas', deltas: [{ put: 'a', value: '1' }] });
    await ledger.resolve('void');
    await assert.rejects(accounts.transfer({ key: 'declined', ...hold, to: 'absent', tags: { order: '1' } }), { code: 'DECLINED' });
    await accounts.grant({ key: 'grant', name: 'auditor', read: ['*'] });
    await accounts.revoke({ key: 'revoke', name: 'auditor' });
    await accounts.closePeriod({ key: 'close', before: new Date(0) });
    const db = await mirrorOf(testing);
    assert.equal(
      await db.psql(['--command', "SELECT amount, effective_at FROM ledger.postings WHERE side = 'debit' ORDER BY log_offset"]),
      assets.map((asset) => `${decimalOf(-COUNTER_MAX, asset.replace('/100', ''))}|0001-01-02 00:00:00.001+00\n`).join(''),
    );
    assert.equal(
      await db.psql(['--command', 'SELECT expires_at FROM ledger.holds ORDER BY id']),
      `9999-12-31 23:59:59.999+00\n${new Date(1_000_000 + 2 ** 52).toISOString().replace(/^\+(.*)T(.*)Z/, '$1 $2+00')}\n`,
    );
    const columns = "key, type, status, decline_reason, tags, encode(data, 'escape'), data_json";
    assert.deepEqual(await db.rows(`SELECT ${columns} FROM ledger.transactions WHERE log_offset > 12 ORDER BY log_offset`), [
      [
        `[generated:${'generated' in key && Buffer.from(key.generated).toString('hex')}]`,
        'plain',
        'committed',
        null,
        {},
        '{"a": 1}',
        { a: 1 },
      ],
      ['deltas', 'state', 'committed', null, {}, '', null],
      ['void', 'ledgerline.void', 'void', null, {}, '', null],
      ['declined', 'ledgerline.void', 'declined', 'UNKNOWN_ACCOUNT', { order: '1' }, '', null],
      ['grant', 'ledgerline.account.grant', 'committed', null, {}, '', null],
      ['revoke', 'ledgerline.account.revoke', 'committed', null, {}, '', null],
      ['close', 'ledgerline.account.close-period', 'committed', null, {}, '', null],
    ]);
  });

  test('have numbers and times that PostgreSQL reads as it reads their text', async () => {
    const random = new Random(FIRST_SEED);
    const pool = postgres.pool();
    for (let run = 0; run < runsOf(200); run++) {
      const digits = Array.from({ length: random.integer(1, 40) }, () => random.pick([0, random.integer(0, 9)])).join('');
      const [units, decimals] = [BigInt(random.pick(['', '-']) + digits), random.pick([random.integer(0, 9), random.integer(0, 99)])];
      const time = new Date(random.integer(1, 9_999) * 31_556_952_000 + Date.parse('0000-01-02') + random.integer(0, 2 ** 30));
      const offset = random.integer(0, 2 ** 20) * random.integer(0, 2 ** 30);
      const values = [
        new BinaryValues().arrayHeader('numeric', 1).numeric(String(units), decimals).bytes,
        decimalText(units, `X/${decimals}`),
        new BinaryValues().arrayHeader('timestamptz', 1).timestamptz(time.getTime()).bytes,
        time.toISOString(),
        new BinaryValues().arrayHeader('bigint', 1).bigint(offset).bytes,
        offset,
      ];
      const text = `SELECT ($1::numeric[])[1]::text = $2::text AND ($3::timestamptz[])[1] = $4 AND ($5::bigint[])[1] = $6 AS equal`;
      assert.deepEqual((await pool.query(text, values)).rows, [{ equal: true }], `${values[1]}, ${values[3]}, ${offset}`);
    }
  });

  test('keep the state of a hold after a late clearing, which is a forced posting', async () => {
    await using testing = await memoryLedger();
    await openAccounts(testing.ledger);
    const accounts = testing.ledger.accounts();
    await accounts.hold({ key: 'hold', from: 'a', to: 'b', amount: 5n });
    await accounts.release({ key: 'release', hold: 'hold' });
    const db = await mirrorOf(testing);
    await accounts.capture({ key: 'clearing', hold: 'hold', amount: 7n, excess: 'forced' });
    await mirrorOf(testing, db);
    assert.deepEqual(await db.rows('SELECT state, units, log_offset FROM ledger.holds'), [['released', '0', '2']]);
    assert.deepEqual(await db.rows("SELECT units, forced FROM ledger.postings WHERE account = 'a'"), [['-7', true]]);
  });

  test('have data_json exactly if PostgreSQL accepts the data, within the limits of the page', async () => {
    await using testing = await memoryLedger();
    const random = new Random(FIRST_SEED);
    const nested = (levels: number): string => '['.repeat(levels) + ']'.repeat(levels);
    const beyondLimits = [nested(1001), '1e1001', '-1e-1001', '9'.repeat(10_001)];
    const texts = [
      ...[nested(1000), nested(400_000), '9'.repeat(10_000), `0.${'1'.repeat(20_000)}`, `"${'\\n'.repeat(400_000)}"`],
      ...['\ufeff{}', '{"a":1,"a":2}', '"\0"', '{', '01', 'NaN', ' 1 ', '\f1', '"\u2028"', '"\t"'],
      ...Array.from({ length: runsOf(1000) }, () => randomJson(random)),
    ];
    const contents = [...texts.map((text) => Buffer.from(text)), Buffer.of(0x22, 0xed, 0xa0, 0x80, 0x22), Buffer.from(random.bytes(1000))];
    for (const data of beyondLimits) await testing.ledger.submit({ type: 'beyond', data });
    const offsets = await Promise.all(contents.map(async (data) => (await testing.ledger.submit({ type: 'any', data })).offset));
    const db = await mirrorOf(testing);
    await db.rows(`CREATE FUNCTION parsed(data bytea) RETURNS jsonb LANGUAGE plpgsql AS
      $$ BEGIN RETURN convert_from(data, 'UTF8')::jsonb; EXCEPTION WHEN OTHERS THEN RETURN NULL; END $$`);
    const differing =
      "SELECT left(encode(data, 'escape'), 100), data_json IS NULL FROM ledger.transactions WHERE data_json IS DISTINCT FROM parsed(data)";
    assert.deepEqual(
      await db.rows(`${differing} ORDER BY log_offset`),
      beyondLimits.map((text) => [text.slice(0, 100), true]),
    );
    const stored = await db.rows("SELECT log_offset::int, data FROM ledger.transactions WHERE type = 'any'");
    assert.deepEqual(new Map(stored as [number, Buffer][]), new Map(offsets.map((offset, at) => [offset, contents[at]])));
  });

  test('are written in batches of bounded rows and bytes', async () => {
    await using testing = await memoryLedger();
    await openAccounts(testing.ledger);
    await pay(testing.ledger, 13_000);
    for (let count = 0; count < 20; count++) await testing.ledger.submit({ type: 'large', data: Buffer.alloc(1_000_000, count) });
    const db = await mirrorOf(testing);
    const batches = await db.rows('SELECT count(*)::int, sum(length(data))::int FROM ledger.transactions GROUP BY xmin::text');
    assert.deepEqual(
      batches.filter(([count, bytes]) => Number(count) > 12_001 || Number(bytes) > 9_000_000),
      [],
    );
    assert.deepEqual(await db.rows('SELECT count(*) FROM ledger.postings'), [['52000']]);
  });

  test('of cluster format 2 have no account settings until an update in a later format', async (context) => {
    const cluster = await restoreFixture(context, 'cluster-format-2');
    await using ledger = await connectTo(cluster);
    const db = await mirrorOf(cluster);
    await ledger.accounts().update({ key: 'recorded', id: 'alice', max: 5000n });
    await mirrorOf(cluster, db);
    assert.deepEqual(await db.rows('SELECT id, asset, balance, min, max, status, metadata FROM ledger.accounts ORDER BY id'), [
      ['alice', 'EUR/2', '963', '0', '5000', 'open', { name: 'Alice' }],
      ['bank', 'EUR/2', '-1000', null, null, null, null],
      ['shop', 'EUR/2', '37', null, null, null, null],
    ]);
    assert.deepEqual(await db.rows('SELECT id, state, units FROM ledger.holds ORDER BY id'), [
      ['ended-hold', 'captured', '0'],
      ['open-hold', 'open', '200'],
    ]);
    assert.deepEqual(
      await db.rows('SELECT key, decline_reason FROM ledger.transactions WHERE decline_reason IS NOT NULL OR reverses IS NOT NULL'),
      [['too-much', 'INSUFFICIENT_FUNDS']],
    );
  });

  for (const [fixture, openHolds, callers] of [
    ['cluster-format-3', { 'card:open': '65', 'dated:hold': '200' }, ['till']],
    ['release-f47f8a6', { 'card:open': '65', 'dated:hold': '200' }, ['till']],
    ['cluster-format-4', { 'limited:1': '5', 'limited:2': '5' }, []],
  ] as const) {
    test(`of the fixture ${fixture} match the ledger`, async (context) => {
      const cluster = await restoreFixture(context, fixture);
      await using ledger = await connectTo(cluster);
      const db = await mirrorOf(cluster);
      assert.deepEqual(await db.rows('SELECT count(*)::int FROM ledger.transactions'), [[await ledger.committedOffset()]]);
      assert.deepEqual(await db.rows("SELECT id, units FROM ledger.holds WHERE state = 'open' ORDER BY id"), Object.entries(openHolds));
      assert.deepEqual((await db.rows('SELECT DISTINCT caller FROM ledger.transactions WHERE caller IS NOT NULL')).flat(), callers);
    });
  }
});
