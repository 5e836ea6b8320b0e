// Random histories of whole submit messages, and a leader that plays them. Most transactions are transfers, and the
// others change what the transfers may do. Two implementations that play one history can be compared step by step.

import { byteStringOf, encodeTags, encodeTransaction, type WireAccountOperation } from '@ledgerline/client/internal';
import { ByteWriter } from '#model/bytes.js';
import { beginEffects, endEffects } from '#model/effects-layout.js';
import { TransferRow } from '#model/transfer-row.js';
import type { Random } from '../../cmd/shared/random.ts';
import { AccountLookup, type RequiredLookups } from '../../consensus/ledger/account-lookup.ts';
import { type AdmissionDecision, Ledger, type LedgerOptions, type NamedKeyLookup } from '../../consensus/ledger/ledger.ts';
import type { AccountRequest } from '../../consensus/vocabulary/accounts.ts';
import { type BatchItem, encodeBatch } from '../../consensus/vocabulary/batch.ts';
import { writeMutation } from '../../consensus/vocabulary/effects.ts';
import { isOrderedRow, KEY_ROW_BYTES, keyRecordAt } from '../../consensus/vocabulary/key-rows.ts';
import { postedOf } from '../../consensus/vocabulary/posted.ts';
import type { NamedKeyRecord } from '../../consensus/vocabulary/types.ts';
import type { Envelope } from '../../rpc/protocol/envelope.ts';
import { logInFormat2 } from './format-2-writer.ts';
import { encodePacked, field15, type RequestFields } from './packed-request.ts';
import { parseMessage } from './submit-request.ts';

const effectsWriter = new ByteWriter();

/** Few lock rows, so that an old `seen` becomes stale. */
export const MESSAGE_LIMITS = { transactionBytesMax: 2048, locksMax: 8, lockRows: 4, recentKeys: 64 };

const TRANSFER = 'ledgerline.account.transfer';
const START_MS = 1_000_000;
const EVENT_MS = 10;
/** More accounts than the smallest table of pending counters holds. */
const USERS = [...Array.from({ length: 40 }, (_, at) => `user:${at}`), 'u', Buffer.from('é'.repeat(100)).toString('latin1')];
const SHOPS = ['shop:1', 'shop:2', 'shop:3'];
const HOT = ['user:0', 'user:1', ...SHOPS];
const LARGE_AMOUNTS = [2n ** 31n, 2n ** 32n + 5n, 10n ** 15n - 1n, 10n ** 15n, 2n ** 52n, 2n ** 64n];
const TAGS = [encodeTags([{ name: byteStringOf('é'), value: byteStringOf('€') }]), encodeTags([{ name: 'order', value: 'v'.repeat(128) }])];
const SCOPE = 'checkout';
const HOUR_MS = 3_600_000;
const ZONES = ['UTC', 'Asia/Tokyo', 'America/St_Johns'];
/** The accounts that may be groups. All but the first also pay and receive. */
const GROUPS = ['family', 'user:0', 'user:2', 'shop:1', 'late:1'];

type Fields = RequestFields & { readonly commitBefore?: number | undefined };

export interface SubmitMessage {
  readonly transactions: readonly Uint8Array[];
  readonly scope?: string | undefined;
  readonly caller?: AccountRequest['caller'];
}

export type HistoryEvent =
  | { readonly kind: 'receive'; readonly stream: number; readonly message: SubmitMessage }
  /** Admits the next transactions of a stream, so other events also occur in the middle of a group. */
  | { readonly kind: 'admit'; readonly stream: number; readonly count: number; readonly timestamp: number }
  | { readonly kind: 'commit'; readonly count: number }
  /** The first `count` pending transactions commit under another leader, and the others are lost. */
  | { readonly kind: 'lose-leadership'; readonly count: number }
  /** Moves the memtable to the key index. */
  | { readonly kind: 'flush' }
  /** Begins or ends the pause after a restore. */
  | { readonly kind: 'pause'; readonly isPaused: boolean }
  /** Raises the cluster format from 2. */
  | { readonly kind: 'finalize' };

export const hex = (bytes: Uint8Array | undefined): string => Buffer.from(bytes ?? []).toString('hex');

/** A source of valid transactions, in all encodings. */
export class RandomRequests {
  timestamp = START_MS;
  format = 3;
  readonly #random: Random;
  readonly #sent: Fields[] = [];

  constructor(random: Random) {
    this.#random = random;
  }

  /** Opens and funds the accounts. */
  setup(): Uint8Array[] {
    const ids = [...USERS, ...SHOPS];
    const opened = [open('bank', null), open('mint', null), ...ids.map((id) => open(id, 0n))];
    const funded = ids.map((id) => ({ kind: 'leg', from: 'bank', to: id, amount: 40n, upTo: false }) as const);
    return [...opened, ...funded].map((operation) => encodeTransaction(this.#fields([operation])));
  }

  /** With a date, so that every leader has data of format 3 from here on, whichever rows it writes. */
  firstGrant(): Uint8Array {
    const dated = { kind: 'leg', from: 'x', to: 'y', amount: 1n, upTo: false } as const;
    const operations = [this.#grant(), open('x', null), open('y', null), dated];
    return encodeTransaction({ ...this.#fields(operations), annotations: { effectiveAt: START_MS, tags: '' } });
  }

  /** Needs cluster format 6. From here on, the transactions that are not transfers also change budgets and groups. */
  firstBudgets(): Uint8Array {
    this.format = 6;
    const family = { ...open('family', 0n), budget: { day: 600n, month: 2n ** 70n, timeZone: 'Asia/Tokyo' } };
    const members = USERS.slice(0, 24).map((id) => ({ ...update(id), budgetGroups: ['family'] }));
    return encodeTransaction(this.#fields([family, ...members, ...[...HOT, ...USERS.slice(20, 28)].map((id) => this.#budget(id))]));
  }

  /** `otherShare` is the fraction of transactions that are not transfers. */
  next(otherShare: number): Uint8Array {
    const random = this.#random;
    const fields = this.#nextFields(otherShare);
    this.#sent.push(fields);
    if (random.chance(0.7)) return encodePacked(fields);
    const canonical = encodeTransaction(fields);
    // An explicit header of 0 is valid, but not canonical.
    return random.chance(0.9) || fields.header !== 0 ? canonical : field15(bodyOf(canonical), Uint8Array.of(0x10, 0));
  }

  #nextFields(otherShare: number): Fields {
    const random = this.#random;
    if (random.chance(otherShare)) return this.#fields([this.#other()]);
    const legCount = random.chance(0.01) ? random.pick([30, 64, 65]) : random.pick([1, 1, 1, 1, 2, 3]);
    const legs = Array.from({ length: legCount }, () => this.#leg(legCount > 3));
    if (!random.chance(0.12)) return { ...this.#fields(legs), ...this.#extras(), ...this.#extras() };
    // A retry, or another request under the same key. A recent one is often in the same group.
    const earlier = random.pick(random.chance(0.5) ? this.#sent.slice(-20) : this.#sent);
    const { accountOperations } = earlier;
    return random.pick([
      earlier,
      earlier,
      earlier,
      { ...earlier, ...this.#extras(1) },
      { ...earlier, accountOperations: legs },
      {
        ...this.#fields(accountOperations ?? []),
        key: earlier.key,
      },
    ]);
  }

  #fields(accountOperations: readonly WireAccountOperation[]): Fields {
    const random = this.#random;
    // Both sides of the longest key that fits one block of SHA-256.
    const name = `${random.chance(0.97) ? 'own' : 'foreign'}:${random.next()}`.padEnd(random.pick([0, 0, 0, 55, 56, 64]), '.');
    const key = { kind: 'named', bytes: Buffer.from(name) } as const;
    const fields = { type: TRANSFER, header: 0, locks: [], key, seen: undefined, data: new Uint8Array(0), accountOperations };
    if (this.#sent.length === 0) this.#sent.push(fields);
    return fields;
  }

  #extras(share = 0.2): Partial<Fields> {
    const random = this.#random;
    if (!random.chance(share)) return {};
    const name = Buffer.from(`lock-${random.integer(1, 8)}`);
    const seen = random.integer(0, this.#sent.length + 100);
    const all: Partial<Fields>[] = [
      { type: 'pä.v1' },
      { header: 7 },
      { seen },
      { commitBefore: this.timestamp + EVENT_MS * random.integer(0, 4) },
      { data: Buffer.alloc(random.pick([1, 200, 200, 2000]), 1), deltas: [] },
      { data: new Uint8Array(0), deltas: [{ kind: 'record', data: name }] },
      { locks: [{ mode: 'write', name }], deltas: [] },
      { locks: [{ mode: 'write', name }], seen, data: new Uint8Array(0), deltas: [{ kind: 'put', key: name, value: name }] },
      { key: { kind: 'generated', bytes: Buffer.concat([Buffer.alloc(7), random.bytes(9)]) } },
    ];
    if (this.format < 3 || random.chance(0.6)) return random.pick(all);
    const dates = [-1, START_MS + EVENT_MS * random.integer(0, 20), this.timestamp + 60_020];
    const effectiveAt = random.chance(0.25) ? undefined : random.pick(dates);
    return { annotations: { effectiveAt, tags: random.pick(effectiveAt === undefined ? TAGS : ['', ...TAGS]) } };
  }

  #id(): string {
    const random = this.#random;
    return random.chance(0.02) ? `late:${random.integer(1, 4)}` : random.pick(random.chance(0.5) ? HOT : USERS);
  }

  /** With `isCertain`, the leg is rarely declined, so that a transfer with many of them can succeed. */
  #leg(isCertain = false): Extract<WireAccountOperation, { kind: 'leg' }> {
    const random = this.#random;
    if (isCertain) return { kind: 'leg', from: 'bank', to: `user:${random.integer(20, 39)}`, amount: 0n, upTo: false };
    if (random.chance(0.01)) return { kind: 'leg', from: 'mint', to: 'u', amount: random.pick(LARGE_AMOUNTS), upTo: false };
    const [from, to] = [random.chance(0.1) ? 'bank' : this.#id(), this.#id()];
    return { kind: 'leg', from, to: to === from ? 'bank' : to, amount: BigInt(random.integer(0, 20)), upTo: random.chance(0.1) };
  }

  #other(): WireAccountOperation {
    const random = this.#random;
    const hold = byteStringOf(`own:höld-${random.integer(1, 12)}`);
    const { from, to, amount } = this.#leg();
    if (this.format === 6 && random.chance(0.3)) return random.pick([this.#budget(from), this.#budget('family'), this.#groups(from)]);
    const all: WireAccountOperation[] = [
      { ...open(`late:${random.integer(1, 4)}`, null), asset: random.pick(['EUR/2', 'EUR/2', byteStringOf('₹/2')]) },
      { ...update(to), min: random.pick([null, -20n, 0n, 20n]) },
      { ...update(to), max: random.pick([null, 30n, 80n]) },
      { ...update(to), status: random.pick(['open', 'open', 'frozen'] as const) },
      { kind: 'hold', hold, from, to, amount, expiresInMs: undefined },
      { kind: 'capture', hold, amount: undefined, keepRest: false },
      { kind: 'release', hold },
      { kind: 'reverse', of: random.pick(this.#sent.slice(-10)).key },
    ];
    if (this.format < 3 || random.chance(0.75)) return random.pick(all);
    const before = Math.min(this.timestamp, START_MS + EVENT_MS * random.integer(0, 12));
    return random.pick<WireAccountOperation>([
      this.#grant(),
      this.#grant(),
      { kind: 'revoke', name: SCOPE },
      { kind: 'closePeriod', before },
    ]);
  }

  #budget(id: string): WireAccountOperation {
    const random = this.#random;
    const amount = BigInt(random.integer(0, id === 'family' ? 900 : 150));
    const amounts = random.pick([{ day: amount }, { week: 3n * amount }, { day: amount, week: 4n * amount, month: 2n ** 53n + 1n }]);
    return { ...update(id), budget: random.chance(0.1) ? null : { ...amounts, timeZone: random.pick(ZONES) } };
  }

  #groups(id: string): WireAccountOperation {
    const others = this.#random.shuffle(GROUPS.filter((group) => group !== id));
    return { ...update(id), budgetGroups: others.slice(0, this.#random.integer(0, 4)) };
  }

  #grant(): WireAccountOperation {
    const patterns = () => this.#random.pick([['*'], ['*'], ['bank', 'user:*'], ['shop:*', 'user:1*']]);
    return {
      kind: 'grant',
      name: SCOPE,
      keyPrefix: 'own:',
      debit: patterns(),
      credit: patterns(),
      read: patterns(),
      manage: [],
      force: [],
      readTags: [],
      reverseKeys: [],
      readKeys: [],
    };
  }
}

function open(id: string, min: bigint | null): Extract<WireAccountOperation, { kind: 'open' }> {
  return { kind: 'open', id, asset: 'EUR/2', min, max: null, metadata: '{}' };
}

function update(id: string): Extract<WireAccountOperation, { kind: 'update' }> {
  return { kind: 'update', id, min: undefined, max: undefined, status: undefined, metadata: undefined };
}

/** A transaction without its tag and length. */
export function bodyOf(transaction: Uint8Array): Uint8Array {
  return transaction.subarray(transaction.findIndex((byte, at) => at > 0 && byte < 0x80) + 1);
}

/** Changes, inserts or removes a few bytes. The length prefix stays correct, as in a message that a node has split. */
export function mutated(transaction: Uint8Array, random: Random): Uint8Array {
  const body = [...bodyOf(transaction)];
  for (let changes = random.integer(1, 2); changes > 0; changes--) {
    // The legs and the annotations are at the end.
    const at = random.integer(random.chance(0.6) ? Math.max(0, body.length - 30) : 0, Math.max(0, body.length - 1));
    const byte = body[at] ?? 0;
    const other = random.pick([random.integer(0, 255), 0, byte + 1, byte - 1, byte ^ 0x80]);
    body.splice(at, random.pick([0, 1, 1, 1, body.length]), ...random.pick([[other], [other], []]));
  }
  return field15(Uint8Array.from(body));
}

/**
 * Begins in cluster format 2, in which some histories stay for a few messages. Stream 0 is not scoped. With budgets,
 * days pass, and the partition is sometimes paused.
 */
export function* randomHistory(random: Random, messages: number, { hasBudgets = false } = {}): Generator<HistoryEvent> {
  const requests = new RandomRequests(random.fork('requests'));
  const admit = (stream: number, count: number): HistoryEvent => {
    requests.timestamp += requests.format === 6 && random.chance(0.3) ? HOUR_MS * random.pick([5, 24, 24, 200]) : EVENT_MS;
    return { kind: 'admit', stream, count, timestamp: requests.timestamp };
  };
  const commitNow = (transactions: Uint8Array[]): HistoryEvent[] => [
    { kind: 'receive', stream: 0, message: { transactions } },
    admit(0, Number.POSITIVE_INFINITY),
    { kind: 'commit', count: Number.POSITIVE_INFINITY },
  ];
  requests.format = 2;
  yield* commitNow(requests.setup());
  const finalizedAt = random.pick([0, 0, 2]);
  for (let sent = 0; sent < messages; sent++) {
    if (sent === finalizedAt) {
      requests.format = 3;
      yield { kind: 'finalize' };
      yield* commitNow([requests.firstGrant()]);
      if (hasBudgets) yield* commitNow([requests.firstBudgets()]);
    }
    if (requests.format === 6) yield { kind: 'pause', isPaused: random.chance(0.15) };
    const stream = random.pick(requests.format < 3 ? [0] : [0, 0, 1]);
    const otherShare = random.pick([0, 0.05, 0.3]);
    const transactions = Array.from({ length: random.pick([1, 5, 40, 128, 129, 300]) }, () => requests.next(otherShare));
    const caller = random.chance(0.3) ? undefined : { name: byteStringOf('café'), via: random.pick(['', byteStringOf('pörtal')]) };
    const sender = stream === 0 ? { caller } : { caller: { name: SCOPE, via: '' }, scope: SCOPE };
    yield { kind: 'receive', stream, message: { transactions, ...sender } };
    for (let steps = random.integer(2, 10); steps > 0; steps--) {
      const count = random.pick([1, 7, 50, 200, Number.POSITIVE_INFINITY]);
      const choice = random.integer(1, 20);
      if (choice <= 11) yield admit(random.pick([0, 1, stream]), count);
      else if (choice <= 16) yield { kind: 'commit', count };
      else yield choice <= 19 ? { kind: 'flush' } : { kind: 'lose-leadership', count };
    }
  }
  yield admit(1, Number.POSITIVE_INFINITY);
  yield* commitNow([]);
}

export interface CommittedBatch {
  readonly firstOffset: number;
  readonly payload: Uint8Array;
  readonly count: number;
}

export interface Implementation {
  createLedger(options: LedgerOptions): Ledger;
  /** Returns a function for each transaction, which parses it or throws. They are called in order. */
  parsersOf(transactions: readonly Uint8Array[]): (() => Envelope)[];
  encodeBatch(items: readonly BatchItem[]): Uint8Array;
  apply(ledger: Ledger, batch: CommittedBatch): void;
  /** Whether keys that the index lacks are ruled out when their message arrives, and not when they are admitted. */
  readonly screensKeys: boolean;
}

/** This build, as a node uses it. */
export const COLUMNS: Implementation = {
  createLedger: (options) => new Ledger(options),
  parsersOf: (transactions) =>
    parseMessage(transactions, MESSAGE_LIMITS).map((parsed) => () => {
      if (parsed instanceof Error) throw parsed;
      return parsed;
    }),
  encodeBatch,
  apply: (ledger, batch) => void ledger.apply(batch),
  screensKeys: true,
};

/** The envelope, or the code and the message of the refusal. */
export function parsedOrRefused(parse: () => Envelope): Envelope | string {
  try {
    return parse();
  } catch (error) {
    if (!(error instanceof Error && error.name === 'EnvelopeError' && 'code' in error)) throw error;
    return `${error.code}: ${error.message}`;
  }
}

interface Waiting {
  readonly parsed: Envelope | string;
  readonly screened: NamedKeyLookup | undefined;
}

export interface Played {
  /** For each transaction, the decision or the parser's refusal. */
  readonly decisions: readonly (AdmissionDecision | string)[];
  readonly batch?: CommittedBatch;
}

export class MessageLeader {
  readonly ledger: Ledger;
  readonly #implementation: Implementation;
  #format = 2;
  isPaused = false;
  readonly #index = new Map<string, NamedKeyRecord>();
  readonly #streams: readonly Waiting[][] = [[], []];
  readonly #pending: BatchItem[] = [];

  /** `seed` is that of the ledger's hash tables. */
  constructor(implementation: Implementation, seed: number) {
    this.#implementation = implementation;
    this.ledger = implementation.createLedger({ limits: MESSAGE_LIMITS, namedKeysIndexedThrough: 0, seed, isPaused: () => this.isPaused });
    logInFormat2(this.ledger, () => this.#format === 2);
  }

  play(event: HistoryEvent): Played {
    if (event.kind === 'admit') {
      const waiting = this.#streams[event.stream]?.splice(0, event.count) ?? [];
      return { decisions: waiting.map((one) => this.#admit(one, event.timestamp)) };
    }
    if (event.kind === 'receive') this.#streams[event.stream]?.push(...this.#receive(event.message));
    else if (event.kind === 'finalize') this.#format = 3;
    else if (event.kind === 'pause') this.isPaused = event.isPaused;
    else if (event.kind === 'flush') this.#flush();
    else {
      const items = this.#pending.splice(0, event.count);
      if (event.kind === 'lose-leadership') {
        this.ledger.dropPending();
        this.#pending.length = 0;
      }
      if (items.length > 0) return { decisions: [], batch: this.#commit(items) };
    }
    return { decisions: [] };
  }

  #receive({ transactions, scope, caller }: SubmitMessage): Waiting[] {
    return this.#implementation.parsersOf(transactions).map((parse) => {
      const parsed = parsedOrRefused(parse);
      if (typeof parsed === 'string') return { parsed, screened: undefined };
      if (scope !== undefined) parsed.scope = scope;
      if (parsed.accounts !== undefined) parsed.accounts.caller = caller;
      const isScreened = this.#implementation.screensKeys && !this.#index.has(hex(parsed.key.id));
      return { parsed, screened: isScreened ? this.ledger.absentFromIndex() : undefined };
    });
  }

  /** It does not read the log, so a reversal of an applied transaction ends with `lookup-needed`. */
  #admit({ parsed, screened }: Waiting, timestamp: number): AdmissionDecision | string {
    if (typeof parsed === 'string') return parsed;
    const { ledger } = this;
    const lookUp = (id: Uint8Array): NamedKeyLookup => ({ record: this.#index.get(hex(id)), appliedOffset: ledger.appliedOffset });
    const accountLookup = new AccountLookup();
    const wanted: RequiredLookups = { ids: new Map(), offsets: new Set() };
    if (parsed.accounts !== undefined) ledger.listRequiredLookups(parsed.accounts, accountLookup, wanted);
    for (const [name, id] of wanted.ids) accountLookup.records.set(name, lookUp(id));
    let decision = screened && ledger.admit(parsed, screened, timestamp, accountLookup);
    if (decision === undefined || decision.kind === 'lookup-needed')
      decision = ledger.admit(parsed, lookUp(parsed.key.id), timestamp, accountLookup);
    if (decision.kind === 'decided') this.#pending.push(decision.logged);
    if (decision.kind === 'admitted') this.#pending.push(parsed);
    return decision;
  }

  #commit(items: readonly BatchItem[]): CommittedBatch {
    const batch = { firstOffset: this.ledger.appliedOffset + 1, payload: this.#implementation.encodeBatch(items), count: items.length };
    this.#implementation.apply(this.ledger, batch);
    return batch;
  }

  #flush(): void {
    const { rows, appliedOffset } = this.ledger.namedKeysToIndex(Number.POSITIVE_INFINITY);
    for (let at = 0; at < rows.length; at += KEY_ROW_BYTES)
      if (!isOrderedRow(rows, at)) this.#index.set(hex(rows.subarray(at, at + 16)), keyRecordAt(rows, at));
    this.ledger.namedKeysIndexed(appliedOffset);
  }
}

/** For a transfer row, encodes the effects of a general row from what its readers get. */
export function effectsOf(logged: TransferRow | { readonly effects: Uint8Array | undefined }): Uint8Array | undefined {
  if (!(logged instanceof TransferRow)) return logged.effects;
  beginEffects(effectsWriter);
  for (const mutation of postedOf(logged).mutations()) writeMutation(effectsWriter, mutation);
  const outcomeAt = effectsWriter.length;
  effectsWriter.copy(logged.outcome, 0, logged.outcome.length);
  endEffects(effectsWriter, outcomeAt);
  return effectsWriter.take();
}

/** What a client and the log learn from a decision, as text. It does not depend on the kind of row. */
export function decisionText(decision: AdmissionDecision | string): string {
  if (typeof decision === 'string') return decision;
  const logged = decision.kind === 'decided' ? hex(effectsOf(decision.logged)) : undefined;
  return JSON.stringify({ ...decision, logged }, function (this: Record<string, unknown>, name, value) {
    // The refusals of 0.3.0 lack this field.
    if (name === 'denial') return undefined;
    const original = this[name];
    return original instanceof Uint8Array ? hex(original) : typeof value === 'bigint' ? `${value}` : value;
  });
}
