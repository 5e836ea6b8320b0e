// Two of three machines are lost with their disks while clients pay. The commands of docs/operating/restore.md
// produce a new cluster that has all transactions and keys of the surviving disk, and accepts payments.
import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { readdir, readFile, rename } from 'node:fs/promises';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { setTimeout as delay } from 'node:timers/promises';
import { Ledgerline, type SubmitReceipt } from '@ledgerline/client';
import { shellLine } from '../../../cmd/shared/shell.ts';
import { DevCluster } from '../../../cmd/testkit/dev-cluster.ts';
import { Alerts } from '../../support/alerts.ts';
import { OperatorShell } from '../../support/operator-shell.ts';
import {
  type CommandResult,
  commandInProcess,
  leaderOf,
  READY_MS,
  ready,
  startCluster,
  temporaryDirectory,
  until,
  variablesFor,
} from '../../support/processes.ts';
import { restoreFromBackup, saveWithoutArchive } from '../../support/restore-page.ts';

const CLIENTS = 8;
const LOAD_MS = 1_000;
/** Delay between two payments of a client. It is short enough that some are always in flight. */
const REST_MS = 5;
/** The deadline after which a client regards the cluster as lost. */
const GIVE_UP_MS = 5_000;

/** Several clients that submit payments with named keys until the cluster is lost. */
class Payments {
  readonly receipts = new Map<string, SubmitReceipt>();
  /** Includes the keys that got no response. */
  readonly keys: string[] = [];
  readonly #done: Promise<unknown>;

  constructor(ledger: Ledgerline) {
    this.#done = Promise.all(Array.from({ length: CLIENTS }, (_, client) => this.#run(ledger, client)));
  }

  /** Resolves once every client has failed. */
  end(): Promise<unknown> {
    return this.#done;
  }

  async #run(ledger: Ledgerline, client: number): Promise<void> {
    for (let number = 1; ; number++) {
      const key = `payment-${client}-${number}`;
      this.keys.push(key);
      try {
        this.receipts.set(key, await pay(ledger, key, GIVE_UP_MS));
        await delay(REST_MS);
      } catch {
        return;
      }
    }
  }
}

function pay(ledger: Ledgerline, key: string, deadlineMs = READY_MS): Promise<SubmitReceipt> {
  return ledger.submit({ type: 'pay', key, deltas: [{ put: key, value: '1' }] }, { deadlineMs });
}

/** Returns a digest of all files under a directory. */
async function digestOf(directory: string): Promise<string> {
  const hash = createHash('sha256');
  const entries = await readdir(directory, { recursive: true, withFileTypes: true });
  for (const path of entries
    .filter((entry) => entry.isFile())
    .map((entry) => join(entry.parentPath, entry.name))
    .sort())
    hash.update(path).update(await readFile(path));
  return hash.digest('hex');
}

interface Saved {
  readonly partitions: readonly { readonly lastOffset: number; readonly provenOffset: number; readonly missing: string }[];
}

function succeeds(result: CommandResult): CommandResult {
  assert.equal(result.code, 0, result.out + result.err);
  return result;
}

/** Runs a cluster under load, then moves away all data directories but one. */
async function loseMajority(context: TestContext, directory: string) {
  const cluster = await startCluster(context, { isTls: true, hasMetrics: true });
  await using ledger = await Ledgerline.connect(cluster.url, cluster.connectTls);
  const payments = new Payments(ledger);
  await delay(LOAD_MS);
  await until('payments are made', () => payments.receipts.size > 4 * CLIENTS);
  const leader = await leaderOf(cluster);
  const [left = '', other = ''] = cluster.ids().filter((id) => id !== leader);
  await Promise.all([leader, other].map((id) => cluster.kill(id)));
  const lost = [join(directory, leader), join(directory, other)];
  await rename(cluster.dataDirectory(leader), lost[0] ?? '');
  await rename(cluster.dataDirectory(other), lost[1] ?? '');
  await payments.end();
  return { cluster, payments, data: cluster.dataDirectory(left), lost };
}

test('after two of three machines are lost under load, the documented steps yield a cluster that accepts payments', {
  timeout: 180_000,
}, async (context) => {
  const directory = await temporaryDirectory(context);
  const backup = join(directory, 'left');
  const { cluster, payments, data, lost } = await loseMajority(context, directory);
  await new Alerts(cluster).fire(context, 'LedgerlineNodeDown', 'LedgerlineNoLeader');

  await context.test('an ordinary save names the way back, which waits until the last node has stopped', async () => {
    const ordinary = await commandInProcess(['backup', 'save', backup, '--timeout', '2s'], { env: variablesFor(cluster) });
    assert.equal(ordinary.code, 4, ordinary.err);
    assert.match(ordinary.err, /--from-data DIR/);
    const running = await commandInProcess(['backup', 'save', backup, '--from-data', data]);
    assert.equal(running.code, 1, running.err);
    assert.match(running.err, /IN_USE/);
  });

  const next = await DevCluster.prepare({ directory: join(directory, 'next'), nodes: 3, isTls: true, partitions: 1, basePort: 0 });
  context.after(() => next.stop('SIGKILL'));
  const shell = await OperatorShell.inProcess(context, {
    url: cluster.url,
    env: variablesFor(cluster),
  });
  const values = { '/backup/left': backup };
  let saved: Saved['partitions'][0] = { lastOffset: 0, provenOffset: 0, missing: '' };

  await context.test('what is left is saved, called incomplete, and not changed', async () => {
    await shell.run('ledgerline status --check', { exit: 4 });
    await cluster.stop('SIGKILL');
    const before = await digestOf(data);
    const save = `${saveWithoutArchive()} -o json`;
    const { out, err } = await shell.run(save, { values: { ...values, '/var/lib/ledgerline.old': data } });
    assert.equal(await digestOf(data), before);
    saved = (JSON.parse(out) as Saved).partitions[0] ?? assert.fail(out);
    assert.match(err, /proven to be committed[\s\S]*ACKNOWLEDGED TRANSACTIONS AFTER OFFSET \d+ MAY BE MISSING: no majority is here/);
    assert.equal(saved.missing, 'perhaps');
    assert.ok(saved.provenOffset > 0, err);
  });

  await context.test('with one more of the disks, nothing that was acknowledged is missing', async () => {
    const both = ['--from-data', data, '--from-data', lost[0] ?? ''];
    const { out, err } = succeeds(await commandInProcess(['backup', 'save', join(directory, 'both'), ...both, '-o', 'json']));
    const [partition] = (JSON.parse(out) as Saved).partitions;
    assert.equal(partition?.missing, 'nothing', err);
    for (const { offset } of payments.receipts.values()) assert.ok(offset <= (partition?.lastOffset ?? 0));
  });

  await context.test('the new cluster has what was saved, at the same offsets, and pays each key once', async () => {
    assert.match((await shell.run('ledgerline backup verify /backup/left', { values })).out, /MAY BE MISSING/);
    const restore = restoreFromBackup();
    for (const id of next.ids()) await shell.run(restore, { values: { ...values, 'node.yaml': next.configFile(id) } });
    for (const id of next.ids()) next.startNode(id);
    await ready(next, { everyNode: true });
    const check = `env ${shellLine(Object.entries(variablesFor(next)).map((pair) => pair.join('=')))} ledgerline status --check -o json`;
    const { attention, partitions } = JSON.parse((await shell.run(check, { exit: 1 })).out);
    assert.deepEqual([attention, partitions[0].paused], [[], true]);
    await using ledger = await Ledgerline.connect(next.url, { deadlineMs: READY_MS, reconcile: true, ...next.connectTls });
    const { lastOffset, provenOffset } = saved;
    assert.equal(await ledger.committedOffset(), lastOffset);
    for (const key of payments.keys) {
      const before = payments.receipts.get(key);
      const again = await pay(ledger, key);
      if (before !== undefined && before.offset <= provenOffset)
        assert.deepEqual([again.offset, again.duplicate], [before.offset, true], key);
    }
    const seen: string[] = [];
    for await (const { deltas } of ledger.tail({ to: await ledger.committedOffset() })) seen.push(JSON.stringify(deltas));
    assert.equal(seen.length, payments.keys.length);
    assert.equal(new Set(seen).size, seen.length);
  });

  await context.test('places up to the end of what was saved stay good, and later ones are refused', async () => {
    await using ledger = await Ledgerline.connect(next.url, { deadlineMs: READY_MS, ...next.connectTls });
    const { lastOffset, provenOffset } = saved;
    const to = await ledger.committedOffset();
    for (const { offset, place } of payments.receipts.values()) {
      if (offset !== provenOffset && offset !== lastOffset + 1) continue;
      const read = (async () => {
        let count = 0;
        for await (const _ of ledger.tail({ after: place ?? '', to })) count++;
        return count;
      })();
      if (offset <= provenOffset) assert.equal(await read, to - offset);
      else await assert.rejects(read, { code: 'OTHER_HISTORY' });
    }
  });
});
