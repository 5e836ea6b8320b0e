// The workload interface, and the client behaviour that all workloads share: short deadlines, retries, resolving
// in-doubt keys, and resending writes with the same idempotency key.
import type { CallOptions, Ledgerline } from '@ledgerline/client';
import type { Random } from '../../shared/random.ts';
import type { Call, WriteCall } from '../record/calls.ts';
import type { OpenLoop } from './driver.ts';
import type { GatewayAddress } from './gateway-client.ts';
import type { Client, Recorder, ResolveCall, WriteRequest } from './recorder.ts';

/** The usual deadline of a write. It outlasts a failover, so that the SDK's own retries are tested. */
export const WRITE_MS = 3_000;
/** The deadline of a read. A read from a node that is down occupies a slot of its loop for this long. */
export const READ_MS = 1_500;
/** The number of earlier writes that are kept to be repeated, in each of two samples. */
const SAMPLE_SIZE = 128;

export interface WorkloadContext {
  /** The prefix of every account, state key and idempotency key of this workload. */
  readonly prefix: string;
  /** The prefix of the whole run. */
  readonly runPrefix: string;
  readonly clients: readonly Client[];
  /** A client that writes only during the set-up, so that it is the last to learn of a new leader. */
  readonly reader: Client;
  readonly recorder: Recorder;
  readonly random: Random;
  /** The number of customer accounts. */
  readonly accounts: number;
  /** If it is set, `bank` uses the HTTP API instead of the SDK. */
  readonly gateway?: GatewayAddress | undefined;
  /** Aborted when the load stops. */
  readonly signal: AbortSignal;
  nodes(): readonly string[];
}

export interface Workload {
  /** `share` is the loop's fraction of the workload's rate. */
  readonly loops: readonly (Pick<OpenLoop, 'inFlightMax' | 'operation'> & { readonly share: number })[];
  /** Long operations, each of which runs again whenever it finishes. They must return once `signal` is aborted. */
  readonly background?: readonly (() => Promise<void>)[];
}

/** A write that can be sent any number of times, through any client. */
export interface Write {
  readonly request: WriteRequest;
  send(ledger: Ledgerline, options: CallOptions): Promise<Partial<WriteCall>>;
}

/** What the client knows about a write after all its calls. */
export type WriteStatus = 'committed' | 'declined' | 'void' | 'refused' | 'unknown';

/** Sends and records the calls of a `Writer`. A method that records several attempts returns the last one. */
export interface Transport<Sent> {
  send(client: Client, write: Sent, options: CallOptions): Promise<Call>;
  resolve(client: Client, key: string, options: CallOptions): Promise<ResolveCall>;
}

export function sdkTransport(recorder: Recorder): Transport<Write> {
  return {
    send: (client, write, options) => recorder.call(client, write.request, () => write.send(client.ledger, options)),
    resolve: (client, key, options) => recorder.resolve(client, { key }, options),
  };
}

export class Writer<Sent extends Pick<Write, 'request'> = Write> {
  readonly #context: WorkloadContext;
  readonly #transport: Transport<Sent>;
  /** Settled writes: the latest ones, and a uniform sample of the whole run. */
  readonly #recent: Sent[] = [];
  readonly #sample: Sent[] = [];
  #settledCount = 0;
  #keyCount = 0;

  constructor(context: WorkloadContext, transport: Transport<Sent>) {
    this.#context = context;
    this.#transport = transport;
  }

  newKey(): string {
    return `${this.#context.prefix}${++this.#keyCount}`;
  }

  /**
   * Sends a write, sometimes from several clients at once. An unknown outcome is retried, resolved, or left to the end
   * of the run. A refused write is never retried, because a retry would hide that it had committed after all.
   */
  async perform(write: Sent, random: Random): Promise<WriteStatus> {
    const senders = random.shuffle(this.#context.clients).slice(0, random.chance(0.08) ? 3 : 1);
    const statuses = await Promise.all(senders.map((client) => this.#send(write, client, writeOptions(random))));
    return this.settle(write, (['committed', 'declined', 'unknown'] as const).find((one) => statuses.includes(one)) ?? 'refused', random);
  }

  /** Continues as `perform` does, for a write that has already been sent with the result `first`. */
  async settle(write: Sent, first: WriteStatus, random: Random): Promise<WriteStatus> {
    const status = first === 'unknown' && !this.#context.signal.aborted ? await this.#followUp(write, random) : first;
    if (status !== 'refused' && status !== 'unknown') this.#remember(write, random);
    return status;
  }

  /** Sends a settled write again, which must not change its result. */
  async repeat(random: Random): Promise<void> {
    const writes = random.chance(0.5) ? this.#recent : this.#sample;
    if (writes.length > 0) await this.#send(random.pick(writes), random.pick(this.#context.clients), { deadlineMs: WRITE_MS });
  }

  async #followUp(write: Sent, random: Random): Promise<WriteStatus> {
    const client = random.pick(this.#context.clients);
    const choice = random.fraction();
    if (choice < 0.2) return 'unknown';
    if (choice < 0.65) {
      const status = await this.#send(write, client, { deadlineMs: WRITE_MS });
      return status === 'refused' ? 'unknown' : status;
    }
    const { result } = await this.#transport.resolve(client, write.request.key, { deadlineMs: WRITE_MS });
    return result ?? 'unknown';
  }

  async #send(write: Sent, client: Client, options: CallOptions): Promise<WriteStatus> {
    const { outcome } = await this.#transport.send(client, write, options);
    return outcome === 'ok' ? 'committed' : outcome;
  }

  /** Reservoir sampling (Vitter's algorithm R) keeps keys from before every restart and failover. */
  #remember(write: Sent, random: Random): void {
    const count = this.#settledCount++;
    this.#recent[count % SAMPLE_SIZE] = write;
    const slot = count < SAMPLE_SIZE ? count : random.integer(0, count);
    if (slot < SAMPLE_SIZE) this.#sample[slot] = write;
  }
}

/** Some calls are cancelled in flight or get a short deadline, so that unknown outcomes occur even without a fault. */
export function writeOptions(random: Random): CallOptions {
  const choice = random.fraction();
  if (choice < 0.04) return { deadlineMs: WRITE_MS, signal: AbortSignal.timeout(random.integer(1, 4)) };
  return { deadlineMs: choice < 0.12 ? random.integer(5, 400) : WRITE_MS };
}
