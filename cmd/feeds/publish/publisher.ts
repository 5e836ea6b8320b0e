// One instance of a publisher: a delivery that sends batches of transactions to a broker (docs/brokers.md).
import { setTimeout as sleep } from 'node:timers/promises';
import type { Batch, BatchContext, BatchHandler } from '@ledgerline/client/internal';
import type { Logger } from 'pino';
import { CommandError, describeError } from '../../shared/exit.ts';
import { consume, type Delivery, type DeliveryOptions, prepare, type RunningDelivery } from '../delivery/delivery.ts';
import { Activity } from '../delivery/delivery-activity.ts';
import { LOST_LEASE, type Selection } from '../delivery/fenced-records.ts';
import { NOTICE_LABEL, type RewindNotice, type SendNotice } from '../delivery/rewind-notices.ts';
import type { Feed } from '../run-feed.ts';
import { BATCH_MESSAGES_MAX, BatchSender, Oversize, type Send } from './batch-sender.ts';
import { addressText, BrokerError, type Connect } from './broker.ts';
import { BrokerLink, type LinkSettings } from './broker-link.ts';
import { destinationOf, type Target } from './broker-target.ts';
import { type EventMessage, messageEncoder, referenceTo } from './event-message.ts';
import { LastEvents } from './last-event.ts';
import { StreamHistory } from './nats-history.ts';
import { checkNoLoss, lossReports, streamWarnings } from './nats-reports.ts';

/** One batch is in flight while the next is read. */
const PENDING_MAX = 2 * BATCH_MESSAGES_MAX;
/** How long the probe and the shutdown wait for the database. The consumer reports its outages. */
const DATABASE_MS_MAX = 1_000;

export interface PublisherSettings extends LinkSettings {
  readonly oversize: 'stop' | 'reference';
  readonly options: DeliveryOptions;
}

export async function startPublisher(delivery: Delivery, settings: PublisherSettings, log: Logger): Promise<Feed> {
  const { target, options } = settings;
  const selection = await prepare(delivery, options, log);
  const { addresses, allowsPlaintext: _, ...destination } = target;
  const fields = { ...destination, addresses: addresses.map(addressText), filters: selection.filters };
  log.info({ event: 'publisher-started', ...fields }, 'starting the publisher');
  const previous = await previousDestination(delivery);
  // It only warns, because the old destination may have been replaced on purpose.
  if (previous !== undefined && previous !== destinationOf(target))
    log.warn(
      { event: 'publisher-destination-changed', destination: destinationOf(target), previous },
      'the new destination gets only the events after the checkpoint: replay with `ledgerline publish move`, or use another name',
    );
  const isContinued = async (): Promise<boolean> => (await previousDestination(delivery)) === destinationOf(target);
  // Only NATS reads its stream, so the history of another broker stays empty.
  const history = new StreamHistory(lossReports(delivery, { destination: destinationOf(target), isContinued }, log));
  const link = new BrokerLink(settings, await loadConnector(target, history, log));
  const { ended, status, close } = new Publisher({ delivery, settings, selection, link, log }).running;
  const briefly = (work: Promise<void>): Promise<void> => Promise.race([work, sleep(DATABASE_MS_MAX, undefined, { ref: false })]);
  const probe = async (): Promise<void> => {
    await link.check();
    if (target.broker === 'nats') await briefly(history.save().then(() => checkNoLoss(delivery, selection.partitions)));
  };
  const finish = (): Promise<void> => {
    link.close();
    return briefly(history.save().catch(() => {}));
  };
  return { ended: ended.finally(finish), status, close, probe };
}

/** The destination that has the events up to the checkpoints, if there are any. */
async function previousDestination({ records }: Delivery): Promise<string | undefined> {
  const isAtBeginning = [...(await records.checkpoints()).values()].every(({ position }) => position === '0');
  return isAtBeginning ? undefined : records.destination();
}

/** Loads only the client of this broker. */
async function loadConnector(target: Target, history: StreamHistory, log: Logger): Promise<Connect> {
  if (target.broker === 'kafka')
    return (await import('./kafka.ts')).kafkaConnector(target, (reason) =>
      log.warn(
        { event: 'publisher-topic-unchecked', reason },
        'cannot read the settings of the topic: check that it is not compacted, and that the user has DescribeConfigs on it',
      ),
    );
  if (target.broker === 'rabbitmq') return (await import('./rabbitmq.ts')).rabbitConnector(target);
  return (await import('./nats.ts')).natsConnector(target, history, streamWarnings(target.stream, log));
}

interface PublisherParts {
  readonly delivery: Delivery;
  readonly settings: PublisherSettings;
  readonly selection: Selection;
  readonly link: BrokerLink;
  readonly log: Logger;
}

/** The state of a partition, from one load of its checkpoint to the next. */
interface PartitionRun {
  readonly generation: string;
  readonly sender: BatchSender;
}

/** The first event of an attempt. */
interface FirstEvent extends Pick<EventMessage, 'partition' | 'offset' | 'id'> {
  /** Names an event that is not a transaction. */
  readonly label?: string;
}

class Publisher {
  readonly running: RunningDelivery;
  readonly #parts: PublisherParts;
  readonly #activity = new Activity();
  readonly #runs = new WeakMap<AbortSignal, PartitionRun>();
  readonly #lastEvents: LastEvents;
  #isDestinationRecorded = false;

  constructor(parts: PublisherParts) {
    const { delivery, settings, selection, log } = parts;
    this.#parts = parts;
    const keyTag = settings.target.broker === 'kafka' ? settings.target.keyTag : undefined;
    const handler: BatchHandler<EventMessage> = {
      itemsMax: BATCH_MESSAGES_MAX,
      encode: messageEncoder(keyTag),
      handle: (batch, context) => this.#attempt(batch[0], context, () => this.#publish(batch, context)),
    };
    const activity = this.#activity;
    const stop = (error: unknown): void => this.running.stop(error);
    this.#lastEvents = new LastEvents({ delivery, activity, rewind: settings.options.rewind === true, log, stop });
    const sendNotice: SendNotice = (notice, context) =>
      this.#attempt({ ...notice, label: NOTICE_LABEL }, context, () => this.#publishNotice(notice, context));
    this.running = consume(delivery, settings.options, { selection, activity, handler, sendNotice, pendingMax: PENDING_MAX });
  }

  /** Records the outcome of `publish` for `status`, and gives a failure its hint. */
  async #attempt(first: FirstEvent, context: BatchContext, publish: () => Promise<number>): Promise<number> {
    const { partition, offset, id: webhookId, label } = first;
    const failures = this.#activity.failuresOf(partition, context.signal);
    try {
      const count = await publish();
      failures.clear();
      this.#recordDestination();
      return count;
    } catch (cause) {
      if (context.signal.aborted) throw cause;
      const { message: reason, hint } = describeError(cause);
      const attempts = context.attempt + 1;
      failures.set(offset, {
        partition,
        offset,
        webhookId,
        attempts,
        reason: label ? `${label}: ${reason}` : reason,
        hint,
        response: undefined,
      });
      if (cause instanceof Oversize) this.running.stop(this.#oversizeError(first, cause));
      throw new BrokerError(`${label ?? `offset ${offset}`} of partition ${partition} was not published: ${reason}`, hint, cause);
    }
  }

  /** The record serves only a warning, so no batch waits for it. After a failure, the next batch writes it. */
  #recordDestination(): void {
    if (this.#isDestinationRecorded) return;
    const { delivery, settings } = this.#parts;
    this.#isDestinationRecorded = true;
    delivery.records.setDestination(destinationOf(settings.target)).catch(() => {
      this.#isDestinationRecorded = false;
    });
  }

  async #publish(batch: Batch<EventMessage>, context: BatchContext): Promise<number> {
    const { link, settings, log } = this.#parts;
    const [first] = batch;
    const { partition, offset } = first;
    const { generation, sender } = this.#runs.get(context.signal) ?? (await this.#beginRun(partition, context.signal));
    const storedThrough = (body: Buffer | undefined) => this.#lastEvents.storedThrough(body, first);
    const send: Send = (messages) => link.send({ partition, generation, messages, storedThrough }, context.signal);
    try {
      return await sender.send(batch, send);
    } catch (error) {
      if (!(error instanceof Oversize) || settings.oversize === 'stop') throw error;
      const count = await send([referenceTo(first)]);
      log.warn({ event: 'publisher-oversize', partition, offset, bytes: error.bytes }, 'published a reference to an oversized event');
      return count;
    }
  }

  async #publishNotice({ partition, offset, id, body }: RewindNotice, { signal }: BatchContext): Promise<number> {
    const { generation } = this.#runs.get(signal) ?? (await this.#beginRun(partition, signal));
    const storedThrough = (last: Buffer | undefined) => this.#lastEvents.storedThrough(last, { partition, offset });
    // It stands for no transaction, so it has the offset of the checkpoint.
    const messages = [{ offset: offset - 1, id, key: String(partition), body: Buffer.from(body) }];
    return this.#parts.link.send({ partition, generation, messages, isNotice: true, storedThrough }, signal);
  }

  async #beginRun(partition: number, signal: AbortSignal): Promise<PartitionRun> {
    const { delivery, selection } = this.#parts;
    const generation = await delivery.records.generation(selection, partition, this.#activity);
    if (generation === undefined) throw new BrokerError(LOST_LEASE, '');
    const run = { generation, sender: new BatchSender() };
    this.#runs.set(signal, run);
    return run;
  }

  #oversizeError({ partition, offset }: FirstEvent, { bytes, refusal }: Oversize): CommandError {
    const skip = this.#parts.delivery.moveCommand(partition, offset + 1);
    return new CommandError(`offset ${offset} of partition ${partition} is an event of ${bytes} bytes, and ${refusal.message}`, {
      code: 'OVERSIZE',
      hint: `${refusal.hint}, add --oversize reference, or skip the event with \`${skip}\``,
    });
  }
}
