// The public `lookup` and `resolve`: checks the key, chooses its partition or all of them, and keeps the outcome of an
// error `unknown` while an earlier call under the key is in doubt. The requests are in key-resolver.ts.

import { creationOffsetOf } from '../../protocol/generated-key.ts';
import type { WireKey } from '../../protocol/messages.ts';
import type { KeyInput, LookupAnswer, LookupOptions, PartitionOptions, ResolveAnswer } from '../api/api.ts';
import { asUnknown, LedgerlineError } from '../api/errors.ts';
import { type CallScope, type ClientContext, checkDeadline, withScope } from '../cluster/call-scope.ts';
import { checkOptions } from '../input/arguments.ts';
import { checkNoAsOf } from '../input/as-of.ts';
import { type FailedCall, isFailedCall, keyOfError } from '../input/error-key.ts';
import { maybeBareKey, partitionedKey } from '../input/keys.ts';
import type { InDoubtKeys } from '../submit/in-doubt-keys.ts';
import { type BareKeyCalls, lookupEverywhere, resolveEverywhere } from './bare-key.ts';
import { endOfLog } from './end-of-log.ts';
import type { KeyResolver } from './key-resolver.ts';

export interface KeyCallParts {
  readonly resolver: KeyResolver;
  /** `undefined` if the client has submitted nothing to the partition. */
  inDoubtKeys(partition: number): InDoubtKeys | undefined;
  /** Throws CLOSED. */
  checkOpen(): void;
}

export class KeyCalls {
  readonly #context: ClientContext;
  readonly #parts: KeyCallParts;

  constructor(context: ClientContext, parts: KeyCallParts) {
    this.#context = context;
    this.#parts = parts;
  }

  async lookup(key: string | KeyInput, options: LookupOptions): Promise<LookupAnswer> {
    this.#checkGuards('lookup', key, options);
    checkNoAsOf(options, 'compare the `offset` of the result instead');
    const bare = this.#maybeBare(key, options);
    if (bare !== undefined) return lookupEverywhere(bare);
    return this.#inPartition(key, options, (scope, wire) => this.#parts.resolver.lookup(scope, wire, options));
  }

  async resolve(given: string | KeyInput | FailedCall, options: PartitionOptions): Promise<ResolveAnswer> {
    if (!isFailedCall(given)) return this.#resolveKey(given, options);
    const needsPartition = this.#context.cluster.partitions > 1 && options?.partition === undefined;
    const key = keyOfError(given, { needsPartition });
    // The write may be that of another process, so only its error shows that the key is in doubt.
    return this.#resolveKey(key, options).catch((error: unknown) => {
      throw LedgerlineError.is(error) && given.outcome !== 'none' ? asUnknown(error, key) : error;
    });
  }

  async #resolveKey(key: string | KeyInput, options: PartitionOptions): Promise<ResolveAnswer> {
    this.#checkGuards('resolve', key, options);
    const bare = this.#maybeBare(key, options);
    if (bare !== undefined) return resolveEverywhere(bare);
    return this.#inPartition(key, options, async (scope, wire) => {
      const answer = await this.#parts.resolver.resolve(scope, wire);
      this.#parts.inDoubtKeys(scope.partition)?.note(scope.key, 'committed');
      return answer;
    });
  }

  #checkGuards(call: 'lookup' | 'resolve', given: string | KeyInput, options: PartitionOptions): void {
    const { guards, cluster } = this.#context;
    try {
      guards.checkOptions(call, options);
      guards.checkKey(given);
    } catch (error) {
      if (!LedgerlineError.is(error) || error.outcome === 'unknown' || given instanceof Uint8Array) throw error;
      const key = this.#maybeBare(given, options)?.key ?? partitionedKey(given, options.partition, cluster.partitions).handle;
      throw this.#isInDoubt(key) ? asUnknown(error, key) : error;
    }
  }

  /** Whether a call under the key is in doubt in any partition. */
  #isInDoubt(key: KeyInput): boolean {
    return Array.from({ length: this.#context.cluster.partitions }).some((_, at) => this.#parts.inDoubtKeys(at + 1)?.has(key));
  }

  #maybeBare(given: string | KeyInput, options: PartitionOptions): BareKeyCalls | undefined {
    const { partitions } = this.#context.cluster;
    const { partition: requested, signal, deadlineMs } = checkOptions(options);
    const key = partitions === 1 ? undefined : maybeBareKey(given, requested);
    if (key === undefined) return undefined;
    const end = performance.now() + checkDeadline(deadlineMs ?? this.#context.defaultDeadlineMs);
    const to = (partition: number): PartitionOptions => ({
      partition,
      signal,
      deadlineMs: Math.max(1, Math.ceil(end - performance.now())),
    });
    return {
      key,
      partitions,
      isInDoubt: () => this.#isInDoubt(key),
      isScoped: () => this.#context.cluster.isScoped(),
      lookup: (partition) => this.lookup(key, { ...to(partition), linearizable: true }),
      resolve: (partition) => this.resolve(key, to(partition)),
      mayBelongTo: async (partition) =>
        'named' in key ||
        (creationOffsetOf(key.generated) ?? 0) <=
          (await this.#inPartition(key, to(partition), (scope) => endOfLog(this.#context.cluster, scope))),
    };
  }

  async #inPartition<T>(
    given: string | KeyInput,
    options: PartitionOptions,
    call: (scope: CallScope, wire: WireKey) => Promise<T>,
  ): Promise<T> {
    const { wire, partition, handle } = partitionedKey(given, checkOptions(options).partition, this.#context.cluster.partitions);
    try {
      this.#parts.checkOpen();
      return await withScope(this.#context, { ...options, partition, key: handle }, (scope) => call(scope, wire));
    } catch (error) {
      const isInDoubt = this.#parts.inDoubtKeys(partition)?.has(handle) === true;
      throw LedgerlineError.is(error) && isInDoubt ? asUnknown(error, handle) : error;
    }
  }
}
