// Non-interference: two ledgers differ only in what a scoped caller may not read, and get the same random calls. Their
// results and errors must be equal. The raw responses are also searched for secrets, in case the SDK drops a field.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { type AddressInfo, connect, createServer } from 'node:net';
import { type TestContext, test } from 'node:test';
import { inspect } from 'node:util';
import { Ledgerline, LedgerlineError } from '@ledgerline/client';
import { Random } from '../../../../cmd/shared/random.ts';
import { memoryLedger } from '../../../../cmd/testkit/memory-ledger.ts';
import { runsOf } from '../../../support/property-runs.ts';
import { type ScopedRead, someRead, submitRead } from '../../../support/scoped-reads.ts';

const HISTORIES = runsOf(1);
const FIRST_SEED = Number(process.env.PROPERTY_SEED ?? 1) * 10_000;
const STEPS = 500;
const START_TIME = Date.UTC(2030, 0, 1);
const MINE = ['shop:mïne:1', 'shop:mïne:2'];
/** The caller can never read these. The admin moves secret amounts between the first two. */
const HIDDEN = ['bank', 'shop:theirs', 'shop:capped'] as const;
const ACCOUNTS = [...MINE, ...HIDDEN];

/** Every secret text contains `SECRET`. Every secret amount begins with seven sevens, also after small postings. */
const SECRETS = [
  { text: 'SECRET-ä', amount: 7_777_777_111_555_555n, bulk: 100_000n },
  { text: 'SECRET-and-longer', amount: 777_777_722_255_555_555n, bulk: 200_000n },
] as const;
const SECRET_PATTERN = /SECRET|7777777/;
/** Between the secret amounts, so a condition or a limit on it has different results. */
const LARGE = 10n ** 17n;

interface Secrets {
  readonly text: string;
  readonly amount: bigint;
  /** The amount of each later leg between hidden accounts. */
  readonly bulk: bigint;
}

interface Side extends Secrets {
  readonly admin: Ledgerline;
  readonly scoped: Ledgerline;
  readonly advance: (ms: number) => Promise<void>;
  /** The payload of each HTTP/2 stream to the scoped caller. */
  readonly received: ReadonlyMap<string, string>;
}

/** Forwards connections to the node, and collects the DATA frames of its responses (RFC 9113, section 4.1). */
async function startRecorder(t: TestContext, url: string) {
  const { hostname, port } = new URL(url);
  const received = new Map<string, string>();
  const server = createServer({ noDelay: true }, (client) => {
    const node = connect({ host: hostname, port: Number(port), noDelay: true });
    let pending = Buffer.alloc(0);
    node.on('data', (bytes) => {
      pending = Buffer.concat([pending, bytes]);
      while (pending.length >= 9 && pending.length >= 9 + pending.readUIntBE(0, 3)) {
        const end = 9 + pending.readUIntBE(0, 3);
        const stream = `${client.remotePort}/${pending.readUInt32BE(5)}`;
        if (pending[3] === 0) received.set(stream, (received.get(stream) ?? '') + pending.toString('latin1', 9, end));
        pending = pending.subarray(end);
      }
    });
    client.on('error', () => node.destroy());
    node.on('error', () => client.destroy());
    client.pipe(node).pipe(client);
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  t.after(() => void server.close());
  return { url: `ledgerline://127.0.0.1:${(server.address() as AddressInfo).port}`, received };
}

async function openSide(t: TestContext, secrets: Secrets): Promise<Side> {
  const { text, amount } = secrets;
  const testing = await memoryLedger({ startTime: START_TIME });
  const { url, received } = await startRecorder(t, testing.url);
  const admin = await Ledgerline.connect(testing.url, { onBehalfOf: { name: text, role: 'admin' } });
  const scoped = await Ledgerline.connect(url, { onlyGivenAddresses: true, onBehalfOf: { name: 'café', role: 'scoped' } });
  t.after(async () => {
    for (const part of [scoped, admin, testing]) await part.close();
  });
  const metadata = { note: text };
  await admin
    .accounts()
    .open([
      ...MINE.map((id) => ({ id, asset: '€', min: null })),
      { id: 'bank', asset: '€', min: -amount * 100n, metadata },
      { id: 'shop:theirs', asset: '€', metadata },
      { id: 'shop:capped', asset: '€', min: -amount, max: amount, metadata },
    ]);
  await admin.accounts().transfer({ key: text, from: 'bank', to: 'shop:theirs', amount });
  return { ...secrets, admin, scoped, received, advance: (ms) => testing.clock.advance(ms) };
}

/** Each method returns a step that runs on both sides. Only the steps of the scoped caller return a response. */
class Steps {
  readonly #random: Random;
  /** The serial numbers of the payments and the holds of both callers. */
  readonly #serials = { own: { payment: [0], hold: [0] }, foreign: { payment: [0], hold: [0] } };
  #serial = 0;

  constructor(random: Random) {
    this.#random = random;
  }

  next(lastOffset: number): (side: Side) => Promise<unknown> {
    const choice = this.#serial++ === 0 ? 0 : this.#random.integer(1, 100);
    if (choice <= 5) return this.#grant();
    if (choice <= 30) return this.#foreignWrite();
    if (choice <= 33) return (side) => side.advance(10);
    return choice <= 60 ? this.#ownWrite() : this.#read(lastOffset);
  }

  #grant() {
    const random = this.#random;
    const some = () => random.pick([['*'], ['*'], ['*'], ['shop:*'], MINE]);
    const read = random.pick([['shop:mïne:*'], ['shop:mïne:*'], ['shop:mïne:1', 'shop:']]);
    const grant = { key: `grant-${this.#serial}`, name: 'café', keyPrefix: 'öwn:', read };
    const rights = { debit: some(), credit: some(), manage: some(), force: some() };
    return async ({ admin }: Side) => void (await admin.accounts().grant({ ...grant, ...rights }));
  }

  /** The admin also captures and reverses what the scoped caller wrote, under its own secret keys. */
  #foreignWrite() {
    const random = this.#random;
    const serial = this.#serial;
    const leg = this.#leg();
    const kind = random.pick(['payment', 'payment', 'hold', 'hold', 'capture', 'reverse', 'update', 'decline'] as const);
    const owner = random.pick(['own', 'foreign'] as const);
    const [hold, of] = [this.#recent(owner, 'hold'), this.#recent(owner, 'payment')];
    const expiresInMs = random.pick([10, 1_000]);
    if (kind === 'payment' || kind === 'hold') this.#serials.foreign[kind].push(serial);
    return async ({ admin, text, amount, bulk }: Side) => {
      const accounts = admin.accounts();
      const nameOf = (number: number) => (owner === 'own' ? `öwn:${number}` : `${text}:${number}`);
      const common = { key: `${text}:${serial}`, tags: { ordré: text, [text]: '1' } };
      const hiddenLeg = { from: 'bank', to: 'shop:theirs', amount: bulk };
      const writes = {
        payment: () => accounts.transfer({ ...common, type: 'pay-€.v1', data: text, legs: [hiddenLeg, leg] }),
        hold: () =>
          admin
            .begin({ ...common, type: 'hold-€.v1' })
            .hold({ id: `${text}:hidden:${serial}`, ...hiddenLeg })
            .hold({ id: common.key, ...leg, expiresInMs })
            .put(text, text)
            .commit(),
        capture: () => accounts.capture({ ...common, hold: nameOf(hold) }),
        reverse: () => accounts.reverse({ ...common, of: nameOf(of) }),
        update: () =>
          admin
            .begin({ ...common, type: 'limit-€.v1' })
            .update({ id: 'shop:capped', max: amount + bulk, metadata: { text } })
            .transfer(leg)
            .commit(),
        decline: () => accounts.transfer({ ...common, from: 'shop:theirs', to: 'shop:mïne:1', amount: amount * 2n }),
      };
      await writes[kind]().catch((error: unknown) => assert.ok(LedgerlineError.is(error) && error.code === 'DECLINED', String(error)));
    };
  }

  /** A caller that may debit an account learns from a decline that it cannot pay, so plain amounts are small. */
  #ownWrite() {
    const random = this.#random;
    const serial = this.#serial;
    const [leg, id] = [this.#leg(), random.pick(ACCOUNTS)];
    const common = { key: random.chance(0.1) ? this.#name('payment') : `öwn:${serial}`, tags: { ordré: `№${serial % 3}` } };
    const [hold, of] = [this.#name('hold'), this.#name('payment')];
    const probe = random.pick([
      { from: 'shop:theirs', to: 'shop:mïne:1' },
      { from: 'shop:mïne:1', to: 'shop:capped' },
    ]);
    const writes: Record<string, (ledger: Ledgerline) => Promise<unknown>> = {
      payment: (ledger) => ledger.accounts().transfer({ ...common, ...leg }),
      hold: (ledger) => ledger.accounts().hold({ ...common, ...leg, expiresInMs: 20 }),
      upTo: (ledger) => ledger.accounts().transfer({ ...common, ...probe, amount: LARGE, upTo: true }),
      holdUpTo: (ledger) => ledger.accounts().hold({ ...common, ...probe, amount: LARGE, upTo: true }),
      adjust: (ledger) => ledger.accounts().adjust({ ...common, hold, by: 1n }),
      capture: (ledger) => ledger.accounts().capture({ ...common, hold, amount: 2n, excess: 'forced' }),
      release: (ledger) => ledger.accounts().release({ ...common, hold }),
      reverse: (ledger) => ledger.accounts().reverse({ ...common, of }),
      update: (ledger) => ledger.accounts().update({ ...common, id, status: 'open' }),
      open: (ledger) => ledger.accounts().open([{ id, asset: 'USD' }]),
      require: (ledger) =>
        ledger
          .begin({ ...common, type: 'check-€.v1' })
          .require({ account: id, balance: { gte: LARGE } })
          .commit(),
    };
    const kind = random.pick([...Object.keys(writes), 'payment', 'payment', 'hold', 'hold']);
    if (kind === 'payment' || kind === 'hold') this.#serials.own[kind].push(serial);
    const write = writes[kind] as (ledger: Ledgerline) => Promise<unknown>;
    // The second call is a duplicate.
    return async ({ scoped }: Side) => [kind, await write(scoped).catch(describe), await write(scoped).catch(describe)];
  }

  #read(lastOffset: number) {
    const random = this.#random;
    const read = someRead(random, {
      lastOffset,
      account: () => random.pick([...MINE, ...ACCOUNTS]),
      prefix: () => random.pick(['', 'shop:', 'shop:theirs']),
      key: () => this.#name('payment'),
      hold: () => this.#name('hold'),
      tags: () => ({ ordré: random.pick(['№1', SECRETS[0].text]) }),
      time: () => START_TIME + random.integer(0, 100),
    });
    return async ({ scoped }: Side) => [read, describe(await submitRead(scoped, read))];
  }

  /** Each read that takes a key or a hold id, with a guess that is correct on the first side. */
  guesses(): readonly ScopedRead[] {
    const key = `${SECRETS[0].text}:${this.#recent('foreign', 'hold')}`;
    return [
      { kind: 'getHold', id: key },
      { kind: 'transactions', hold: key, tags: {}, declined: false, since: 1 },
      ...(['transaction', 'lookup', 'resolve'] as const).map((kind) => ({ kind, key })),
    ];
  }

  /** A key or hold id of the scoped caller, or a guess of a foreign one that is correct on the first side. */
  #name(kind: 'payment' | 'hold'): string {
    return this.#random.chance(0.7) ? `öwn:${this.#recent('own', kind)}` : `${SECRETS[0].text}:${this.#recent('foreign', kind)}`;
  }

  #recent(owner: 'own' | 'foreign', kind: 'payment' | 'hold'): number {
    return this.#random.pick(this.#serials[owner][kind].slice(-3));
  }

  #leg() {
    const [from = '', to = ''] = this.#random.shuffle(ACCOUNTS);
    return { from, to, amount: BigInt(this.#random.integer(1, 50)) };
  }
}

function describe(response: unknown): unknown {
  return LedgerlineError.is(response) ? { ...response, message: response.message, cause: String(response.cause) } : response;
}

/** Generated keys, the cluster id in a cursor, and the port of a node are random. */
function show(response: unknown): string {
  return inspect(response, { depth: null, maxArrayLength: null }).replaceAll(
    /generated: <Buffer [^>]*>|(p1-|~)[0-9a-f]{16}|127\.0\.0\.1:\d+/g,
    'random',
  );
}

test('no response to a scoped caller depends on what it may not read', async (t) => {
  for (let seed = FIRST_SEED; seed < FIRST_SEED + HISTORIES; seed++) {
    const sides = await Promise.all(SECRETS.map((secrets) => openSide(t, secrets)));
    const steps = new Steps(new Random(seed));
    for (let count = 0; count < STEPS; count++) {
      const step = steps.next(await (sides[0] as Side).admin.committedOffset());
      const [first, second] = (await Promise.all(sides.map(step))).map(show);
      assert.equal(first, second);
    }
    for (const { received, scoped } of sides) {
      // Equal results are not enough for a guess. A search by a foreign hold would be empty on both sides, but would
      // read the log on only one, which its duration or a COMPACTED reveals.
      for (const read of steps.guesses()) assert.match(show(describe(await submitRead(scoped, read))), /code: 'FORBIDDEN'/, read.kind);
      const streams = [...received.values()];
      assert.ok(streams.some((bytes) => bytes.includes('shop:theirs')));
      for (const bytes of streams) assert.doesNotMatch(bytes, SECRET_PATTERN, `seed ${seed}`);
    }
  }
});
