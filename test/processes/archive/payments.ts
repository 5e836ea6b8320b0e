// The workload and the checker of the archive tests. It records every acknowledged payment, and compares a cluster with
// a replay of that record, which shares no code with the nodes.
import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import type { Ledgerline } from '@ledgerline/client';
import { memoryStore } from '@ledgerline/client/memory';
import { listOf } from '../../support/account-history.ts';
import { SETTLE_MS, timeoutSignal } from '../../support/processes.ts';

export const ACCOUNTS = ['bank', 'alice', 'bob', 'carol', 'shop', 'fees', 'tax'];
/** The text in the data of every payment, which an encrypted archive must not reveal. */
export const SECRET = 'card 4111-1111;';
/** A repeat reads a chunk of the archive, so only a sample of the payments is repeated. */
const REPEATED_PARTS = 12;

export interface Payment {
  readonly partition: number;
  readonly key: string;
  readonly from: string;
  readonly to: string;
  readonly amount: bigint;
  readonly dataBytes: number;
  readonly offset: number;
  readonly place: string;
  /** The key of the payment that this one reverses. */
  readonly reverses?: string;
}

export class Payments {
  /** In order of acknowledgement. */
  readonly acknowledged: Payment[];
  readonly #keyPrefix = randomUUID().slice(0, 8);
  #count = 0;

  constructor(acknowledged: readonly Payment[] = []) {
    this.acknowledged = [...acknowledged];
  }

  /** Opens the accounts in every partition. */
  static async open(ledger: Ledgerline): Promise<Payments> {
    const accounts = ACCOUNTS.map((id) => ({ id, asset: 'EUR/2', min: null }));
    for (const partition of partitionsOf(ledger)) await ledger.accounts({ partition }).open(accounts);
    return new Payments();
  }

  /** Commits one payment with a named key. The client retries it across failovers, so its outcome is never unknown. */
  async pay(ledger: Ledgerline, { partition = 1, dataBytes = SECRET.length } = {}): Promise<Payment> {
    const number = ++this.#count;
    const [from = '', to = ''] = [number, number + 1 + (number % 5)].map((at) => ACCOUNTS[at % ACCOUNTS.length]);
    const input = { partition, key: `${this.#keyPrefix}-${number}`, from, to, amount: BigInt(number), dataBytes };
    const { offset, place = '' } = await transfer(ledger, input);
    const payment = { ...input, offset, place };
    this.acknowledged.push(payment);
    return payment;
  }

  /** The payments of a partition up to an offset, in log order. */
  of(partition: number, end = Number.POSITIVE_INFINITY): Payment[] {
    return this.acknowledged.filter((one) => one.partition === partition && one.offset <= end).sort((a, b) => a.offset - b.offset);
  }

  /** Checks every balance against the payments up to the end of the cluster's log, and returns the later payments. */
  async checkBalances(ledger: Ledgerline): Promise<Payment[]> {
    const missing = [];
    for (const partition of partitionsOf(ledger)) {
      const end = await ledger.committedOffset({ partition });
      const found = await ledger.accounts({ partition }).get(ACCOUNTS);
      const kept = this.of(partition, end);
      assert.deepEqual(
        found.map((account) => account?.balance),
        ACCOUNTS.map((id) => balanceOf(id, kept)),
        `the balances of partition ${partition} at offset ${end}`,
      );
      missing.push(this.of(partition).filter(({ offset }) => offset > end));
    }
    return missing.flat();
  }

  /** Checks the balances, and a tail from offset 1, of a cluster that must have every payment. */
  async checkComplete(ledger: Ledgerline): Promise<void> {
    assert.deepEqual(await this.checkBalances(ledger), [], 'no payment is missing');
    for (const partition of partitionsOf(ledger)) {
      const to = await ledger.committedOffset({ partition });
      const read = [];
      for await (const { offset, legs = [] } of ledger.tail({ partition, from: 1, to, signal: timeoutSignal() }))
        for (const leg of legs) read.push([offset, leg.from, leg.to, leg.amount]);
      assert.deepEqual(
        read,
        this.of(partition).map((one) => [one.offset, one.from, one.to, one.amount]),
      );
    }
  }

  /** Repeats payments from all parts of the history under their keys. Each must be a duplicate of the original. */
  async checkDuplicates(ledger: Ledgerline): Promise<void> {
    for (const partition of partitionsOf(ledger)) {
      const all = this.of(partition);
      for (let part = 0; part <= REPEATED_PARTS; part++) {
        const payment = all[Math.round((part / REPEATED_PARTS) * (all.length - 1))] ?? assert.fail();
        const { duplicate, offset } = await transfer(ledger, payment);
        assert.deepEqual([duplicate, offset], [true, payment.offset], `the repeat of offset ${payment.offset} is a duplicate`);
      }
    }
  }

  /** Builds a new view of all partitions from offset 1, and compares it with the payments. */
  async checkView(ledger: Ledgerline): Promise<void> {
    await using view = ledger.view({
      name: 'balances',
      store: memoryStore<bigint>(),
      clear: () => undefined,
      apply: ({ legs = [] }, db) => {
        for (const { from, to, amount } of legs) {
          db.set(from, (db.get(from) ?? 0n) - amount);
          db.set(to, (db.get(to) ?? 0n) + amount);
        }
      },
    });
    assert.deepEqual(
      await view.read((db) => ACCOUNTS.map((id) => db.get(id)), { deadlineMs: SETTLE_MS }),
      ACCOUNTS.map((id) => balanceOf(id, this.acknowledged)),
    );
  }

  /** Checks the statement of the payee from its start, and its past balance, as of one payment. */
  async checkStatement(ledger: Ledgerline, { partition, to: id, offset }: Payment): Promise<void> {
    const accounts = ledger.accounts({ partition });
    const payments = this.of(partition, offset).filter(({ from, to }) => from === id || to === id);
    const lines = await listOf(accounts.statement(id, { limit: payments.length }));
    assert.deepEqual(
      lines.map((line) => [line.offset, line.balance]),
      payments.map((payment, at) => [payment.offset, balanceOf(id, payments.slice(0, at + 1))]),
    );
    assert.equal((await accounts.get(id, { asOf: offset }))?.balance, balanceOf(id, payments));
  }

  /** Reverses a payment, and records the reversal as a payment. */
  async reverse(ledger: Ledgerline, of: Payment): Promise<void> {
    const key = randomUUID();
    const { offset, place = '' } = await ledger.accounts({ partition: of.partition }).reverse({ key, of: of.key });
    this.acknowledged.push({ ...of, key, from: of.to, to: of.from, offset, place, reverses: of.key });
  }
}

/** Sends a payment, or repeats it. */
export function transfer(ledger: Ledgerline, { partition, key, from, to, amount, dataBytes, reverses }: Omit<Payment, 'offset' | 'place'>) {
  const accounts = ledger.accounts({ partition });
  if (reverses !== undefined) return accounts.reverse({ key, of: reverses, deadlineMs: SETTLE_MS });
  return accounts.transfer({ key, from, to, amount, data: Buffer.alloc(dataBytes, SECRET), deadlineMs: SETTLE_MS });
}

export function partitionsOf(ledger: Ledgerline): number[] {
  return Array.from({ length: ledger.partitions }, (_, at) => at + 1);
}

function balanceOf(id: string, payments: readonly Payment[]): bigint {
  return payments.reduce((sum, { from, to, amount }) => sum + (to === id ? amount : 0n) - (from === id ? amount : 0n), 0n);
}
