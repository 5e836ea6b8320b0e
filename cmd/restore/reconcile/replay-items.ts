// Turns a logged transaction into an item of the call Replay, with operations that have its effects
// (docs/internals/restores.md#the-replay).
import { ByteWriter } from '#model/bytes.js';
import type { Movement, OutcomeHold, OutcomeLeg, TransactionKey } from '#model/outcome.js';
import { TransferRow } from '#model/transfer-row.js';
import { encodeAccountOperations, encodeTransaction, type ReplayItem, VOID_TYPE, type WireAccountOperation } from '#protocol';
import { defined } from '../../../consensus/vocabulary/assert.ts';
import { type Mutation, mutationsOf, withoutSettings, writeMutation } from '../../../consensus/vocabulary/effects.ts';
import { postedOf } from '../../../consensus/vocabulary/posted.ts';
import type { Change, LoggedTransaction } from '../source/logged-changes.ts';
import { plainDigestOf } from './fingerprint.ts';

const NO_BYTES = new Uint8Array(0);

type HoldChange = Extract<Mutation, { readonly kind: 'change' | 'revision' }>;

export function voidItem(key: TransactionKey): ReplayItem {
  const transaction = encodeTransaction({ type: VOID_TYPE, header: 0, locks: [], key, seen: undefined, data: NO_BYTES });
  return { transaction, content: NO_BYTES, outcome: NO_BYTES, operations: NO_BYTES, sharedRefunds: [], timestamp: 0, earlier: [] };
}

/** The offsets of the transactions that this one refunds or reinstates. */
export function originalsOf({ row }: LoggedTransaction): number[] {
  if (row instanceof TransferRow) return [];
  return mutationsOf(row.effects).flatMap((one) =>
    one.kind === 'reversed' || (one.kind === 'step' && !one.isRestoring) ? one.offset : [],
  );
}

/** `changes` replace those of the transaction. `originals` has the key at each offset of `originalsOf`. */
export function replayItem(
  transaction: LoggedTransaction,
  changes: readonly Change[],
  originals: ReadonlyMap<number, TransactionKey>,
): ReplayItem {
  const { row, timestamp } = transaction;
  const derived = new Derivation(transaction, changes, originals);
  return {
    transaction: row.transaction,
    // A plain row has account numbers in place of a hash, and an exclusion can change those.
    content: row instanceof TransferRow && row.isPlain ? plainDigestOf(transaction) : row.content,
    outcome: row.outcome,
    operations: encodeAccountOperations(derived.operations),
    sharedRefunds: derived.sharedRefunds,
    timestamp,
    countedAt: derived.countedAt,
    earlier: [],
  };
}

/** What the account rules read of a transaction that a later one refunds, or whose hold it clears. */
export function earlierOf({ offset, row, outcome }: LoggedTransaction): ReplayItem['earlier'][number] {
  const writer = new ByteWriter();
  for (const mutation of withoutSettings(postedOf(row).mutations())) writeMutation(writer, mutation);
  return { offset, mutations: writer.take(), outcome: outcome.holds.length > 0 ? row.outcome : NO_BYTES };
}

/** The operations of a replay, with the legs of each reversal in its place. */
export function movementsOf(transaction: LoggedTransaction, changes: readonly Change[]): WireAccountOperation[] {
  return new Derivation(transaction, changes, undefined).operations;
}

/** Mutations have account numbers. The outcome has the ids, and lists legs and holds in the same order. */
class Derivation {
  readonly operations: WireAccountOperation[] = [];
  readonly sharedRefunds: number[] = [];
  /** It differs from the timestamp if the transaction is itself a replay. */
  countedAt: number | undefined;
  readonly #transaction: LoggedTransaction;
  readonly #changes: readonly Change[];
  /** Without them, the legs of a reversal become ordinary ones. */
  readonly #originals: ReadonlyMap<number, TransactionKey> | undefined;
  readonly #next = { leg: 0, hold: 0, change: 0 };
  /** What the mutations since the last reversal show about the next one. */
  #reversal = { force: false, reinstate: false };

  constructor(transaction: LoggedTransaction, changes: readonly Change[], originals: ReadonlyMap<number, TransactionKey> | undefined) {
    this.#transaction = transaction;
    this.#changes = changes;
    this.#originals = originals;
    const { row, outcome } = transaction;
    if (row instanceof TransferRow) for (const _ of outcome.legs) this.#addLeg();
    else this.#addAll(mutationsOf(row.effects));
  }

  #addAll(mutations: readonly Mutation[]): void {
    for (let at = 0; at < mutations.length; at++) {
      const mutation = mutations[at] as Mutation;
      switch (mutation.kind) {
        case 'leg':
          if (!mutation.isReversal || this.#originals === undefined) this.#addLeg();
          else if (this.#takeLeg().isForced) this.#reversal.force = true;
          break;
        case 'hold': {
          const hold = this.#takeHold();
          this.operations.push({ kind: 'hold', hold: hold.id, ...this.#movementOf(hold) });
          break;
        }
        case 'change':
        case 'revision':
          // A capture includes the leg that follows it.
          if (this.#maybeCapture(mutation, mutations[at + 1])) at++;
          break;
        case 'step':
        case 'reversed':
          this.#addStep(mutation);
          break;
        case 'open':
        case 'update':
        case 'grant':
        case 'revoke':
        case 'close':
          this.operations.push(defined(this.#changes[this.#next.change++], 'the change of a mutation'));
          break;
        case 'counts':
          this.countedAt = mutation.time;
          break;
        default:
          mutation.kind satisfies 'date' | 'tags' | 'decline';
      }
    }
  }

  #addLeg(): void {
    const leg = this.#takeLeg();
    const { from, to, amount } = this.#movementOf(leg);
    this.operations.push({ kind: 'leg', from, to, amount, force: leg.isForced });
  }

  /** Otherwise, it adds an adjustment or a release. */
  #maybeCapture(change: HoldChange, following: Mutation | undefined): boolean {
    const { id: hold, state, amount: reported, from, to } = this.#takeHold();
    const leg = following?.kind === 'leg' && !following.isReversal ? this.#transaction.outcome.legs[this.#next.leg] : undefined;
    const isCapture =
      state === 'captured' ||
      (change.kind === 'change' ? state === 'open' : change.captured > 0n) ||
      // A late clearing of nothing.
      (state !== 'open' && reported === 0n && leg?.amount === 0n && leg.isForced && leg.from === from && leg.to === to);
    if (!isCapture) {
      this.operations.push(state === 'open' ? { kind: 'adjust', hold, by: 0n } : { kind: 'release', hold });
      return false;
    }
    const { amount, isForced } = this.#takeLeg();
    this.operations.push({ kind: 'capture', hold, amount, keepRest: state === 'open', excess: isForced ? 'forced' : undefined });
    return true;
  }

  /** The last step of a reversal names its original. A reinstatement first restores the originals of that refund. */
  #addStep(step: Extract<Mutation, { readonly kind: 'step' | 'reversed' }>): void {
    const { isRestoring = false, returned = [], shares = [] } = step.kind === 'step' ? step : {};
    this.#reversal.reinstate ||= isRestoring;
    if (isRestoring || this.#originals === undefined) return;
    if (shares.length > 0) this.sharedRefunds.push(this.operations.length);
    const of = defined(this.#originals.get(step.offset), 'the key of an original');
    this.operations.push({ kind: 'reverse', of, ...this.#reversal, amounts: returned.length > 0 ? returned : undefined });
    this.#reversal = { force: false, reinstate: false };
  }

  #takeLeg(): OutcomeLeg {
    return defined(this.#transaction.outcome.legs[this.#next.leg++], 'the leg of a mutation');
  }

  #takeHold(): OutcomeHold {
    return defined(this.#transaction.outcome.holds[this.#next.hold++], 'the hold of a mutation');
  }

  #movementOf({ from, to, amount }: Movement): { from: string; to: string; amount: bigint } {
    const { accounts } = this.#transaction.outcome;
    return { from: defined(accounts[from], 'a payer').id, to: defined(accounts[to], 'a payee').id, amount };
  }
}
