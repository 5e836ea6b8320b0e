// Detects that the gateway has lost a partition. It polls each partition that is in use with a linearizable read, which
// needs no writes, and which an isolated or stalled node cannot answer. rpc/http acts on the result.
import type { ClusterStatus, Ledgerline } from '@ledgerline/client';
import { sleep } from '@ledgerline/client/internal';
import type { Logger } from 'pino';
import { PARTITIONS_MAX } from '../../consensus/vocabulary/limits.ts';
import type { Contact } from '../../rpc/http/api-context.ts';
import { describeError } from '../shared/exit.ts';

const POLL_MS = 1_000;
/** The deadline of a poll. It outlasts a failover, which can take 5 s, and lets streams end within 15 s. */
const LOST_MS = 7_000;
/** Polling stops when no request or stream has used the partition for this many polls. */
const IDLE_POLLS_MAX = 60;
/** Other codes come from a cluster that responds, but is slow or refuses the poll. */
const LOST_CODES = ['UNREACHABLE', 'NO_QUORUM'];

interface Monitored {
  contact: Contact;
  idlePolls: number;
}

export class ContactMonitor {
  readonly #client: () => Promise<Ledgerline>;
  readonly #log: Logger;
  readonly #closing: AbortSignal;
  readonly #partitions = new Map<number, Monitored>();
  /** One call covers all partitions, so they share it. */
  #status: Promise<ClusterStatus | undefined> | undefined;

  /** `client` returns a shared client, which its owner closes. */
  constructor(client: () => Promise<Ledgerline>, log: Logger, closing: AbortSignal) {
    this.#client = client;
    this.#log = log;
    this.#closing = closing;
  }

  /** Returns the result of the latest poll, or `leader` before the first. Starts polling if necessary. */
  contactWith(partition: number): Contact {
    const monitored = this.#partitions.get(partition);
    if (monitored !== undefined) monitored.idlePolls = 0;
    else if (partition <= PARTITIONS_MAX) void this.#monitor(partition);
    return monitored?.contact ?? 'leader';
  }

  /** Never rejects. */
  async #monitor(partition: number): Promise<void> {
    const monitored: Monitored = { contact: 'leader', idlePolls: 0 };
    this.#partitions.set(partition, monitored);
    while (!this.#closing.aborted && monitored.idlePolls++ < IDLE_POLLS_MAX) {
      const interval = sleep(POLL_MS, this.#closing, { ref: false });
      const { contact, reason } = await this.#poll(partition);
      if (contact !== monitored.contact && !this.#closing.aborted) this.#logChange(partition, contact, reason);
      monitored.contact = contact;
      await interval;
    }
    this.#partitions.delete(partition);
  }

  async #poll(partition: number): Promise<{ readonly contact: Contact; readonly reason?: string }> {
    let hasCurrentFollower = false;
    // The followers are queried meanwhile, because that takes several seconds beside unresponsive nodes.
    const timer = setInterval(async () => {
      hasCurrentFollower = await this.#hasCurrentFollower(partition);
    }, POLL_MS).unref();
    try {
      await (await this.#client()).committedOffset({ partition, deadlineMs: LOST_MS });
      return { contact: 'leader' };
    } catch (error) {
      const { code, message } = describeError(error);
      if (!LOST_CODES.includes(code)) return { contact: 'leader' };
      return { contact: hasCurrentFollower ? 'follower' : 'none', reason: message };
    } finally {
      clearInterval(timer);
    }
  }

  /** If the leader is unreachable, `status` gets `committed` from a linearizable read on a follower. Never rejects. */
  async #hasCurrentFollower(partition: number): Promise<boolean> {
    this.#status ??= this.#client()
      .then((ledger) => ledger.status({ deadlineMs: LOST_MS }))
      .catch(() => undefined);
    const status = await this.#status;
    this.#status = undefined;
    return status?.partitions[partition - 1]?.committed !== undefined;
  }

  #logChange(partition: number, contact: Contact, reason: string | undefined): void {
    const effect = contact === 'none' ? 'ending its streams, and failing its requests early' : 'failing its requests early';
    if (contact === 'leader') this.#log.info({ event: 'partition-reachable', partition }, 'reached the leader of a partition again');
    else this.#log.error({ event: 'partition-unreachable', partition, reason }, `cannot reach a leader of a partition: ${effect}`);
  }
}
