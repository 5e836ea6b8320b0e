// Account operations and declines of the client protocol as domain types. Field meanings are in client.proto.
import type { AccountDeclineReason, AccountStatus } from './types/account-effects.ts';

/** UTF-8 bytes as a string with one character for each byte. For ASCII this is the text itself. */
export type ByteString = string;

export interface WireDecline {
  readonly reason: AccountDeclineReason;
  readonly leg: number;
  /** Empty if the reason applies to a hold or to the transaction to be reversed. */
  readonly account: ByteString;
}

/**
 * A limit of `null` means no limit. In an update, `undefined` leaves the value unchanged. An empty `metadata` string
 * stands for `{}`. On a client, `Hold` is the hold's id and `Key` has the key's bytes. A node converts both to the
 * digests by which it looks them up.
 */
export type WireAccountOperation<Hold = ByteString, Key = { readonly kind: 'generated' | 'named'; readonly bytes: Uint8Array }> =
  | { readonly kind: 'leg'; readonly from: ByteString; readonly to: ByteString; readonly amount: bigint; readonly upTo: boolean }
  | {
      readonly kind: 'open';
      readonly id: ByteString;
      readonly asset: ByteString;
      readonly min: bigint | null;
      readonly max: bigint | null;
      readonly metadata: ByteString;
    }
  | {
      readonly kind: 'update';
      readonly id: ByteString;
      readonly min: bigint | null | undefined;
      readonly max: bigint | null | undefined;
      readonly status: AccountStatus | undefined;
      readonly metadata: ByteString | undefined;
    }
  | {
      readonly kind: 'hold';
      readonly hold: Hold;
      readonly from: ByteString;
      readonly to: ByteString;
      readonly amount: bigint;
      readonly expiresInMs: number | undefined;
    }
  | { readonly kind: 'capture'; readonly hold: Hold; readonly amount: bigint | undefined; readonly keepRest: boolean }
  | { readonly kind: 'release'; readonly hold: Hold }
  | { readonly kind: 'reverse'; readonly of: Key };

const ASCII = /^[\0-\x7f]*$/;

/** The UTF-8 bytes of well-formed text. */
export function byteStringOf(text: string): ByteString {
  return ASCII.test(text) ? text : Buffer.from(text).toString('latin1');
}

/** The text that these UTF-8 bytes encode. */
export function textOfBytes(bytes: ByteString): string {
  return ASCII.test(bytes) ? bytes : Buffer.from(bytes, 'latin1').toString();
}
