// The records of a consumer, in the space `ledgerline` of its store:
//
//   consumer/NAME/place/P          the checkpoint of partition P
//   consumer/NAME/ahead/P          what was handled out of order after that checkpoint, as JSON
//   consumer/NAME/aside/P/OFFSET   a dead letter, as JSON
//
// A checkpoint is compared and advanced in one write, so an instance that has lost the lease cannot move it back.
// `ahead` only avoids redeliveries. Earlier releases ignore it, so it names its checkpoint and is void with any other.

import type { SetAside } from '../../api/api-derive.ts';
import type { Records, Store } from '../../api/api-store.ts';
import type { TailOptions } from '../../api/api-tail.ts';
import { parsePlace } from '../../input/place.ts';
import { HOME, turnRecord } from '../turn.ts';

/** More dead letters than this mean that the handler itself is broken. */
const SET_ASIDE_MAX = 1_000;
const AHEAD_VERSION = 1;

/** A position in a partition: the `place` of a transaction, or its offset in decimal digits if the place is unknown. */
export type Handled = string;

/** Every transaction up to `through` is handled, except those at the offsets in `except`, which ascend. */
export interface Ahead {
  readonly through: Handled;
  readonly except: readonly number[];
}

export interface Checkpoint {
  /** Everything up to here is handled. */
  readonly place: Handled;
  readonly ahead: Ahead | undefined;
}

export interface Move {
  /** The checkpoint that this instance expects in the store. */
  readonly from: Checkpoint;
  readonly to: Checkpoint;
  /** Stored atomically with the checkpoint that skips them. */
  readonly aside: readonly SetAside[];
}

export class ConsumerPlaces {
  readonly #store: Store<unknown>;
  readonly #name: string;

  constructor(store: Store<unknown>, name: string) {
    this.#store = store;
    this.#name = name;
  }

  /** The name of the consumer's lease. */
  get turn(): string {
    return `consumer/${this.#name}`;
  }

  read(partition: number): Promise<Handled | undefined> {
    return this.#write((records) => records.get(this.#place(partition)));
  }

  /** The checkpoint to resume from; `undefined` for a new consumer. */
  resume(partition: number): Promise<Checkpoint | undefined> {
    return this.#write(async (records) => {
      const place = await records.get(this.#place(partition));
      const text = (await records.list(this.#ahead(partition))).get(this.#ahead(partition));
      const ahead = text === undefined ? undefined : decodeAhead(text, place);
      if (text !== undefined && ahead === undefined) await records.set(this.#ahead(partition), undefined);
      return place === undefined ? undefined : { place, ahead };
    });
  }

  /** Stores the first checkpoint of a partition, unless there is one. Returns the stored checkpoint. */
  begin(partition: number, at: Handled): Promise<Handled> {
    return this.#write(async (records) => {
      const stored = await records.get(this.#place(partition));
      if (stored === undefined) await records.set(this.#place(partition), at);
      return stored ?? at;
    });
  }

  /** Returns false, and changes nothing, if the checkpoint is no longer `from`. Idempotent. */
  move(partition: number, { from, to, aside }: Move): Promise<boolean> {
    return this.#write(async (records) => {
      const stored = await records.get(this.#place(partition));
      // An earlier attempt may have committed although the store reported an error.
      if (stored !== from.place && stored !== to.place) return false;
      if (aside.length > 0) await this.#addAside(records, aside);
      if (from.ahead !== undefined || to.ahead !== undefined) await records.set(this.#ahead(partition), encodeAhead(to));
      if (stored !== to.place) await records.set(this.#place(partition), to.place);
      return true;
    });
  }

  async #addAside(records: Records, aside: readonly SetAside[]): Promise<void> {
    const keys = new Set([...(await records.list(this.#asideOf())).keys(), ...aside.map((one) => this.#asideOf(one))]);
    if (keys.size > SET_ASIDE_MAX) throw new Error(`${SET_ASIDE_MAX} transactions are set aside: handle or forget them first`);
    for (const one of aside) await records.set(this.#asideOf(one), JSON.stringify(one));
  }

  /** Sets the checkpoint unconditionally and revokes the lease, so that the next holder starts from there. */
  async reset(partition: number, to: Handled): Promise<void> {
    await this.#write(async (records) => {
      await records.set(this.#place(partition), to);
      await records.set(this.#ahead(partition), undefined);
      await records.set(turnRecord(this.turn), undefined);
    });
  }

  async setAside(): Promise<readonly SetAside[]> {
    const found = await this.#write((records) => records.list(this.#asideOf()));
    const all = [...found.values()].map((text) => JSON.parse(text) as SetAside);
    return all.sort((one, other) => one.partition - other.partition || one.offset - other.offset);
  }

  async forget(one: SetAside): Promise<void> {
    await this.#write((records) => records.set(this.#asideOf(one), undefined));
  }

  #place(partition: number): string {
    return `consumer/${this.#name}/place/${partition}`;
  }

  #ahead(partition: number): string {
    return `consumer/${this.#name}/ahead/${partition}`;
  }

  #asideOf(one?: SetAside): string {
    return `consumer/${this.#name}/aside/${one === undefined ? '' : `${one.partition}/${one.offset}`}`;
  }

  #write<T>(run: (records: Records) => Promise<T>): Promise<T> {
    return this.#store.write(HOME, (_, records) => run(records));
  }
}

function encodeAhead({ place, ahead }: Checkpoint): string | undefined {
  return ahead === undefined ? undefined : JSON.stringify({ v: AHEAD_VERSION, checkpoint: place, ...ahead });
}

function decodeAhead(text: string, place: Handled | undefined): Ahead | undefined {
  const { v, checkpoint, through, except } = JSON.parse(text) as Ahead & { readonly v: number; readonly checkpoint: Handled };
  return v === AHEAD_VERSION && checkpoint === place ? { through, except } : undefined;
}

export function handledAt({ place, offset }: { readonly place?: string | undefined; readonly offset: number }): Handled {
  return place ?? String(offset);
}

export function isOffsetOnly(handled: Handled): boolean {
  return /^\d+$/.test(handled);
}

export function offsetOf(handled: Handled): number {
  return isOffsetOnly(handled) ? Number(handled) : parsePlace(handled).offset;
}

/** The options of a tail that continues after `handled`. */
export function tailAfter(partition: number, handled: Handled): Pick<TailOptions, 'partition' | 'from' | 'after'> {
  return isOffsetOnly(handled) ? { partition, from: Number(handled) + 1 } : { partition, after: handled };
}
