// Random transactions whose operations and fields come from the description of the account operations. A new operation
// or field is drawn without a change here, and a new type of field does not compile until it has a value.
import type { ClusterFormat } from '#model/formats.js';
import {
  ACCOUNT_OPERATION_TAG,
  encodeAccountOperations,
  encodeTags,
  type encodeTransaction,
  isRequired,
  OPERATION_FIELDS,
  OPERATIONS,
  type OperationKind,
  parseAccountOperation,
  TRANSFER_TYPE,
  type WireAccountOperation,
  WireError,
  type WireKey,
  WireReader,
} from '#protocol';
import type { LoggedTransaction } from '../../cmd/restore/source/logged-changes.ts';
import type { Random } from '../../cmd/shared/random.ts';

export type Write = Parameters<typeof encodeTransaction>[0];
type Field = (typeof OPERATION_FIELDS)[OperationKind][number];
type Values = Record<string, unknown>;

/** The account without limits. */
export const BANK = 'bank';
export const FIRST_ACCOUNTS = [BANK, 'a', 'b', 'c', 'd'];
export const STATE_KEYS = ['k0', 'k1', 'k2'];
export const TAGS = ['order', 'shop'].flatMap((name) => ['1', '2'].map((value) => ({ name, value })));
/** Every drawn time is at most this far from the clock, except for the expiry of long-lived holds. */
export const NEAR_MS = 60;
const FAR_MS = 10 ** 9;
/** How many times as often as the others an operation is drawn. */
const WEIGHTS: Partial<Record<OperationKind, number>> = {
  leg: 8,
  open: 2,
  hold: 5,
  capture: 4,
  release: 2,
  reverse: 6,
  adjust: 3,
  require: 2,
  update: 2,
};
const NO_BYTES = new Uint8Array(0);

export function named(text: string): WireKey {
  return { kind: 'named', bytes: Buffer.from(text) };
}

export function generatedKey(creationOffset: number, suffix: Uint8Array): WireKey {
  const bytes = Buffer.concat([Buffer.alloc(7), suffix]);
  bytes.writeUInt32BE(creationOffset, 3);
  return { kind: 'generated', bytes };
}

export function writeOf(key: WireKey, accountOperations: readonly WireAccountOperation[], parts: Partial<Write> = {}): Write {
  return { type: TRANSFER_TYPE, header: 0, locks: [], key, seen: undefined, data: NO_BYTES, accountOperations, ...parts };
}

export function opening(id: string, min: bigint | null): WireAccountOperation {
  return { kind: 'open', id, asset: 'EUR/2', min, max: null, metadata: '{}' };
}

/** The names of everything that the description offers in this format, such as `leg`, `leg.upTo` or an enum value. */
export function describedNames(format: ClusterFormat): string[] {
  return kindsOf(format).flatMap((kind) => [
    kind,
    ...fieldsOf(kind, format).flatMap((field) =>
      field.type === 'enum' && !field.isCondition
        ? Object.keys(field.enumeration.values).map((value) => `${kind}.${field.name}=${value}`)
        : `${kind}.${field.name}`,
    ),
  ]);
}

/** The `describedNames` that an operation uses. */
export function namesIn(operation: WireAccountOperation): string[] {
  const { kind } = operation;
  const used = OPERATION_FIELDS[kind].flatMap((field) => {
    const value: unknown = Reflect.get(operation, field.property);
    if (value === undefined || value === absent(field)) return [];
    return field.type === 'enum' && !field.isCondition ? `${kind}.${field.name}=${value}` : `${kind}.${field.name}`;
  });
  return [kind, ...used];
}

function kindsOf(format: ClusterFormat): OperationKind[] {
  return (Object.keys(OPERATIONS) as OperationKind[]).filter((kind) => OPERATIONS[kind].format <= format);
}

function fieldsOf(kind: OperationKind, format: ClusterFormat): Field[] {
  return OPERATION_FIELDS[kind].filter((field) => field.format <= format);
}

function absent(field: Field): unknown {
  if (field.replacedBy !== undefined) return '';
  return field.type === 'flag' ? false : field.default;
}

function isValid(operation: WireAccountOperation): boolean {
  const reader = new WireReader(encodeAccountOperations([operation]));
  try {
    return reader.varint() === ACCOUNT_OPERATION_TAG && parseAccountOperation(reader.field(), 0).kind === operation.kind;
  } catch (error) {
    if (error instanceof WireError) return false;
    throw error;
  }
}

export class DescribedWrites {
  readonly accounts = [...FIRST_ACCOUNTS];
  readonly holds = ['none'];
  readonly #random: Random;
  readonly #format: ClusterFormat;
  readonly #kinds: readonly OperationKind[];
  readonly #payments = [{ key: named('none'), amounts: [1n] }];
  readonly #openHolds = new Set<string>();
  /** The hold that the current write places. */
  #newHold: string | undefined;
  #serial = 0;
  #now = 0;
  #offset = 0;

  constructor(random: Random, format: ClusterFormat) {
    this.#random = random;
    this.#format = format;
    this.#kinds = kindsOf(format).flatMap((kind) => new Array<OperationKind>(WEIGHTS[kind] ?? 1).fill(kind));
  }

  /** Later writes refer to what these transactions have left, and have times around `now`. */
  observe(transactions: readonly LoggedTransaction[], now: number): void {
    this.#now = now;
    for (const { offset, fields, outcome } of transactions) {
      this.#offset = offset;
      for (const { id, state } of outcome.holds) {
        if (!this.holds.includes(id)) this.holds.push(id);
        if (state === 'open') this.#openHolds.add(id);
        else this.#openHolds.delete(id);
      }
      if (outcome.legs.length > 0) this.#payments.push({ key: fields.key, amounts: outcome.legs.map(({ amount }) => amount) });
      for (const { id, createdWithAsset } of outcome.accounts)
        if (createdWithAsset !== '' && !this.accounts.includes(id)) this.accounts.push(id);
    }
  }

  next(): Write {
    const random = this.#random;
    this.#newHold = undefined;
    const operations = Array.from({ length: random.pick([0, 1, 1, 1, 1, 1, 1, 2, 2, 3, 4]) }, () => this.operation());
    if (random.chance(0.1)) operations.push(this.operation('leg'), this.operation('leg'));
    if (random.chance(0.1)) operations.push(this.operation('hold'), this.operation('capture'));
    if (this.#format >= 3 && random.chance(0.1)) operations.push(...this.#lateClearing());
    const [first] = operations;
    const key = random.chance(0.75) ? named(`key-${this.#serial++}`) : generatedKey(this.#offset, random.bytes(9));
    const type = (first && OPERATIONS[first.kind].defaultType) ?? 'order';
    return writeOf(key, operations, { type, ...(random.chance(first ? 0.3 : 1) && this.#payload()), annotations: this.#annotations() });
  }

  operation(kind = this.#random.pick(this.#kinds)): WireAccountOperation {
    const optionalShare = this.#random.pick([0, 0.4, 0.4, 0.8]);
    for (;;) {
      const values: Values = { kind };
      for (const field of OPERATION_FIELDS[kind]) {
        const isNeeded = isRequired(field) || (field.optionalFromFormat ?? 0) > this.#format;
        const isDrawn = field.format <= this.#format && (isNeeded || this.#random.chance(optionalShare));
        values[field.property] = isDrawn ? this.#value(field, values) : absent(field);
      }
      for (const { replacedBy, property } of OPERATION_FIELDS[kind]) if (replacedBy && values[replacedBy]) values[property] = '';
      if (isValid(values as WireAccountOperation)) return values as WireAccountOperation;
    }
  }

  /** Independent fields would rarely make one. */
  #lateClearing(): WireAccountOperation[] {
    const random = this.#random;
    const placing = random.chance(0.5) ? [this.operation('hold')] : [];
    const hold = this.#newHold ?? this.#recent(this.holds);
    return [...placing, { kind: 'capture', hold, amount: BigInt(random.pick([0, 7])), excess: 'forced' }];
  }

  #payload(): Partial<Write> {
    const random = this.#random;
    const key = Buffer.from(random.pick(STATE_KEYS));
    const common = { type: 'order', header: random.pick([0, 7]), seen: random.chance(0.5) ? this.#offset : undefined };
    if (random.chance(0.3)) return { ...common, data: random.bytes(5) };
    const delta = random.chance(0.8) ? ({ kind: 'put', key, value: random.bytes(3) } as const) : ({ kind: 'delete', key } as const);
    const locks = [{ mode: random.pick(['write', 'append'] as const), name: key }];
    const read = common.seen === undefined ? [] : [{ mode: 'read', name: Buffer.from('rate') } as const];
    return { ...common, locks: [...locks, ...read], deltas: [delta, { kind: 'record', data: random.bytes(2) }] };
  }

  #annotations(): Write['annotations'] {
    const random = this.#random;
    if (this.#format < 3 || random.chance(0.6)) return undefined;
    const effectiveAt = random.chance(0.5) ? this.#now + random.integer(-NEAR_MS, NEAR_MS) : undefined;
    return { effectiveAt, tags: effectiveAt !== undefined && random.chance(0.5) ? '' : encodeTags([random.pick(TAGS)]) };
  }

  #value(field: Field, earlier: Values): unknown {
    const random = this.#random;
    const amount = (): bigint => BigInt(random.chance(0.2) ? 0 : random.integer(1, random.pick([3, 40, 100])));
    const sometimes = (): bigint | undefined => (random.chance(0.3) ? amount() : undefined);
    switch (field.type) {
      case 'accountId':
        if (earlier.kind === 'open' && random.chance(0.7)) return `account-${this.#serial++}`;
        // Updates would soon close every account that can pay.
        if (earlier.kind === 'update') return this.#recent(this.accounts.length > FIRST_ACCOUNTS.length ? this.accounts.slice(4) : ['d']);
        return random.chance(0.85) ? random.pick(FIRST_ACCOUNTS) : this.#recent(this.accounts);
      case 'holdId':
        if (field.defaultsToKey) this.#newHold = `hold-${this.#serial++}`;
        return this.#newHold ?? this.#recent(this.#openHolds.size > 0 && random.chance(0.7) ? [...this.#openHolds] : this.holds);
      case 'key':
        return this.#recent(this.#payments).key;
      case 'amounts':
        return this.#payments.find(({ key }) => key === earlier.of)?.amounts.map((whole) => whole / random.pick([1n, 2n, 3n, 7n, 200n]));
      case 'asset':
        return random.chance(0.9) ? 'EUR/2' : 'JPY';
      case 'name':
        return random.pick(['shop', 'cards']);
      case 'patterns':
      case 'names':
      case 'tagNames':
        return [random.pick(['a', 'order'])];
      case 'count':
        return random.integer(0, 3);
      case 'amount':
        return earlier.kind === 'reverse' ? BigInt(random.integer(1, 12)) : amount();
      case 'signedAmount':
        return random.pick([-1n, 1n]) * amount();
      case 'sources':
        return random
          .shuffle(FIRST_ACCOUNTS)
          .slice(0, random.integer(1, 3))
          .map((account) => ({ account, atMost: sometimes(), keep: sometimes() }));
      case 'bounds':
        return { eq: undefined, gte: random.chance(0.9) ? -(10n ** 9n) : amount(), lte: undefined };
      case 'limit':
        return random.pick([null, -amount(), amount(), 1_000n]);
      case 'budget': {
        const amounts = random.pick([{ day: 400n }, { day: amount(), month: 900n }, { week: 300n }]);
        return random.chance(0.2) ? null : { ...amounts, timeZone: random.pick(['UTC', 'Asia/Tokyo']) };
      }
      case 'groups':
        return random.shuffle(FIRST_ACCOUNTS).slice(0, random.integer(0, 2));
      case 'metadata':
        return `{"n":${random.integer(0, 2)}}`;
      case 'flag':
        return true;
      case 'duration':
        return random.pick([0, random.integer(1, NEAR_MS), FAR_MS]);
      case 'time':
        return this.#now + random.pick([-NEAR_MS, random.integer(-NEAR_MS, NEAR_MS), FAR_MS]);
      case 'enum':
        return random.pick(Object.keys(field.enumeration.values).slice(0, field.isCondition && random.chance(0.8) ? 1 : undefined));
    }
  }

  #recent<T>(list: readonly T[]): T {
    return this.#random.pick(list.slice(-5));
  }
}
