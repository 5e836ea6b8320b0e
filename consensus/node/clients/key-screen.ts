// Rules out the keys of a message's transfers by the Bloom filters of the key index, in groups.

import { GROUP_MAX } from '#model/groups.js';
import { DIGEST_BYTES, type TransferRequest } from '#model/request-columns.js';
import type { KeyStore } from '../../ports/key-index.ts';
import type { Submission } from '../../vocabulary/types.ts';

const isAbsent = new Uint8Array(GROUP_MAX);

export interface KeyScreen {
  readonly keyIndex: Pick<KeyStore, 'screen'>;
  readonly partition: number;
  /** Receives the position of each transfer whose key the index certainly lacks. */
  readonly onAbsent: (position: number) => void;
}

/** Screens the submissions from position `first` on. */
export function screenKeys(submissions: readonly Submission[], first: number, { keyIndex, partition, onAbsent }: KeyScreen): void {
  for (let position = first, count = 1; position < submissions.length; position += count) {
    const transfer = submissions[position]?.accounts?.transfer;
    count = 1;
    if (transfer === undefined) continue;
    while (count < GROUP_MAX && follows(submissions[position + count], transfer, count)) count++;
    const { buffer, byteOffset } = transfer.columns.keyIds;
    const ids = new Uint8Array(buffer, byteOffset + transfer.digestAt, DIGEST_BYTES * count);
    isAbsent.fill(0);
    keyIndex.screen?.(partition, ids, isAbsent);
    for (let key = 0; key < count; key++) if (isAbsent[key] === 1) onAbsent(position + key);
  }
}

/** Whether the submission is the transfer that is `distance` places after `first` in its columns. */
function follows(submission: Submission | undefined, first: TransferRequest, distance: number): boolean {
  const transfer = submission?.accounts?.transfer;
  return transfer?.columns === first.columns && transfer.index === first.index + distance;
}
