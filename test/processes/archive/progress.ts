// Drives a cluster's archive and retention forward, and waits for them. Every wait is for a condition, so a slow
// machine only makes it longer.
import { setTimeout as sleep } from 'node:timers/promises';
import type { Ledgerline, StorageStatus } from '@ledgerline/client';
import { SETTLE_MS, until } from '../../support/processes.ts';
import { type Payments, partitionsOf } from './payments.ts';

export const MiB = 1024 * 1024;
/** Large payments fill the log with few named keys, which keeps the snapshots small. */
const DATA_BYTES = 32 * 1024;
const STEP_PAYMENTS = 8;
const STEP_SMALL_PAYMENTS = 1500;
/** A payment then takes about four times as much log as its key takes in a snapshot. */
export const SMALL_DATA_BYTES = 75;
const TRICKLE_PAYMENTS = 40;
const TRICKLE_MS = 200;
/** The smallest limit that leaves a segment of slack: two are retained, one is being written, and each has 1 MiB. */
export const PACED_LIMIT_BYTES = 4 * MiB;
/** How long an idle cluster gets to compact its log before a snapshot is requested. */
const SNAPSHOT_AFTER_MS = 8_000;

/** Waits until the storage of every partition on every node meets a condition. */
export async function untilEveryNode(
  ledger: Ledgerline,
  what: string,
  condition: (storage: StorageStatus, committed: number) => boolean,
): Promise<void> {
  let seen = '';
  const isMet = async (): Promise<boolean> => {
    const { partitions } = await ledger.status();
    seen = JSON.stringify(partitions);
    return partitions.every(
      ({ committed, nodes }) =>
        committed !== undefined && nodes.every(({ storage }) => storage !== undefined && condition(storage, committed)),
    );
  };
  await until(what, isMet, SETTLE_MS).catch((cause: unknown) => {
    throw new Error(`not reached: ${what}\n${seen}`, { cause });
  });
}

export function untilArchived(ledger: Ledgerline): Promise<void> {
  return untilEveryNode(
    ledger,
    'every transaction is archived',
    ({ archive }, committed) => archive?.offset === committed && archive.failure === undefined,
  );
}

export function untilFailure(ledger: Ledgerline, code: string): Promise<void> {
  return untilEveryNode(ledger, `archiving fails with ${code}`, ({ archive }) => archive?.failure?.code === code);
}

/**
 * Waits for a compaction. A node skips a snapshot while it is writing the previous one, and an idle cluster takes no
 * further one, so this requests a snapshot if the wait is long.
 */
export async function untilCompacted(ledger: Ledgerline, condition: (storage: StorageStatus) => boolean): Promise<void> {
  const timer = setInterval(() => {
    // A busy node refuses the request, and the next one replaces it.
    for (const partition of partitionsOf(ledger))
      ledger
        .snapshots({ partition })
        .take()
        .catch(() => undefined);
  }, SNAPSHOT_AFTER_MS);
  try {
    await untilEveryNode(ledger, 'the log is compacted', condition);
  } finally {
    clearInterval(timer);
  }
}

/**
 * Adds about `bytes` to each of the partitions. It waits for the followers after each 256 KiB, so that no node combines
 * more than that into one write, and so leaves more than a quarter of a segment unused.
 */
export async function fill(ledger: Ledgerline, payments: Payments, bytes: number, filled = [1]): Promise<void> {
  for (let written = 0; written < bytes; written += STEP_PAYMENTS * DATA_BYTES) {
    const step = (partition: number) =>
      Array.from({ length: STEP_PAYMENTS }, () => payments.pay(ledger, { partition, dataBytes: DATA_BYTES }));
    await Promise.all(filled.flatMap(step));
    await untilCaughtUp(ledger);
  }
}

/** Waits until all reachable nodes have applied the same entries, and returns the size of their largest log. */
async function untilCaughtUp(ledger: Ledgerline): Promise<number> {
  let logBytes = 0;
  await until('the followers have caught up', async () => {
    const { partitions } = await ledger.status();
    logBytes = Math.max(...partitions.flatMap(({ nodes }) => nodes.map(({ storage }) => storage?.logBytes ?? 0)));
    return partitions.every(
      ({ nodes }) => new Set(nodes.filter(({ role }) => role !== 'unreachable').map(({ applied }) => applied)).size === 1,
    );
  });
  return logBytes;
}

/**
 * Adds about 256 KiB to a partition with a limit of `PACED_LIMIT_BYTES`, or only a trickle while a log is in the last
 * segment that the limit allows. The nodes then have at least 20 s to compact, so a slow machine stays within the
 * limit, but a node that does not compact exceeds it. Unlike `untilCompacted`, this never requests a snapshot.
 */
export async function payPaced(
  ledger: Ledgerline,
  payments: Payments,
  { partition = 1, size }: { readonly partition?: number; readonly size: 'small' | 'large' },
): Promise<void> {
  if ((await untilCaughtUp(ledger)) > PACED_LIMIT_BYTES - MiB) return trickle(ledger, payments, partition);
  const [length, dataBytes] = size === 'small' ? [STEP_SMALL_PAYMENTS, SMALL_DATA_BYTES] : [STEP_PAYMENTS, DATA_BYTES];
  await Promise.all(Array.from({ length }, () => payments.pay(ledger, { partition, dataBytes })));
}

/** Adds a few KiB, and takes at least 200 ms. */
export async function trickle(ledger: Ledgerline, payments: Payments, partition = 1): Promise<void> {
  await Promise.all(Array.from({ length: TRICKLE_PAYMENTS }, () => payments.pay(ledger, { partition })));
  await sleep(TRICKLE_MS);
}

/**
 * Writes until no node of a cluster with one partition and this limit has any of the payments that were made so far.
 */
export async function displace(ledger: Ledgerline, payments: Payments, limitBytes: number): Promise<void> {
  const index = await indexOf(ledger, await ledger.committedOffset());
  await fill(ledger, payments, limitBytes + MiB);
  await untilCompacted(ledger, ({ firstIndex }) => firstIndex > index);
}

/** The index of the entry that holds an offset. */
export async function indexOf(ledger: Ledgerline, offset: number, partition = 1): Promise<number> {
  const transaction = await ledger.get(offset, { partition });
  if (transaction === undefined) throw new Error(`partition ${partition} has no offset ${offset}`);
  return transaction.index;
}
