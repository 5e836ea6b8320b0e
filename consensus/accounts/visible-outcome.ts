// What a scoped caller may see of an `AccountOutcome` (client.proto, "Scoped callers"). It copies only the fields that
// it knows, so a new field is hidden by default.

import { ByteWriter } from '#model/bytes.js';
import { varintBytes, writeHeader } from '#model/protobuf-fields.js';
import type { TransferOutcome, TransferRow } from '#model/transfer-row.js';
import type { ByteString } from '../vocabulary/accounts.ts';
import type { Grant } from './grant.ts';
import { EXPIRY_TYPE } from './outcome.ts';
import { accountIdsIn, fieldsIn, messagesIn, OUTCOME, type OutcomeField, positionsIn, textIn } from './outcome-fields.ts';

/** The decline, the caller, its proxy, the attempted leg and the tags. */
const OWN_FIELDS = [4, 5, 6, 9, 13];
const NAMED_KEY = 2;
const BALANCE = 2;
const CREATED = 3;

const writer = new ByteWriter();

export interface SentKey {
  readonly kind: 'generated' | 'named';
  readonly bytes: Uint8Array;
}

/** A generated key has no prefix. It belongs to its sender, or to the owner of the hold that it expires. */
export function isOwnTransaction(
  grant: Grant,
  { key, type }: { readonly key: SentKey; readonly type?: string },
  outcome: Uint8Array,
): boolean {
  if (key.kind === 'named') return grant.owns(key.bytes);
  const fields = fieldsIn(outcome);
  if (type !== EXPIRY_TYPE) return textIn(outcome, fields, OUTCOME.caller) === grant.fields.name;
  return messagesIn(outcome, fields, OUTCOME.hold).some((hold) => grant.owns(textIn(outcome, hold, 1)));
}

/** The outcome of a transaction that belongs to the caller. */
export function visibleOwnOutcome(grant: Grant, outcome: Uint8Array): Uint8Array {
  for (const field of fieldsIn(outcome)) {
    if (field.number === OUTCOME.leg || OWN_FIELDS.includes(field.number)) writer.copy(outcome, field.at, field.end);
    else writeVisible(grant, outcome, field);
  }
  return writer.take();
}

/** Like `visibleOwnOutcome`, for a transfer row. */
export class VisibleTransfer implements TransferOutcome {
  readonly #grant: Grant;
  readonly #row: TransferRow;

  constructor(grant: Grant, row: TransferRow) {
    this.#grant = grant;
    this.#row = row;
  }

  get outcome(): Uint8Array {
    return visibleOwnOutcome(this.#grant, this.#row.outcome);
  }

  writeBalances(target: ByteWriter): void {
    this.#row.writeBalances(target, (bytes, start, end) => this.#grant.allowsRange('read', bytes, start, end));
  }
}

/** The outcome of any other transaction, or `undefined` if it touches no readable account. */
export function visibleForeignOutcome(grant: Grant, outcome: Uint8Array): Uint8Array | undefined {
  const fields = fieldsIn(outcome);
  const isReadable = accountIdsIn(outcome, fields).map((id) => grant.allows('read', id));
  if (!isReadable.includes(true)) return undefined;
  const isShown = [...isReadable];
  const movements = new Set<OutcomeField>();
  for (const field of fields.filter(({ number }) => number === OUTCOME.leg || number === OUTCOME.hold)) {
    const [from, to] = positionsIn(fieldsIn(outcome, field), field.number);
    if (!isReadable[from] && !isReadable[to]) continue;
    movements.add(field);
    isShown[from] = isShown[to] = true;
  }
  let shown = 0;
  const positions = isShown.map((is) => (is ? shown++ : -1));
  let account = 0;
  for (const field of fields) {
    if (field.number === OUTCOME.leg || field.number === OUTCOME.hold) {
      if (movements.has(field)) writeVisible(grant, outcome, field, positions);
    } else if (field.number !== OUTCOME.account || isShown[account++]) writeVisible(grant, outcome, field, positions);
  }
  return writer.take();
}

/** Writes what every caller may see of a field. In a foreign outcome, `positions` renumbers the accounts. */
function writeVisible(grant: Grant, outcome: Uint8Array, field: OutcomeField, positions?: readonly number[]): void {
  const { number } = field;
  if (number === OUTCOME.effectiveAt) writer.copy(outcome, field.at, field.end);
  if (number > OUTCOME.hold && number !== OUTCOME.change && number !== OUTCOME.reverses) return;
  const members = fieldsIn(outcome, field);
  const hidden = hiddenMembers(grant, { outcome, number, members, isForeign: positions !== undefined });
  if (hidden === 'all') return;
  const kept = members.filter((member) => !hidden.includes(member.number));
  const from = number === OUTCOME.leg ? 1 : 2;
  const isMoved = (member: OutcomeField): boolean =>
    (number === OUTCOME.leg || number === OUTCOME.hold) && (member.number === from || member.number === from + 1);
  const movedTo = (member: OutcomeField): number | undefined => (isMoved(member) ? positions?.[member.value] : undefined);
  let length = 0;
  for (const member of kept) {
    const position = movedTo(member);
    length += position === undefined ? member.end - member.at : 1 + varintBytes(position);
  }
  writeHeader(writer, number, length);
  for (const member of kept) {
    const position = movedTo(member);
    writer.copy(outcome, member.at, position === undefined ? member.end : member.at + 1);
    if (position !== undefined) writer.varint(position);
  }
}

interface NestedMessage {
  readonly outcome: Uint8Array;
  readonly number: number;
  readonly members: readonly OutcomeField[];
  readonly isForeign: boolean;
}

/** The first member of each message, except a leg, is its id or its key. */
function hiddenMembers(grant: Grant, { outcome, number, members, isForeign }: NestedMessage): readonly number[] | 'all' {
  if (number === OUTCOME.leg) return [];
  const id: ByteString =
    number === OUTCOME.reverses ? textIn(outcome, fieldsIn(outcome, members[0]), NAMED_KEY) : textIn(outcome, members, 1);
  if (number === OUTCOME.hold || number === OUTCOME.reverses) return grant.owns(id) ? [] : [1];
  if (grant.allows('read', id)) return [];
  if (number === OUTCOME.change) return 'all';
  return isForeign ? [BALANCE, CREATED] : [BALANCE];
}
