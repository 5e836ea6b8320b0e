// An index of what one partition of the restored ledger has committed after the fork. One scan of the log replaces a
// linearizable read for each key, and also finds the generated keys that the nodes have forgotten.
import { resumeKeyOf } from '@ledgerline/client/internal';
import { type ByteString, textOf } from '#model/bytes.js';
import { latin1 } from '#protocol';
import { defined } from '../../../consensus/vocabulary/assert.ts';
import type { ScratchMap } from '../../../log/level/scratch-map.ts';
import { CommandError } from '../../shared/exit.ts';
import {
  isOrdered,
  isUnpaid,
  type LoggedTransaction,
  subjectOf,
  type TransactionKind,
  transactionSlicesIn,
} from '../source/logged-changes.ts';
import type { ReconcileContext } from './context.ts';
import { amountsOf, contentOf } from './fingerprint.ts';
import { hasSubstituteKey, isResume, substituteKeyOf } from './keys.ts';
import { OffsetSet } from './offset-set.ts';
import { progressLines } from './progress-lines.ts';
import type { SourcePartition } from './sources.ts';

export const RUN_AGAIN = 'run the same command again, which repeats nothing';

export interface Restored {
  readonly offset: number;
  /** The value date. */
  readonly date: number;
  readonly kind: TransactionKind;
  readonly content: string;
  readonly amounts: string;
}

export class RestoredLog {
  /** The transactions since the last restore that did more than use up a key, apart from expiries. */
  readonly written: OffsetSet;
  readonly #source: SourcePartition;
  readonly #scratch: ScratchMap;
  readonly #client: ReconcileContext;
  #lastOffset: number;
  #resumedAt: number | undefined;
  #isPaused = false;
  #hasSubstitutes = false;
  #hasKeyless = false;

  constructor(source: SourcePartition, scratch: ScratchMap, client: ReconcileContext) {
    this.#source = source;
    this.#scratch = scratch;
    this.#client = client;
    this.#lastOffset = source.fork;
    this.written = new OffsetSet(source.fork + 1);
  }

  get lastOffset(): number {
    return this.#lastOffset;
  }

  get isPaused(): boolean {
    return this.#isPaused;
  }

  /** Whether a write has a generated key. */
  get hasKeyless(): boolean {
    return this.#hasKeyless;
  }

  /** The last offset before ordinary traffic could reach the cluster. */
  get lastPausedOffset(): number {
    return this.#resumedAt ?? (this.#isPaused ? this.#lastOffset : this.#source.lastFork);
  }

  /** Indexes everything that was acknowledged before the call. */
  async catchUp(): Promise<void> {
    const { ledger, signal, note } = this.#client;
    const { partition } = this.#source.old;
    const end = await ledger.committedOffset({ partition, signal });
    this.#isPaused = await isPaused(this.#client, partition);
    if (end <= this.#lastOffset) return;
    const onRead = progressLines(note, `partition ${partition}: reading the restored log`, end - this.#lastOffset);
    for await (const transactions of this.read(this.#lastOffset + 1, end)) {
      for (const transaction of transactions) this.#add(transaction);
      onRead(transactions.length);
      await this.#scratch.spill();
    }
  }

  /** Yields the committed transactions from `first` on, a few at a time, up to the entry that has `last`. */
  async *read(first: number, last: number): AsyncGenerator<readonly LoggedTransaction[], void, undefined> {
    const { ledger, signal, timeoutMs } = this.#client;
    const { partition } = this.#source.old;
    const indexOf = async (offset: number) => defined(await ledger.get(offset, { partition, signal }), 'a committed transaction').index;
    const [from, to] = await Promise.all([indexOf(first), indexOf(last)]);
    for await (const entries of ledger.entries({ partition, from, to, signal, deadlineMs: timeoutMs }))
      for (const entry of entries) yield* transactionSlicesIn(entry, first);
  }

  underKeyOf({ fields: { key } }: LoggedTransaction): Restored | undefined {
    return this.#lastOffset === this.#source.fork ? undefined : this.#get(`${key.kind} ${latin1(key.bytes)}`);
  }

  /** Whether a write since the last restore has the key with this `keyText`. */
  hasKey(text: string): boolean {
    const fromHex = (digits: string): string => Buffer.from(digits, 'hex').toString('latin1');
    const names = [`named ${latin1(Buffer.from(text))}`, `named ${fromHex(text.replace(/^0x/, ''))}`, `generated ${fromHex(text)}`];
    return names.some((name) => this.written.has(this.#get(name)?.offset ?? 0));
  }

  underSubstituteOf(transaction: LoggedTransaction): Restored | undefined {
    return this.#hasSubstitutes ? this.#get(`named ${substituteKeyOf(transaction)}`) : undefined;
  }

  /** The `number`th write of the pause in a list of `keylessListsOf`, with the bytes of its generated key. */
  keyless(list: string, number: number): (Restored & { readonly key: string }) | undefined {
    const key = this.#scratch.get(`keyless ${list} ${number}`);
    const found = key === undefined ? undefined : this.#get(`generated ${key}`);
    return key !== undefined && found !== undefined && found.offset <= this.lastPausedOffset ? { ...found, key } : undefined;
  }

  /** `isCaptured` is false for a forced capture, which also clears an expired hold. */
  endOfHold(id: ByteString): { readonly offset: number; readonly isCaptured: boolean } | undefined {
    const stored = this.#scratch.get(`hold ${id}`);
    return stored === undefined ? undefined : JSON.parse(stored);
  }

  /** The offset of the last change of one of the `subjectsOf` a transaction, or 0. */
  lastChangeOf(subject: string): number {
    return Number(this.#scratch.get(`changed ${subject}`) ?? 0);
  }

  #add(transaction: LoggedTransaction): void {
    const scratch = this.#scratch;
    const { offset, timestamp, kind, fields, outcome, changes } = transaction;
    const [content, amounts] = [contentOf(transaction), amountsOf(transaction)];
    const stored = `${offset} ${outcome.effectiveAt ?? timestamp} ${kind} ${content} ${amounts}`;
    const isWrite = !isUnpaid(transaction) && kind !== 'expiry';
    scratch.set(`${fields.key.kind} ${latin1(fields.key.bytes)}`, stored);
    if (isWrite && fields.key.kind === 'generated') {
      this.#hasKeyless = true;
      const { exact, dated } = keylessListsOf(content + amounts, outcome.effectiveAt);
      for (const list of outcome.effectiveAt === undefined ? [exact] : [exact, dated])
        scratch.set(`keyless ${list} ${scratch.increment(`keyless ${list}`)}`, latin1(fields.key.bytes));
    }
    for (const { id, state } of outcome.holds) {
      if (state === 'open' || this.endOfHold(id) !== undefined) continue;
      scratch.set(`hold ${id}`, JSON.stringify({ offset, isCaptured: state === 'captured' && !outcome.legs.some((leg) => leg.isForced) }));
    }
    if (isWrite) for (const subject of subjectsOf(transaction)) scratch.set(`changed ${subject}`, String(offset));
    this.#hasSubstitutes ||= kind !== 'payment' && hasSubstituteKey(transaction);
    if (offset > this.#source.lastFork) {
      if (isResume(transaction) && latin1(fields.key.bytes) === resumeKeyOf(this.#client.ledger.cluster) && !this.#isPaused)
        this.#resumedAt ??= offset;
      if (isWrite && (kind !== 'change' || changes.length > 0)) this.written.add(offset);
    }
    this.#lastOffset = offset;
  }

  #get(key: string): Restored | undefined {
    const [offset, date, kind, content = '', amounts = ''] = this.#scratch.get(key)?.split(' ') ?? [];
    return kind === undefined ? undefined : { offset: Number(offset), date: Number(date), kind: kind as TransactionKind, content, amounts };
  }
}

/** The lists of equal writes with generated keys: those with this value date, with none, and with any. */
export function keylessListsOf(fingerprint: string, effectiveAt: number | undefined): Record<'exact' | 'undated' | 'dated', string> {
  return { exact: `${fingerprint}@${effectiveAt ?? ''}`, undated: `${fingerprint}@`, dated: `${fingerprint}@*` };
}

/** What a transaction overwrites: the settings of accounts, grants, and the state that it has locked for writing. */
export function subjectsOf({ changes, fields: { deltas, locks } }: LoggedTransaction): string[] {
  const changed = changes.filter(isOrdered).map(subjectOf);
  if (deltas.length > 0)
    for (const { mode, name } of locks) if (mode !== 'read') changed.push(`the state locked as '${textOf(latin1(name))}'`);
  return changed;
}

export async function isPaused({ ledger, signal }: ReconcileContext, partition: number): Promise<boolean> {
  return (await ledger.status({ signal })).partitions[partition - 1]?.paused === true;
}

export function notPausedError(partition: number): CommandError {
  return new CommandError(`partition ${partition} is not paused, so --apply could overwrite newer changes`, {
    code: 'NOT_PAUSED',
    hint: 'omit --apply to list the differences. A cluster is paused only from ledgerline restore --replace until ledgerline resume. If it has accepted no write of a service, you can restore again with --discard',
  });
}
