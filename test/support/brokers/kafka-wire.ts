// The primitive types of Kafka's protocol, in the versions without tagged fields.

/** Splits a connection into its messages, without their length prefixes. */
export async function* framesOf(socket: AsyncIterable<Buffer>): AsyncGenerator<Buffer, undefined> {
  let pending = Buffer.alloc(0);
  for await (const chunk of socket) {
    pending = Buffer.concat([pending, chunk]);
    while (pending.length >= 4 && pending.length >= 4 + pending.readUInt32BE()) {
      const end = 4 + pending.readUInt32BE();
      yield pending.subarray(4, end);
      pending = pending.subarray(end);
    }
  }
}

export class WireReader {
  #rest: Buffer;

  constructor(buffer: Buffer) {
    this.#rest = buffer;
  }

  /** Takes everything that is left by default. */
  take(length = this.#rest.length): Buffer {
    const taken = this.#rest.subarray(0, length);
    this.#rest = this.#rest.subarray(length);
    return taken;
  }

  int16(): number {
    return this.take(2).readInt16BE();
  }

  int32(): number {
    return this.take(4).readInt32BE();
  }

  /** Null reads as empty, here and for bytes and arrays. */
  string(): string {
    return this.take(Math.max(0, this.int16())).toString();
  }

  bytes(): Buffer {
    return this.take(Math.max(0, this.int32()));
  }

  array<Item>(read: () => Item): Item[] {
    return Array.from({ length: Math.max(0, this.int32()) }, read);
  }
}

export function int16(value: number): Buffer {
  const buffer = Buffer.alloc(2);
  buffer.writeInt16BE(value);
  return buffer;
}

export function int32(value: number): Buffer {
  const buffer = Buffer.alloc(4);
  buffer.writeInt32BE(value);
  return buffer;
}

export function string(value: string | null): Buffer {
  return value === null ? int16(-1) : struct(int16(Buffer.byteLength(value)), Buffer.from(value));
}

export function bytes(value: Buffer): Buffer {
  return struct(int32(value.length), value);
}

export function array(items: readonly Buffer[]): Buffer {
  return struct(int32(items.length), ...items);
}

export function struct(...fields: readonly Buffer[]): Buffer {
  return Buffer.concat(fields);
}
