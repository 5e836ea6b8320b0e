// The transactions of one partition that were read but are not handled yet, and the checkpoint that follows from them:
// the position just before the oldest. A handled transaction is forgotten at once, so one blocked key costs only the
// memory of its own backlog.
import { type Ahead, type Checkpoint, type Handled, offsetOf } from './places.ts';

export class Pending {
  /** By offset, ascending. `before` is the read position just before the transaction. */
  readonly #entries = new Map<number, { readonly before: Handled; readonly bytes: number }>();
  /** The offsets that an earlier run left unhandled, and that were not read again yet. */
  readonly #unread: Set<number>;
  /** An earlier run handled everything up to this offset, except `#unread`. */
  readonly #resumedThrough: number;
  #read: Handled;
  /** The handled transaction with the highest offset. */
  #highest: { readonly place: Handled; readonly offset: number };
  #bytes = 0;

  constructor({ place, ahead }: Checkpoint) {
    const through = ahead?.through ?? place;
    this.#read = place;
    this.#unread = new Set(ahead?.except);
    this.#resumedThrough = offsetOf(through);
    this.#highest = { place: through, offset: this.#resumedThrough };
  }

  get size(): number {
    return this.#entries.size;
  }

  get bytes(): number {
    return this.#bytes;
  }

  /** The position after which reading continues. */
  get read(): Handled {
    return this.#read;
  }

  get oldestOffset(): number | undefined {
    return this.#entries.keys().next().value;
  }

  /** Everything up to here is handled. */
  get checkpoint(): Handled {
    return this.#entries.values().next().value?.before ?? this.#read;
  }

  /** What is handled after the checkpoint, if anything. */
  get ahead(): Ahead | undefined {
    const { place, offset } = this.#highest;
    if (offset <= offsetOf(this.checkpoint)) return undefined;
    return { through: place, except: [...this.#entries.keys(), ...this.#unread].filter((one) => one <= offset) };
  }

  /** Whether an earlier run has handled the transaction that is read next. */
  isHandled(offset: number): boolean {
    return offset <= this.#resumedThrough && !this.#unread.has(offset);
  }

  add(offset: number, place: Handled, bytes: number): void {
    this.#entries.set(offset, { before: this.#read, bytes });
    this.#bytes += bytes;
    this.advance(offset, place);
  }

  /** Everything up to this position is read, and was either added or needs no handling. */
  advance(offset: number, place: Handled): void {
    this.#read = place;
    for (const unread of this.#unread) {
      if (unread > offset) break;
      this.#unread.delete(unread);
    }
  }

  /** The transaction was handled, or became a dead letter. */
  finish(offset: number, place: Handled): void {
    this.#bytes -= this.#entries.get(offset)?.bytes ?? 0;
    this.#entries.delete(offset);
    if (offset > this.#highest.offset) this.#highest = { place, offset };
  }
}
