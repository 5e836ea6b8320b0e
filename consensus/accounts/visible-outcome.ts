// What a scoped caller may see of a transaction (client.proto, "Scoped callers"). `visibleTo` decides it for all reads
// and tails. The result is built from an allowlist of named fields, so a new field is hidden until it is listed here.

import { type EncodedTags, splitTags } from '#model/annotations.js';
import { type ByteString, ByteWriter } from '#model/bytes.js';
import {
  emptyOutcome,
  LINKS,
  type Movement,
  type Outcome,
  type OutcomeAccount,
  type TransactionRef,
  writeAnnotations,
  writeMovements,
} from '#model/outcome.js';
import type { TransferOutcome, TransferRow } from '#model/transfer-row.js';
import type { AccountOperation, Decline } from '../vocabulary/accounts.ts';
import type { Label } from '../vocabulary/posted.ts';
import type { Grant } from './grant.ts';
import { EXPIRY_TYPE } from './outcome.ts';
import { tagName } from './tags.ts';

const writer = new ByteWriter();

export interface Visible {
  /** The transaction belongs to the caller, which may also see its locks and deltas. */
  readonly isOwn: boolean;
  /** It is the caller's own, or `readKeys` covers it. The caller sees the key and data, not only the type. */
  readonly showsKey: boolean;
  readonly outcome: Outcome;
}

type Keyed = Pick<Label, 'key'> & Partial<Label>;

/** `undefined` if the caller may not read the key of the transaction, and it touches no readable account. */
export function visibleTo(grant: Grant, label: Label, outcome: Outcome): Visible | undefined {
  const isOwn = isOwnTransaction(grant, label, outcome);
  const showsKey = isOwn || isReadableByKey(grant, label, outcome);
  const isVisible = showsKey || outcome.accounts.some(({ id }) => grant.allows('read', id));
  return isVisible ? { isOwn, showsKey, outcome: allowedFields(grant, outcome, showsKey) } : undefined;
}

/**
 * A generated key has no prefix. It belongs to the owner of the hold that it expires, or else to its sender, unless the
 * sender's grant has no key prefix.
 */
export function isOwnTransaction(grant: Grant, { key, type }: Keyed, { caller, holds }: Outcome): boolean {
  if (key.kind === 'named') return grant.owns(key.bytes);
  if (type === EXPIRY_TYPE) return holds.some((hold) => grant.owns(hold.id));
  return grant.fields.keyPrefix !== '' && caller === grant.fields.name;
}

function isReadableByKey(grant: Grant, { key, type }: Label, { holds }: Outcome): boolean {
  return key.kind === 'named' ? grant.readsKey(key.bytes) : type === EXPIRY_TYPE && holds.some((hold) => grant.readsKey(hold.id));
}

/** A foreign transaction keeps only the legs and holds that touch a readable account, and their counterparties. */
function allowedFields(grant: Grant, outcome: Outcome, showsKey: boolean): Outcome {
  const isReadable = outcome.accounts.map(({ id }) => grant.allows('read', id));
  const isSeen = ({ from, to }: Movement): boolean => showsKey || isReadable[from] === true || isReadable[to] === true;
  const accounts: OutcomeAccount[] = [];
  const positions: number[] = [];
  const show = (at: number): number => {
    const { id, balance, createdWithAsset } = outcome.accounts[at] as OutcomeAccount;
    positions[at] ??=
      accounts.push({
        id,
        balance: isReadable[at] ? balance : undefined,
        createdWithAsset: showsKey || isReadable[at] ? createdWithAsset : '',
      }) - 1;
    return positions[at];
  };
  // Counterparties follow in the order of the visible movements, because the logged order depends on hidden ones too.
  for (const [at, readable] of isReadable.entries()) if (showsKey || readable) show(at);
  const moved = ({ from, to, amount }: Movement): Movement => ({ from: show(from), to: show(to), amount });

  const visible = emptyOutcome();
  visible.accounts = accounts;
  visible.legs = outcome.legs
    .filter(isSeen)
    .map((leg) => Object.assign(moved(leg), { isForced: leg.isForced }, showsKey && leg.original && { original: leg.original }));
  visible.holds = outcome.holds
    .filter(isSeen)
    .map((hold) => Object.assign(moved(hold), { id: visibleHoldId(grant, hold.id), state: hold.state, expiresAt: hold.expiresAt }));
  visible.changed = outcome.changed.filter((change) => grant.allows('read', change.id));
  for (const link of LINKS) visible[link] = outcome[link].map((original) => visibleReference(grant, original));
  visible.effectiveAt = outcome.effectiveAt;
  visible.tags = showsKey ? outcome.tags : readableTags(grant, outcome.tags);
  if (showsKey) {
    visible.decline = visibleDecline(grant, outcome);
    visible.attempted = outcome.attempted;
    visible.caller = outcome.caller;
    visible.via = outcome.via;
  }
  return visible;
}

/** The sender may have been allowed to read the owner of a budget that this caller is not. */
function visibleDecline(grant: Grant, { decline, attempted }: Outcome): Outcome['decline'] {
  const isHidden = decline?.reason === 'BUDGET_EXCEEDED' && !grant.allows('read', decline.account);
  return isHidden ? { ...decline, account: attempted?.from ?? '' } : decline;
}

/**
 * The same for a decline from the key index, which lacks the payer. `retried` are the operations of a retry of the
 * declined request, which may show that the account is that payer.
 */
export function visibleIndexedDecline(grant: Grant | undefined, decline: Decline, retried: readonly AccountOperation[] = []): Decline {
  const { reason, account } = decline;
  const operation = retried[decline.operation ?? decline.leg];
  const isPayer = (operation?.kind === 'leg' || operation?.kind === 'hold') && operation.from === account;
  const isShown = reason !== 'BUDGET_EXCEEDED' || isPayer || grant?.allows('read', account);
  return isShown ? decline : { ...decline, account: '' };
}

function readableTags(grant: Grant, tags: EncodedTags): EncodedTags {
  return splitTags(tags)
    .filter((tag) => grant.readsTag(tagName(tag)))
    .join('');
}

/** Empty if the id is hidden. */
export function visibleHoldId(grant: Grant, id: ByteString): ByteString {
  return grant.readsKey(id) ? id : '';
}

export function visibleReference(grant: Grant, { key, offset }: TransactionRef): TransactionRef {
  return { key: key?.kind === 'named' && grant.readsKey(key.bytes) ? key : undefined, offset };
}

export function encodeVisible(outcome: Outcome): Uint8Array {
  writeMovements(writer, outcome);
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
