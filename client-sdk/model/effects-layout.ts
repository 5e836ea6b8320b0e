// The layout of effects and of the mutations to which a transfer row expands ("Account effects" in log/FORMAT.md).
// vocabulary/effects.ts has the other mutations.
import type { ByteWriter } from './bytes.ts';

/** Effects begin with the u32 lengths of their mutations and of their outcome. */
export const EFFECTS_HEADER_BYTES = 8;

export const KIND_LEG = 1;
export const KIND_REVERSAL_LEG = 2;
/** Cluster format 3 adds this kind and all higher ones. */
export const KIND_DATE = 9;
export const KIND_TAGS = 10;

/** The size of a leg, and the positions of its fields. */
export const LEG_BYTES = 48;
export const LEG_AT = {
  isForced: 1,
  from: 4,
  to: 8,
  amount: 12,
  previousOfFrom: 28,
  previousOfTo: 34,
  checkOfFrom: 40,
  checkOfTo: 44,
} as const;

export interface LegPosting {
  readonly kind: 'leg';
  readonly isReversal: boolean;
  /** Readers of the log skip it. */
  readonly isForced?: boolean;
  /** Account numbers. */
  readonly from: number;
  readonly to: number;
  readonly amount: bigint;
  /** The offset of the previous transaction with a leg on the account, or 0. */
  readonly previousOfFrom: number;
  readonly previousOfTo: number;
  /** The account's balance after the leg, modulo 2^32. */
  readonly checkOfFrom: number;
  readonly checkOfTo: number;
}

export function writeLeg(writer: ByteWriter, leg: Omit<LegPosting, 'kind' | 'amount'> & { readonly amount: bigint | number }): void {
  writer.u32((leg.isReversal ? KIND_REVERSAL_LEG : KIND_LEG) | (leg.isForced ? 1 << 8 : 0));
  writer.u32(leg.from);
  writer.u32(leg.to);
  writer.u128(leg.amount);
  writer.u48(leg.previousOfFrom);
  writer.u48(leg.previousOfTo);
  writer.u32(leg.checkOfFrom);
  writer.u32(leg.checkOfTo);
}

/** Begins a record. The mutations follow, then the outcome, and then `endEffects`. */
export function beginEffects(writer: ByteWriter): void {
  writer.u64(0);
}

export function endEffects(writer: ByteWriter, outcomeAt: number): void {
  writer.patchU32(0, outcomeAt - EFFECTS_HEADER_BYTES);
  writer.patchU32(4, writer.length - outcomeAt);
}
