// Translates a node's rejection into the code, message and hint of a public error.

import type { WireRefusal } from '../../protocol/codec-parts.ts';
import type { ErrorCode } from '../api/api.ts';
import { keyReusedHint, LedgerlineError } from '../api/errors.ts';
import type { CallScope } from '../cluster/call-scope.ts';

/** The error for a rejection that ends a call other than a submit. */
export function refusalError(scope: CallScope, refusal: WireRefusal): LedgerlineError {
  return new LedgerlineError(errorCode(refusal), refusalText(refusal), {
    outcome: scope.isInDoubt ? 'unknown' : refusal.outcome,
    attempts: scope.attempts,
    key: scope.key,
    unknownHint: scope.unknownHint,
    denial: refusal.denial,
    offset: refusal.offset,
  });
}

/** Maps a wire code to a public one. A redirect to another leader that ends a call becomes NO_QUORUM. */
export function errorCode(refusal: WireRefusal): ErrorCode {
  switch (refusal.code) {
    case 'READ_LOCK_WITHOUT_SEEN':
      return 'INVALID';
    case 'NOT_LEADER':
    case 'LEADERSHIP_LOST':
    case 'SHUTTING_DOWN':
      return 'NO_QUORUM';
    default:
      return refusal.code;
  }
}

/** The human-readable message for a rejection. */
export function refusalText(refusal: WireRefusal): string {
  const { offset } = refusal;
  switch (refusal.code) {
    case 'CONFLICT':
      return `lock ${printable(refusal.lock)} was written at offset ${offset}`;
    case 'STALE':
      return `\`seen\` is below the horizon ${offset}: conflicts can no longer be ruled out`;
    case 'SEEN_AHEAD':
      return `\`seen\` is beyond the committed offset ${offset}`;
    case 'VOID':
      return `the key was resolved as void at offset ${offset}`;
    case 'KEY_REUSED':
      return `a transaction with this key is committed at offset ${offset}, with different content`;
    case 'KEY_EXPIRED':
      return `the key was generated before offset ${offset}, the oldest that is remembered`;
    case 'READ_LOCK_WITHOUT_SEEN':
      return 'a read lock needs `seen`';
    default:
      return refusal.detail ?? `refused: ${refusal.code}`;
  }
}

/**
 * A retry is often rebuilt with a later timestamp, or with a balance that the first attempt has changed. A hint that
 * simply recommended another key would make the caller pay twice.
 */
export function refusalHint(
  { code, offset }: WireRefusal,
  { partition, usesAccounts }: { readonly partition: number; readonly usesAccounts: boolean },
): string | undefined {
  if (code !== 'KEY_REUSED') return undefined;
  const call = partition === 1 ? `get(${offset})` : `get(${offset}, { partition: ${partition} })`;
  const scoped = usesAccounts ? ', or as a scoped caller with `accounts.transaction(key)`' : '';
  return keyReusedHint(`\`${call}\`${scoped}`);
}

function printable(name: Uint8Array | undefined): string {
  return name === undefined ? '' : JSON.stringify(Buffer.from(name).toString('utf8'));
}
