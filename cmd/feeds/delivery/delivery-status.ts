// Reads the status of the deliveries in a database, and compares their checkpoints with the log. It writes nothing.
import { type Ledgerline, LedgerlineError, type PartitionLag, type Records } from '@ledgerline/client';
import { measureLag, offsetOf } from '@ledgerline/client/internal';
import { type FailedEvent, type Holder, readActivity } from './delivery-activity.ts';
import type { DeliveryDatabase } from './delivery-database.ts';
import {
  consumerRecords,
  type DeliveryName,
  prefixOf,
  readCheckpoints,
  readDefinition,
  readNames,
  readRecords,
} from './delivery-records.ts';
import { firstLostOffset, readLoss, type StreamLoss } from './stream-losses.ts';

export interface PartitionStatus extends Partial<PartitionLag> {
  readonly partition: number;
  readonly checkpoint: number;
  /** The name of the certificate that the checkpoint belongs to. */
  readonly caller: string | undefined;
  /** Why the lag is unknown. */
  readonly error?: string;
  readonly blockedBy: FailedEvent | undefined;
  /** Set if the NATS stream has lost messages since this partition's last move. `offset` is the first, if known. */
  readonly loss: (StreamLoss & { readonly offset: number | undefined }) | undefined;
}

export interface DeliveryStatus {
  readonly name: string;
  /** Null while the next run may change them. */
  readonly filters: readonly string[] | null;
  readonly holder: Holder | null;
  readonly partitions: readonly PartitionStatus[];
}

interface Client {
  readonly ledger: Ledgerline;
  readonly signal: AbortSignal;
}

/** Without `only`, returns every delivery of the database. */
export async function readStatuses(database: DeliveryDatabase, client: Client, only: string | undefined): Promise<DeliveryStatus[]> {
  const { kind } = database;
  const names = (await readRecords(database, (records) => readNames(records, kind))) ?? [];
  const statuses: DeliveryStatus[] = [];
  for (const name of names.filter((one) => only === undefined || one === only)) {
    const stored = await readRecords(database, (records) => readStored(records, { kind, name }));
    if (stored === undefined) continue;
    const partitions = stored.partitions.map(async ({ cluster, ...status }) => ({ ...status, ...(await lagOf(client, status, cluster)) }));
    statuses.push({ ...stored, partitions: await Promise.all(partitions) });
  }
  return statuses;
}

async function readStored(records: Records, delivery: DeliveryName) {
  const { filters = null } = (await readDefinition(records, delivery)) ?? {};
  const { holder, failures } = await readActivity(records, prefixOf(delivery));
  const callers = await consumerRecords(records, delivery).callers();
  const partitions: (PartitionStatus & { readonly cluster: string })[] = [];
  for (const [partition, { position, cluster }] of await readCheckpoints(records, delivery)) {
    const checkpoint = offsetOf(position);
    const blockedBy = failures.find((event) => event.partition === partition && event.offset > checkpoint);
    const { name: caller, changedAt } = callers.get(partition) ?? {};
    const change = changedAt === undefined ? {} : { rightsChangedAt: changedAt };
    const recorded = await readLoss(records, delivery, partition);
    const loss = recorded && { ...recorded, offset: await firstLostOffset(records, delivery, partition) };
    partitions.push({ partition, checkpoint, cluster, caller: caller || undefined, ...change, blockedBy, loss });
  }
  return { name: delivery.name, filters, holder, partitions };
}

async function lagOf({ ledger, signal }: Client, { partition, checkpoint }: PartitionStatus, cluster: string) {
  if (cluster !== ledger.cluster) return { error: `the checkpoint belongs to the cluster ${cluster}` };
  try {
    return (await measureLag(ledger, new Map([[partition, checkpoint]]), { signal })).partitions[0];
  } catch (error) {
    if (!LedgerlineError.is(error) || signal.aborted) throw error;
    return { error: error.message };
  }
}
