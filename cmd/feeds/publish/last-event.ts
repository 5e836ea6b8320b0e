// Derives from the last event of a NATS subject which events the stream already has. The stream can be ahead of the
// checkpoint, so that event is compared with the log first (docs/internals/feeds.md).
import { LedgerlineError } from '@ledgerline/client';
import { isOfCluster, isScopedMark, parseCursor, readPosition, wouldChangeIds } from '@ledgerline/client/internal';
import type { Logger } from 'pino';
import { CommandError } from '../../shared/exit.ts';
import { checkMayRewind, type Delivery, explain } from '../delivery/delivery.ts';
import type { Activity } from '../delivery/delivery-activity.ts';
import { labelOf, prefixOf } from '../delivery/delivery-records.ts';
import { isAnnounced, readAnnounced } from '../delivery/rewind-record.ts';
import { checkNoLoss } from './nats-reports.ts';

interface LastEvent {
  readonly place: string;
  /** The time of its commit. */
  readonly timestamp: string;
}

/** The next transaction to deliver. */
interface Next {
  readonly partition: number;
  readonly offset: number;
}

interface LastEventParts {
  readonly delivery: Delivery;
  readonly activity: Activity;
  readonly rewind: boolean;
  readonly log: Logger;
  /** Stops the feed. */
  readonly stop: (error: unknown) => void;
}

export class LastEvents {
  readonly #parts: LastEventParts;

  constructor(parts: LastEventParts) {
    this.#parts = parts;
  }

  /** As `MessageBatch.storedThrough`. Rejects after a loss, and stops the feed if the log lacks the event. */
  async storedThrough(body: Buffer | undefined, next: Next): Promise<number> {
    const { delivery, activity, log } = this.#parts;
    const { partition } = next;
    // An instance that was frozen must not continue after its successor's generation, or after a notice.
    const name = { prefix: prefixOf(delivery), partition };
    const announced = await delivery.records.asHolder(partition, activity, (records) => readAnnounced(records, name));
    const { timestamp, data } = JSON.parse(body?.toString() ?? '{}');
    const place: string | undefined = data?.place;
    await checkNoLoss(delivery, [partition], place === undefined ? undefined : Math.min(parseCursor(place).offset, next.offset - 1));
    if (place === undefined) return 0;
    const shared = await this.#sharedThrough({ place, timestamp }, next);
    // What a notice has made unconfirmed must be sent again, even if the log has it.
    const isEarlier = !isOfCluster(parseCursor(place), delivery.cluster) && isAnnounced(announced, delivery.cluster);
    const offset = isEarlier ? Math.min(shared, announced?.restoredOffset ?? shared) : shared;
    if (offset >= next.offset)
      log.info({ event: 'publisher-resumed', partition, offset }, 'skipping the events that the stream already has');
    return offset;
  }

  /** The last offset up to the event that the log has too. */
  async #sharedThrough(last: LastEvent, next: Next): Promise<number> {
    const { delivery, rewind, log, stop } = this.#parts;
    const { partition, offset } = parseCursor(last.place);
    try {
      await this.#checkInLog(last);
      return offset;
    } catch (error) {
      // Nothing proves the event, and a repeat is safer than a gap.
      if (LedgerlineError.is(error) && error.code === 'COMPACTED') return 0;
      if (!LedgerlineError.is(error) || error.code !== 'OTHER_HISTORY') throw error;
      const { restoredOffset } = error;
      if (restoredOffset !== undefined)
        await checkMayRewind(delivery, error, { partition, next: Math.min(next.offset, restoredOffset + 1) }).catch((refusal: unknown) => {
          if (wouldChangeIds(refusal)) stop(explain(delivery, refusal, partition));
          throw refusal;
        });
      if (restoredOffset !== undefined && rewind) {
        const fields = { event: 'publisher-rewound', partition, offset: restoredOffset, previousOffset: offset };
        log.warn(fields, "a restore has lost the stream's last event, so delivery continues after the restored offset");
        return restoredOffset;
      }
      stop(this.#otherHistory(last, next, restoredOffset));
      throw error;
    }
  }

  /** Rejects with OTHER_HISTORY. The read waits for a lagging node, and only the leader can report a shorter log. */
  async #checkInLog({ place, timestamp }: LastEvent): Promise<void> {
    const { ledger, signal, checkCursor } = this.#parts.delivery.client;
    await checkCursor(place);
    const cursor = parseCursor(place);
    if (!isScopedMark(cursor)) return;
    // A scoped cursor has no digest, and a log that was rolled back can reach its offset at the same index.
    const found = await readPosition(ledger, cursor.offset, { partition: cursor.partition, signal });
    if (found.timestamp !== undefined && found.timestamp !== Date.parse(timestamp))
      throw new LedgerlineError('OTHER_HISTORY', 'the log has a transaction with another time at that offset');
  }

  #otherHistory({ place }: LastEvent, { partition, offset: next }: Next, restoredOffset: number | undefined): unknown {
    const { delivery } = this.#parts;
    const cursor = parseCursor(place);
    const message = `the last event of the stream, offset ${cursor.offset}, is not in the log of this cluster`;
    if (!isOfCluster(cursor, delivery.cluster))
      return explain(delivery, new LedgerlineError('OTHER_HISTORY', message, { restoredOffset }), partition);
    const move =
      next <= cursor.offset
        ? `\`${delivery.moveCommand(partition, next)}\``
        : `\`${delivery.moveCommand(partition, 'OFFSET')}\` with the first offset that the ledger has lost`;
    return new CommandError(`${labelOf(delivery)} cannot continue in partition ${partition}: ${message}`, {
      code: 'OTHER_HISTORY',
      hint: `the ledger's disks were rolled back, so the stream has transactions that the log has lost. Reconcile them in the consumers, run ${move}, and start again`,
    });
  }
}
