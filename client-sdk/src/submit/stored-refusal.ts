// Recognizes the transaction in which `transact` stored the result of a function that refused or wrote nothing. It uses
// the key, but has no effect.
import { ANSWER_TYPE } from '../../protocol/transaction.ts';

interface Content {
  readonly type: string;
  readonly data?: Uint8Array | undefined;
  readonly deltas?: readonly { readonly kind: string }[] | undefined;
  readonly legs?: readonly unknown[] | undefined;
  readonly holds?: readonly unknown[] | undefined;
}

/** The type alone is no proof, because any write can have it. A grant can hide the record of the result. */
export function isStoredRefusal({ type, data, deltas = [], legs = [], holds = [] }: Content): boolean {
  const hasOnlyResult = deltas.length <= 1 && deltas.every(({ kind }) => kind === 'record') && !data?.length;
  return type === ANSWER_TYPE && hasOnlyResult && legs.length + holds.length === 0;
}
