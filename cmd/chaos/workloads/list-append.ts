// The `list-append` workload, after Elle (Kingsbury and Alvaro, 2020): transactions read and append to a few contended
// lists. Every element is unique, so each read shows which appends preceded it.
import type { Decision } from '@ledgerline/client';
import { defined } from '../../../consensus/vocabulary/assert.ts';
import type { Random } from '../../shared/random.ts';
import type { Call } from '../record/calls.ts';
import { receiptFields } from './recorder.ts';
import { READ_MS, sdkTransport, type Workload, type WorkloadContext, Writer } from './workload.ts';

const TYPE = 'chaos.list-append.v1';
/** The number of lists in use at any time. */
const ACTIVE_LISTS = 5;
/** A list is retired after this many attempts to append to it, which bounds the size of a read. */
const APPENDS_MAX = 32;

type Steps = Extract<Call, { op: 'list-append' }>['steps'];

export async function startListAppend(context: WorkloadContext): Promise<Workload> {
  const lists = new Lists(context);
  return {
    loops: [
      // With a higher limit, the writes queued during an outage would only conflict with each other.
      { share: 0.55, inFlightMax: 8, operation: (random) => lists.write(random) },
      { share: 0.45, inFlightMax: 48, operation: (random) => lists.read(random) },
    ],
  };
}

class Lists {
  readonly #context: WorkloadContext;
  readonly #writer: Writer;
  readonly #active: { name: string; appends: number }[];
  #listCount = 0;
  #valueCount = 0;

  constructor(context: WorkloadContext) {
    this.#context = context;
    this.#writer = new Writer(context, sdkTransport(context.recorder));
    this.#active = Array.from({ length: ACTIVE_LISTS }, () => this.#newList());
  }

  write(random: Random): Promise<unknown> {
    if (random.chance(0.05)) return this.#writer.repeat(random);
    const [first = '', second = '', third = ''] = random.shuffle(this.#active).map(({ name }) => name);
    // Two transactions that start together, so that they conflict even under light load. Each reads the list that the
    // other appends to (write skew), or both append to the same list (lost update).
    if (random.chance(0.25)) {
      const other = random.chance(0.6) ? { reads: [first], appends: [second] } : { reads: [], appends: [first] };
      return Promise.all([this.#transact({ reads: [second], appends: [first] }, random), this.#transact(other, random)]);
    }
    return this.#transact({ reads: random.chance(0.7) ? [third] : [], appends: random.chance(0.3) ? [first, second] : [first] }, random);
  }

  /** Most reads are pinned to one node, so that a follower or a deposed leader must prove that it is current. */
  read(random: Random): Promise<unknown> {
    const { recorder, reader } = this.#context;
    const node = random.chance(0.75) ? random.pick(this.#context.nodes()) : undefined;
    const names = this.#active.map(({ name }) => name);
    return recorder.call({ name: node === undefined ? reader.name : `${reader.name}@${node}` }, { op: 'read-lists' }, async () => {
      const { values } = await reader.ledger.state().multiGet(names, { at: 'linearizable', node, deadlineMs: READ_MS });
      return { lists: Object.fromEntries(names.map((name, at) => [name, parseList(values[at])])) };
    });
  }

  #transact({ reads, appends }: { readonly reads: string[]; readonly appends: string[] }, random: Random): Promise<unknown> {
    const key = this.#writer.newKey();
    const planned = appends.map((append) => ({ append, value: this.#nextValue(append) }));
    // The steps are the stored result, so a retry reports the reads of the attempt that committed.
    const decide = async (decision: Decision): Promise<Steps> => {
      const read = async (name: string) => ({ read: name, values: parseList(await decision.get(name)) });
      const seen = await Promise.all([...appends, ...reads].map(read));
      for (const [at, { append, value }] of planned.entries()) decision.put(append, JSON.stringify([...(seen[at]?.values ?? []), value]));
      return [...seen, ...planned];
    };
    return this.#writer.perform(
      {
        request: { op: 'list-append', key, steps: planned },
        async send(ledger, options) {
          const { value, receipt } = await ledger.transact({ type: TYPE, key, ...options }, decide);
          return { steps: value, ...receiptFields(defined(receipt, 'the receipt of a transaction with a key')) };
        },
      },
      random,
    );
  }

  #nextValue(name: string): number {
    const list = this.#active.find((one) => one.name === name);
    if (list !== undefined && ++list.appends >= APPENDS_MAX) Object.assign(list, this.#newList());
    return ++this.#valueCount;
  }

  #newList(): { name: string; appends: number } {
    return { name: `${this.#context.prefix}list-${++this.#listCount}`, appends: 0 };
  }
}

function parseList(value: Uint8Array | undefined): number[] {
  return value === undefined ? [] : JSON.parse(Buffer.from(value).toString());
}
