// Produces random valid protobuf encodings of a message of client.proto that all have the same meaning. It is driven by
// the schema and shares no code with the codec under test.
import protobuf from 'protobufjs';
import type { Random } from '../../cmd/shared/random.ts';

const SCHEMA = protobuf.loadSync('client-sdk/client.proto').resolveAll();
/** Field 100 as a varint, bytes, fixed64, fixed32, and a group with a nested group. */
const UNKNOWN_FIELDS = ['a006ffffffffffffffffff01', 'a20601ff', 'a1060102030405060708', 'a50601020304', 'a3060801ab06ac06a406'];

type Value = bigint | Uint8Array;

/** Re-encodes `bytes`, an encoding of the message `name` in which no singular field occurs twice. */
export function reencode(name: string, bytes: Uint8Array, random: Random): Buffer {
  return Buffer.concat(new Reencoder(random).fields(SCHEMA.lookupType(name), bytes));
}

class Reencoder {
  readonly #random: Random;
  /** An unknown field is refused anywhere inside a transaction. */
  #isInTransaction = false;

  constructor(random: Random) {
    this.#random = random;
  }

  /** Encoded fields. They can be split into consecutive parts anywhere. */
  fields(type: protobuf.Type, bytes: Uint8Array): Buffer[] {
    const values = valuesOf(type, bytes);
    const wasInTransaction = this.#isInTransaction;
    const isClosed = wasInTransaction || type.name === 'Transaction';
    this.#isInTransaction = isClosed;
    const sequences = type.fieldsArray.map((field) => this.#occurrences(field, values.get(field.id) ?? []));
    this.#isInTransaction = wasInTransaction;
    if (!isClosed && this.#random.chance(0.3)) sequences.push([Buffer.from(this.#random.pick(UNKNOWN_FIELDS), 'hex')]);
    // Fields are interleaved at random; the occurrences of one field keep their order.
    const turns = this.#random.shuffle(sequences.flatMap((sequence) => sequence.map(() => sequence)));
    return turns.flatMap((sequence) => sequence.splice(0, 1));
  }

  #occurrences(field: protobuf.Field, values: readonly Value[]): Buffer[] {
    if (field.repeated) return values.map((value) => this.#element(field, value));
    const isMessage = field.resolvedType instanceof protobuf.Type;
    const [value] = values;
    if (value === undefined) {
      const hasPresence = isMessage || field.partOf !== null;
      if (hasPresence || this.#random.chance(0.5)) return [];
      return [...this.#overwritten(field), this.#field(field.id, isVarint(field) ? 0n : Buffer.alloc(0))];
    }
    if (!(field.resolvedType instanceof protobuf.Type) || typeof value === 'bigint')
      return [...this.#overwritten(field), this.#field(field.id, value)];
    const inner = this.fields(field.resolvedType, value);
    const cut = this.#random.integer(0, inner.length);
    const parts = this.#random.chance(0.5) ? [inner] : [inner.slice(0, cut), inner.slice(cut)];
    return [...this.#overwritten(field), ...parts.map((part) => this.#field(field.id, Buffer.concat(part)))];
  }

  /** Occurrences of the field, or of other members of its oneof, that a later occurrence replaces. */
  #overwritten(field: protobuf.Field): Buffer[] {
    if (this.#random.chance(0.6)) return [];
    const others = field.partOf?.fieldsArray.filter((other) => other !== field) ?? [];
    if (others.length > 0) return [this.#junk(field), this.#junk(this.#random.pick(others))];
    return field.resolvedType instanceof protobuf.Type ? [] : [this.#junk(field)];
  }

  #junk(field: protobuf.Field): Buffer {
    if (!(field.resolvedType instanceof protobuf.Type)) return this.#field(field.id, isVarint(field) ? 1n : Buffer.from('junk'));
    return this.#field(field.id, Buffer.concat(field.resolvedType.fieldsArray.map((inner) => this.#junk(inner))));
  }

  #element(field: protobuf.Field, value: Value): Buffer {
    if (typeof value === 'bigint') return this.#field(field.id, this.#random.chance(0.5) ? value : this.#varint(value, 10));
    const type = field.resolvedType;
    return this.#field(field.id, type instanceof protobuf.Type ? Buffer.concat(this.fields(type, value)) : value);
  }

  /** The reference implementation limits tags and lengths to 5 bytes. */
  #field(id: number, value: Value): Buffer {
    if (typeof value === 'bigint') return Buffer.concat([this.#varint(BigInt(id * 8), 5), this.#varint(value, 10)]);
    return Buffer.concat([this.#varint(BigInt(id * 8 + 2), 5), this.#varint(BigInt(value.length), 5), value]);
  }

  #varint(value: bigint, bytesMax: number): Buffer {
    const bytesMin = this.#random.chance(0.2) ? this.#random.integer(2, bytesMax) : 1;
    const digits: number[] = [];
    for (let rest = value; rest > 0n || digits.length < bytesMin; rest >>= 7n) digits.push(Number(rest & 0x7fn));
    return Buffer.from(digits.map((digit, at) => (at < digits.length - 1 ? digit | 0x80 : digit)));
  }
}

function isVarint(field: protobuf.Field): boolean {
  return field.resolvedType instanceof protobuf.Enum || ['uint32', 'uint64', 'sint64', 'bool'].includes(field.type);
}

/** The values of each field by its number, with packed numbers unpacked. */
function valuesOf(type: protobuf.Type, bytes: Uint8Array): Map<number, Value[]> {
  const values = new Map<number, Value[]>();
  const varint = (from: protobuf.Reader): bigint => BigInt(from.uint64().toString());
  for (const reader = protobuf.Reader.create(bytes); reader.pos < reader.len; ) {
    const tag = reader.uint32();
    const field = type.fieldsById[tag >>> 3];
    if (field === undefined) throw new Error(`${type.name} has no field ${tag >>> 3}`);
    const list = values.get(field.id) ?? [];
    values.set(field.id, list);
    if ((tag & 7) === 0) list.push(varint(reader));
    else if (!isVarint(field)) list.push(reader.bytes());
    else for (const packed = protobuf.Reader.create(reader.bytes()); packed.pos < packed.len; ) list.push(varint(packed));
  }
  return values;
}
