// Changes the checkpoints and the definition of a delivery. Every write of an instance locks and checks the definition
// first. An instance with other filters or another cluster therefore cannot advance a checkpoint, even if it was paused
// during the change.
import { hash, randomUUID } from 'node:crypto';
import { isDeepStrictEqual } from 'node:util';
import type { Records, Store } from '@ledgerline/client';
import { type CallerRecord, type ConsumerRecords, isOffsetOnly, leaseRecordKey, offsetOf } from '@ledgerline/client/internal';
import { CommandError, usageError } from '../../shared/exit.ts';
import { shellLine } from '../../shared/shell.ts';
import { type Activity, activityKey } from './delivery-activity.ts';
import type { DeliveryDatabase } from './delivery-database.ts';
import {
  consumerRecords,
  DEFINITION_VERSION,
  type Definition,
  type DeliveryName,
  labelOf,
  originKey,
  prefixOf,
  readCheckpoints,
  readDefinition,
  readRecords,
  type StoredCheckpoint,
  writeRecords,
} from './delivery-records.ts';
import { recordDeparture } from './rewind-record.ts';
import { keepLoss } from './stream-losses.ts';

const GENERATION_DIGITS = 16;
export const LOST_LEASE = 'this instance has lost its lease, after a takeover or a move';

/** A checkpoint of an earlier cluster that the connected one continues. */
export interface InheritedCheckpoint extends StoredCheckpoint {
  readonly partition: number;
  /** The offset to rewind to, if a restore has lost the checkpoint. */
  readonly fork: number | undefined;
}

/** What an instance delivers. */
export interface Selection {
  readonly filters: readonly string[];
  readonly partitions: readonly number[];
}

export interface DeliveryIdentity extends DeliveryName {
  /** The id of the connected cluster. */
  readonly cluster: string;
  /** The `move` command for a hint. */
  readonly moveCommand: (partition: number, offset: number | 'OFFSET') => string;
}

export class DeliveryRecords {
  readonly #database: DeliveryDatabase;
  readonly #identity: DeliveryIdentity;
  readonly #key: string;

  constructor(database: DeliveryDatabase, identity: DeliveryIdentity) {
    this.#database = database;
    this.#identity = identity;
    this.#key = `${prefixOf(identity)}/definition`;
  }

  /** The checkpoints by partition. */
  async checkpoints(): Promise<ReadonlyMap<number, StoredCheckpoint>> {
    return (await readRecords(this.#database, (records) => readCheckpoints(records, this.#identity))) ?? new Map();
  }

  /** The name and rights with which a partition was last read. */
  caller(partition: number): Promise<CallerRecord | undefined> {
    return readRecords(this.#database, async (records) => (await this.#consumer(records).callers()).get(partition));
  }

  /**
   * Stores the definition, and the checkpoints in `first` that are missing. Returns the partitions of those. A rewind
   * commits with the definition, which stops the instances of the earlier cluster.
   */
  start(selection: Selection, first: ReadonlyMap<number, number>, inherited: readonly InheritedCheckpoint[]): Promise<readonly number[]> {
    return writeRecords(this.#database, async (records) => {
      const { cluster } = this.#identity;
      const stored = await this.#definition(records);
      const consumer = this.#consumer(records);
      const begun: number[] = [];
      for (const [partition, offset] of first) {
        if ((await consumer.read(partition)) !== undefined) continue;
        await consumer.begin(partition, String(offset), cluster);
        await this.#setOrigin(records, partition, String(offset));
        begun.push(partition);
      }
      const clusters = { ...stored?.clusters };
      for (const partition of begun) clusters[partition] = cluster;
      for (const { partition, position, fork, cluster: earlier } of inherited) {
        const present = (await consumer.read(partition)) ?? position;
        // The consumer checks a cursor again, but an offset that was moved meanwhile is unchecked.
        if (clusters[partition] !== earlier || (present !== position && isOffsetOnly(present))) continue;
        clusters[partition] = cluster;
        await recordDeparture(records, { prefix: prefixOf(this.#identity), partition }, earlier);
        if (fork === undefined) continue;
        await consumer.rewind(partition, { from: position, fork: String(fork), cluster });
        await keepLoss(records, this.#identity, partition, () => this.#setOrigin(records, partition, randomUUID()));
      }
      await this.#check(records, { v: DEFINITION_VERSION, ...stored, clusters }, selection);
      // The consumer also deletes records, and would retry indefinitely without that privilege.
      await records.set(this.#key, undefined);
      await this.#store(records, { filters: selection.filters, clusters });
      return begun;
    });
  }

  /** The store for the consumer. Its writes fail permanently once the definition no longer matches. */
  fencedStore(selection: Selection, activity: Activity): Store<unknown> {
    const { kind, store, label } = this.#database;
    const fence = async (records: Records): Promise<void> => {
      const definition = await this.#definition(records);
      if (definition === undefined)
        throw new CommandError(`the checkpoint of ${labelOf(this.#identity)} has disappeared from ${label}`, {
          code: 'NOT_FOUND',
          hint: `restore the database, or run the ${kind.noun} again, which repeats the events since --from`,
        });
      await this.#check(records, definition, selection);
      if (definition.filters === undefined) await this.#store(records, { ...definition, filters: selection.filters });
    };
    return {
      write: (_, run, options) =>
        store.write(
          kind.space,
          (db, records) => fence(records).then(() => run(db, activity.attachTo(records, prefixOf(this.#identity)))),
          options,
        ),
      read: (_, run) => store.read(kind.space, run),
      spaces: (prefix) => store.spaces(prefix),
      drop: (space) => store.drop(space),
      isTransient: (error) => store.isTransient(error),
    };
  }

  /**
   * Makes `offset` the next one to deliver, in the connected cluster. Returns the previous checkpoint. Only a move to
   * the present position unlocks the filters, so that a mistyped filter after any other move is still refused.
   * `repeats` is true if events that were delivered out of order will be sent again, and `releases` if the next run
   * may have another caller.
   */
  async move(
    partition: number,
    offset: number,
    caller: string,
  ): Promise<StoredCheckpoint & Readonly<Record<'repeats' | 'releases', boolean>>> {
    const { kind, cluster } = this.#identity;
    const missing = new CommandError(`${this.#database.label} has no checkpoint of ${labelOf(this.#identity)} in partition ${partition}`, {
      code: 'NOT_FOUND',
      hint: `check the name, --partition and --database; the first \`ledgerline ${kind.command} run\` creates the checkpoint`,
    });
    if (!(await this.checkpoints()).has(partition)) throw missing;
    return writeRecords(this.#database, async (records) => {
      const { filters, clusters = {} } = (await this.#definition(records)) ?? {};
      const consumer = this.#consumer(records);
      const [position, previous] = [await consumer.read(partition), clusters[partition]];
      if (position === undefined || previous === undefined) throw missing;
      const unlocks = previous === cluster && offsetOf(position) === offset - 1;
      const isRunning = (await records.get(leaseRecordKey(consumer.leaseName))) !== undefined;
      const recorded = (await consumer.callers()).get(partition);
      // What was handled beyond a checkpoint includes the offsets that the old filters or rights excluded.
      const isAheadValid = previous === cluster && recorded?.changedAt === undefined;
      let repeats = false;
      for (const one of unlocks ? Object.keys(clusters).map(Number) : [partition]) {
        const before = await consumer.resume(one);
        const to = one === partition ? String(offset - 1) : (before?.position ?? '0');
        await consumer.reset(one, to, () => isAheadValid, one === partition ? cluster : clusters[one]);
        if ((await consumer.resume(one))?.ahead !== undefined) continue;
        repeats ||= offsetOf(before?.ahead?.through ?? '0') > offsetOf(to);
        // Skipping an event of a running delivery, or of one's own, must not hand it to another tenant.
        if (!unlocks && isRunning) continue;
        // Each partition has its own grants, so a change is accepted separately in each.
        if (one !== partition) continue;
        if (unlocks || recorded?.name !== caller) await consumer.forgetCaller(one);
        else await consumer.changeCaller(one, () => ({ ...recorded, changedAt: undefined }));
      }
      await consumer.acceptCluster(partition, cluster);
      await this.#setOrigin(records, partition, randomUUID());
      if (previous !== cluster) await recordDeparture(records, { prefix: prefixOf(this.#identity), partition }, previous);
      await records.set(activityKey(prefixOf(this.#identity)), undefined);
      await this.#store(records, { filters: unlocks ? undefined : filters, clusters: { ...clusters, [partition]: cluster } });
      const releases = recorded !== undefined && !(await consumer.callers()).has(partition);
      return { position, cluster: previous, repeats, releases };
    });
  }

  /**
   * Identifies one gapless sequence of a partition's events: a destination that has one of them has received all the
   * earlier ones. A move, a rewind or other filters start another generation. Returns `undefined` if the instance
   * has lost its lease or its cluster, because its events may then belong to an earlier generation.
   */
  generation({ filters }: Selection, partition: number, activity: Activity): Promise<string | undefined> {
    return readRecords(this.#database, async (records) => {
      const origin = await records.get(originKey(this.#identity, partition));
      // These are read last, so that they show any move or rewind that has set the origin.
      const lease = await records.get(leaseRecordKey(prefixOf(this.#identity)));
      const cluster = (await this.#definition(records))?.clusters[partition];
      if (!activity.isOwnLease(lease) || cluster !== this.#identity.cluster) return undefined;
      return hash('sha256', JSON.stringify([this.#identity.name, filters, origin])).slice(0, GENERATION_DIGITS);
    });
  }

  /** Runs a transaction that no takeover, move or rewind can overtake. Rejects if one has already happened. */
  async asHolder<T>(partition: number, activity: Activity, run: (records: Records) => Promise<T>): Promise<T> {
    const outcome = await writeRecords(this.#database, async (records) => {
      const isOwnCluster = (await this.#definition(records))?.clusters[partition] === this.#identity.cluster;
      const isHolder = isOwnCluster && activity.isOwnLease(await records.get(leaseRecordKey(prefixOf(this.#identity))));
      return isHolder ? { result: await run(records) } : undefined;
    });
    if (outcome === undefined) throw new Error(LOST_LEASE);
    return outcome.result;
  }

  /** A description of the last destination that has acknowledged events. */
  destination(): Promise<string | undefined> {
    return readRecords(this.#database, (records) => records.get(this.#destinationKey));
  }

  setDestination(destination: string): Promise<void> {
    return writeRecords(this.#database, (records) => records.set(this.#destinationKey, destination));
  }

  get #destinationKey(): string {
    return `${prefixOf(this.#identity)}/destination`;
  }

  /** The first origin is the first checkpoint, so a new database that starts there has the same generation. */
  async #setOrigin(records: Records, partition: number, origin: string): Promise<void> {
    if (this.#identity.kind.hasGenerations) await records.set(originKey(this.#identity, partition), origin);
  }

  /** The error for a checkpoint that is not valid in the connected cluster. */
  otherHistory(partition: number, why: string): CommandError {
    const { moveCommand } = this.#identity;
    return new CommandError(`${labelOf(this.#identity)} cannot continue in partition ${partition}: ${why}`, {
      code: 'OTHER_HISTORY',
      hint: `check --url and --database. If the cluster was restored, run \`${moveCommand(partition, 'OFFSET')}\` with the first offset that the backup lacks, or with the one after the checkpoint if that is lower. If it was restored twice, use the lower offset of the two. For an unrelated cluster, use another name`,
    });
  }

  async #check(records: Records, { filters, clusters }: Definition, selection: Selection): Promise<void> {
    const { cluster, moveCommand } = this.#identity;
    if (filters !== undefined && !isDeepStrictEqual(filters, selection.filters)) {
      // The filters always name a partition.
      const partition = Number(filters.at(-1));
      const next = offsetOf((await this.#consumer(records).read(partition)) ?? '0') + 1;
      throw usageError(
        `${labelOf(this.#identity)} has the filters \`${shellLine(filters)}\`, and this instance has \`${shellLine(selection.filters)}\``,
        `to change them, stop all instances, move the ${this.#identity.kind.noun} to its present position, now with \`${moveCommand(partition, next)}\`, and start the new ones. To send what the old filters have skipped, then move it to an earlier offset`,
      );
    }
    const other = selection.partitions.find((partition) => clusters[partition] !== cluster);
    if (other !== undefined) throw this.otherHistory(other, `its checkpoint belongs to the cluster ${clusters[other]}`);
  }

  #definition(records: Records): Promise<Definition | undefined> {
    return readDefinition(records, this.#identity);
  }

  #store(records: Records, definition: Omit<Definition, 'v'>): Promise<void> {
    return records.set(this.#key, JSON.stringify({ v: DEFINITION_VERSION, ...definition }));
  }

  #consumer(records: Records): ConsumerRecords {
    return consumerRecords(records, this.#identity);
  }
}
