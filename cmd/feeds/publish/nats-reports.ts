// Writes what a publisher finds in its NATS stream to its log and its database, and stops it after a loss.
// It does not load the NATS client.
import type { Logger } from 'pino';
import type { Delivery } from '../delivery/delivery.ts';
import { readRecords, writeRecords } from '../delivery/delivery-records.ts';
import {
  firstLostOffset,
  readLoss,
  readSequence,
  replayHint,
  writeAcknowledged,
  writeLoss,
  writeSequence,
} from '../delivery/stream-losses.ts';
import { Refusal } from './broker.ts';
import type { LossReports } from './nats-history.ts';

export type StreamWarning = 'unbatched' | 'unchecked';

/** Returns a function that logs each warning at its first call. */
export function streamWarnings(stream: string, log: Logger): (warning: StreamWarning) => void {
  const logged = new Set<StreamWarning>();
  return (warning) => {
    if (logged.has(warning)) return;
    logged.add(warning);
    if (warning === 'unbatched')
      log.warn(
        { event: 'publisher-stream-unbatched', stream },
        'the stream gets one event for each round trip: run NATS 2.12.1 or newer on all its servers, and then set allow_atomic on it',
      );
    else
      log.warn(
        { event: 'publisher-stream-unchecked', stream },
        'the stream has republish, and another stream that stores those subjects would drop every event: let the user publish to $JS.API.STREAM.NAMES to check that',
      );
  };
}

/** Logs each loss at once, and keeps it until the database has it. */
export function lossReports(
  delivery: Delivery,
  { destination, isContinued }: { readonly destination: string } & Pick<LossReports, 'isContinued'>,
  log: Logger,
): LossReports {
  const unrecorded = new Set<Parameters<typeof writeLoss>[2]>();
  const generations = new Set<string>();
  return {
    isContinued,
    async savedSequence() {
      if (!(await isContinued())) return 0;
      return (await readRecords(delivery.database, (records) => readSequence(records, delivery, destination))) ?? 0;
    },
    saveSequence: (sequence) => writeRecords(delivery.database, (records) => writeSequence(records, delivery, { destination, sequence })),
    lost(loss) {
      log.error(
        { event: 'publisher-stream-truncated', sequence: loss.sequence },
        'the stream has lost acknowledged messages, or was created again: nothing is sent until `ledgerline publish move` replays them',
      );
      unrecorded.add({ ...loss, detectedAt: new Date().toISOString() });
    },
    async flush() {
      for (const loss of unrecorded) {
        await writeRecords(delivery.database, (records) => writeLoss(records, delivery, loss));
        unrecorded.delete(loss);
      }
    },
    // No batch waits for this record. After a failure, the next batch writes it.
    acknowledged(generation) {
      if (generations.has(generation)) return;
      generations.add(generation);
      writeRecords(delivery.database, (records) => writeAcknowledged(records, delivery)).catch(() => generations.delete(generation));
    },
  };
}

/**
 * Rejects while one of these partitions has a loss, because later events would overtake the lost ones. `keptThrough` is
 * the offset of the stream's last event, if the caller has read it.
 */
export async function checkNoLoss(delivery: Delivery, partitions: readonly number[], keptThrough?: number): Promise<void> {
  await readRecords(delivery.database, async (records) => {
    for (const partition of partitions) {
      const loss = await readLoss(records, delivery, partition);
      if (loss?.isBlocking !== true) continue;
      const offset = keptThrough === undefined ? await firstLostOffset(records, delivery, partition) : keptThrough + 1;
      const hint = replayHint(delivery.moveCommand(partition, offset ?? 'OFFSET'));
      throw new Refusal(`the stream has lost its messages from sequence ${loss.sequence}`, hint);
    }
  });
}
