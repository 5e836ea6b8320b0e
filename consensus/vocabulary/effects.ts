// The mutations in the effects of a transaction, which specify the changes that every node applies to its accounts.
// log/FORMAT.md ("Account effects") has the layout. model/outcome.ts writes the other part of the effects.

import { ByteReader, type ByteWriter, byteString, uint16At, uint32At } from '#model/bytes.js';
import {
  EFFECTS_HEADER_BYTES,
  KIND_DATE,
  KIND_LEG,
  KIND_REVERSAL_LEG,
  KIND_TAGS,
  LEG_AT,
  LEG_BYTES,
  type LegPosting,
  writeLeg,
} from '#model/effects-layout.js';
import { formatOfOperation } from '#model/formats.js';
import {
  type ByteString,
  DECLINE_REASONS,
  type Decline,
  type EncodedTags,
  type GrantFields,
  HOLD_STATES,
  type HoldState,
  RIGHTS,
} from './accounts.ts';
import { assert, defined, unreachable } from './assert.ts';
import { ID_BYTES } from './batch.ts';

const KIND_OPEN = 3;
const KIND_UPDATE = 4;
const KIND_HOLD = 5;
const KIND_CHANGE = 6;
const KIND_REVERSED = 7;
const KIND_DECLINE = 8;
const KIND_CLOSE = 11;
const KIND_REVISION = 12;
const KIND_INDEXED_HOLD = 13;
export const KIND_OPERATION_DECLINE = 14;
const KIND_GRANT = 15;
const KIND_REVOKE = 16;
const KIND_EXTENDED_GRANT = 17;
const KIND_STEP = 18;
const KIND_REFUNDING_GRANT = 19;
export const KIND_COUNTS = 20;

/** How much longer a revision is than a change. */
export const REVISION_EXTRA_BYTES = 24;

export interface PlacedHold {
  /** The 16 bytes of the id's digest. */
  readonly digest: ByteString;
  readonly id: ByteString;
  /** Account numbers. */
  readonly from: number;
  readonly to: number;
  /** The amount that is still reserved. */
  readonly amount: bigint;
  /** Milliseconds since 1970. */
  readonly expiresAt: number | undefined;
}

interface HoldChange {
  readonly digest: ByteString;
  readonly state: HoldState;
  /** The amount that the hold reserves from now on. */
  readonly amount: bigint;
}

/** A change of what an earlier transaction can still return. A list has an amount for each of its legs, or is empty. */
export interface ReversalStep {
  readonly kind: 'step';
  /** The offset of that transaction. */
  readonly offset: number;
  /** From 1, among the steps of that transaction. */
  readonly number: number;
  /** Nothing is left. */
  readonly isEmpty: boolean;
  /** The step belongs to a reinstatement, and gives back what a refund had returned. */
  readonly isRestoring: boolean;
  /** Empty if the step returns the whole transaction, or restores. */
  readonly returned: readonly bigint[];
  /** Empty if nothing or everything is left. */
  readonly remaining: readonly bigint[];
  /** What refunds by `amount` have returned since any other step. Empty for zeros. */
  readonly shares: readonly bigint[];
}

export type Mutation =
  | LegPosting
  | ReversalStep
  | { readonly kind: 'open'; readonly id: ByteString; readonly settings: ByteString }
  | { readonly kind: 'update'; readonly account: number; readonly settings: ByteString }
  /** Replaces the counts in the settings of a budget's owner. `time` is when the transaction was counted. */
  | { readonly kind: 'counts'; readonly account: number; readonly time: number; readonly counts: ByteString }
  /** Cluster format 3 indexes the transactions of a hold. */
  | { readonly kind: 'hold'; readonly hold: PlacedHold; readonly isIndexed?: boolean }
  | ({ readonly kind: 'change' } & HoldChange)
  /** Replaces a change in cluster format 3. `captured` is the amount that the next leg posts against the hold. */
  | ({ readonly kind: 'revision'; readonly captured: bigint; readonly expiresAt: number | undefined } & HoldChange)
  /** The value date and the tags precede all other mutations, in this order. */
  | { readonly kind: 'date'; readonly time: number }
  | { readonly kind: 'tags'; readonly tags: EncodedTags }
  /** The books are now closed before this time. */
  | { readonly kind: 'close'; readonly time: number }
  | { readonly kind: 'grant'; readonly grant: GrantFields }
  | { readonly kind: 'revoke'; readonly name: ByteString }
  | { readonly kind: 'reversed'; readonly offset: number }
  | { readonly kind: 'decline'; readonly decline: Decline };

export function writeMutation(writer: ByteWriter, mutation: Mutation): void {
  if (mutation.kind === 'leg') {
    writeLeg(writer, mutation);
  } else if (mutation.kind === 'open') {
    writer.u8(KIND_OPEN);
    writer.text(mutation.id);
    writer.text(mutation.settings);
  } else if (mutation.kind === 'update') {
    writer.u8(KIND_UPDATE);
    writer.u32(mutation.account);
    writer.text(mutation.settings);
  } else if (mutation.kind === 'counts') {
    const countsAt = beginCounts(writer, mutation.account, mutation.time);
    writer.raw(mutation.counts);
    endCounts(writer, countsAt);
  } else if (mutation.kind === 'hold') {
    const { digest, from, to, amount, expiresAt, id } = mutation.hold;
    writer.u8(mutation.isIndexed ? KIND_INDEXED_HOLD : KIND_HOLD);
    writer.raw(digest);
    writer.u32(from);
    writer.u32(to);
    writer.u128(amount);
    writeOptional(writer, expiresAt);
    writer.text(id);
  } else if (mutation.kind === 'date' || mutation.kind === 'close') {
    writer.u8(mutation.kind === 'date' ? KIND_DATE : KIND_CLOSE);
    writer.i64(mutation.time);
  } else if (mutation.kind === 'tags') {
    writer.u8(KIND_TAGS);
    writer.text(mutation.tags);
  } else if (mutation.kind === 'change' || mutation.kind === 'revision') {
    writer.u8(mutation.kind === 'change' ? KIND_CHANGE : KIND_REVISION);
    writer.raw(mutation.digest);
    writer.u8(HOLD_STATES.indexOf(mutation.state));
    writer.u128(mutation.amount);
    if (mutation.kind === 'change') return;
    writer.u128(mutation.captured);
    writeOptional(writer, mutation.expiresAt);
  } else if (mutation.kind === 'reversed') {
    writer.u8(KIND_REVERSED);
    writer.u64(mutation.offset);
  } else if (mutation.kind === 'step') {
    writeStep(writer, mutation);
  } else if (mutation.kind === 'decline') {
    writeDecline(writer, mutation.decline);
  } else if (mutation.kind === 'grant') {
    writeGrant(writer, mutation.grant);
  } else if (mutation.kind === 'revoke') {
    writer.u8(KIND_REVOKE);
    writer.text(mutation.name);
  } else unreachable(mutation);
}

/** Writes what precedes the counts in their mutation, and returns their position. They follow, and then `endCounts`. */
export function beginCounts(writer: ByteWriter, account: number, time: number): number {
  writer.u8(KIND_COUNTS);
  writer.u32(account);
  writer.u48(time);
  writer.u8(0);
  return writer.length;
}

export function endCounts(writer: ByteWriter, countsAt: number): void {
  writer.patchU8(countsAt - 1, writer.length - countsAt);
}

/** Reads the mutation `counts` after its kind. It skips the counts, which are from `countsAt` up to `reader.at`. */
export function locateCounts(reader: ByteReader): { account: number; time: number; countsAt: number } {
  return { account: reader.u32(), time: reader.u48(), countsAt: reader.advance(reader.u8()) };
}

function writeStep(writer: ByteWriter, step: ReversalStep): void {
  writer.u8(KIND_STEP);
  writer.u64(step.offset);
  writer.u32(step.number);
  writer.u8((step.isEmpty ? 1 : 0) | (step.isRestoring ? 2 : 0));
  for (const amounts of [step.returned, step.remaining, step.shares]) writer.text(amounts.join(','));
}

function readStep(reader: ByteReader): ReversalStep {
  const [offset, number, flags] = [reader.u64(), reader.u32(), reader.u8()];
  const list = (): bigint[] => {
    const text = reader.text();
    return text === '' ? [] : text.split(',').map(BigInt);
  };
  return {
    kind: 'step',
    offset,
    number,
    isEmpty: (flags & 1) !== 0,
    isRestoring: (flags & 2) !== 0,
    returned: list(),
    remaining: list(),
    shares: list(),
  };
}

/** A grant has the bytes of the earliest cluster format that can store it. */
function writeGrant(writer: ByteWriter, grant: GrantFields): void {
  const format = formatOfOperation('grant', grant);
  const lists = RIGHTS.map((right) => grant[right]);
  if (format >= 4) lists.push(grant.readTags, grant.readKeys);
  if (format >= 5) lists.push(grant.reverseKeys);
  writer.u8(format >= 5 ? KIND_REFUNDING_GRANT : format === 4 ? KIND_EXTENDED_GRANT : KIND_GRANT);
  writer.text(grant.name);
  writer.text(grant.keyPrefix);
  for (const list of lists) {
    writer.u16(list.length);
    for (const item of list) writer.text(item);
  }
  if (format >= 4) writeOptional(writer, grant.holdsMax);
}

function readGrant(reader: ByteReader, kind: number): GrantFields {
  const list = (): ByteString[] => Array.from({ length: reader.u16() }, () => reader.text());
  const base = {
    name: reader.text(),
    keyPrefix: reader.text(),
    debit: list(),
    credit: list(),
    read: list(),
    manage: list(),
    force: list(),
  };
  if (kind === KIND_GRANT) return { ...base, readTags: [], readKeys: [], reverseKeys: [], holdsMax: undefined };
  return {
    ...base,
    readTags: list(),
    readKeys: list(),
    reverseKeys: kind === KIND_REFUNDING_GRANT ? list() : [],
    holdsMax: readOptional(reader),
  };
}

function writeDecline(writer: ByteWriter, { reason, leg, account, operation }: Decline): void {
  writer.u8(operation === undefined ? KIND_DECLINE : KIND_OPERATION_DECLINE);
  writer.u8(DECLINE_REASONS.indexOf(reason));
  writer.u32(leg);
  writer.text(account);
  if (operation !== undefined) writer.u16(operation);
}

function writeOptional(writer: ByteWriter, value: number | undefined): void {
  writer.u64(value === undefined ? 0 : value + 1);
}

function readOptional(reader: ByteReader): number | undefined {
  const stored = reader.u64();
  return stored === 0 ? undefined : stored - 1;
}

/** Throws if the mutation is incomplete, or of an unknown kind. */
export function readMutation(reader: ByteReader): Mutation {
  const kind = reader.u8();
  switch (kind) {
    case KIND_LEG:
    case KIND_REVERSAL_LEG:
      reader.at += LEG_AT.from - 1;
      return {
        kind: 'leg',
        isReversal: kind === KIND_REVERSAL_LEG,
        from: reader.u32(),
        to: reader.u32(),
        amount: reader.u128(),
        previousOfFrom: reader.u48(),
        previousOfTo: reader.u48(),
        checkOfFrom: reader.u32(),
        checkOfTo: reader.u32(),
      };
    case KIND_OPEN:
      return { kind: 'open', id: reader.text(), settings: reader.text() };
    case KIND_UPDATE:
      return { kind: 'update', account: reader.u32(), settings: reader.text() };
    case KIND_COUNTS: {
      const { account, time, countsAt } = locateCounts(reader);
      return { kind: 'counts', account, time, counts: byteString(reader.bytes, countsAt, reader.at) };
    }
    case KIND_HOLD:
    case KIND_INDEXED_HOLD: {
      const head = { digest: reader.raw(ID_BYTES), from: reader.u32(), to: reader.u32(), amount: reader.u128() };
      return { kind: 'hold', hold: { ...head, expiresAt: readOptional(reader), id: reader.text() }, isIndexed: kind === KIND_INDEXED_HOLD };
    }
    case KIND_DATE:
      return { kind: 'date', time: reader.i64() };
    case KIND_TAGS:
      return { kind: 'tags', tags: reader.text() };
    case KIND_CLOSE:
      return { kind: 'close', time: reader.i64() };
    case KIND_CHANGE:
    case KIND_REVISION: {
      const change = { digest: reader.raw(ID_BYTES), state: defined(HOLD_STATES[reader.u8()], 'a hold state'), amount: reader.u128() };
      if (kind === KIND_CHANGE) return { kind: 'change', ...change };
      return { kind: 'revision', ...change, captured: reader.u128(), expiresAt: readOptional(reader) };
    }
    case KIND_STEP:
      return readStep(reader);
    case KIND_GRANT:
    case KIND_REFUNDING_GRANT:
    case KIND_EXTENDED_GRANT:
      return { kind: 'grant', grant: readGrant(reader, kind) };
    case KIND_REVOKE:
      return { kind: 'revoke', name: reader.text() };
    case KIND_REVERSED:
      return { kind: 'reversed', offset: reader.u64() };
    default: {
      assert(kind === KIND_DECLINE || kind === KIND_OPERATION_DECLINE, `mutation kind ${kind} is known`);
      const reason = defined(DECLINE_REASONS[reader.u8()], 'a decline reason');
      const decline = { reason, leg: reader.u32(), account: reader.text() };
      return { kind: 'decline', decline: kind === KIND_DECLINE ? decline : { ...decline, operation: reader.u16() } };
    }
  }
}

/** Returns a reader for the mutations in the effects at `bytes[at]`. */
function mutationsReader(bytes: Uint8Array, at: number): ByteReader {
  const start = at + EFFECTS_HEADER_BYTES;
  return new ByteReader(bytes, start, start + uint32At(bytes, at));
}

/** Walks the legs in the effects at `bytes[at]`, without decoding them. */
export class LegCursor {
  /** The position of the current leg. */
  at = 0;
  /** The value date, which precedes the legs. */
  effectiveAt: number | undefined;
  /** The new end of the closed period, once the cursor has passed such a mutation. */
  closedBefore: number | undefined;
  readonly #bytes: Uint8Array;
  readonly #reader: ByteReader;

  constructor(bytes: Uint8Array, at: number) {
    this.#bytes = bytes;
    this.#reader = mutationsReader(bytes, at);
  }

  get from(): number {
    return uint32At(this.#bytes, this.at + LEG_AT.from);
  }

  get to(): number {
    return uint32At(this.#bytes, this.at + LEG_AT.to);
  }

  /** A `number` if it is a safe integer. */
  get amount(): number | bigint {
    const bytes = this.#bytes;
    const at = this.at + LEG_AT.amount;
    const low = uint32At(bytes, at) + uint32At(bytes, at + 4) * 2 ** 32;
    const isSafe = low <= Number.MAX_SAFE_INTEGER && uint32At(bytes, at + 8) + uint32At(bytes, at + 12) === 0;
    return isSafe ? low : this.mutation().amount;
  }

  /** Moves to the next leg. Returns false if there is none. */
  next(): boolean {
    for (const reader = this.#reader; !reader.isAtEnd; ) {
      const kind = this.#bytes[reader.at];
      if (kind === KIND_LEG || kind === KIND_REVERSAL_LEG) {
        this.at = reader.advance(LEG_BYTES);
        return true;
      }
      if (kind === KIND_TAGS) reader.advance(3 + uint16At(this.#bytes, reader.at + 1));
      else {
        const mutation = readMutation(reader);
        if (mutation.kind === 'date') this.effectiveAt = mutation.time;
        else if (mutation.kind === 'close') this.closedBefore = mutation.time;
      }
    }
    return false;
  }

  mutation(): LegPosting {
    return readMutation(new ByteReader(this.#bytes, this.at)) as LegPosting;
  }
}

/** The mutations in the effects at `bytes[at]`, in order. A transaction without account operations has no effects. */
export function mutationsOf(bytes: Uint8Array | undefined, at = 0): Mutation[] {
  const mutations: Mutation[] = [];
  if (bytes !== undefined) for (const reader = mutationsReader(bytes, at); !reader.isAtEnd; ) mutations.push(readMutation(reader));
  return mutations;
}

/** The same for mutations without the header of effects. */
export function readMutations(bytes: Uint8Array): Mutation[] {
  const mutations: Mutation[] = [];
  for (const reader = new ByteReader(bytes); !reader.isAtEnd; ) mutations.push(readMutation(reader));
  return mutations;
}

/** Omits the settings and counts, which may be large, and which the rules never read in an earlier transaction. */
export function withoutSettings(mutations: readonly Mutation[]): Mutation[] {
  return mutations.filter(({ kind }) => kind !== 'open' && kind !== 'update' && kind !== 'counts');
}

export function legsIn(mutations: readonly Mutation[]): LegPosting[] {
  return mutations.filter((mutation) => mutation.kind === 'leg');
}

/** Only the value date can precede the tags. */
export function tagsIn(mutations: readonly Mutation[]): EncodedTags {
  return mutations.slice(0, 2).find((mutation) => mutation.kind === 'tags')?.tags ?? '';
}

export function placementIn(mutations: readonly Mutation[], digest: ByteString): PlacedHold | undefined {
  return mutations.filter((mutation) => mutation.kind === 'hold').find(({ hold }) => hold.digest === digest)?.hold;
}
