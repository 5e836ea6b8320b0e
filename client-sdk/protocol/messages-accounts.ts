// Account operations and declines of the client protocol as domain types. Field meanings are in client.proto.

import type { SubmittedOperation } from '../model/account-operations.gen.ts';
import type { ByteString } from '../model/bytes.ts';

export type { Decline as WireDecline } from '../model/account-codes.ts';
export type { ByteString };

/** An operation as a client sends it. A node converts hold ids and keys to the digests by which it looks them up. */
export type WireAccountOperation = SubmittedOperation<ByteString, { readonly kind: 'generated' | 'named'; readonly bytes: Uint8Array }>;

export type WireLeg = Extract<WireAccountOperation, { readonly kind: 'leg' }>;

const ASCII = /^[\0-\x7f]*$/;

/** The UTF-8 bytes of well-formed text. */
export function byteStringOf(text: string): ByteString {
  return ASCII.test(text) ? text : Buffer.from(text).toString('latin1');
}

/** The text that these UTF-8 bytes encode. */
export function textOfBytes(bytes: ByteString): string {
  return ASCII.test(bytes) ? bytes : Buffer.from(bytes, 'latin1').toString();
}
