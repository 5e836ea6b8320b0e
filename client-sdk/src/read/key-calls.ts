// The public `lookup` and `resolve`: checks the key, chooses its partition or all of them, and keeps the outcome of an
// error `unknown` while an earlier call under the key is in doubt. The requests are in key-resolver.ts.
// A node reports whether a key is used, whereas these calls report whether its write has taken effect.

import { creationOffsetOf } from '../../protocol/generated-key.ts';
import type { WireKey } from '../../protocol/messages.ts';
import type { KeyInput, LookupAnswer, LookupOptions, PartitionOptions, ResolveAnswer } from '../api/api.ts';
import { asUnknown, LedgerlineError } from '../api/errors.ts';
import { type CallScope, type ClientContext, checkDeadline, withScope } from '../cluster/call-scope.ts';
import { checkOptions } from '../input/arguments.ts';
import { type FailedCall, isFailedCall, keyOfError } from '../input/error-key.ts';
import { maybeBareKey, partitionedKey } from '../input/keys.ts';
import { checkKeyForm } from '../input/suspicious-keys.ts';
import { checkOptionNames } from '../input/unknown-options.ts';
import type { InDoubtKeys } from '../submit/in-doubt-keys.ts';
import type { KeyUse, RetryCalls } from '../submit/retries.ts';
import { isStoredRefusal } from '../submit/stored-refusal.ts';
import { type BareKeyCalls, lookupEverywhere, resolveEverywhere } from './bare-key.ts';
import { endOfLog } from './end-of-log.ts';
import type { KeyResolver } from './key-resolver.ts';

export interface KeyCallParts {
  readonly resolver: KeyResolver;
  /** Must serve every key that the caller may look up. */
  readonly readStored: RetryCalls['readStored'];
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
    this.#checkArguments('lookup', key, options);
    const bare = this.#maybeBare(key, options);
    if (bare !== undefined) return lookupEverywhere(bare);
    return this.#inPartition(key, options, async (scope, wire) => {
      const use = await this.#parts.resolver.lookup(scope, wire, options);
      if (use.kind === 'not-yet') return use;
      if (use.isVoid) return { ...use, kind: 'void', isVoid: true };
      const { offset } = use;
      return (await this.#isRefused(scope, offset, options))
        ? { kind: 'void', offset, isVoid: true, isRefused: true }
        : { kind: 'committed', offset, isVoid: false };
    });
  }

  /** A linearizable read of whether the key is used in its partition. */
  lookupUse(key: KeyInput, options: PartitionOptions): Promise<KeyUse> {
    return this.#inPartition(key, options, (scope, wire) => this.#parts.resolver.lookup(scope, wire, { linearizable: true }));
  }

  /** Voids the key in its partition, unless it is used. */
  resolveUse(key: KeyInput, options: PartitionOptions): Promise<ResolveAnswer> {
    return this.#inPartition(key, options, (scope, wire) => this.#settle(scope, wire));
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
    this.#checkArguments('resolve', key, options);
    const bare = this.#maybeBare(key, options);
    if (bare !== undefined) return resolveEverywhere(bare);
    return this.#inPartition(key, options, async (scope, wire) => {
      const answer = await this.#settle(scope, wire);
      if (answer.kind === 'void') return answer;
      const isRefused = await this.#isRefused(scope, answer.offset, options).catch((error: unknown) => {
        // The key is used, so the error must not suggest that nothing was written.
        throw LedgerlineError.is(error) && scope.key !== undefined ? asUnknown(error, scope.key) : error;
      });
      return isRefused ? { kind: 'void', isRefused } : answer;
    });
  }

  async #settle(scope: CallScope, wire: WireKey): Promise<ResolveAnswer> {
    const answer = await this.#parts.resolver.resolve(scope, wire);
    this.#parts.inDoubtKeys(scope.partition)?.note(scope.key, 'committed');
    return answer;
  }

  /** A compacted transaction counts as a commit: reporting a payment as void would cause a second one. */
  async #isRefused({ key, partition, remainingMs }: CallScope, offset: number, { signal }: PartitionOptions): Promise<boolean> {
    // `transact` stores a result only under a named key.
    if (key === undefined || !('named' in key)) return false;
    try {
      const stored = await this.#parts.readStored(key, offset, { partition, signal, deadlineMs: Math.max(1, Math.ceil(remainingMs)) });
      if (stored === undefined) throw new LedgerlineError('PROTOCOL', `offset ${offset} is committed, but was not found`);
      return isStoredRefusal(stored);
    } catch (error) {
      if (LedgerlineError.is(error) && error.code === 'COMPACTED') return false;
      throw error;
    }
  }

  #checkArguments(call: 'lookup' | 'resolve', given: string | KeyInput, options: PartitionOptions): void {
    const { cluster } = this.#context;
    try {
      checkOptionNames(call, options);
      checkKeyForm(given);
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
