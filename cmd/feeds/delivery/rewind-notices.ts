// Sends the event `log.rewound` before a partition is read in another cluster (docs/internals/feeds.md).
// rewind-record.ts decides whether one is due, and the kind of delivery transports it.
import { hash } from 'node:crypto';
import { ancestryOf, type BatchContext, type Prelude } from '@ledgerline/client/internal';
import { encodeRewindEvent, REWIND_TYPE } from '../../../rpc/http/webhook-event.ts';
import type { Activity } from './delivery-activity.ts';
import { prefixOf } from './delivery-records.ts';
import type { DeliveryIdentity, DeliveryRecords } from './fenced-records.ts';
import { isAnnounced, readAnnounced, restoredOffsetOf, writeAnnounced } from './rewind-record.ts';

/** As in the id of a transaction. */
const ID_DIGITS = 32;
export const NOTICE_LABEL = `the event ${REWIND_TYPE}`;

export interface RewindNotice {
  readonly partition: number;
  /** The next offset to deliver, which waits for the notice. */
  readonly offset: number;
  readonly id: string;
  readonly body: string;
}

/** Makes one attempt, and resolves once the destination has acknowledged the notice. */
export type SendNotice = (notice: RewindNotice, context: BatchContext) => Promise<unknown>;

interface NoticeParts {
  readonly delivery: DeliveryIdentity & {
    readonly records: DeliveryRecords;
    readonly client: { readonly ledger: { readonly cluster: string } };
  };
  readonly activity: Activity;
  readonly sendNotice: SendNotice;
}

export function rewindPrelude({ delivery, activity, sendNotice }: NoticeParts): Prelude {
  const { cluster, records, client } = delivery;
  return async ({ partition, next, handled }, context) => {
    const name = { prefix: prefixOf(delivery), partition };
    // The time precedes the check of the lease, so a frozen instance cannot send a later one than its successor.
    const timestamp = Date.now();
    const announced = await records.asHolder(partition, activity, (stored) => readAnnounced(stored, name));
    if (isAnnounced(announced, cluster)) return;
    const ancestors = (await ancestryOf(client.ledger)).map((one) => ({ cluster: one.cluster, fork: one.forks[partition - 1] ?? 0 }));
    const restoredOffset = restoredOffsetOf({ cluster, ancestors, announced, handled });
    if (restoredOffset !== undefined) {
      const id = hash('sha256', `${partition}/rewound/${cluster}`).slice(0, ID_DIGITS);
      const body = encodeRewindEvent({ partition, restoredOffset, cluster }, timestamp);
      await sendNotice({ partition, offset: next, id, body }, context);
    }
    await records.asHolder(partition, activity, (stored) => writeAnnounced(stored, name, { cluster, restoredOffset }));
  };
}
