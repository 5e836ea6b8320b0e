// Keeps a consumer or a feed from rewinding if a replayed payment would reach its receiver under a new id. Outside a
// scoped caller's key prefix, the id derives from the position in the log (`idempotencyKeyOf`), which a replay changes.
import { LedgerlineError } from '../api/errors.ts';
import { selectsOtherKeys } from '../read/read-rights.ts';
import type { CallerRecord } from './caller-records.ts';

const NEW_IDS = Symbol.for('ledgerline.newIds');

export interface Rewinding {
  readonly label: string;
  readonly partition: number;
  /** The rights with which the lost transactions were read. */
  readonly stored: CallerRecord | undefined;
  /** Whether the present caller is scoped. */
  readonly isScoped: boolean;
  /** The step that moves the checkpoint to the first offset that the receiver may lack. */
  readonly move: string;
}

export function keepsIds({ stored, isScoped }: Pick<Rewinding, 'stored' | 'isScoped'>): boolean {
  return stored?.grant === undefined ? !isScoped : stored.changedAt === undefined && !selectsOtherKeys(stored.grant, stored.filter);
}

/** `error` has a `restoredOffset`. Throws OTHER_HISTORY unless every id stays the same. */
export function checkKeepsIds(error: LedgerlineError, { label, partition, stored, isScoped, move }: Rewinding): void {
  if (keepsIds({ stored, isScoped })) return;
  const { offset, restoredOffset, message } = error;
  const refusal = new LedgerlineError('OTHER_HISTORY', `${label} cannot continue in partition ${partition}: ${message}`, {
    ...{ offset, restoredOffset, cause: error },
    hint: `it does not rewind, because a replayed payment outside its caller's key prefix gets a new id, and the receiver could book it twice. Undo in the receiver what it got after offset ${restoredOffset}, unless it deduplicates by your order id. Then ${move}, and start again`,
  });
  throw Object.defineProperty(refusal, NEW_IDS, { value: true });
}

export function wouldChangeIds(error: unknown): boolean {
  return NEW_IDS in Object(error);
}
