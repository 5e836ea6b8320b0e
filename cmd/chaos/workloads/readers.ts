// The readers of a run. They tail the log, and record every transaction that they receive.
import { setTimeout as sleep } from 'node:timers/promises';
import { type CommittedTransaction, LedgerlineError } from '@ledgerline/client';
import { keyJson } from '../../../rpc/formats/transaction-json.ts';
import type { Random } from '../../shared/random.ts';
import { BATCH_MS, PINNED_MARK } from '../record/calls.ts';
import type { Client } from './recorder.ts';
import type { Workload, WorkloadContext } from './workload.ts';

/** Tails collect on the nodes that no fault has hit lately. Replacing some this often spreads them again. */
const RENEWAL_MS = 2_000;
/** A pinned reader moves to another node after about this long, so that it does not stay with a removed node. */
const PINNED_MS = 8_000;
/** A pinned reader starts up to this many transactions back, so that it also catches up from older entries. */
const REWIND_MAX = 200;

export type Received = { offset: number; key?: string }[];

/** The readers that every run has. The SDK chooses their nodes, so they must keep up whichever node fails. */
export async function startReaders(context: WorkloadContext): Promise<Workload> {
  const readers = new Readers(context, (await context.reader.ledger.committedOffset()) + 1);
  return { loops: [], background: [Infinity, RENEWAL_MS, RENEWAL_MS].map((forMs) => () => readers.followAnyNode(forMs)) };
}

export class Readers {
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

  /** A tail that fails over between the nodes. It ends after `forMs`, but not while it is behind the others. */
  followAnyNode(forMs: number): Promise<void> {
    return this.#follow(this.#context.reader, { from: this.#next, untilMs: performance.now() + forMs });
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
    const reader = `reader-${++this.#count}${node === undefined ? '' : PINNED_MARK + node}`;
    const tail = client.ledger.tail({ from, node });
    const received: Received = [];
    let failure: unknown;
    const reading = (async () => {
      for await (const transaction of tail) received.push(this.#receive(transaction));
    })().catch((error: unknown) => {
      failure = error;
    });
    const request = { op: 'tail', reader, from, received: [] as Received } as const;
    let last = from - 1;
    let isBehind = false;
    const nextBatch = async () => {
      const goal = this.#next - 1;
      await sleep(BATCH_MS);
      last = received.at(-1)?.offset ?? last;
      isBehind = node === undefined && last < goal;
      return { received: received.splice(0) };
    };
    try {
      while (failure === undefined && !signal.aborted && (isBehind || performance.now() < untilMs))
        await recorder.call(client, request, nextBatch);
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
