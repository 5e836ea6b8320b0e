// Asks whether a key is used in one partition: queries the leader, and searches the log if the key has expired.

import { publicDecline } from '../../protocol/account-outcome.ts';
import { decodeLookupResponse, decodeResolveResponse, encodeLookupRequest, encodeResolveRequest } from '../../protocol/codec.ts';
import { creationOffsetOf } from '../../protocol/generated-key.ts';
import type { WireKey } from '../../protocol/messages.ts';
import type { AccountDecline } from '../../protocol/types/account-effects.ts';
import type { CommittedTransaction, LookupOptions, ResolveAnswer } from '../api/api.ts';
import { LedgerlineError } from '../api/errors.ts';
import { type CallScope, type ClientContext, withScope } from '../cluster/call-scope.ts';
import { callLeader } from '../cluster/leader-call.ts';
import { type KeySearchOptions, type KeySearchResult, searchKey } from '../submit/expired-key.ts';
import { refusalError } from '../submit/refusal-errors.ts';
import type { KeyUse } from '../submit/retries.ts';
import { endOfLog } from './end-of-log.ts';
import { linearizableLookup } from './linearizable-lookup.ts';

/** Reads a range of the log within the deadline of a call. */
type Read = (scope: CallScope, range: { readonly from: number; readonly to: number }) => AsyncIterable<readonly CommittedTransaction[]>;

export class KeyResolver {
  readonly #context: ClientContext;
  readonly #read: Read;

  constructor(context: ClientContext, read: Read) {
    this.#context = context;
    this.#read = read;
  }

  async lookup(scope: CallScope, key: WireKey, { linearizable }: LookupOptions): Promise<KeyUse> {
    const { cluster } = this.#context;
    const request = () => encodeLookupRequest({ hello: cluster.hello(), partition: scope.partition, key });
    const call = { method: 'lookup', request, decode: decodeLookupResponse, writes: false } as const;
    // A linearizable lookup waits only once. During a wait between its two calls, the leader could restart unnoticed.
    const answer = await (linearizable === true
      ? cluster.reads.run(scope, 'linearizable lookup', () => linearizableLookup(cluster, scope, key))
      : cluster.reads.run(scope, call.method, () => callLeader(cluster, scope, call)));
    if (answer.kind === 'not-yet') return answer;
    if (answer.kind === 'committed') return committedAnswer(answer, answer.decline && publicDecline(answer.decline));
    if (answer.code !== 'KEY_EXPIRED' || key.kind === 'named') throw refusalError(scope, answer);
    const found = await this.#searchIn(scope, key.bytes);
    return found.kind === 'found' ? committedAnswer(found.transaction, found.transaction.declined) : { kind: 'not-yet' };
  }

  async resolve(scope: CallScope, key: WireKey): Promise<ResolveAnswer> {
    const answer = await this.#requestResolve(scope, key);
    if (answer.kind === 'committed') return answer;
    if (answer.kind === 'void' || answer.code === 'VOID' || answer.decline !== undefined)
      return voidAnswer(answer.decline && publicDecline(answer.decline));
    if (answer.code !== 'KEY_EXPIRED' || key.kind === 'named') throw refusalError(scope, answer);
    scope.isInDoubt = true;
    const found = await this.#searchIn(scope, key.bytes);
    if (found.kind === 'nowhere') return voidAnswer(undefined);
    const { offset, isVoid, declined } = found.transaction;
    return isVoid ? voidAnswer(declined) : { kind: 'committed', offset };
  }

  /** Searches the log for a key that a leader has rejected as expired. */
  async search(options: KeySearchOptions): Promise<KeySearchResult | undefined> {
    const { partition, deadlineMs, signal } = options;
    const limits = { partition, ...(deadlineMs === undefined ? {} : { deadlineMs }), ...(signal === undefined ? {} : { signal }) };
    return withScope(this.#context, limits, async (scope) =>
      searchKey(options, await endOfLog(this.#context.cluster, scope), (range) => this.#read(scope, range)),
    );
  }

  /**
   * SEEN_AHEAD means that the node's log ends before the creation offset of the key. A deposed leader can be behind, so
   * only the confirmed end of the log makes that final. Such a key is not void: it can commit once the log grows.
   */
  async #requestResolve(scope: CallScope, key: WireKey): Promise<ReturnType<typeof decodeResolveResponse>['answer']> {
    const { cluster } = this.#context;
    const request = () => encodeResolveRequest({ hello: cluster.hello(), partition: scope.partition, key });
    for (let failures = 1; ; failures++) {
      const answer = await callLeader(cluster, scope, { method: 'resolve', request, decode: decodeResolveResponse, writes: true });
      if (answer.kind !== 'refused' || answer.code !== 'SEEN_AHEAD' || key.kind === 'named') return answer;
      const committed = await endOfLog(cluster, scope);
      const created = creationOffsetOf(key.bytes) ?? 0;
      if (created > committed) {
        const cause = `the key was generated at offset ${created}, but the log of partition ${scope.partition} ends at ${committed}`;
        throw scope.failure('INVALID', `${cause}: check that it belongs to this partition and cluster`);
      }
      await scope.backoff(failures);
    }
  }

  async #searchIn(scope: CallScope, key: Uint8Array): Promise<KeySearchResult> {
    const committed = await endOfLog(this.#context.cluster, scope);
    try {
      return (await searchKey({ partition: scope.partition, key }, committed, (range) => this.#read(scope, range))) ?? { kind: 'nowhere' };
    } catch (cause) {
      if (!LedgerlineError.is(cause) || (cause.code !== 'COMPACTED' && cause.code !== 'FORBIDDEN')) throw cause;
      scope.isInDoubt = true;
      if (cause.code === 'FORBIDDEN') throw scope.failure('KEY_EXPIRED', 'the key has expired, and a scoped caller cannot search the log');
      throw scope.failure('KEY_EXPIRED', 'the key has expired, and the part of the log that could hold it was compacted');
    }
  }
}

function committedAnswer(
  { offset, isVoid }: Pick<CommittedTransaction, 'offset' | 'isVoid'>,
  declined: AccountDecline | undefined,
): KeyUse {
  return declined === undefined ? { kind: 'committed', offset, isVoid } : { kind: 'committed', offset, isVoid, declined };
}

function voidAnswer(declined: AccountDecline | undefined): ResolveAnswer {
  return declined === undefined ? { kind: 'void' } : { kind: 'void', declined };
}
