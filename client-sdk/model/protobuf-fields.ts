// Writes, measures and reads protobuf fields in the canonical encoding. Field numbers are below 16.
import { type ByteString, type ByteWriter, byteString, zigzag } from './bytes.ts';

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

/** The fields of a message, numbered from 1. Those that are `undefined` or empty are omitted. */
type FieldValues = readonly (ByteString | number | undefined)[];

export function writeMessage(writer: ByteWriter, field: number, values: FieldValues): void {
  writeHeader(writer, field, messageBytes(values));
  writeFields(writer, values);
}

export function messageBytes(values: FieldValues): number {
  let length = 0;
  for (const value of values) if (value !== undefined) length += typeof value === 'string' ? textBytes(value) : 1 + varintBytes(value);
  return length;
}

export function writeFields(writer: ByteWriter, values: FieldValues): void {
  for (let at = 0; at < values.length; at++) {
    const value = values[at];
    if (typeof value === 'string') writeText(writer, at + 1, value);
    else writeOptionalNumber(writer, at + 1, value);
  }
}

export function varintTag(field: number): number {
  return field << 3;
}

export function bytesTag(field: number): number {
  return (field << 3) | 2;
}

/** Reads the fields of one message. `WireReader` implements it for received bytes, and `ByteReader` for stored ones. */
export interface FieldReader {
  readonly bytes: Uint8Array;
  at: number;
  readonly isAtEnd: boolean;
  varint(): number;
  fieldEnd(): number;
  field(): FieldReader;
  skip(tag: number): void;
  fail(problem: string): never;
}

export function readText(reader: FieldReader): ByteString {
  const end = reader.fieldEnd();
  const text = byteString(reader.bytes, reader.at, end);
  reader.at = end;
  return text;
}
