// The scalar fields of a message description (description.ts), with their range checks.
import { checkedTime } from './account-tags.ts';
import { convert, type Field } from './description.ts';
import { type ByteString, byteStringOf, textOfBytes } from './messages-accounts.ts';
import { checkUint, checkUint32, WireError } from './wire.ts';

const DIGEST_BYTES = 32;
/** 49 digits are enough for the largest value, a sum of 2^32 counters. */
const INTEGER = /^-?[0-9]{1,49}$/;

function scalar<T>(shape: string, absent: T): Field<T> {
  return { shape, encode: (value) => value, decode: (wire = absent) => wire as T };
}

export const bool = scalar('bool', false);
export const string = scalar('string', '');
export const bytes = scalar<Uint8Array>('bytes', new Uint8Array(0));
export const uint32: Field<number> = { ...scalar('uint32', 0), encode: checkUint32 };
export const uint64: Field<number> = { shape: 'uint64', encode: checkUint, decode: (wire = 0, name) => decodedUint(wire, name) };
/** Milliseconds since 1970, which may be negative. */
export const time: Field<number> = {
  shape: 'sint64',
  encode: (value) => value,
  decode: (wire = 0, name) => checkedTime(numberOf(wire, { isSigned: true }), name),
};
export const byteString: Field<ByteString> = convert(string, { decode: byteStringOf, encode: textOfBytes });
/** A decimal integer in a string. */
export const amount: Field<bigint> = convert(string, { decode: integerOf, encode: (value) => String(value) });

/** A uint64 that errors call `what` instead of by the name of its field. */
export function uint64Called(what: string): Field<number> {
  return { ...uint64, encode: (value) => uint64.encode(value, what), decode: (wire) => uint64.decode(wire, what) };
}

/** 32 bytes. `what` names the digest in errors. */
export function digest(what: string): Field<Uint8Array> {
  return convert(bytes, { decode: (value) => digestOf(value, what), encode: (value) => value });
}

/** `values` is indexed by the number on the wire. A number without a value fails to decode. */
export function enumeration<const T>(values: readonly (T | undefined)[], what: string): Field<T> {
  return {
    shape: { values },
    encode: (value) => {
      const number = values.indexOf(value);
      if (number < 1) throw new RangeError(`${value} is not ${/^[aeiou]/.test(what) ? 'an' : 'a'} ${what}`);
      return number;
    },
    decode: (wire = 0) => {
      const value = values[wire as number];
      if (value === undefined) throw new WireError(`${what} ${wire} is unknown`);
      return value;
    },
  };
}

/** Like `enumeration`, but a number without a value decodes to `undefined`, so that later releases can add some. */
export function openEnumeration<const T>(values: readonly (T | undefined)[]): Field<T | undefined> {
  return { shape: { values }, encode: (value) => values.indexOf(value), decode: (wire = 0) => values[wire as number] };
}

function decodedUint(value: unknown, what: string): number {
  const number = numberOf(value, { isSigned: false });
  if (!Number.isSafeInteger(number) || number < 0) throw new WireError(`${what} is not an integer from 0 to 2^53 - 1`);
  return number;
}

/** A 64-bit integer as protobufjs decodes it: a `number`, or a `Long` when the package `long` is loaded. */
function numberOf(value: unknown, { isSigned }: { readonly isSigned: boolean }): number {
  if (typeof value === 'number') return value;
  const { low, high } = Object(value);
  if (typeof low !== 'number' || typeof high !== 'number') return Number.NaN;
  return (isSigned ? high | 0 : high >>> 0) * 2 ** 32 + (low >>> 0);
}

/** Validates a digest of 32 bytes. Throws WireError. */
export function digestOf(value: Uint8Array | undefined, what: string): Uint8Array {
  if (value?.length !== DIGEST_BYTES) throw new WireError(`${what} has ${value?.length ?? 0} bytes, not ${DIGEST_BYTES}`);
  return value;
}

/** Parses a decimal integer. Throws WireError. */
export function integerOf(text: string): bigint {
  if (text === '0') return 0n;
  if (!INTEGER.test(text)) throw new WireError('an amount is not a decimal integer');
  return BigInt(text);
}
