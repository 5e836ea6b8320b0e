// The transactions of the simulated clients. They use few keys and locks, so that retries, conflicts, voids and reused
// keys are frequent. They are encoded by the SDK and parsed by the server's envelope parser.

import { byteStringOf, encodeTransaction, type WireDelta } from '@ledgerline/client/internal';
import type { Random } from '../../cmd/shared/random.ts';
import { defined } from '../../consensus/vocabulary/assert.ts';
import type { ClusterLimits, LockMode, Submission } from '../../consensus/vocabulary/types.ts';
import { type Envelope, envelopeKey, voidEnvelope } from '../../rpc/protocol/envelope.ts';
import { encodePacked } from '../support/packed-request.ts';
import { parseEnvelope } from '../support/parse-envelope.ts';
import { parseMessage } from '../support/submit-request.ts';
import type { AccountWorkload } from './account-workload.ts';
import { keyText, textOf } from './committed-log.ts';

export type TransactionFields = Parameters<typeof encodeTransaction>[0] & { readonly commitBefore?: number | undefined };
type WireKey = TransactionFields['key'];

export interface PreparedTransaction {
  /** Parsed alone, for the checkers. A node gets the result of `parseMessage` instead. */
  readonly submission: Submission;
  /** What the client sends. A void has none, because a node creates it. */
  readonly request?: { readonly encoded: Uint8Array; readonly caller: string | undefined };
  /** As in `CommittedTransaction`. */
  readonly key: string;
  readonly bytes: string;
  readonly fields: TransactionFields | undefined;
}

export interface WorkloadOptions {
  readonly limits: ClusterLimits;
  readonly lockNames: number;
  readonly namedKeys: number;
  /** The fraction of transactions with a named key. */
  readonly namedShare: number;
  /** The fraction of transactions without `seen`. */
  readonly blindShare: number;
  readonly dataBytesMax: number;
  /** The fraction of transactions that change the state. */
  readonly deltaShare: number;
  /** See `Plan`. */
  readonly hasTransferGroups?: true;
}

const CREATION_OFFSET_BYTES = 7;
const RECENT = 4;
/** The fraction of transactions with account operations, in a history with accounts. */
const ACCOUNTS_SHARE = 0.85;
const MODES: readonly LockMode[] = ['write', 'write', 'write', 'read', 'append'];

export class Workload {
  readonly options: WorkloadOptions;
  readonly #random: Random;
  readonly #accounts: AccountWorkload | undefined;
  #fresh = 0;
  /** The most recent transactions of all clients. */
  readonly #recent: PreparedTransaction[] = [];
  /** Requests alternate between the two encodings of legs. */
  #prepared = 0;

  constructor(options: WorkloadOptions, random: Random, accounts?: AccountWorkload) {
    this.options = options;
    this.#accounts = accounts;
    this.#random = random;
  }

  /**
   * Creates a transaction for a client that has read up to `seen` and knows that `creationOffset` is committed.
   * Occasionally returns one that another client has just sent, as after a failover between service instances.
   * `isInBurst` means that the client submits other transactions in the same instant.
   */
  compose(known: { seen: number; creationOffset: number; caller?: string | undefined; isInBurst?: boolean }): PreparedTransaction {
    const random = this.#random;
    if (this.#recent.length > 0 && random.chance(0.12)) return random.pick(this.#recent);
    const fields = this.#newFields(known);
    const prepare = (complete: TransactionFields) => this.prepare(complete);
    const hasOperations = this.#accounts !== undefined && random.chance(ACCOUNTS_SHARE);
    const isInGroup = known.isInBurst === true && this.options.hasTransferGroups === true;
    const composed = hasOperations ? this.#accounts.compose({ fields, caller: known.caller, isInGroup, prepare }) : prepare(fields);
    this.#recent.push(composed);
    if (this.#recent.length > RECENT) this.#recent.shift();
    return composed;
  }

  #newFields(known: { seen: number; creationOffset: number }): TransactionFields {
    const random = this.#random;
    const named = random.chance(this.options.namedShare);
    const seen = this.#seen(known.seen);
    const locks = this.#locks(seen);
    const hasDeltas = random.chance(this.options.deltaShare);
    return {
      type: 'sï.v1',
      header: random.integer(0, 3),
      locks: hasDeltas ? covering(locks) : locks,
      key: named ? this.namedKey() : this.#generatedKey(known.creationOffset),
      seen,
      // Named keys are shared. With few distinct contents, a reused key is sometimes a true duplicate.
      data: named || hasDeltas ? random.bytes(0) : random.bytes(random.integer(0, this.options.dataBytesMax)),
      deltas: hasDeltas ? this.#deltas(locks, named) : [],
    };
  }

  /** Rebuilds a transaction with the same key and content, and a later `seen`. */
  recompose(transaction: PreparedTransaction, seen: number): PreparedTransaction {
    const { fields } = transaction;
    if (fields === undefined) return transaction;
    // Deltas need the locks that cover them.
    const locks = (fields.deltas ?? []).length > 0 ? covering(fields.locks) : this.#locks(seen);
    return this.prepare({ ...fields, seen, locks });
  }

  /** Returns a shared or a unique named key. */
  namedKey(): WireKey {
    const random = this.#random;
    const name = random.chance(0.5) ? `k${random.integer(1, this.options.namedKeys)}` : `fresh-${random.next()}-${this.#fresh++}`;
    return { kind: 'named', bytes: Buffer.from(name) };
  }

  /** The void that resolves a key. */
  voidOf(key: WireKey, caller?: string): PreparedTransaction {
    const envelope = caller === undefined ? voidEnvelope(key) : { ...voidEnvelope(key), scope: byteStringOf(caller), keyBytes: key.bytes };
    return { submission: envelope, key: keyText(envelope.key.kind, envelope.key.id), bytes: textOf(envelope.bytes), fields: undefined };
  }

  /** With a scoped `caller`, it adds what the client port adds. */
  prepare(fields: TransactionFields, caller?: string): PreparedTransaction {
    const encode = this.#prepared++ % 2 === 0 ? encodePacked : encodeTransaction;
    const encoded = encode(fields);
    const submission = withCaller(parseEnvelope(encoded, this.options.limits), caller);
    const id = envelopeKey(fields.key);
    return { submission, request: { encoded, caller }, key: keyText(id.kind, id.id), bytes: textOf(submission.bytes), fields };
  }

  /** Parses the transactions as one message, as the client port does, so that its transfers share their columns. */
  parseMessage(transactions: readonly PreparedTransaction[]): Submission[] {
    const requests = transactions.map(({ request }) => defined(request, 'the request of a submitted transaction'));
    const parsed = parseMessage(
      requests.map(({ encoded }) => encoded),
      this.options.limits,
    );
    return parsed.map((envelope, at) => {
      if (envelope instanceof Error) throw envelope;
      return withCaller(envelope, requests[at]?.caller);
    });
  }

  #seen(known: number): number | undefined {
    const random = this.#random;
    if (random.chance(this.options.blindShare)) return undefined;
    if (random.chance(0.1)) return Math.max(0, known - random.integer(0, 40));
    if (random.chance(0.02)) return known + random.integer(1, 5);
    return known;
  }

  #locks(seen: number | undefined): TransactionFields['locks'] {
    const random = this.#random;
    const names = new Set<number>();
    for (let count = random.integer(0, 3); count > 0; count--) names.add(random.integer(1, this.options.lockNames));
    return [...names].map((name) => {
      const mode = random.pick(MODES);
      return { mode: mode === 'read' && seen === undefined ? 'write' : mode, name: Buffer.from(`a${name}`) };
    });
  }

  /**
   * Creates deltas for the keys that these locks name. With a named key they are deterministic, so that a reused key
   * can be a true duplicate.
   */
  #deltas(locks: TransactionFields['locks'], named: boolean): WireDelta[] {
    const random = this.#random;
    const deltas: WireDelta[] = [];
    for (const { name } of locks) {
      const value = random.bytes(named ? 1 : random.integer(0, Math.max(8, this.options.dataBytesMax / 4)));
      const choice = named ? 1 : random.integer(1, 4);
      if (choice === 4) deltas.push({ kind: 'record', data: value });
      if (choice === 3) deltas.push({ kind: 'delete', key: name });
      else deltas.push({ kind: 'put', key: name, value: named ? new Uint8Array(1) : value });
    }
    return deltas;
  }

  #generatedKey(creationOffset: number): WireKey {
    const bytes = this.#random.bytes(16);
    for (let at = CREATION_OFFSET_BYTES - 1, rest = creationOffset; at >= 0; at--, rest = Math.floor(rest / 256)) bytes[at] = rest % 256;
    return { kind: 'generated', bytes };
  }
}

function withCaller(envelope: Envelope, caller: string | undefined): Envelope {
  if (caller === undefined) return envelope;
  envelope.scope = byteStringOf(caller);
  if (envelope.accounts !== undefined) envelope.accounts.caller = { name: byteStringOf(caller), via: '' };
  return envelope;
}

/** Turns read locks into write locks, so that they cover the deltas. */
function covering(locks: TransactionFields['locks']): TransactionFields['locks'] {
  return locks.map((lock) => (lock.mode === 'read' ? { ...lock, mode: 'write' } : lock));
}
