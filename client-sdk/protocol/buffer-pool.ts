// A pool of message buffers. Allocating large buffers repeatedly triggers full garbage collections in V8, even if they
// are short-lived.

/** Smaller buffers are cheap enough to allocate. */
const BYTES_MIN = 16 * 1024;
/** A full message of a list is slightly larger than 512 KiB. Messages with a larger transaction are rare. */
const BYTES_MAX = 768 * 1024;
/** Enough for the messages that a busy client has in flight, or for lists of about 30,000 transfers. */
const POOL_BYTES_MAX = 4 * 1024 * 1024;

export class BufferPool {
  /** Oldest first. */
  readonly #buffers: Buffer[] = [];
  #bytes = 0;

  /** Returns an uninitialized buffer of at least this size. */
  take(bytes: number): Buffer {
    const at = bytes < BYTES_MIN ? -1 : this.#buffers.findIndex(({ length }) => length >= bytes);
    const [spare] = at < 0 ? [] : this.#buffers.splice(at, 1);
    this.#bytes -= spare?.length ?? 0;
    return spare ?? Buffer.allocUnsafe(bytes);
  }

  /** Returns a buffer to the pool. The caller must not use it afterwards. */
  release(buffer: Buffer): void {
    if (buffer.length < BYTES_MIN || buffer.length > BYTES_MAX) return;
    this.#buffers.push(buffer);
    this.#bytes += buffer.length;
    while (this.#bytes > POOL_BYTES_MAX) this.#bytes -= this.#buffers.shift()?.length ?? 0;
  }
}
