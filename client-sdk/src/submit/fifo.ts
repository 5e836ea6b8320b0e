// A FIFO queue with amortized constant-time `push` and `shift`, even if it is large and never becomes empty.

/** The number of consumed slots at the head that may accumulate before the array is compacted. */
const CONSUMED_MAX = 1_024;

export class Fifo<T> {
  #items: (T | undefined)[] = [];
  #head = 0;

  get size(): number {
    return this.#items.length - this.#head;
  }

  get first(): T | undefined {
    return this.#items[this.#head];
  }

  get last(): T | undefined {
    return this.#items.at(-1);
  }

  push(item: T): void {
    this.#items.push(item);
  }

  /** Inserts `items` at the head, in order. */
  pushFront(items: readonly T[]): void {
    this.#items = [...items, ...this.#items.slice(this.#head)];
    this.#head = 0;
  }

  shift(): T | undefined {
    if (this.#head === this.#items.length) return undefined;
    const item = this.#items[this.#head];
    this.#items[this.#head++] = undefined;
    if (this.#head === this.#items.length || (this.#head >= CONSUMED_MAX && this.#head * 2 > this.#items.length)) {
      this.#items = this.#items.slice(this.#head);
      this.#head = 0;
    }
    return item;
  }

  dropLast(): void {
    if (this.size > 0) this.#items.pop();
  }

  toArray(): T[] {
    return this.#items.slice(this.#head) as T[];
  }

  /** Removes the items for which `isWanted` returns false. */
  retain(isWanted: (item: T) => boolean): void {
    this.#items = this.#items.slice(this.#head).filter((item) => item !== undefined && isWanted(item));
    this.#head = 0;
  }
}
