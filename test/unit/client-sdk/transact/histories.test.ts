// Random concurrent decisions of several clients, with conflicts, lost responses and retries. Each records its reads in
// its transaction. The history is serializable if every recorded read matches the state at that transaction's offset.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type CommittedTransaction, Ledgerline, LedgerlineError } from '@ledgerline/client';
import { Random } from '../../../../cmd/shared/random.ts';
import { FakeCluster } from '../../../support/fake-server.ts';
import { runsOf } from '../../../support/property-runs.ts';

const ACCOUNTS = ['a', 'b', 'é', '口'];
const SEEDS = runsOf(5);
const CLIENTS = 3;
const DECISIONS = 15;

type Values = Record<string, string>;

function parsed(record: Uint8Array): unknown {
  return JSON.parse(Buffer.from(record).toString());
}

/** Returns the reads that a transaction function recorded, or `undefined` for other transactions. */
function readsIn({ deltas }: CommittedTransaction): Values | undefined {
  const records = deltas.flatMap((delta) => (delta.kind === 'record' ? [parsed(delta.data) as { reads?: Values }] : []));
  return records.find(({ reads }) => reads !== undefined)?.reads;
}

/** Replays the log, and checks that every transaction function read the state at its offset. */
async function checkSerial(ledger: Ledgerline): Promise<number> {
  const state: Values = Object.fromEntries(ACCOUNTS.map((account) => [account, '']));
  let decisions = 0;
  for await (const transaction of ledger.tail({ to: await ledger.committedOffset() })) {
    const reads = readsIn(transaction);
    if (reads !== undefined) decisions++;
    for (const [account, value] of Object.entries(reads ?? {}))
      assert.equal(value, state[account], `offset ${transaction.offset} read ${account} as ${value}`);
    for (const delta of transaction.deltas)
      if (delta.kind === 'put') state[Buffer.from(delta.key).toString()] = Buffer.from(delta.value).toString();
  }
  return decisions;
}

async function decideAtRandom(ledger: Ledgerline, random: Random, name: string): Promise<void> {
  const key = random.chance(0.5) ? `request-${random.integer(1, 20)}` : undefined;
  const accounts = ACCOUNTS.filter(() => random.chance(0.5));
  const target = random.pick(ACCOUNTS);
  const decide = () =>
    ledger.transact({ type: 'möve', key }, async (decision) => {
      const reads: Values = {};
      for (const account of accounts) reads[account] = (await decision.text(account)) ?? '';
      decision.log(JSON.stringify({ reads })).put(target, `${name} ${Object.values(reads).join('').length % 97}`);
      return `${name} ${decision.attempt}`;
    });
  const first = await decide();
  // A retry gets the same answer.
  if (key !== undefined && random.chance(0.5)) assert.equal((await decide()).value, first.value);
}

test('concurrent decisions are serializable and commit once each', async () => {
  for (let seed = 1; seed <= SEEDS; seed++) {
    const random = new Random(seed);
    const cluster = await FakeCluster.start(1);
    cluster.node('n1').submitScript = ({ commit }) => {
      const fate = random.fraction();
      if (fate < 0.1) commit();
      return fate < 0.2 ? { kind: 'refused', code: 'LEADERSHIP_LOST', outcome: 'unknown', leader: 'n1' } : undefined;
    };
    const ledgers = await Promise.all(Array.from({ length: CLIENTS }, () => Ledgerline.connect(cluster.url)));
    try {
      const work = async (ledger: Ledgerline, client: number): Promise<void> => {
        for (let at = 0; at < DECISIONS; at++) await decideAtRandom(ledger, random, `${client}.${at}`);
      };
      await Promise.all(ledgers.map(work));
      const [ledger] = ledgers;
      assert.ok(ledger !== undefined && (await checkSerial(ledger)) > DECISIONS, `seed ${seed}`);
    } catch (error) {
      assert.ok(!LedgerlineError.is(error), `seed ${seed}: ${(error as Error).message}`);
      throw error;
    } finally {
      for (const ledger of ledgers) await ledger.close();
      cluster.stop();
    }
  }
});

test('the checker detects a decision that commits on a stale read', async () => {
  const cluster = await FakeCluster.start(1);
  const ledger = await Ledgerline.connect(cluster.url);
  try {
    await ledger.submit({ type: 'möve', deltas: [{ put: 'a', value: 'new' }] });
    await ledger.submit({ type: 'möve', deltas: [{ record: JSON.stringify({ reads: { a: '' } }) }] });
    await assert.rejects(checkSerial(ledger), /offset 2 read a as/);
  } finally {
    await ledger.close();
    cluster.stop();
  }
});
