// What became of a key, or is to become of it: asked of the leader, and looked for in the log if the cluster has
// forgotten it.
import type { CommittedTransaction, LookupAnswer, LookupOptions, ResolveAnswer } from '../api/api.ts';
import { LedgerlineError } from '../api/errors.ts';
import { type CallScope, type ClientContext, withScope } from '../cluster/call-scope.ts';
import { callLeader } from '../cluster/leader-call.ts';
import { decodeLookupResponse, decodeResolveResponse, encodeLookupRequest, encodeResolveRequest } from '../codec/codec.ts';
import type { WireKey } from '../codec/messages.ts';
import { type KeySearchOptions, type KeySearchResult, searchKey } from '../submit/expired-key.ts';
import { refusalError } from '../submit/submit-call.ts';
import { currentLookup } from './current-lookup.ts';
import { endOfLog } from './end-of-log.ts';

/** Reads a range of the log, within the time of a call. */
type Read = (scope: CallScope, range: { readonly from: number; readonly to: number }) => AsyncIterable<readonly CommittedTransaction[]>;

export class KeyFates {
  readonly #context: ClientContext;
  readonly #read: Read;

  constructor(context: ClientContext, read: Read) {
    this.#context = context;
    this.#read = read;
  }

  async lookup(scope: CallScope, key: WireKey, { linearizable }: LookupOptions): Promise<LookupAnswer> {
    const { cluster } = this.#context;
    const request = () => encodeLookupRequest({ hello: cluster.hello(), partition: scope.partition, key });
    const answer = await (linearizable === true
      ? currentLookup(cluster, scope, key)
      : callLeader(cluster, scope, { method: 'lookup', request, decode: decodeLookupResponse, writes: false }));
    if (answer.kind !== 'refused') return answer;
    if (answer.code !== 'KEY_EXPIRED' || key.kind === 'named') throw refusalError(scope, answer);
    const found = await this.#searchIn(scope, key.bytes);
    return found.kind === 'found' ? { kind: 'committed', offset: found.offset, isVoid: found.isVoid } : { kind: 'not-yet' };
  }

  async resolve(scope: CallScope, key: WireKey): Promise<ResolveAnswer> {
    const { cluster } = this.#context;
    const request = () => encodeResolveRequest({ hello: cluster.hello(), partition: scope.partition, key });
    const answer = await callLeader(cluster, scope, { method: 'resolve', request, decode: decodeResolveResponse, writes: true });
    if (answer.kind === 'void') return { kind: 'void' };
    if (answer.kind === 'committed') return answer;
    if (answer.code === 'VOID') return { kind: 'void' };
    if (answer.code !== 'KEY_EXPIRED' || key.kind === 'named') throw refusalError(scope, answer);
    scope.isUnsettled = true;
    const found = await this.#searchIn(scope, key.bytes);
    return found.kind === 'found' && !found.isVoid ? { kind: 'committed', offset: found.offset } : { kind: 'void' };
  }

  /** Reads the log for a key that a leader has refused as expired. */
  async search(options: KeySearchOptions): Promise<KeySearchResult | undefined> {
    const { partition, deadlineMs, signal } = options;
    const limits = { partition, ...(deadlineMs === undefined ? {} : { deadlineMs }), ...(signal === undefined ? {} : { signal }) };
    return withScope(this.#context, limits, async (scope) =>
      searchKey(options, await endOfLog(this.#context.cluster, scope), (range) => this.#read(scope, range)),
    );
  }

  async #searchIn(scope: CallScope, key: Uint8Array): Promise<KeySearchResult> {
    const committed = await endOfLog(this.#context.cluster, scope);
    try {
      return (await searchKey({ partition: scope.partition, key }, committed, (range) => this.#read(scope, range))) ?? { kind: 'nowhere' };
    } catch (cause) {
      if (!LedgerlineError.is(cause) || cause.code !== 'COMPACTED') throw cause;
      scope.isUnsettled = true;
      throw scope.failure('KEY_EXPIRED', 'the key has expired, and the part of the log that could hold it was compacted away');
    }
  }
}
