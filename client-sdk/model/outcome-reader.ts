// The only decoder of an `AccountOutcome`, for nodes and the SDK. Hand-written for speed. Its `FieldReader` decides
// what malformed bytes cause: a `WireError` if they were received, and a failed assertion if they are the node's own.
import { type Decline, HOLD_STATES } from './account-codes.ts';
import { type Budget, budgetOfFields } from './budget.ts';
import { ByteReader, type ByteString, byteString, bytesOf, safeBigint, unzigzag } from './bytes.ts';
import { declineReasonOf } from './compat.ts';
import {
  appended,
  emptyOutcome,
  type Outcome,
  type OutcomeAccount,
  type OutcomeChange,
  type OutcomeHold,
  type OutcomeLeg,
  type TransactionRef,
} from './outcome.ts';
import { bytesTag, type FieldReader, readText, varintTag } from './protobuf-fields.ts';

const TAG = {
  account: bytesTag(1),
  leg: bytesTag(2),
  hold: bytesTag(3),
  decline: bytesTag(4),
  caller: bytesTag(5),
  via: bytesTag(6),
  changed: bytesTag(7),
  reverses: bytesTag(8),
  attempted: bytesTag(9),
  closedBefore: varintTag(10),
  effectiveAt: varintTag(12),
  tags: bytesTag(13),
  partlyReverses: bytesTag(14),
  reinstates: bytesTag(15),
} as const;

const INTEGER = /^-?[0-9]{1,39}$/;
/** A `number` holds this many decimal digits exactly. */
const SAFE_DIGITS = 15;
const MINUS = 0x2d;
const ZERO = 0x30;

/**
 * The result shares no memory with the bytes. With `onlyAccount`, it has no legs, holds or other accounts, of which a
 * transaction can have tens of thousands.
 */
export function readOutcome(reader: FieldReader, onlyAccount?: ByteString): Outcome {
  const outcome = emptyOutcome();
  while (!reader.isAtEnd) {
    const { at } = reader;
    const tag = reader.varint();
    if (tag === TAG.account) {
      const account = readAccount(reader.field());
      if (onlyAccount === undefined || account.id === onlyAccount) outcome.accounts = appended(outcome.accounts, account);
    } else if (tag === TAG.leg && onlyAccount === undefined) outcome.legs = appended(outcome.legs, readLeg(reader.field()));
    else if (tag === TAG.hold && onlyAccount === undefined) outcome.holds = appended(outcome.holds, readHold(reader.field()));
    else if (tag === TAG.decline) outcome.decline = readDecline(reader.field());
    else if (tag === TAG.caller) outcome.caller = readText(reader);
    else if (tag === TAG.via) outcome.via = readText(reader);
    else if (tag === TAG.changed) outcome.changed = appended(outcome.changed, readChange(reader.field()));
    else if (tag === TAG.reverses) outcome.reverses = appended(outcome.reverses, readReference(reader.field()));
    else if (tag === TAG.partlyReverses) outcome.partlyReverses = appended(outcome.partlyReverses, readReference(reader.field()));
    else if (tag === TAG.reinstates) outcome.reinstates = appended(outcome.reinstates, readReference(reader.field()));
    else if (tag === TAG.attempted) {
      const [, from = '', to = '', amount = ''] = readMembers(reader.field()).texts;
      outcome.attempted = { from, to, amount };
    } else if (tag === TAG.closedBefore) outcome.closedBefore = unzigzag(reader.varint());
    else if (tag === TAG.effectiveAt) outcome.effectiveAt = unzigzag(reader.varint());
    else {
      reader.skip(tag);
      if (tag === TAG.tags) outcome.tags += byteString(reader.bytes, at, reader.at);
    }
  }
  return outcome;
}

/** Decodes an outcome that this node has written or stored. */
export function storedOutcome(bytes: Uint8Array, onlyAccount?: ByteString): Outcome {
  return readOutcome(new ByteReader(bytes), onlyAccount);
}

function readAccount(reader: FieldReader): OutcomeAccount {
  let id = '';
  let balanceAt: number | undefined;
  let createdWithAsset = '';
  while (!reader.isAtEnd) {
    const tag = reader.varint();
    if (tag === bytesTag(1)) id = readText(reader);
    else if (tag === bytesTag(3)) createdWithAsset = readText(reader);
    else {
      if (tag === bytesTag(2)) balanceAt = reader.at;
      reader.skip(tag);
    }
  }
  return { id, balance: balanceAt === undefined ? undefined : integerAt(reader, balanceAt), createdWithAsset };
}

function readLeg(reader: FieldReader): OutcomeLeg {
  let from = 0;
  let to = 0;
  let amountAt: number | undefined;
  let isForced = false;
  let offset = 0;
  let leg = 0;
  while (!reader.isAtEnd) {
    const tag = reader.varint();
    if (tag === varintTag(1)) from = reader.varint();
    else if (tag === varintTag(2)) to = reader.varint();
    else if (tag === varintTag(4)) isForced = reader.varint() !== 0;
    else if (tag === varintTag(5)) offset = reader.varint();
    else if (tag === varintTag(6)) leg = reader.varint();
    else {
      if (tag === bytesTag(3)) amountAt = reader.at;
      reader.skip(tag);
    }
  }
  const amount = amountAt === undefined ? 0n : integerAt(reader, amountAt);
  return offset === 0 ? { from, to, amount, isForced } : { from, to, amount, isForced, original: { offset, leg } };
}

function readHold(reader: FieldReader): OutcomeHold {
  const { texts, numbers } = readMembers(reader);
  const [, , from = 0, to = 0, code = 0, , expiresAt] = numbers;
  const state = HOLD_STATES[code] ?? reader.fail(`hold state ${code} is unknown`);
  return { id: texts[1] ?? '', from, to, state, amount: integerOf(reader, texts[5] ?? '0'), expiresAt };
}

function readChange(reader: FieldReader): OutcomeChange {
  const { at } = reader;
  const { texts, numbers } = readMembers(reader);
  const [, id = '', asset = '', min = '', max = '', , metadata = ''] = texts;
  let budget: Budget | undefined;
  const budgetGroups: ByteString[] = [];
  for (reader.at = at; !reader.isAtEnd; ) {
    const tag = reader.varint();
    if (tag === bytesTag(7)) budget = budgetOfFields(readMembers(reader.field()).texts.slice(1), (digits) => integerOf(reader, digits));
    else if (tag === bytesTag(8)) budgetGroups.push(readText(reader));
    else reader.skip(tag);
  }
  return {
    id,
    asset,
    min,
    max,
    status: numbers[5] ?? 0,
    metadata,
    ...(budget && { budget }),
    ...(budgetGroups.length > 0 && { budgetGroups }),
  };
}

/** Reads an `AccountDecline`. */
export function readDecline(reader: FieldReader): Decline {
  const { texts, numbers } = readMembers(reader);
  const [, code = 0, leg = 0, , exactCode = 0, operation] = numbers;
  const reason = declineReasonOf(code, exactCode) ?? reader.fail(`decline reason ${code} is unknown`);
  if (Math.max(leg, operation ?? 0) >= 2 ** 32) reader.fail('a number is larger than 2^32 - 1');
  const decline = { reason, leg, account: texts[3] ?? '' };
  return operation === undefined ? decline : { ...decline, operation };
}

function readReference(reader: FieldReader): TransactionRef {
  let key: TransactionRef['key'];
  let offset = 0;
  while (!reader.isAtEnd) {
    const tag = reader.varint();
    if (tag === bytesTag(1)) {
      const [, generated, named] = readMembers(reader.field()).texts;
      key = { kind: named === undefined ? 'generated' : 'named', bytes: bytesOf(named ?? generated ?? reader.fail('a key is empty')) };
    } else if (tag === varintTag(2)) offset = reader.varint();
    else reader.skip(tag);
  }
  return { key, offset };
}

/** The strings and the integers of a message that transfers do not have, indexed by their field numbers up to 6. */
function readMembers(reader: FieldReader): { texts: (ByteString | undefined)[]; numbers: (number | undefined)[] } {
  const texts: ByteString[] = [];
  const numbers: number[] = [];
  while (!reader.isAtEnd) {
    const tag = reader.varint();
    const field = tag >= varintTag(1) && tag < varintTag(7) ? tag >> 3 : undefined;
    if (field !== undefined && tag === bytesTag(field)) texts[field] = readText(reader);
    else if (field !== undefined && tag === varintTag(field)) numbers[field] = reader.varint();
    else reader.skip(tag);
  }
  return { texts, numbers };
}

/**
 * The decimal integer whose length is at `at`. Only the last occurrence of a field counts, so it is parsed after the
 * whole message has been scanned. Most are short, and are parsed without creating a string.
 */
function integerAt(reader: FieldReader, at: number): bigint {
  reader.at = at;
  const end = reader.fieldEnd();
  const { bytes, at: start } = reader;
  const first = bytes[start] === MINUS ? start + 1 : start;
  let value = end > first && end - first <= SAFE_DIGITS ? 0 : -1;
  for (let next = first; next < end && value >= 0; next++) {
    const digit = (bytes[next] as number) - ZERO;
    value = digit >= 0 && digit <= 9 ? value * 10 + digit : -1;
  }
  if (value < 0) return integerOf(reader, byteString(bytes, start, end));
  return safeBigint(first === start ? value : 0 - value);
}

function integerOf(reader: FieldReader, text: ByteString): bigint {
  return INTEGER.test(text) ? BigInt(text) : reader.fail('an amount is not a decimal integer');
}
