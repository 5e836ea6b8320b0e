// A model of a correct cluster that produces the records of a run. Tests generate a valid run with it, and then doctor
// one thing.
import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { Evidence } from '../../../../cmd/chaos/check/evidence.ts';
import type { Leg, Transaction } from '../../../../cmd/chaos/check/log-lines.ts';
import { BATCH_MS, type Call, type WriteCall } from '../../../../cmd/chaos/record/calls.ts';
import { runFiles } from '../../../../cmd/chaos/record/run-files.ts';
import type { FaultEvent, Replica, Run, RunEvent } from '../../../../cmd/chaos/record/run-record.ts';
import { Random } from '../../../../cmd/shared/random.ts';
import { defined } from '../../../../consensus/vocabulary/assert.ts';

type Fields<Line> = Line extends unknown ? Omit<Line, 'id' | 'client' | 'start' | 'end' | 'outcome'> : never;
export type CallOf<Op> = Extract<Call, { op: Op }>;
type Effects = Partial<Transaction>;
type Account = { balance: number; debits: number; credits: number; min: number | null; max: number | null };

export const START = 1_800_000_000_000;
export const NODES = ['n1', 'n2', 'n3'];
const STEP_MS = 10;

export class ValidRun {
  readonly prefix: string;
  readonly from: number;
  calls: Call[] = [];
  serviceCalls: Call[][] = [];
  log: (Transaction | { offset: number; sha256: string })[] = [];
  events: RunEvent[] = [{ kind: 'load', time: START, state: 'started' }];
  readonly accounts = new Map<string, Account>();
  readonly lists = new Map<string, number[]>();
  time = START;
  hasReaders = false;
  readonly #random: Random;
  readonly #holds = new Map<string, Leg & { state: 'open' | 'captured' | 'released' }>();
  readonly #transfers = new Map<string, { legs: Leg[]; isReversed: boolean }>();
  /** The most by which a call starts before, or ends after, the moment at which it takes effect. */
  #slackMs = 1;
  #count = 0;

  /** With a prefix, the cluster is shared: its log starts later, and has foreign transactions. */
  constructor(seed: number, prefix = '') {
    this.#random = new Random(seed);
    this.prefix = prefix;
    this.from = prefix === '' ? 1 : 5000;
    this.open([{ id: this.id('source'), min: null }, { id: this.id('a') }, { id: this.id('b'), min: -50 }, { id: this.id('c'), max: 900 }]);
    for (const to of ['a', 'b', 'c']) this.transfer([this.leg('source', to, 500)]);
  }

  id(name: string): string {
    return `${this.prefix}bank/${name}`;
  }

  leg(from: string, to: string, amount: number): Leg {
    return { from: this.id(from), to: this.id(to), amount: String(amount) };
  }

  at(offset: number | undefined): Transaction {
    return defined(this.log[(offset ?? 0) - this.from], `offset ${offset}`) as Transaction;
  }

  get last(): number {
    return this.from + this.log.length - 1;
  }

  newKey(): string {
    return this.id(String(++this.#count));
  }

  /** Records a call, without any effect on the cluster. */
  call<Request extends Fields<Call>>(request: Request, outcome: Call['outcome'] = 'ok'): CallOf<Request['op']> {
    this.time += STEP_MS;
    const [start, end] = [this.time - this.#random.integer(1, this.#slackMs), this.time + this.#random.integer(1, this.#slackMs)];
    const call = { id: `c${++this.#count}`, client: 'client', start, end, outcome, ...request } as unknown as CallOf<Request['op']>;
    this.calls.push(call);
    return call;
  }

  /** Appends a transaction, without a call. */
  commit(key: Transaction['key'], effects: Effects): number {
    const type = effects.declined === undefined ? 'test' : 'ledgerline.void';
    this.log.push({ offset: this.last + 1, timestamp: this.time, type, key, ...effects });
    return this.last;
  }

  write<Request extends Fields<WriteCall>>(request: Request, effects: Effects): CallOf<Request['op']> {
    const offset = this.commit(request.key, effects);
    const reason = effects.declined?.reason;
    return reason === undefined ? this.call({ ...request, offset }) : this.call({ ...request, offset, reason }, 'declined');
  }

  open(accounts: { id: string; min?: number | null; max?: number; asset?: string }[]): CallOf<'open'> {
    for (const { id, min = 0, max = null } of accounts) this.accounts.set(id, { balance: 0, debits: 0, credits: 0, min, max });
    const created = accounts.map(({ id }) => id);
    const text = (limit: number | null): string | null => (limit === null ? null : String(limit));
    const changed = accounts.map(({ id, asset = 'EUR/2', min = 0 }) => ({ id, asset, min: text(min), status: 'open' }));
    this.commit(
      { generated: String(this.last).padStart(32, '0') },
      { ...this.post([], created), created, changed, type: 'ledgerline.account.open' },
    );
    const opened = accounts.map(({ id, asset = 'EUR/2', min = 0, max = null }) => ({ id, asset, min: text(min), max: text(max) }));
    return this.call({ op: 'open', accounts: opened });
  }

  /** Posts legs regardless of the limits. */
  post(legs: readonly Leg[], touched = legs.flatMap(({ from, to }) => [from, to])): Effects {
    for (const { from, to, amount } of legs) {
      this.account(from).balance -= Number(amount);
      this.account(to).balance += Number(amount);
    }
    const balances = Object.fromEntries(touched.map((id) => [id, String(this.account(id).balance)]));
    return { type: 'ledgerline.account.transfer', legs: legs.map((leg) => ({ ...leg })), balances, holds: [], created: [] };
  }

  account(id: string): Account {
    return defined(this.accounts.get(id), id);
  }

  transfer(legs: Leg[], key = this.newKey()): CallOf<'transfer'> {
    const decline = this.#decline(legs);
    if (decline === undefined) this.#transfers.set(key, { legs, isReversed: false });
    return this.write({ op: 'transfer', key, legs }, decline ?? this.post(legs));
  }

  reverse(of: string): CallOf<'reverse'> {
    const original = this.#transfers.get(of);
    const legs = (original?.legs ?? []).map(({ from, to, amount }) => ({ from: to, to: from, amount })).reverse();
    const reason = original === undefined ? 'UNKNOWN_TRANSFER' : original.isReversed ? 'ALREADY_REVERSED' : undefined;
    const decline = reason === undefined ? this.#decline(legs) : { declined: { reason, leg: 0 } };
    if (decline === undefined && original !== undefined) original.isReversed = true;
    return this.write({ op: 'reverse', key: this.newKey(), of }, decline ?? this.post(legs));
  }

  /** Returns these amounts of the legs of a transaction, whatever is left of them. */
  refund({ offset = 0 }: WriteCall, amounts: readonly number[], link: 'reverses' | 'partlyReverses' = 'partlyReverses'): Effects {
    const opposite = (this.at(offset).legs ?? []).map(({ from, to }, at) => ({
      at,
      leg: { from: to, to: from, amount: `${amounts[at]}` },
    }));
    const parts = opposite.filter(({ leg }) => leg.amount !== '0').reverse();
    const refundedLegs = parts.map(({ at }, leg) => ({ leg, offset, originalLeg: at }));
    return { ...this.post(parts.map(({ leg }) => leg)), [link]: [{ offset }], refundedLegs };
  }

  hold(leg: Leg): CallOf<'hold'> {
    const key = this.newKey();
    const request = { op: 'hold', key, hold: key, ...leg } as const;
    const decline = this.#decline([leg]);
    if (decline !== undefined) return this.write(request, decline);
    this.#holds.set(key, { ...leg, state: 'open' });
    this.#reserve(leg, 1);
    return this.write(request, { ...this.post([], [leg.from, leg.to]), holds: [{ id: key, ...leg, state: 'open' }] });
  }

  /** Captures the amount, or releases the hold if there is none. */
  endHold(id: string, amount?: number): WriteCall {
    const fields = { key: this.newKey(), hold: id };
    const request =
      amount === undefined ? ({ op: 'release', ...fields } as const) : ({ op: 'capture', ...fields, amount: String(amount) } as const);
    const hold = this.#holds.get(id);
    const decline = (reason: string): WriteCall => this.write(request, { declined: { reason, leg: 0 } });
    if (hold === undefined) return decline('UNKNOWN_HOLD');
    if (hold.state !== 'open') return decline(`HOLD_${hold.state.toUpperCase()}`);
    if ((amount ?? 0) > Number(hold.amount)) return decline('EXCEEDS_HOLD');
    hold.state = amount === undefined ? 'released' : 'captured';
    this.#reserve(hold, -1);
    const { from, to } = hold;
    const effects = this.post(amount === undefined ? [] : [{ from, to, amount: String(amount) }], [from, to]);
    return this.write(request, { ...effects, holds: [{ id, ...hold, amount: String(Number(hold.amount) - (amount ?? 0)) }] });
  }

  submit(key = this.newKey()): CallOf<'submit'> {
    return this.write({ op: 'submit', key, data: `data ${key}` }, { dataBase64: Buffer.from(`data ${key}`).toString('base64') });
  }

  append(name: string, reads: string[] = []): CallOf<'list-append'> {
    const [list, value] = [this.id(name), ++this.#count];
    const steps = [name, ...reads].map((read) => ({ read: this.id(read), values: this.lists.get(this.id(read)) ?? [] }));
    this.lists.set(list, [...(this.lists.get(list) ?? []), value]);
    const deltas = [{ put: list, value: JSON.stringify(this.lists.get(list)) }];
    return this.write({ op: 'list-append', key: this.newKey(), steps: [...steps, { append: list, value }] }, { deltas });
  }

  readLists(...names: string[]): CallOf<'read-lists'> {
    return this.call({
      op: 'read-lists',
      lists: Object.fromEntries(names.map((name) => [this.id(name), this.lists.get(this.id(name)) ?? []])),
    });
  }

  readBalances(...names: string[]): CallOf<'read-balances'> {
    const balances = Object.fromEntries(names.map((name) => [this.id(name), String(this.account(this.id(name)).balance)]));
    return this.call({ op: 'read-balances', balances });
  }

  /** A new reader receives the last few transactions. */
  tail(count: number): CallOf<'tail'> {
    const received = this.log
      .slice(-count)
      .map((line) => ({ offset: line.offset, ...('key' in line && typeof line.key === 'string' ? { key: line.key } : {}) }));
    return this.call({ op: 'tail', reader: `reader-${this.#count}`, from: received[0]?.offset ?? 1, received });
  }

  /** A new reader records batches that lack a new write, while further writes succeed. Returns the proof of that. */
  stallReader(batches: number, { reader = 'stalled', batchMs = BATCH_MS } = {}): Call[] {
    this.hasReaders = true;
    const missing = this.submit();
    const lines = Array.from({ length: batches }, () => {
      const line = this.call({ op: 'tail', reader, from: missing.offset ?? 0, received: [] });
      this.time += batchMs;
      this.submit();
      return Object.assign(line, { end: this.time });
    });
    return [missing, ...lines.slice(-1)];
  }

  /** Records a fault of the leader n1 with a write and a call of `each` in every second. */
  sickLeader(name: string, seconds: number, each: (write: Call, second: number) => Call): Call[] {
    this.stallReader(1);
    this.events.push({ kind: 'node', time: this.time, node: 'n1', role: 'leader', term: 1 });
    const { start } = this.fault({ name, victims: ['n1'], end: this.time + 1000 * seconds });
    return Array.from({ length: seconds }, (_, second) => {
      this.time = start + 1000 * second + 900;
      return each(this.submit(), second);
    });
  }

  resolveAsVoid(key: string): CallOf<'resolve'> {
    this.commit(key, { type: 'ledgerline.void' });
    return this.call({ op: 'resolve', key, result: 'void' });
  }

  /** Adds concurrent operations of all kinds. All of them end before the next call starts. */
  generate(count: number): this {
    this.#slackMs = 6 * STEP_MS;
    this.time += this.#slackMs;
    const holds = [this.id('no-hold')];
    const transfers = [this.id('no-transfer')];
    for (let done = 0; done < count; done++) this.#operate(holds, transfers);
    this.time += this.#slackMs;
    this.#slackMs = 1;
    return this;
  }

  #operate(holds: string[], transfers: string[]): void {
    const random = this.#random;
    const leg = (): Leg => {
      const [from = '', to = ''] = random.shuffle(['a', 'b', 'c']);
      return this.leg(from, to, random.pick([0, 10, 10, 100, 400]));
    };
    const list = (): string => `list-${Math.floor(this.#count / 400)}-${random.integer(1, 3)}`;
    const recent = (keys: string[]): string => random.pick(keys.slice(-4));
    const call = random.pick<() => Call | undefined>([
      () => this.transfer([leg()]),
      () => this.transfer([leg(), leg()]),
      () => this.hold({ ...leg(), amount: String(random.pick([1, 20, 2000])) }),
      () => this.endHold(recent(holds), random.chance(0.25) ? undefined : random.pick([1, 20, 21])),
      () => this.reverse(recent(transfers)),
      () => this.submit(),
      () => this.append(list(), [list()]),
      () => this.readLists(list(), list()),
      () => this.readBalances('a', 'b', 'c'),
      () => this.tail(random.integer(1, 5)),
      () => this.call({ op: 'submit', key: this.newKey(), error: 'OVERLOADED' }, 'refused'),
      () => this.resolveAsVoid(this.call({ op: 'submit', key: this.newKey() }, 'unknown').key),
      () => (this.prefix === '' ? undefined : void this.log.push({ offset: this.last + 1, sha256: 'ab' })),
    ])();
    if (call?.op === 'hold') holds.push(call.hold);
    if (call?.op === 'transfer') transfers.push(call.key);
    if (call === undefined || call.op === 'resolve' || !('key' in call) || call.offset === undefined || !random.chance(0.3)) return;
    // The first response is lost or late. A retry receives the result, is refused, or is not made.
    const { id: _id, start: _start, end: _end, outcome, offset, reason: _reason, ...request } = call;
    const retry = random.pick(['answered', 'answered', 'refused', 'none']);
    if (retry === 'answered') this.call({ ...request, offset, duplicate: true }, outcome);
    if (retry === 'refused') this.call({ ...request, error: 'UNREACHABLE' }, 'refused');
    if (random.chance(0.7)) Object.assign(call, { outcome: 'unknown', offset: undefined, reason: undefined });
  }

  #reserve({ from, to, amount }: Leg, sign: number): void {
    this.account(from).debits += sign * Number(amount);
    this.account(to).credits += sign * Number(amount);
  }

  #decline(legs: readonly Leg[]): Effects | undefined {
    const moved = new Map<string, number>();
    for (const [leg, { from, to, amount }] of legs.entries()) {
      moved.set(from, (moved.get(from) ?? 0) - Number(amount)).set(to, (moved.get(to) ?? 0) + Number(amount));
      const [payer, payee] = [this.account(from), this.account(to)];
      if (amount === '0') continue;
      if (payer.balance - payer.debits + (moved.get(from) ?? 0) < (payer.min ?? -Infinity))
        return { declined: { reason: 'INSUFFICIENT_FUNDS', leg } };
      if (payee.balance + payee.credits + (moved.get(to) ?? 0) > (payee.max ?? Infinity))
        return { declined: { reason: 'LIMIT_EXCEEDED', leg } };
    }
    return undefined;
  }

  fault(fields: Partial<FaultEvent>): FaultEvent {
    const fault = { kind: 'fault', name: 'kill-all', step: 0, start: this.time, end: this.time, victims: NODES, description: '' } as const;
    const event = { ...fault, removesQuorum: false, tookEffect: true, evidence: 'the nodes exited', ...fields };
    this.events.push(event);
    return event;
  }

  /** Stops the load, and collects the replicas. */
  finish(): Records {
    const text = (limit: number | null): string | null => (limit === null ? null : String(limit));
    const replicas = NODES.map((node): Replica => {
      const accounts = [...this.accounts].map(([id, { balance, debits, min, max }]) => [
        id,
        { balance: String(balance), held: String(debits), min: text(min), max: text(max) },
      ]);
      return { node, partition: 1, from: this.from, to: this.last, digest: 'd1', accounts: Object.fromEntries(accounts) };
    });
    const lines = this.log.map((transaction) => JSON.stringify(transaction));
    const logs = new Map(NODES.map((node) => [node, [...lines]]));
    const settings = {
      seed: 1,
      durationMs: 1000,
      rate: 100,
      nodes: 3,
      partitions: 1,
      isTls: false,
      hasReaders: this.hasReaders,
      command: '',
    };
    return {
      run: { format: 1, version: '0', ...settings, workloads: ['bank'], maxUnavailableMs: 5000, prefix: this.prefix, schedule: [] },
      events: [
        ...this.events,
        { kind: 'load', time: this.time + STEP_MS, state: 'stopped' },
        { kind: 'end', time: this.time + STEP_MS, calls: this.calls.length },
      ],
      calls: this.calls,
      isHistoryCut: false,
      serviceCalls: this.serviceCalls,
      replicas,
      problems: [],
      logs,
      log: (node) => logs.get(node) ?? [],
    };
  }
}

export interface Records extends Evidence {
  readonly run: Run;
  readonly events: RunEvent[];
  readonly replicas: Replica[];
  readonly problems: string[];
  readonly logs: Map<string, string[]>;
}

/** Returns the paths of the files. */
export function writeRecords(directory: string, records: Records): string[] {
  const files = runFiles(directory);
  const ndjson = (values: readonly unknown[]): string => values.map((value) => `${JSON.stringify(value)}\n`).join('');
  const contents = [
    [files.run, JSON.stringify(records.run)],
    [files.events, ndjson(records.events)],
    [files.history, ndjson(records.calls)],
    [files.replicas, JSON.stringify(records.replicas)],
    ...records.serviceCalls.map((calls, at) => [join(files.histories, `service-${at + 1}.ndjson`), ndjson(calls)] as const),
    ...[...records.logs].map(([node, lines]) => [files.log(node, 1), `${lines.join('\n')}\n`] as const),
  ] as const;
  for (const [path, text] of contents) {
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, text);
  }
  return contents.map(([path]) => path);
}
