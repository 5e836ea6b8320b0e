// A publisher under test: its processes, the payments that feed it, and the check of what reached the broker.
import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Ledgerline } from '@ledgerline/client';
import type { DeliveryStatus } from '../../../cmd/feeds/delivery/delivery-status.ts';
import { memoryLedger } from '../../../cmd/testkit/index.ts';
import type { BrokerMessage, PlainBroker, TestDestination } from '../../support/brokers/broker.ts';
import type { TestPostgres } from '../../support/postgres.ts';
import { type CleanupScope, Cleanups, temporaryDirectory, until } from '../../support/processes.ts';
import { deliveryOf, type Instance, openShop, urlOf } from '../webhook/instances.ts';

/** The `messageBytesMax` of the brokers. A batch of payments exceeds it, and a single payment does not. */
export const MESSAGE_BYTES_MAX = 32_768;
/** The pause between the rounds of a steady load, which leaves the CPU to the publishers. */
const ROUND_PAUSE_MS = 100;
const ROUND_PAYMENTS = 4;
/** Enough values of the tag `customer` to reach several partitions of a Kafka topic. */
const CUSTOMERS = 10;

/** What the tests of one broker share. */
export interface Rig<Broker extends PlainBroker = PlainBroker> {
  readonly broker: Broker;
  /** The URLs of two PostgreSQL databases. Publishers use the first by default. */
  readonly databases: readonly [string, string];
  /** The Node.js that runs the publishers, if not this one. */
  readonly node?: string;
  /** A `ledgerline` command with a planted bug. */
  readonly program?: string;
}

export async function twoDatabases(postgres: TestPostgres): Promise<Rig['databases']> {
  await postgres.pool().query('CREATE DATABASE second');
  return [urlOf(postgres), urlOf(postgres, { database: 'second' })];
}

/** A scope that ends with the test, and stops what was started last first. */
export function scopeOf(test: CleanupScope): CleanupScope {
  const scope = new Cleanups();
  test.after(() => scope.run());
  return scope;
}

export function eventOf({ body }: BrokerMessage): ReturnType<typeof JSON.parse> {
  return JSON.parse(body);
}

export function offsetsOf(messages: readonly BrokerMessage[], partition = 1): number[] {
  return messages.map(eventOf).flatMap(({ data }) => (data.partition === partition ? (data.offset ?? []) : []));
}

export function range(from: number, to: number): number[] {
  return Array.from({ length: to - from + 1 }, (_, at) => from + at);
}

/** Waits for the log line of a failure, which must have a next step. */
export async function retries(instance: Instance, reason: RegExp): Promise<void> {
  const lines = () => instance.err.match(/^\{.*"feed-retrying".*\}$/gm)?.map((line) => JSON.parse(line)) ?? [];
  const find = () => lines().find((line) => reason.test(line.reason));
  await until('a retry', () => find() !== undefined || instance.code !== undefined).catch(() => undefined);
  assert.ok(find()?.hint, `no retry with a hint for ${reason}:\n${instance.err}`);
}

interface PublisherOptions {
  readonly name: string;
  /** The address of the ledger. */
  readonly url: string;
  /** By default, a new one is created. */
  readonly destination?: TestDestination | undefined;
}

export async function publisherOf(scope: CleanupScope, rig: Rig, { name, url, ...options }: PublisherOptions) {
  const destination = options.destination ?? (await rig.broker.create(name));
  const variables = { LEDGERLINE_URL: url, LEDGERLINE_DATABASE: rig.databases[0] };
  const [directory, defaults] = [await temporaryDirectory(scope), destination.flags];
  const commands = deliveryOf(scope, { command: 'publish', name, defaults, variables, directory, program: rig.program });
  const instances: Instance[] = [];
  const partitions = async (...flags: string[]): Promise<DeliveryStatus['partitions']> => {
    const { out } = await commands.status('-o', 'json', ...flags);
    return JSON.parse(out || '{}').publishers?.[0].partitions ?? [];
  };
  /** Like `until`, with the logs of the instances in its error. */
  const waitFor = (what: string, condition: () => Promise<boolean>) =>
    until(what, condition).catch((cause: Error) => {
      throw new Error([cause.message, ...instances.map(({ err }) => err)].join('\n'), { cause });
    });
  return {
    ...{ ...commands, destination, instances, partitions, waitFor },
    start(flags = ''): Instance {
      const instance = commands.spawn(flags, [rig.node ?? process.execPath]);
      instances.push(instance);
      return instance;
    },
    /** Waits until the broker has this many messages. */
    stores: (count: number) => waitFor(`the broker has ${count} messages`, async () => (await destination.count()) >= count),
  };
}

/** Pays the merchants of `openShop`, in every partition of a ledger. */
export class Payments {
  readonly #ledger: Ledgerline;
  #count = 0;

  constructor(ledger: Ledgerline) {
    this.#ledger = ledger;
  }

  /** Commits this many payments at once, in one partition or in each. */
  async pay(count: number, partitions = range(1, this.#ledger.partitions)): Promise<void> {
    const transfer = (partition: number) => {
      const order = ++this.#count;
      const tags = { customer: `customer-${order % CUSTOMERS}` };
      const payment = { key: `order-${order}`, from: 'buyer', to: `merchants:${7 + (order % 2)}`, amount: 1n, tags };
      return this.#ledger.accounts({ partition }).transfer(payment);
    };
    await Promise.all(partitions.flatMap((partition) => range(1, count).map(() => transfer(partition))));
  }

  /** Keeps paying until `work` has ended. */
  async during(work: () => Promise<void>): Promise<void> {
    let isWorking = true;
    const load = async () => {
      for (; isWorking; await sleep(ROUND_PAUSE_MS)) await this.pay(ROUND_PAYMENTS);
    };
    const stop = () => {
      isWorking = false;
    };
    const results = await Promise.allSettled([work().finally(stop), load()]);
    for (const result of results) if (result.status === 'rejected') throw result.reason;
  }
}

interface ShopOptions extends Omit<PublisherOptions, 'url'> {
  readonly partitions?: number;
}

/** A publisher of a new in-memory ledger. Offset 1 of each partition opens the accounts. */
export async function shopOf(test: CleanupScope, rig: Rig, { partitions: partitionCount = 2, ...options }: ShopOptions) {
  const scope = scopeOf(test);
  const memory = await memoryLedger({ partitions: partitionCount });
  scope.after(() => memory.close());
  const { ledger, url } = memory;
  for (const partition of range(1, partitionCount)) await openShop(ledger, partition);
  const publisher = await publisherOf(scope, rig, { ...options, url });
  const ends = () => Promise.all(range(1, partitionCount).map((partition) => ledger.committedOffset({ partition })));
  const isCaughtUp = async (...flags: string[]) =>
    String((await publisher.partitions(...flags)).map(({ checkpoint }) => checkpoint)) === String(await ends());
  const catchesUp = (...flags: string[]) => publisher.waitFor('the checkpoints reach the end of the log', () => isCaughtUp(...flags));
  return {
    ...{ ...publisher, scope, ledger, url, ends, isCaughtUp, catchesUp },
    payments: new Payments(ledger),
    /** Waits until the broker has stored a few more rounds of payments. */
    progresses: async () => publisher.stores((await publisher.destination.count()) + 4 * ROUND_PAYMENTS),
    /**
     * Reads the broker once, when the checkpoints claim the whole log. Only NATS rules out duplicates and disorder
     * after a fault. With `isCalm` the others must keep the order too, and may repeat events only if an instance has
     * logged a failure, such as a lease that a busy machine has let expire.
     */
    async checkComplete({ isCalm = false } = {}): Promise<BrokerMessage[]> {
      await catchesUp();
      const messages = (await publisher.destination.read()).filter(({ headers }) => 'Ledgerline-Id' in headers);
      const isExact = rig.broker.kind === 'nats' || (isCalm && !publisher.instances.some(({ err }) => err.includes('"feed-retrying"')));
      for (const [at, end] of (await ends()).entries()) {
        const offsets = offsetsOf(messages, at + 1);
        const stored = new Set(offsets);
        const missing = range(1, end).filter((offset) => !stored.has(offset));
        assert.equal(missing.length, 0, `the broker lacks offsets of partition ${at + 1}: ${missing}`);
        if (isExact || isCalm) assert.deepEqual(isExact ? offsets : [...stored], range(1, end));
      }
      checkIds(messages);
      return messages;
    },
  };
}

export type Shop = Awaited<ReturnType<typeof shopOf>>;

/** A reader can drop duplicates by `Ledgerline-Id`: each transaction always has one id, which no other has. */
function checkIds(messages: readonly BrokerMessage[]): void {
  const idOf = ({ headers }: BrokerMessage) => headers['Ledgerline-Id'];
  const placeOf = (message: BrokerMessage) => eventOf(message).data.place;
  const distinct = (of: (message: BrokerMessage) => unknown) => new Set(messages.map(of)).size;
  assert.deepEqual([distinct(idOf), distinct((message) => idOf(message) + placeOf(message))], [distinct(placeOf), distinct(placeOf)]);
}
