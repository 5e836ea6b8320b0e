// Writes and measures protobuf fields in the canonical encoding. Field numbers are below 16.
import { type ByteString, type ByteWriter, zigzag } from './bytes.ts';

export function writeHeader(writer: ByteWriter, field: number, length: number): void {
  writer.u8((field << 3) | 2);
  writer.varint(length);
}

export function writeText(writer: ByteWriter, field: number, text: ByteString): void {
  if (text === '') return;
  writeHeader(writer, field, text.length);
  writer.raw(text);
}

export function writeNumber(writer: ByteWriter, field: number, value: number): void {
  if (value === 0) return;
  writer.u8(field << 3);
  writer.varint(value);
}

export function textBytes(text: ByteString): number {
  return text === '' ? 0 : bytesField(text.length);
}

/** The encoded size of a length-delimited field with its tag. */
export function bytesField(length: number): number {
  return 1 + varintBytes(length) + length;
}

/** The encoded size of an integer field with its tag. The value 0 is omitted. */
export function numberField(value: number): number {
  return value === 0 ? 0 : 1 + varintBytes(value);
}

/** The size of a non-negative safe integer as a varint. */
export function varintBytes(value: number): number {
  if (value < 0x80) return 1;
  let bytes = 1;
  for (let rest = value; rest >= 0x80; rest = Math.floor(rest / 0x80)) bytes++;
  return bytes;
}

/** Writes an `optional sint64`. */
export function writeTime(writer: ByteWriter, field: number, time: number | undefined): void {
  if (time !== undefined) writeOptionalNumber(writer, field, zigzag(time));
}

export function writeOptionalNumber(writer: ByteWriter, field: number, value: number | undefined): void {
  if (value === undefined) return;
  writer.u8(field << 3);
  writer.varint(value);
}
