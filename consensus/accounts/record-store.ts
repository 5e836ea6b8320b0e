// Numbered records of any length, in pages of typed arrays. They are outside the JavaScript heap, whose limit does not
// grow with the machine. Only `overwrite` changes written bytes, so a reader stays valid after its record is
// replaced or deleted.
import { ByteReader, uint32At } from '#model/bytes.js';
import { defined } from '../vocabulary/assert.ts';

/** With the longest metadata, a page has about 1 MiB, which is copied in well under a millisecond. */
const PAGE_RECORDS = 1024;
/** Each record is preceded by its length. */
const LENGTH_BYTES = 4;
/** The free space of a repacked page, as a share of its records. Less would save memory, but copy more often. */
const SLACK_SHARE = 1 / 8;
/** The same for a page that is trimmed. Without any, one batch of scattered updates would copy every page. */
const TRIMMED_SLACK_SHARE = 1 / 32;
/** A nearly empty page grows by this much, so that it is not repacked for every record. */
const SLACK_BYTES_MIN = 1024;
/** The last page doubles instead, and by at least this much, because it receives the new records. */
const GROWTH_BYTES_MIN = 4096;
/** A page is trimmed when its records take less than this share of it. `accounts.memory` counts only the records. */
const USED_SHARE_MIN = 3 / 4;
const LAST_PAGE_USED_SHARE_MIN = 1 / 3;

/** A list as of one moment, whose items are decoded on demand. */
export interface FrozenList<Item> {
  readonly length: number;
  at(position: number): Item;
  /** Includes the buffers that the store has replaced since. It visits every page. */
  memoryBytes(): number;
}

class Page {
  /** The position of each record in `bytes`, or 0 if there is none. */
  readonly starts = new Uint32Array(PAGE_RECORDS);
  /** Records are appended, and never move within it. `repack` replaces it. */
  bytes = new Uint8Array(0);
  end = 0;
  liveBytes = 0;

  append(row: number, record: Uint8Array): void {
    for (let at = 0; at < LENGTH_BYTES; at++) this.bytes[this.end++] = record.length >>> (8 * at);
    this.starts[row] = this.end;
    this.bytes.set(record, this.end);
    this.end += record.length;
    this.liveBytes += LENGTH_BYTES + record.length;
  }

  delete(row: number): void {
    const start = this.starts[row] as number;
    if (start === 0) return;
    this.starts[row] = 0;
    this.liveBytes -= LENGTH_BYTES + lengthAt(this.bytes, start);
  }

  trim(): void {
    this.repack(TRIMMED_SLACK_SHARE * this.liveBytes);
  }

  /** Moves the live records to a new buffer. Adjacent ones are copied together. */
  repack(freeBytes: number): void {
    const { starts, bytes } = this;
    const packed = new Uint8Array(this.liveBytes + Math.ceil(freeBytes));
    let [runStart, runEnd, packedEnd] = [0, 0, 0];
    for (let row = 0; row < PAGE_RECORDS; row++) {
      const start = starts[row] as number;
      if (start === 0) continue;
      if (start - LENGTH_BYTES !== runEnd) {
        packed.set(bytes.subarray(runStart, runEnd), packedEnd);
        packedEnd += runEnd - runStart;
        runStart = start - LENGTH_BYTES;
      }
      starts[row] = packedEnd + start - runStart;
      runEnd = start + lengthAt(bytes, start);
    }
    packed.set(bytes.subarray(runStart, runEnd), packedEnd);
    this.bytes = packed;
    this.end = this.liveBytes;
  }
}

export class RecordStore {
  readonly #pages: (Page | undefined)[] = [];

  /** The allocated memory. It visits every page. */
  get memoryBytes(): number {
    return this.#pages.reduce((bytes, page) => bytes + (page === undefined ? 0 : page.starts.byteLength + page.bytes.length), 0);
  }

  get(number: number): ByteReader | undefined {
    const page = this.#pages[pageOf(number)];
    const start = page?.starts[number % PAGE_RECORDS] ?? 0;
    return page === undefined || start === 0 ? undefined : readerAt(page.bytes, start);
  }

  /** Copies the record. */
  set(number: number, record: Uint8Array): void {
    const page = this.#pages[pageOf(number)] ?? this.#addPage(pageOf(number));
    this.delete(number);
    const bytes = LENGTH_BYTES + record.length;
    if (page.end + bytes > page.bytes.length) page.repack(bytes + this.#growthOf(page));
    page.append(number % PAGE_RECORDS, record);
  }

  /**
   * Replaces the next bytes of `record` with those from `start` up to `end`. `get` must have returned it since the last
   * `set` or `delete`. Other readers and frozen lists may see the change, so none may read those bytes afterwards.
   */
  overwrite(record: ByteReader, source: Uint8Array, start: number, end: number): void {
    const { bytes } = record;
    for (let from = start, to = record.advance(end - start); from < end; from++, to++) bytes[to] = source[from] as number;
  }

  delete(number: number): void {
    const page = this.#pages[pageOf(number)];
    if (page === undefined) return;
    page.delete(number % PAGE_RECORDS);
    const shareMin = page === this.#pages.at(-1) ? LAST_PAGE_USED_SHARE_MIN : USED_SHARE_MIN;
    if (page.liveBytes + GROWTH_BYTES_MIN < shareMin * page.bytes.length) page.trim();
  }

  /** The current records with these numbers, which must exist. It copies only their positions. */
  freeze<Item>(numbers: Uint32Array, decode: (record: ByteReader) => Item): FrozenList<Item> {
    const buffers = new Array<Uint8Array>(this.#pages.length);
    const starts = new Uint32Array(numbers.length);
    for (let position = 0; position < numbers.length; position++) {
      const number = numbers[position] as number;
      const page = defined(this.#pages[pageOf(number)], 'the page of a record');
      buffers[pageOf(number)] = page.bytes;
      starts[position] = page.starts[number % PAGE_RECORDS] as number;
    }
    const at = (position: number): Item => {
      const number = defined(numbers[position], 'an item of the list');
      return decode(readerAt(buffers[pageOf(number)] as Uint8Array, starts[position] as number));
    };
    const memoryBytes = (): number =>
      buffers.reduce(
        (bytes, buffer, index) => bytes + (buffer === this.#pages[index]?.bytes ? 0 : buffer.length),
        numbers.byteLength + starts.byteLength,
      );
    return { length: numbers.length, at, memoryBytes };
  }

  #growthOf(page: Page): number {
    const { liveBytes } = page;
    return page === this.#pages.at(-1) ? Math.max(liveBytes, GROWTH_BYTES_MIN) : Math.max(SLACK_SHARE * liveBytes, SLACK_BYTES_MIN);
  }

  #addPage(index: number): Page {
    if (index >= this.#pages.length) this.#pages.at(-1)?.trim();
    while (this.#pages.length < index) this.#pages.push(undefined);
    const page = new Page();
    this.#pages[index] = page;
    return page;
  }
}

export function* itemsOf<Item>(list: FrozenList<Item>): Generator<Item, void> {
  for (let position = 0; position < list.length; position++) yield list.at(position);
}

function pageOf(number: number): number {
  return Math.floor(number / PAGE_RECORDS);
}

function lengthAt(bytes: Uint8Array, start: number): number {
  return uint32At(bytes, start - LENGTH_BYTES);
}

function readerAt(bytes: Uint8Array, start: number): ByteReader {
  return new ByteReader(bytes, start, start + lengthAt(bytes, start));
}
