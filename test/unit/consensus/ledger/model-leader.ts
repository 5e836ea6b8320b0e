// A leader's ledger with a key index and a log in memory. It compares every logged transaction with the naive model.
// The test decides when transactions are applied and flushed, and what happens during a lookup.
import assert from 'node:assert/strict';
import { decodeAccountOutcome, encodeTransaction, textOfBytes } from '@ledgerline/client/internal';
import { runtimeZones } from '../../../../consensus/accounts/calendar.ts';
import { expiryRequest } from '../../../../consensus/accounts/logged.ts';
import { AccountLookup, type RequiredLookups } from '../../../../consensus/ledger/account-lookup.ts';
import { type AdmissionDecision, type AppliedBatch, Ledger, type NamedKeyLookup } from '../../../../consensus/ledger/ledger.ts';
import { defined } from '../../../../consensus/vocabulary/assert.ts';
import { type BatchItem, encodeBatch, outcomeOf } from '../../../../consensus/vocabulary/batch.ts';
import { mutationsOf } from '../../../../consensus/vocabulary/effects.ts';
import type { NamedKeyRecord } from '../../../../consensus/vocabulary/types.ts';
import type { Envelope } from '../../../../rpc/protocol/envelope.ts';
import { recordedOf } from '../../../simulation/account-checker.ts';
import { detailsOf, keyOf, namedKey, wireOperationOf } from '../../../simulation/account-wire.ts';
import type { Operation, OperationOf, Request, Transaction } from '../../../support/account-books.ts';
import { AccountModel } from '../../../support/account-model.ts';
import { logInFormat2 } from '../../../support/format-2-writer.ts';
import { unpackKeys } from '../../../support/key-rows.ts';
import { parseEnvelope } from '../../../support/parse-envelope.ts';
import { GENEROUS_LIMITS, generated } from '../../../support/submissions.ts';
import { effectsOf, hex } from '../../../support/transfer-messages.ts';

export const STAGES = ['pending', 'applied', 'flushed'] as const;
export type Stage = (typeof STAGES)[number];

export const NOW = 1000;
export const LIMITS = { ...GENEROUS_LIMITS, transactionBytesMax: 65_536 };
const ROUNDS_MAX = 40;

interface SubmitOptions {
  readonly scope?: string;
  readonly effectiveAt?: number;
  /** Runs after each round of lookups has read its results, and before the leader uses them. */
  readonly duringLookup?: (round: number, wanted: RequiredLookups) => void;
}

export function unlimited(...ids: string[]): OperationOf<'open'>[] {
  return ids.map((id) => ({ kind: 'open', id, asset: 'EUR/2', min: null }));
}

export function leg(from: string, to: string, amount: bigint): OperationOf<'leg'> {
  return { kind: 'leg', from, to, amount };
}

export function reverse(of: string, fields: Partial<OperationOf<'reverse'>> = {}): Operation {
  return { kind: 'reverse', of, ...fields };
}

export function envelopeOf(key: string, operations: readonly Operation[], effectiveAt?: number): Envelope {
  const fields = { type: 'test', header: 0, locks: [], seen: undefined, data: new Uint8Array(0), key: namedKey(key) };
  const annotations = effectiveAt === undefined ? undefined : { effectiveAt, tags: '' };
  return parseEnvelope(
    encodeTransaction({ ...fields, annotations, accountOperations: operations.map((one) => wireOperationOf(one)) }),
    LIMITS,
  );
}

export class ModelLeader {
  format = 6;
  /** The timestamp of the next transactions. */
  now = NOW;
  isPaused = false;
  lackedZones: readonly string[] = [];
  readonly #zones = runtimeZones();
  readonly ledger = new Ledger({
    limits: LIMITS,
    namedKeysIndexedThrough: 0,
    isPaused: () => this.isPaused,
    zones: (name) => (this.lackedZones.includes(name) ? undefined : this.#zones(name)),
  });
  readonly restoreWriter = logInFormat2(this.ledger, () => this.format === 2);
  /** The batches that it has applied. */
  readonly batches: AppliedBatch[] = [];
  #model = new AccountModel();
  readonly #index = new Map<string, NamedKeyRecord>();
  readonly #effects = new Map<number, Uint8Array>();
  readonly #pending: BatchItem[] = [];
  #expiries = 0;

  /** It includes the pending transactions. */
  get model(): AccountModel {
    return this.#model;
  }

  /** The amounts of the legs of the last logged transaction. */
  get posted(): bigint[] {
    return this.#model.versions.at(-1)?.legs.map(({ amount }) => amount) ?? [];
  }

  /** Returns `accepted`, the reason for a decline, the code of a refusal, or `CODE once applied`. */
  submit(name: string, named: readonly Operation[], options: SubmitOptions = {}): string {
    const { scope, effectiveAt } = options;
    const decision = this.#admit(Object.assign(envelopeOf(name, named, effectiveAt), { scope }), options);
    const operations = named.map((one) => (one.kind === 'reverse' ? { ...one, of: keyOf(namedKey(one.of)) } : one));
    return this.#compare(name, decision, { key: keyOf(namedKey(name)), operations, scope, effectiveAt });
  }

  /** Admits the expiry of every applied hold that is due. */
  expire(): void {
    const { ledger } = this;
    for (const hold of ledger.dueHolds(this.now, Number.POSITIVE_INFINITY)) {
      const name = `expiry-${++this.#expiries}`;
      const decision = ledger.admit(expiryRequest(hold, generated(this.#expiries)), undefined, this.now);
      assert.equal(this.#compare(name, decision, { key: name, operations: [{ kind: 'expire', hold: textOfBytes(hold.id) }] }), 'accepted');
    }
  }

  #compare(name: string, decision: AdmissionDecision, request: Request & Pick<Transaction, 'key' | 'scope'>): string {
    const { now, isPaused, lackedZones } = this;
    const version = this.#model.decide({
      ...request,
      isPaused,
      lackedZones,
      offset: this.ledger.lastOffset,
      timestamp: now,
      format: this.format === 2 ? 2 : 3,
    });
    if (decision.kind !== 'decided') {
      assert.ok('result' in decision && decision.result.kind === 'refused', name);
      assert.equal(decision.result.code === 'INVALID', version.isInvalid, name);
      if (decision.result.code === 'WOULD_DECLINE') assert.ok('declined' in version.outcome, name);
      return `${decision.result.code}${decision.kind === 'waits' ? ' once applied' : ''}`;
    }
    const effects = defined(effectsOf(decision.logged), 'effects');
    const found = { outcome: decodeAccountOutcome(outcomeOf(effects)), ...detailsOf(outcomeOf(effects), now) };
    assert.deepEqual({ name, isInvalid: false, ...found }, { name, isInvalid: version.isInvalid, ...recordedOf(version) });
    this.#model.add(version);
    this.#effects.set(decision.offset, effects);
    this.#pending.push(decision.logged);
    return decision.decline?.reason ?? 'accepted';
  }

  /** Submits a transaction that must be accepted, and returns the amounts of its legs. */
  post(name: string, operations: readonly Operation[], stage: Stage = 'flushed'): bigint[] {
    assert.equal(this.submit(name, operations), 'accepted', name);
    this.advance(stage);
    return this.posted;
  }

  /** Takes the oldest `count` pending transactions to this stage. */
  advance(stage: Stage, count = this.#pending.length): void {
    const { ledger } = this;
    if (stage === 'pending') return;
    if (count > 0) {
      const batch = { firstOffset: ledger.appliedOffset + 1, payload: encodeBatch(this.#pending.splice(0, count)), count };
      this.batches.push(batch);
      ledger.apply(batch);
    }
    if (stage === 'applied') return;
    const { rows, appliedOffset } = ledger.namedKeysToIndex(Number.POSITIVE_INFINITY);
    for (const { id, record } of unpackKeys(rows)) {
      assert.ok(!this.#index.has(hex(id)), 'each record is written once');
      this.#index.set(hex(id), record);
    }
    ledger.namedKeysIndexed(appliedOffset);
  }

  /** The oldest `count` pending transactions commit under another leader, and the others are lost. */
  loseLeadership(count: number): void {
    this.ledger.dropPending();
    this.#pending.length = count;
    this.advance('applied');
    const committed = this.#model.versions.slice(0, this.ledger.appliedOffset);
    this.#model = new AccountModel();
    for (const version of committed) this.#model.add(version);
  }

  /** The applied balance. */
  balanceOf(id: string): bigint {
    const { table } = this.ledger.accounts;
    const { credits, debits } = table.read(defined(table.find(id), 'an account'));
    return credits - debits;
  }

  #admit(envelope: Envelope, { scope, duringLookup }: SubmitOptions): AdmissionDecision {
    const { ledger } = this;
    const lookUp = (id: Uint8Array): NamedKeyLookup => ({ record: this.#index.get(hex(id)), appliedOffset: ledger.appliedOffset });
    const lookup = new AccountLookup();
    for (let round = 0; round < ROUNDS_MAX; round++) {
      const wanted: RequiredLookups = { ids: new Map(), offsets: new Set() };
      ledger.listRequiredLookups(defined(envelope.accounts, 'operations'), lookup, wanted, { scope });
      for (const [text, id] of wanted.ids) lookup.records.set(text, lookUp(id));
      for (const offset of wanted.offsets) lookup.mutations.set(offset, mutationsOf(defined(this.#effects.get(offset), 'logged effects')));
      duringLookup?.(round, wanted);
      const decision = ledger.admit(envelope, lookUp(envelope.key.id), this.now, lookup);
      if (decision.kind !== 'lookup-needed') return decision;
    }
    return assert.fail('the lookups do not end');
  }
}
