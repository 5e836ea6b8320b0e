// Writes and measures protobuf fields in the canonical encoding. Field numbers are below 16.
import type { ByteString } from './accounts.ts';
import type { ByteWriter } from './bytes.ts';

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
  return text === '' ? 0 : fieldBytes(text.length);
}

export function fieldBytes(length: number): number {
  return 1 + varintBytes(length) + length;
}

export function numberBytes(value: number): number {
  return value === 0 ? 0 : 1 + varintBytes(value);
}

export function varintBytes(value: number): number {
  let bytes = 1;
  for (let rest = value; rest >= 0x80; rest = Math.floor(rest / 0x80)) bytes++;
  return bytes;
}

/** Writes an `optional sint64`. */
export function writeTime(writer: ByteWriter, field: number, time: number | undefined): void {
  if (time !== undefined) writeOptionalNumber(writer, field, time < 0 ? -2 * time - 1 : 2 * time);
}

export function writeOptionalNumber(writer: ByteWriter, field: number, value: number | undefined): void {
  if (value === undefined) return;
  writer.u8(field << 3);
  writer.varint(value);
}
