// The `log` workload: submits transactions with data, and tails the log, recording every transaction received.
import { setTimeout as sleep } from 'node:timers/promises';
import { type CommittedTransaction, LedgerlineError } from '@ledgerline/client';
import { keyJson } from '../../../rpc/formats/transaction-json.ts';
import type { Random } from '../../shared/random.ts';
import { LOG_WORKLOAD_TYPE } from '../record/calls.ts';
import { type Client, receiptFields } from './recorder.ts';
import { sdkTransport, type Workload, type WorkloadContext, WRITE_MS, Writer, writeOptions } from './workload.ts';

/** A reader writes one line of the history per interval. */
export const BATCH_MS = 500;
/** A pinned reader moves to another node after about this long, so that it does not stay with a removed node. */
const PINNED_MS = 8_000;
/** A pinned reader starts up to this many transactions back, so that it also catches up from older entries. */
const REWIND_MAX = 200;
const RESOLVE_BACKOFF_MS = 200;

export type Received = { offset: number; key?: string }[];

export async function startLog(context: WorkloadContext): Promise<Workload> {
  const writer = new Writer(context, sdkTransport(context.recorder));
  const readers = new Readers(context, (await context.reader.ledger.committedOffset()) + 1);
  const submit = (random: Random): Promise<unknown> => {
    if (random.chance(0.1)) return writer.repeat(random);
    const key = writer.newKey();
    const data = `data ${Buffer.from(random.bytes(random.integer(4, 48))).toString('base64url')}`;
    // A transaction with a generated key has no prefix, so it is sent only to a cluster that the run owns.
    if (context.runPrefix === '' && random.chance(0.3)) return submitWithGeneratedKey(context, { key, data }, random);
    return writer.perform(
      {
        request: { op: 'submit', key, data },
        send: async (ledger, options) => receiptFields(await ledger.submit({ type: LOG_WORKLOAD_TYPE, key, data }, options)),
      },
      random,
    );
  };
  const pinned = (name: string) => {
    const random = context.random.fork(name);
    return () => readers.followOneNode(random);
  };
  return {
    loops: [{ share: 1, inFlightMax: 512, operation: submit }],
    background: [() => readers.followAnyNode(), pinned('first reader'), pinned('second reader')],
  };
}

/** Nodes remember generated keys separately, and only for a while, so an unknown outcome is resolved at once. */
async function submitWithGeneratedKey(
  { clients, recorder, signal }: WorkloadContext,
  request: { readonly key: string; readonly data: string },
  random: Random,
): Promise<void> {
  const client = random.pick(clients);
  const send = () => client.ledger.submit({ type: LOG_WORKLOAD_TYPE, data: request.data }, writeOptions(random)).then(receiptFields);
  const { key, outcome } = await recorder.call(client, { op: 'submit', ...request }, send);
  while (outcome === 'unknown' && !signal.aborted) {
    if ((await recorder.resolve(client, { key, isGenerated: true }, { deadlineMs: WRITE_MS })).outcome === 'ok') return;
    await sleep(RESOLVE_BACKOFF_MS);
  }
}

class Readers {
  readonly #context: WorkloadContext;
  /** The first offset of the run. */
  readonly #first: number;
  /** The offset after the highest one that a reader has received. */
  #next: number;
  #count = 0;

  constructor(context: WorkloadContext, first: number) {
    this.#context = context;
    this.#first = first;
    this.#next = first;
  }

  /** One tail for the whole run, which fails over between the nodes. */
  followAnyNode(): Promise<void> {
    return this.#follow(this.#context.reader, { from: this.#next, untilMs: Number.POSITIVE_INFINITY });
  }

  followOneNode(random: Random): Promise<void> {
    return this.#follow(random.pick(this.#context.clients), {
      node: random.pick(this.#context.nodes()),
      from: Math.max(this.#first, this.#next - random.integer(0, REWIND_MAX)),
      untilMs: performance.now() + PINNED_MS * random.between(0.5, 1.5),
    });
  }

  async #follow(client: Client, plan: { readonly node?: string; readonly from: number; readonly untilMs: number }): Promise<void> {
    const { recorder, signal } = this.#context;
    const { node, from, untilMs } = plan;
    const reader = `reader-${++this.#count}${node === undefined ? '' : `@${node}`}`;
    const tail = client.ledger.tail({ from, node });
    const received: Received = [];
    let failure: unknown;
    const reading = (async () => {
      for await (const transaction of tail) received.push(this.#receive(transaction));
    })().catch((error: unknown) => {
      failure = error;
    });
    const request = { op: 'tail', reader, from, received: [] as Received } as const;
    const nextBatch = async () => {
      await sleep(BATCH_MS);
      return { received: received.splice(0) };
    };
    try {
      while (failure === undefined && !signal.aborted && performance.now() < untilMs) await recorder.call(client, request, nextBatch);
      if (failure !== undefined && !LedgerlineError.is(failure)) throw failure;
      if (failure !== undefined) await recorder.call(client, request, () => Promise.reject(failure));
    } finally {
      tail.close();
      await reading;
    }
  }

  #receive({ offset, key }: CommittedTransaction): Received[number] {
    this.#next = Math.max(this.#next, offset + 1);
    const name = keyJson(key);
    return typeof name === 'string' && name.startsWith(this.#context.runPrefix) ? { offset, key: name } : { offset };
  }
}
