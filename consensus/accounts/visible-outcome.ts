// What a scoped caller may see of a transaction (client.proto, "Scoped callers"). `visibleTo` decides it for all reads.
// The result is built from an allowlist of named fields, so a new field is hidden until it is listed here.

import { ByteWriter } from '#model/bytes.js';
import {
  emptyOutcome,
  type Movement,
  type Outcome,
  type TransactionKey,
  type TransactionRef,
  writeAnnotations,
  writeMovements,
} from '#model/outcome.js';
import type { TransferOutcome, TransferRow } from '#model/transfer-row.js';
import type { Grant } from './grant.ts';
import { EXPIRY_TYPE } from './outcome.ts';
import type { Label } from './posted.ts';

const writer = new ByteWriter();

export interface Visible {
  /** The caller may also see the key and the data of its own transaction. Of any other, it sees only the type. */
  readonly isOwn: boolean;
  readonly outcome: Outcome;
  /** See `writeMovements`. A position that was renumbered to 0 is sent. */
  readonly hasExplicitZeros: boolean;
}

/** `undefined` if the transaction is foreign and touches no readable account. */
export function visibleTo(grant: Grant, label: Label, outcome: Outcome): Visible | undefined {
  const isOwn = isOwnTransaction(grant, label, outcome);
  return isOwn || outcome.accounts.some(({ id }) => grant.allows('read', id)) ? allowedFields(grant, outcome, isOwn) : undefined;
}

/** A generated key has no prefix. It belongs to its sender, or to the owner of the hold that it expires. */
export function isOwnTransaction(
  grant: Grant,
  { key, type }: { readonly key: TransactionKey; readonly type?: string },
  { caller, holds }: Outcome,
): boolean {
  if (key.kind === 'named') return grant.owns(key.bytes);
  return type === EXPIRY_TYPE ? holds.some((hold) => grant.owns(hold.id)) : caller === grant.fields.name;
}

/** A foreign transaction keeps only the legs and holds that touch a readable account, and their counterparties. */
function allowedFields(grant: Grant, outcome: Outcome, isOwn: boolean): Visible {
  const isReadable = outcome.accounts.map(({ id }) => grant.allows('read', id));
  const isSeen = ({ from, to }: Movement): boolean => isOwn || isReadable[from] === true || isReadable[to] === true;
  const legs = outcome.legs.filter(isSeen);
  const holds = outcome.holds.filter(isSeen);
  const isShown = isReadable.map((readable) => isOwn || readable);
  for (const { from, to } of [...legs, ...holds]) isShown[from] = isShown[to] = true;
  let shown = 0;
  const positions = isShown.map((is) => (is ? shown++ : -1));
  const moved = ({ from, to, amount }: Movement): Movement => ({ from: positions[from] as number, to: positions[to] as number, amount });

  const visible = emptyOutcome();
  visible.accounts = outcome.accounts
    .map(({ id, balance, createdWithAsset }, at) => ({
      id,
      balance: isReadable[at] ? balance : undefined,
      createdWithAsset: isOwn || isReadable[at] ? createdWithAsset : '',
    }))
    .filter((_, at) => isShown[at]);
  visible.legs = legs.map((leg) => Object.assign(moved(leg), { isForced: leg.isForced }));
  visible.holds = holds.map((hold) =>
    Object.assign(moved(hold), { id: grant.owns(hold.id) ? hold.id : '', state: hold.state, expiresAt: hold.expiresAt }),
  );
  visible.changed = outcome.changed.filter((change) => grant.allows('read', change.id));
  visible.reverses = outcome.reverses.map((original) => visibleReference(grant, original));
  visible.effectiveAt = outcome.effectiveAt;
  if (isOwn) {
    visible.decline = outcome.decline;
    visible.attempted = outcome.attempted;
    visible.caller = outcome.caller;
    visible.via = outcome.via;
    visible.tags = outcome.tags;
  }
  return { isOwn, outcome: visible, hasExplicitZeros: isShown[0] === false };
}

export function visibleReference(grant: Grant, { key, offset }: TransactionRef): TransactionRef {
  return { key: key?.kind === 'named' && grant.owns(key.bytes) ? key : undefined, offset };
}

export function encodeVisible({ outcome, hasExplicitZeros }: Visible): Uint8Array {
  writeMovements(writer, outcome, hasExplicitZeros);
  writeAnnotations(writer, outcome);
  return writer.take();
}

/** The encoded outcome for the receipt of a transaction that belongs to the caller. */
export function visibleOwnOutcome(grant: Grant, outcome: Outcome): Uint8Array {
  return encodeVisible(allowedFields(grant, outcome, true));
}

/** Like `visibleOwnOutcome`, for a transfer row, whose receipt may have only the balances. */
export class VisibleTransfer implements TransferOutcome {
  readonly #grant: Grant;
  readonly #row: TransferRow;

  constructor(grant: Grant, row: TransferRow) {
    this.#grant = grant;
    this.#row = row;
  }

  get outcome(): Uint8Array {
    return visibleOwnOutcome(this.#grant, this.#row.decodeOutcome());
  }

  writeBalances(target: ByteWriter): void {
    this.#row.writeBalances(target, (bytes, start, end) => this.#grant.allowsRange('read', bytes, start, end));
  }
}
