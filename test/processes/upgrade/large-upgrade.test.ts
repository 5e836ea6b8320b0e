// A ledger keeps every idempotency key through an upgrade and the replacement of a node.
// `make upgrade-keys-test` runs it with ten million keys.
import assert from 'node:assert/strict';
import { rm } from 'node:fs/promises';
import { type TestContext, test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { type Accounts, Ledgerline } from '@ledgerline/client';
import type { DevCluster, NodeExit } from '../../../cmd/testkit/dev-cluster.ts';
import { needs } from '../../support/prerequisites.ts';
import { commandsOf, MAIN, makeLeader, SETTLE_MS, startCluster, until } from '../../support/processes.ts';
import { LAST_RELEASE, releasedVersion } from '../../support/released.ts';

const KEYS = Number(process.env.LEDGERLINE_UPGRADE_KEYS ?? 40_000);
/** The log is compacted at any size, so the new node cannot get the old keys by replaying it. */
const STORAGE = { retention: 'snapshot', snapshotInterval: `${Math.max(256, Math.ceil(KEYS / 400))}KiB` };
const BATCH_PAYMENTS = Math.min(8000, Math.ceil(KEYS / 40));
/** The keys that are resent between two checks of the leader. */
const RANGE_PAYMENTS = 10 * BATCH_PAYMENTS;
const WAIT_MS = SETTLE_MS + KEYS / 10;
const PAUSE_MS = 50;

/** Payments of one unit each, with numbered keys. */
class Payments {
  /** The number of keys that have been sent. */
  count = 0;
  readonly #accounts: Accounts;

  constructor(accounts: Accounts) {
    this.#accounts = accounts;
  }

  async add(count: number): Promise<void> {
    this.count += count;
    await this.send({ first: this.count - count, end: this.count });
  }

  /** Sends the keys from `first` to before `end`, with two batches in flight. Returns the number of duplicates. */
  async send({ first, end }: { readonly first: number; readonly end: number }): Promise<number> {
    let [next, duplicates] = [first, 0];
    const send = async (): Promise<void> => {
      while (next < end) {
        const length = Math.min(BATCH_PAYMENTS, end - next);
        const batch = Array.from({ length }, () => ({ key: `pay-${next++}`, from: 'bank', to: 'shop', amount: 1n }));
        for (const result of await this.#accounts.transferMany(batch, { receipts: false })) {
          if (!result.ok) throw result.error;
          if (result.duplicate) duplicates++;
        }
      }
    };
    await Promise.all([send(), send()]);
    return duplicates;
  }

  /** Makes new payments and repeats old ones until the work has finished. */
  async during(work: Promise<void>): Promise<void> {
    let isFinished = false;
    const pay = async (): Promise<void> => {
      for (; !isFinished; await sleep(PAUSE_MS)) {
        await this.add(10);
        const key = `pay-${(this.count * 7919) % KEYS}`;
        assert.ok((await this.#accounts.transfer({ key, from: 'bank', to: 'shop', amount: 1n })).duplicate, `${key} was paid twice`);
      }
    };
    const finish = (): void => {
      isFinished = true;
    };
    await Promise.all([pay(), work.finally(finish)]);
  }
}

function untilSucceeds(cluster: DevCluster, ...args: string[]): Promise<void> {
  return until(args.join(' '), async () => (await commandsOf(cluster).run(...args)).code === 0, WAIT_MS);
}

async function upgrade(cluster: DevCluster): Promise<void> {
  for (const id of cluster.ids()) {
    await untilSucceeds(cluster, 'can-stop', id);
    await cluster.kill(id, 'SIGTERM');
    cluster.startNode(id);
  }
  await untilSucceeds(cluster, 'upgrade', 'finalize');
}

async function replaceLostNode(cluster: DevCluster, ledger: Ledgerline): Promise<void> {
  await untilSucceeds(cluster, 'can-stop', 'n1');
  await cluster.kill('n1');
  await rm(cluster.dataDirectory('n1'), { recursive: true });
  cluster.forget('n1');
  const { peer, client } = await cluster.startJoining('n4');
  await untilSucceeds(cluster, 'members', 'replace', 'n1', '--by', 'n4', '--peer', peer, '--client', client);
  await untilSucceeds(cluster, 'can-stop', 'n2');
  assert.deepEqual((await ledger.members()).partitions[0]?.voters, ['n2', 'n3', 'n4']);
  await makeLeader(cluster, 'n4');
}

async function checkUpgrade(context: TestContext): Promise<void> {
  const startMs = performance.now();
  let program = (await releasedVersion(LAST_RELEASE)).main;
  const exits: NodeExit[] = [];
  const cluster = await startCluster(context, { storage: STORAGE, program: () => program, onUnexpectedExit: (exit) => exits.push(exit) });
  await using ledger = await Ledgerline.connect(cluster.url, { deadlineMs: WAIT_MS, defaultDeadlineMs: WAIT_MS });
  const status = async () => (await ledger.status()).partitions[0] ?? assert.fail('there is no partition');
  const report = (step: string): void => context.diagnostic(`${step} after ${Math.round((performance.now() - startMs) / 1000)} s`);
  await ledger.accounts().open(['bank', 'shop'].map((id) => ({ id, asset: 'EUR/2', min: null })));
  const payments = new Payments(ledger.accounts());
  await payments.add(KEYS);
  const isCompacted = async (): Promise<boolean> => {
    // Compaction advances only while the log grows.
    await ledger.submit({ type: 'padding', data: Buffer.alloc(256 * 1024) });
    return (await status()).nodes.every(({ storage }) => (storage?.firstIndex ?? 0) > 1);
  };
  await until('every log is compacted', isCompacted, WAIT_MS);
  report('filled');

  program = MAIN;
  await payments.during(upgrade(cluster));
  assert.equal((await ledger.status()).isUpgradePending, undefined);
  report('upgraded');
  await payments.during(replaceLostNode(cluster, ledger));
  report('replaced');

  for (let first = 0; first < payments.count; first += RANGE_PAYMENTS) {
    const end = Math.min(first + RANGE_PAYMENTS, payments.count);
    // After an election, another node may have answered, so the range is repeated.
    const isAnsweredByNewNode = async (): Promise<boolean> => {
      if ((await status()).leader !== 'n4') await makeLeader(cluster, 'n4');
      const { leader, term } = await status();
      assert.equal(await payments.send({ first, end }), end - first);
      return leader === 'n4' && (await status()).term === term;
    };
    await until('n4 leads while the keys are resent', isAnsweredByNewNode, WAIT_MS);
  }
  assert.equal((await ledger.accounts().get('shop'))?.balance, BigInt(payments.count));
  assert.deepEqual(exits, []);
  report(`recognized ${payments.count} keys`);
}

test(`after an upgrade under load, a new node recognizes all ${KEYS} keys`, { skip: needs('the release history') }, checkUpgrade);
