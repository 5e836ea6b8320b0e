// The fields with which the messages of peer.proto are described (client-sdk/protocol/description.ts). Raft messages
// are on the hot path, and have hand-written codecs instead.

import { ledgerline } from '#gen/peer.js';
import { description, type Field, scalars, WireError } from '#protocol';
import { DIGEST_BYTES } from '../../consensus/vocabulary/types.ts';
import { readNodeId } from './peer-codec.ts';
import { ProtocolError, readInteger } from './wire-numbers.ts';

/** A field that `read` validates. `read` throws `ProtocolError`. */
export function validated<Wire, T extends Wire>(field: Field<Wire>, read: (value: Wire, name: string) => T): Field<T> {
  return { ...field, decode: (wire, name) => read(field.decode(wire, name), name) };
}

/** Rejects a value unless `isValid` holds. `expected` describes a valid value. */
export function text(isValid: (value: string) => boolean, expected: string): Field<string> {
  return validated(scalars.string, (value, name) => {
    if (!isValid(value)) throw new ProtocolError(`${name} is not ${expected}`);
    return value;
  });
}

/** An integer from `min` to `max`. `what` replaces the name of the field in errors. */
export function integer(min: number, { max = Number.MAX_SAFE_INTEGER, what }: { max?: number; what?: string } = {}): Field<number> {
  const decode = (wire: unknown, name: string): number => {
    const value = readInteger(wire ?? 0, min, what ?? name);
    if (value > max) throw new ProtocolError(`${name} is ${value}, more than ${max}`);
    return value;
  };
  return { ...scalars.uint64, decode };
}

export const nodeId = validated(scalars.string, readNodeId);

/** Decodes to a copy, because a digest outlives its message. */
export const digest = validated(scalars.bytes, (bytes, name): Uint8Array => {
  if (bytes.length !== DIGEST_BYTES) throw new ProtocolError(`${name} has ${bytes.length} bytes, not ${DIGEST_BYTES}`);
  return Uint8Array.from(bytes);
});

/** Binds a description to the message `name` of peer.proto. The decoder throws `ProtocolError`. */
export function peerCodec<T>(name: keyof typeof ledgerline.peer.v1, field: Field<T>) {
  const codec = description.codec(ledgerline.peer.v1, name, field);
  const decode = (bytes: Uint8Array): T => {
    try {
      return codec.decode(bytes);
    } catch (cause) {
      throw cause instanceof WireError ? new ProtocolError(cause.message, { cause }) : cause;
    }
  };
  return { encode: codec.encode, decode };
}
