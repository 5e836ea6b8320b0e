// Encodes a request with packed legs from the text of docs/reference/encodings.md, without the product's writer of that
// field.
import protobuf from 'protobufjs/minimal.js';
import { encodeAnnotations, encodeTransaction, isPackable, TRANSFER_TYPE, type WireLeg, WireReader } from '#protocol';

export type RequestFields = Parameters<typeof encodeTransaction>[0];

/** The content of the field. The legs need not be valid. */
export function packLegs(legs: readonly WireLeg[]): Uint8Array {
  const writer = protobuf.Writer.create();
  for (const { from, to, amount, upTo } of legs)
    writer
      .bytes(Buffer.from(from, 'latin1'))
      .bytes(Buffer.from(to, 'latin1'))
      .uint64(Number(2n * amount + (upTo ? 1n : 0n)));
  return writer.finish();
}

/** Field 15, which is both a transaction in its request and the packed legs in their transaction. */
export function field15(...parts: readonly Uint8Array[]): Buffer {
  return Buffer.from(protobuf.Writer.create().uint32(0x7a).bytes(Buffer.concat(parts)).finish());
}

/** Like `encodeTransaction`, with packed legs if the operations allow them. */
export function encodePacked(fields: RequestFields): Buffer {
  const { accountOperations = [], annotations, ...logged } = fields;
  if (!isPackable(accountOperations)) return encodeTransaction(fields);
  const head = new WireReader(encodeTransaction(logged), 1).view();
  return field15(
    head.subarray(fields.type === TRANSFER_TYPE ? 2 + TRANSFER_TYPE.length : 0),
    Buffer.from(annotations === undefined ? '' : encodeAnnotations(annotations), 'latin1'),
    field15(packLegs(accountOperations)),
  );
}

/** Whether `part` is a subarray of `whole`, which shows that a parser has not copied it. */
export function isSubarray(part: Uint8Array | undefined, whole: Uint8Array): boolean {
  return part?.buffer === whole.buffer && part.byteOffset >= whole.byteOffset && part.byteOffset < whole.byteOffset + whole.length;
}
