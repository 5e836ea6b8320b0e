// The records of a publisher whose NATS stream has lost messages. Each names the origin of its partition, and applies
// only until a move replaces that origin. nats-history.ts detects the losses.
import type { Records } from '@ledgerline/client';
import { type DeliveryName, originKey, prefixOf, readCheckpoints } from './delivery-records.ts';

export interface StreamLoss {
  /** The first sequence of the stream that is lost. */
  readonly sequence: number;
  readonly detectedAt: string;
  /** Nothing is sent after it. Absent from the record of a loss that a publisher has already passed. */
  readonly isBlocking?: true | undefined;
}

/** The origin of a partition that was never moved is its first checkpoint. */
const FIRST_ORIGIN = /^\d+$/;

const lossKey = (name: DeliveryName, partition: number): string => `${prefixOf(name)}/loss/${partition}`;
const acknowledgedKey = (name: DeliveryName, partition: number): string => `${prefixOf(name)}/acknowledged/${partition}`;
const sequenceKey = (name: DeliveryName): string => `${prefixOf(name)}/sequence`;

/** The loss since the last move of the partition, if there is one. */
export async function readLoss(records: Records, name: DeliveryName, partition: number): Promise<StreamLoss | undefined> {
  const text = await records.get(lossKey(name, partition));
  if (text === undefined) return undefined;
  const { origin, ...loss }: StreamLoss & { readonly origin: string } = JSON.parse(text);
  return origin === (await readOrigin(records, name, partition)) ? loss : undefined;
}

/** The offset that replays a loss, if the stream has lost everything since the partition's first checkpoint. */
export async function firstLostOffset(records: Records, name: DeliveryName, partition: number): Promise<number | undefined> {
  const origin = await readOrigin(records, name, partition);
  return (await readLoss(records, name, partition))?.sequence === 1 && FIRST_ORIGIN.test(origin) ? Number(origin) + 1 : undefined;
}

/** `move` is the command, with the placeholder OFFSET if the first lost offset is unknown. */
export function replayHint(move: string): string {
  const offset = move.includes(' --offset OFFSET') ? ', where OFFSET is the first that the stream lacks' : '';
  return `replay them with \`${move}\`${offset}`;
}

/**
 * The stream does not show whose messages it has lost, so every partition gets the loss. If no instance has witnessed
 * it, a partition that was moved since the last acknowledgement is exempt, because that move is the repair.
 */
export async function writeLoss(records: Records, name: DeliveryName, loss: StreamLoss & { readonly isWitnessed: boolean }): Promise<void> {
  for (const [partition, origin] of await readOrigins(records, name)) {
    const isMoved = !FIRST_ORIGIN.test(origin) && origin !== (await records.get(acknowledgedKey(name, partition)));
    if (isMoved && !loss.isWitnessed) continue;
    const { sequence, detectedAt } = (await readLoss(records, name, partition)) ?? loss;
    const merged = { origin, sequence: Math.min(sequence, loss.sequence), detectedAt, isBlocking: true };
    await records.set(lossKey(name, partition), JSON.stringify(merged));
  }
}

/** Runs a rewind, which replaces the origin without replaying the lost messages. */
export async function keepLoss(records: Records, name: DeliveryName, partition: number, rewind: () => Promise<void>): Promise<void> {
  const loss = await readLoss(records, name, partition);
  await rewind();
  if (loss !== undefined)
    await records.set(lossKey(name, partition), JSON.stringify({ origin: await readOrigin(records, name, partition), ...loss }));
}

/** Records that the stream has acknowledged a message since the last move of each partition. */
export async function writeAcknowledged(records: Records, name: DeliveryName): Promise<void> {
  for (const [partition, origin] of await readOrigins(records, name))
    if (!FIRST_ORIGIN.test(origin)) await records.set(acknowledgedKey(name, partition), origin);
}

/** The last sequence that was seen in this stream, or 0. */
export async function readSequence(records: Records, name: DeliveryName, destination: string): Promise<number> {
  const stored = JSON.parse((await records.get(sequenceKey(name))) ?? '{}');
  return stored.destination === destination ? stored.sequence : 0;
}

export function writeSequence(
  records: Records,
  name: DeliveryName,
  seen: { readonly destination: string; readonly sequence: number },
): Promise<void> {
  return records.set(sequenceKey(name), JSON.stringify(seen));
}

async function readOrigins(records: Records, name: DeliveryName): Promise<ReadonlyMap<number, string>> {
  const origins = new Map<number, string>();
  for (const partition of (await readCheckpoints(records, name)).keys()) origins.set(partition, await readOrigin(records, name, partition));
  return origins;
}

async function readOrigin(records: Records, name: DeliveryName, partition: number): Promise<string> {
  return (await records.get(originKey(name, partition))) ?? '0';
}
