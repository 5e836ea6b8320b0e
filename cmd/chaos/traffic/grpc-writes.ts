// Reports the transactions and results of the Submit and SubmitOne calls that pass through the gRPC proxy, and carries
// out the action that it gets for each.
import { isUtf8 } from 'node:buffer';
import { type StatusObject, status } from '@grpc/grpc-js';
import { FORCED_TIMEOUT, TRANSFER_TYPE, v1 } from '#protocol';
import type { Action, ProxyOptions, Write } from './traffic.ts';

type Transaction = InstanceType<typeof v1.Transaction>;
type Result = Parameters<typeof v1.Result.encode>[0];
type Run = Parameters<typeof v1.CommittedRun.encode>[0];
export type Key = Parameters<typeof v1.Key.encode>[0];
type Filtered = Uint8Array | undefined;

/** Each method returns the message to forward, if any. */
export interface CallFilter {
  request?(bytes: Uint8Array): Filtered | Promise<Filtered>;
  response?(bytes: Uint8Array): Filtered | Promise<Filtered>;
  /** The node did not receive the request, so its status must not be forwarded. */
  readonly isWithheld?: boolean;
  close?(): void;
}

export interface WriteCall extends Pick<ProxyOptions, 'traffic' | 'instance'> {
  respond(response: Uint8Array): void;
  end(status: Partial<StatusObject>): void;
  /** See `Write.deliver`. The request is a `SubmitOneRequest`. */
  deliver(request: Uint8Array): Promise<boolean>;
  addressFor(nodeAddress: string): Promise<string>;
}

const { RefusalCode: Code, Outcome } = v1;
const UNKNOWN = { code: Code.REFUSAL_CODE_LEADERSHIP_LOST, outcome: Outcome.OUTCOME_UNKNOWN, detail: FORCED_TIMEOUT };
const NOT_SENT = { code: Code.REFUSAL_CODE_OVERLOADED, outcome: Outcome.OUTCOME_NONE };
const RETRYABLE = [UNKNOWN.code, NOT_SENT.code, Code.REFUSAL_CODE_NOT_LEADER, Code.REFUSAL_CODE_SHUTTING_DOWN, Code.REFUSAL_CODE_NO_SPACE];
const DISCONNECTED = { code: status.UNAVAILABLE, details: 'Connection dropped' };
/** Services repeat these when they start, and they move no money. */
const SETUP_TYPES = ['ledgerline.account.open', 'ledgerline.account.update'];

export function isFinal(result: Result | null | undefined): boolean {
  return result !== undefined && result !== null && !RETRYABLE.some((code) => code === result.refusal?.code);
}

export function keyText({ named, generated }: Key): string {
  return Buffer.from(named ?? generated ?? []).toString(named && isUtf8(named) ? 'utf8' : 'hex');
}

/** Splits a run into runs of one transaction, so that any of them can be replaced. */
function splitRun(run: Run): Run[] {
  const balances = (run.balances ?? []).map(Number);
  return Array.from({ length: run.count ?? 0 }, (_, at) => ({
    ...run,
    firstId: Number(run.firstId) + at,
    firstOffset: Number(run.firstOffset) + at,
    count: 1,
    balances: balances.splice(0, 1 + (balances[0] ?? 0)),
  }));
}

/** The writes of one call that have no result yet. */
class PendingWrites {
  readonly #call: WriteCall;
  readonly #writes = new Map<number, Write>();

  constructor(call: WriteCall) {
    this.#call = call;
  }

  add(id: number, partition: number, transaction: Transaction): Action {
    const { traffic, instance, deliver } = this.#call;
    const isPacked = transaction.packedLegs.length > 0;
    const kind = transaction.type || (isPacked ? TRANSFER_TYPE : '');
    if (SETUP_TYPES.includes(kind)) return 'pass';
    const write = {
      key: keyText({ named: transaction.namedKey ?? null, generated: transaction.generatedKey ?? null }),
      kind,
      hasOperations: isPacked || transaction.accountOperations.length > 0,
      isAwaited: () => false,
      deliver: () => deliver(v1.SubmitOneRequest.encode({ partition, transaction }).finish()),
    };
    const action = traffic.decide({ type: 'write', instance, write });
    if (action === 'pass') this.#writes.set(id, write);
    return action;
  }

  /** Returns the result that the instance gets, unless this closes the connection. */
  complete(result: Result): Result {
    const { traffic, instance, end } = this.#call;
    const { refusal, duplicate } = result;
    const id = Number(result.id);
    const write = this.#writes.get(id);
    if (write === undefined) return result;
    this.#writes.delete(id);
    const action = refusal || duplicate ? 'pass' : traffic.decide({ type: 'response', instance, write });
    if (action === 'disconnect') end(DISCONNECTED);
    if (action !== 'pass') return { id, refusal: UNKNOWN };
    if (isFinal(result)) {
      traffic.counts[refusal ? 'rejected' : 'acknowledged']++;
      traffic.unresolved.delete(write.key);
    } else traffic.counts.interrupted++;
    return result;
  }

  close(): void {
    this.#call.traffic.counts.interrupted += this.#writes.size;
    this.#writes.clear();
  }
}

export class SubmitFilter implements CallFilter {
  readonly #call: WriteCall;
  readonly #pending: PendingWrites;
  /** The proxy's own results, until the node has sent its hello, which must be first. */
  #early: Result[] | undefined = [];

  constructor(call: WriteCall) {
    this.#call = call;
    this.#pending = new PendingWrites(call);
  }

  request(bytes: Uint8Array): Filtered {
    const request = v1.SubmitRequest.decode(bytes);
    const { partition, transactions } = request;
    // protobufjs decodes a uint64 as a `Long`, although it declares a number.
    const firstId = Number(request.firstId);
    const count = transactions.length;
    for (const [at, transaction] of transactions.entries()) {
      const action = this.#pending.add(firstId + at, partition, transaction);
      if (action === 'pass') continue;
      // Like a leader, the proxy lets no later transaction of the message overtake this one. It does not disconnect,
      // because the SDK would hide that from its caller.
      const results = transactions.splice(at).map((_, next) => ({ id: firstId + at + next, refusal: next === 0 ? UNKNOWN : NOT_SENT }));
      if (action === 'drop') break;
      if (this.#early === undefined) this.#call.respond(v1.SubmitResponse.encode({ partition, results }).finish());
      else this.#early.push(...results);
    }
    return transactions.length === count ? bytes : v1.SubmitRequest.encode(request).finish();
  }

  response(bytes: Uint8Array): Filtered {
    const response = v1.SubmitResponse.decode(bytes);
    const results = [...response.results.map((result) => this.#pending.complete(result)), ...(this.#early ?? [])];
    this.#early = undefined;
    const runs: Run[] = [];
    for (const run of response.runs.flatMap(splitRun)) {
      const result = this.#pending.complete({ id: Number(run.firstId) });
      if (result.refusal) results.push(result);
      else runs.push(run);
    }
    const isUnchanged = results.every((result, at) => result === response.results[at]);
    return isUnchanged ? bytes : v1.SubmitResponse.encode({ ...response, runs, results }).finish();
  }

  close(): void {
    this.#pending.close();
  }
}

export class SubmitOneFilter implements CallFilter {
  isWithheld = false;
  readonly #call: WriteCall;
  readonly #pending: PendingWrites;

  constructor(call: WriteCall) {
    this.#call = call;
    this.#pending = new PendingWrites(call);
  }

  request(bytes: Uint8Array): Filtered {
    const { partition, transaction } = v1.SubmitOneRequest.decode(bytes);
    const action = transaction ? this.#pending.add(1, partition || 1, transaction) : 'pass';
    if (action === 'pass') return bytes;
    this.isWithheld = true;
    if (action === 'disconnect') this.#call.end(DISCONNECTED);
    else if (action === 'timeout') this.#call.end({ code: status.DEADLINE_EXCEEDED, details: FORCED_TIMEOUT });
    else if (action === 'fail') {
      this.#call.respond(v1.SubmitOneResponse.encode({ result: { id: 1, refusal: UNKNOWN } }).finish());
      this.#call.end({ code: status.OK });
    }
    return undefined;
  }

  async response(bytes: Uint8Array): Promise<Filtered> {
    const { entry, ...response } = v1.SubmitOneResponse.decode(bytes);
    const result = response.result && this.#pending.complete(response.result);
    response.leaderAddress &&= await this.#call.addressFor(response.leaderAddress);
    return v1.SubmitOneResponse.encode({ ...response, result, ...(!result?.refusal && { entry }) }).finish();
  }

  close(): void {
    this.#pending.close();
  }
}
