// Divides one buffer into columns of equal length. Allocating a buffer costs as much as parsing several transfers.

/** Take the columns of numbers first, so that they are aligned. */
export class ColumnMemory {
  readonly #buffer: ArrayBuffer;
  readonly #length: number;
  #used = 0;

  /** `rowBytes` is the size of one element of each column together. */
  constructor(length: number, rowBytes: number) {
    this.#buffer = new ArrayBuffer(length * rowBytes);
    this.#length = length;
  }

  numbers(): Float64Array {
    return new Float64Array(this.#buffer, this.#take(8), this.#length);
  }

  integers(): Int32Array {
    return new Int32Array(this.#buffer, this.#take(4), this.#length);
  }

  records(bytes: number): DataView {
    return new DataView(this.#buffer, this.#take(bytes), bytes * this.#length);
  }

  #take(bytes: number): number {
    const at = this.#used;
    this.#used += bytes * this.#length;
    return at;
  }
}
