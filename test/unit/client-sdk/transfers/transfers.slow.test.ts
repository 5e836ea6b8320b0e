// Sagas between partitions: despite crashes and lost messages, money is never created or lost, and each payment is made
// once.
import assert from 'node:assert/strict';
import { afterEach, describe, test } from 'node:test';
import { type Decision, Ledgerline, LedgerlineError, type Payment, type PaymentResult, type TransactOptions } from '@ledgerline/client';
import { parseTransaction, type WireResult } from '@ledgerline/client/internal';
import { LedgerTransfers, type TransferLedger } from '#client-sdk/dist/src/transfers/transfers.js';
import { Random } from '../../../../cmd/shared/random.ts';
import type { FakeCluster } from '../../../support/fake-server.ts';
import { failureOf } from '../../../support/sdk-world.ts';
import { until } from '../../../support/until.ts';
import { type Books, credit, debit, openBooks } from './books.ts';

const TIMES = { deadlineMs: 10_000, scanMs: 5 };
/** In different partitions. */
const [ALICE, BOB] = ['alice', 'carol'];
const PAYMENT: Payment = { key: 'invoice-1', from: ALICE, to: BOB, amount: '30' };
const SEEDS = 4;
const PAYMENTS = 16;

class Crash extends Error {}

/** The client methods that transfers use, as a plain object whose methods can be replaced. */
function immortal(ledger: Ledgerline): TransferLedger {
  return {
    transact: ledger.transact.bind(ledger),
    resolve: ledger.resolve.bind(ledger),
    lookup: ledger.lookup.bind(ledger),
    state: ledger.state.bind(ledger),
    partitionOf: ledger.partitionOf.bind(ledger),
    partitions: ledger.partitions,
  };
}

/** A client that simulates a process crash before or after one of its calls, and does nothing afterwards. */
function dying(ledger: Ledgerline, at: { readonly call: number; readonly isAfter: boolean }): TransferLedger & { readonly calls: number } {
  let calls = 0;
  let isDead = false;
  const call = async <T>(run: () => Promise<T>): Promise<T> => {
    const isLast = ++calls === at.call;
    if (isDead || (isLast && !at.isAfter)) isDead = true;
    if (isDead) throw new Crash();
    const [result] = await Promise.allSettled([run()]);
    if (isLast) isDead = true;
    if (isDead) throw new Crash();
    if (result.status === 'rejected') throw result.reason;
    return result.value;
  };
  return {
    ...immortal(ledger),
    transact: <T>(options: TransactOptions, decide: (decision: Decision) => T | Promise<T>) => call(() => ledger.transact(options, decide)),
    resolve: (key, options) => call(() => ledger.resolve(key, options)),
    // A crashed instance does not scan for pending payments.
    state: () => {
      throw new LedgerlineError('CLOSED', 'no look-out');
    },
    get calls() {
      return calls;
    },
  };
}

/** The result as a cluster that acknowledges early returns it. */
function accepted(result: WireResult): WireResult {
  return result.kind === 'committed' ? { kind: 'accepted', offset: result.offset, duplicate: result.duplicate } : result;
}

describe('transfers', () => {
  const opened: { cluster: FakeCluster; ledgers: Ledgerline[] }[] = [];
  afterEach(async () => {
    for (const { cluster, ledgers } of opened.splice(0)) {
      for (const ledger of ledgers) await ledger.close();
      cluster.stop();
    }
  });

  async function world(accounts: Readonly<Record<string, bigint>>, clients = 1) {
    const { cluster, books } = await openBooks(accounts);
    const ledgers = await Promise.all(Array.from({ length: clients }, () => Ledgerline.connect(cluster.url)));
    opened.push({ cluster, ledgers });
    const [ledger] = ledgers as [Ledgerline];
    return { cluster, books, ledger, ledgers };
  }

  const isSettled = (books: Books): boolean => books.records.size === 0;

  test('pay once from one partition to another, or report the reason', async () => {
    const { books, ledger } = await world({ [ALICE]: 100n, [BOB]: 0n });
    assert.notEqual(ledger.partitionOf(ALICE), ledger.partitionOf(BOB));
    await using transfers = ledger.transfers({ debit, credit });
    assert.equal(await transfers.pay(PAYMENT), 'paid');
    assert.equal(await transfers.pay(PAYMENT), 'paid');
    assert.equal(await transfers.pay({ ...PAYMENT, key: 'invoice-2', amount: '71' }), 'declined');
    assert.equal(await transfers.pay({ ...PAYMENT, key: 'invoice-3', to: 'nobody' }), 'returned');
    assert.equal(await transfers.pay({ ...PAYMENT, key: 'invoice-3', to: 'nobody' }), 'returned');
    assert.equal((await failureOf(transfers.pay({ ...PAYMENT, amount: '31' }))).code, 'KEY_REUSED');
    assert.deepEqual(Object.fromEntries(books.balances), { [ALICE]: 70n, [BOB]: 30n });
    assert.ok(isSettled(books));
    assert.equal(books.mistake, undefined);
  });

  for (const [to, result] of [
    [BOB, 'paid'],
    ['nobody', 'returned'],
  ] as const) {
    test(`a payment that is ${result} is completed by another instance, wherever the first one crashes`, async () => {
      const payment = { ...PAYMENT, to };
      let crashes = 0;
      for (let call = 1; ; call++) {
        for (const isAfter of [false, true]) {
          const { books, ledger } = await world({ [ALICE]: 100n, [BOB]: 0n });
          const mortal = dying(ledger, { call, isAfter });
          const first = await new LedgerTransfers(mortal, { debit, credit }, TIMES).pay(payment).catch((error: unknown) => error);
          if (mortal.calls < call) {
            assert.equal(first, result);
            assert.ok(crashes >= 6, `${crashes} crashes`);
            return;
          }
          crashes++;
          const isDebited = call > 1 || isAfter;
          assert.equal(first === 'under way', call > 1);
          await using second = new LedgerTransfers(ledger, { debit, credit }, TIMES);
          await until(() => isSettled(books));
          const left = isDebited && to === BOB ? 70n : 100n;
          assert.deepEqual(Object.fromEntries(books.balances), { [ALICE]: left, [BOB]: 100n - left }, `call ${call}, ${isAfter}`);
          // The service retries, and gets the final result.
          assert.equal(await second.pay(payment), result);
          assert.equal(books.mistake, undefined);
        }
      }
    });
  }

  /** Two instances get the same requests concurrently. Returns the result of each request. */
  async function payAtRandom(seed: number, { isNaive }: { readonly isNaive: boolean }) {
    const random = new Random(seed);
    const accounts = ['alice', 'bob', 'carol', 'dave'];
    const { cluster, books, ledgers } = await world(Object.fromEntries(accounts.map((name) => [name, 50n])), 2);
    cluster.node('n1').submitScript = ({ commit }) => {
      const fate = random.fraction();
      if (fate < 0.05) commit();
      return fate < 0.1 ? { kind: 'refused', code: 'LEADERSHIP_LOST', outcome: 'unknown', leader: 'n1' } : undefined;
    };
    // Whether the account accepts a credit varies between calls, so the instances can disagree.
    const moody: typeof credit = async (decision, posting) => (posting.isReturn || random.chance(0.7)) && credit(decision, posting);
    const instances = ledgers.map((ledger) => {
      const honest = immortal(ledger);
      const naive = { ...honest, resolve: async () => ({ kind: 'void' }) as const };
      return new LedgerTransfers(isNaive ? naive : honest, { debit, credit: moody }, TIMES);
    });
    const results = new Map<string, Set<PaymentResult>>();
    const pay = async (transfers: LedgerTransfers, at: number): Promise<void> => {
      const request = new Random(seed * 1_000 + at);
      const payment = { key: `${at}`, from: request.pick(accounts), to: request.pick(accounts), amount: `${request.integer(1, 40)}` };
      const result = await transfers.pay(payment);
      results.set(payment.key, (results.get(payment.key) ?? new Set()).add(result));
    };
    const work = async (transfers: LedgerTransfers): Promise<void> => {
      for (let at = 0; at < PAYMENTS; at += 4) await Promise.all([at, at + 1, at + 2, at + 3].map((one) => pay(transfers, one)));
    };
    await Promise.all(instances.map(work));
    await until(() => isSettled(books));
    for (const transfers of instances) await transfers.close();
    return { books, results };
  }

  test('random payments of two instances conserve money despite conflicts, lost responses and an inconsistent receiver', async () => {
    const told = new Set<PaymentResult>();
    for (let seed = 1; seed <= SEEDS; seed++) {
      const { books, results } = await payAtRandom(seed, { isNaive: false });
      assert.equal(books.mistake, undefined, `seed ${seed}`);
      for (const [key, answers] of results) {
        assert.equal(answers.size, 1, `seed ${seed}: ${key} is ${[...answers].join(' and ')}`);
        for (const answer of answers) told.add(answer);
      }
    }
    assert.deepEqual([...told].sort(), ['declined', 'paid', 'returned']);
  });

  test('the checker detects an instance that refunds without checking for a credit by another instance', async () => {
    const mistakes: unknown[] = [];
    for (let seed = 1; seed <= SEEDS && mistakes.length === 0; seed++) {
      const { books } = await payAtRandom(seed, { isNaive: true });
      if (books.mistake !== undefined) mistakes.push(books.mistake);
    }
    assert.match(String(mistakes[0]), /^after a transfer\.(return|credit) there is \d+ of 200$/);
  });

  for (const [lost, told, balance] of [
    ['debit', 'VOID', 100n],
    ['credit', 'returned', 100n],
    ['end', 'paid', 70n],
  ] as const) {
    test(`with early acknowledgement, a crash that loses the ${lost} neither creates nor loses money`, async () => {
      const { cluster, books, ledger } = await world({ [ALICE]: 100n, [BOB]: 0n });
      let submits = 0;
      cluster.node('n1').submitScript = ({ commit }) => {
        const isLost = ++submits === ['debit', 'credit', 'end'].indexOf(lost) + 1;
        return accepted(isLost ? { kind: 'committed', offset: 9, duplicate: false } : commit());
      };
      await using transfers = new LedgerTransfers(ledger, { debit, credit }, TIMES);
      const paid = await transfers.pay(PAYMENT).catch((error: LedgerlineError) => error.code);
      assert.equal(paid, told);
      await until(() => isSettled(books));
      assert.deepEqual(Object.fromEntries(books.balances), { [ALICE]: balance, [BOB]: 100n - balance });
      assert.equal(books.mistake, undefined);
    });
  }

  for (const [older, partition] of [
    ['sender', 2],
    ['receiver', 1],
  ] as const) {
    test(`a retry completes a payment again after a restore in which the ${older} is older`, async () => {
      const before = await world({ [ALICE]: 100n, [BOB]: 0n });
      await using transfers = new LedgerTransfers(before.ledger, { debit, credit }, TIMES);
      assert.equal(await transfers.pay(PAYMENT), 'paid');
      const restored = await world({ [ALICE]: 100n, [BOB]: 0n });
      for (const bytes of before.cluster.logOf(partition).transactions.slice(1)) restored.cluster.logOf(partition).append(bytes);
      await using again = new LedgerTransfers(restored.ledger, { debit, credit }, TIMES);
      assert.equal(await again.pay(PAYMENT), 'paid');
      assert.deepEqual(Object.fromEntries(restored.books.balances), { [ALICE]: 70n, [BOB]: 30n });
    });
  }

  // The receiver's account is open either before the restore or after it, and rejects credits at the other time.
  for (const isOpenBefore of [false, true]) {
    const story = isOpenBefore ? 'that was paid is refunded if its credit is refused' : 'that was refunded is not paid';
    test(`a payment ${story} when it is retried after a restore in which the receiver is older`, async () => {
      const only = (isOpen: boolean): typeof credit => {
        return async (decision, posting) => (posting.isReturn || isOpen) && credit(decision, posting);
      };
      const before = await world({ [ALICE]: 100n, [BOB]: 0n });
      await using transfers = new LedgerTransfers(before.ledger, { debit, credit: only(isOpenBefore) }, TIMES);
      assert.equal(await transfers.pay(PAYMENT), isOpenBefore ? 'paid' : 'returned');
      const restored = await world({ [ALICE]: 100n, [BOB]: 0n });
      for (const bytes of before.cluster.logOf(1).transactions.slice(1)) restored.cluster.logOf(1).append(bytes);
      await using again = new LedgerTransfers(restored.ledger, { debit, credit: only(!isOpenBefore) }, TIMES);
      assert.equal(await again.pay(PAYMENT), 'returned');
      assert.deepEqual(Object.fromEntries(restored.books.balances), { [ALICE]: 100n, [BOB]: 0n });
    });
  }

  /** Drops the next transaction of this type in transit, and aborts the call. */
  async function payAndLose(transfers: LedgerTransfers, cluster: FakeCluster, type: string): Promise<unknown> {
    const controller = new AbortController();
    cluster.node('n1').submitScript = ({ bytes }) => {
      if (parseTransaction(bytes).type !== type) return undefined;
      controller.abort();
      return 'lost';
    };
    const result = await transfers.pay(PAYMENT, { signal: controller.signal }).catch((error: LedgerlineError) => error.outcome);
    cluster.node('n1').submitScript = () => undefined;
    return result;
  }

  test('a debit that was lost in transit is declined if the sender has since spent the money', async () => {
    const { cluster, books, ledger } = await world({ [ALICE]: 100n, [BOB]: 0n });
    await using transfers = new LedgerTransfers(ledger, { debit, credit }, TIMES);
    assert.equal(await payAndLose(transfers, cluster, 'transfer.debit'), 'unknown');
    assert.equal(await transfers.pay({ ...PAYMENT, key: 'invoice-2', amount: '90' }), 'paid');
    assert.equal(await transfers.pay(PAYMENT), 'declined');
    assert.equal(books.mistake, undefined);
  });

  test('a credit that was lost in transit is refunded if the receiver no longer accepts money', async () => {
    const { cluster, books, ledger } = await world({ [ALICE]: 100n, [BOB]: 0n });
    let isOpen = true;
    const closing: typeof credit = async (decision, posting) => (isOpen || posting.isReturn) && credit(decision, posting);
    await using transfers = new LedgerTransfers(ledger, { debit, credit: closing }, { ...TIMES, scanMs: 2 ** 30 });
    assert.equal(await payAndLose(transfers, cluster, 'transfer.credit'), 'under way');
    isOpen = false;
    assert.equal(await transfers.pay(PAYMENT), 'returned');
    assert.deepEqual(Object.fromEntries(books.balances), { [ALICE]: 100n, [BOB]: 0n });
    assert.equal(books.mistake, undefined);
  });

  test('with early acknowledgement, a payment has an unknown outcome while its debit is in doubt', async () => {
    const { cluster, ledger } = await world({ [ALICE]: 100n, [BOB]: 0n });
    cluster.node('n1').submitScript = ({ commit }) => accepted(commit());
    let isDown = true;
    const resolve: TransferLedger['resolve'] = async (key, options) => {
      if (isDown) throw new LedgerlineError('NO_QUORUM', 'no node leads');
      return ledger.resolve(key, options);
    };
    await using transfers = new LedgerTransfers({ ...immortal(ledger), resolve }, { debit, credit }, TIMES);
    const error = await failureOf(transfers.pay(PAYMENT));
    assert.deepEqual([error.code, error.outcome, error.key], ['NO_QUORUM', 'unknown', { named: 'invoice-1', partition: 1 }]);
    isDown = false;
    assert.equal(await transfers.pay(PAYMENT), 'paid');
  });

  test('are completed only by instances with the same name, which share their functions', async () => {
    const { books, ledger } = await world({ [ALICE]: 100n, [BOB]: 0n });
    const crashed = new LedgerTransfers(dying(ledger, { call: 2, isAfter: false }), { name: 'euros', debit, credit }, TIMES);
    assert.equal(await crashed.pay(PAYMENT), 'under way');
    let looks = 0;
    const state: TransferLedger['state'] = (options) => {
      looks++;
      return ledger.state(options);
    };
    const mistaken = (): never => assert.fail('the payment is of another service');
    for (const name of [undefined, 'euro', 'points']) {
      looks = 0;
      await using other = new LedgerTransfers({ ...immortal(ledger), state }, { name, debit: mistaken, credit: mistaken }, TIMES);
      await until(() => looks > 6);
      assert.equal((await failureOf(other.pay(PAYMENT))).code, 'KEY_REUSED');
    }
    assert.ok(!isSettled(books));
    await using same = new LedgerTransfers(ledger, { name: 'euros', debit, credit }, TIMES);
    await until(() => isSettled(books));
    assert.equal(await same.pay(PAYMENT), 'paid');
    assert.equal(books.mistake, undefined);
  });

  test('a slow payment is left to the instance that started it', async () => {
    const { cluster, ledger } = await world({ [ALICE]: 100n, [BOB]: 0n });
    const node = cluster.node('n1');
    node.submits = 0;
    node.submitHoldMs = () => 50;
    await using transfers = new LedgerTransfers(ledger, { debit, credit }, { ...TIMES, scanMs: 1 });
    assert.equal(await transfers.pay(PAYMENT), 'paid');
    assert.equal(node.submits, 3);
  });

  test('a payment that the service cannot complete is reported, and completes when it can', async () => {
    const { books, ledger } = await world({ [ALICE]: 100n, [BOB]: 0n });
    let isBroken = true;
    const stuck: [Payment, unknown][] = [];
    const mistaken: typeof credit = (decision, posting) => {
      if (isBroken) throw new Error('a mistake');
      return credit(decision, posting);
    };
    let alarms = 0;
    const onStuck = async (payment: Payment, error: unknown): Promise<void> => {
      if (++alarms === 1) throw new Error('the pager does not answer');
      stuck.push([payment, error]);
    };
    await using transfers = new LedgerTransfers(ledger, { debit, credit: mistaken, onStuck }, TIMES);
    assert.equal(await transfers.pay(PAYMENT), 'under way');
    await until(() => stuck.length > 0);
    isBroken = false;
    await until(() => isSettled(books));
    assert.equal(await transfers.pay(PAYMENT), 'paid');
    assert.deepEqual(
      stuck.map(([payment, error]) => [payment, (error as Error).message]),
      [[PAYMENT, 'a mistake']],
    );
  });

  test('reject invalid input', async () => {
    const { ledger } = await world({ [ALICE]: 100n, [BOB]: 0n });
    assert.throws(() => ledger.transfers({ debit } as never), /credit: expected a function/);
    assert.throws(() => ledger.transfers({ name: 'a/b', debit, credit }), /name: expected 1 to 40/);
    await using transfers = ledger.transfers({ debit, credit });
    assert.match((await failureOf(transfers.pay({ ...PAYMENT, amount: 30 } as never))).message, /amount: expected a string, found 30/);
    await using forgetful = ledger.transfers({ debit: () => undefined as never, credit });
    assert.match((await failureOf(forgetful.pay(PAYMENT))).message, /return true or false, not undefined/);
  });
});
