// Requests pages of keys from the peers, and serves theirs (docs/internals/key-index.md).

import { KeysUnavailableError } from '../../ports/errors.ts';
import { HIGHEST_ID, type KeyPage, type KeyRange, type KeyTransfer, whyInvalidPage } from '../../ports/key-transfer.ts';
import { messageOf } from '../../vocabulary/message-of.ts';
import type { NodeId } from '../../vocabulary/types.ts';
import type { PartitionContext } from '../background/context.ts';
import type { KeyState } from './key-state.ts';
import type { Sources } from './sources.ts';

type Context = Pick<PartitionContext, 'partition' | 'keyIndex' | 'peerRequests' | 'closableTimers' | 'replica'>;

export class KeyExchange {
  readonly #context: Context;
  readonly #sources: Sources;
  readonly #keys: KeyState;

  constructor(context: Context, sources: Sources, keys: KeyState) {
    this.#context = context;
    this.#sources = sources;
    this.#keys = keys;
  }

  /** `undefined` while the index may belong to another history. */
  get transfer(): KeyTransfer | undefined {
    return this.#keys.isTrusted ? this.#context.keyIndex.transfer?.(this.#context.partition) : undefined;
  }

  /** See `PeerRequests.keys`. */
  async serve(range: KeyRange): Promise<KeyPage> {
    if (this.transfer !== undefined) await this.#context.replica()?.flushKeys(range.through);
    const { transfer } = this;
    if (transfer === undefined) throw new KeysUnavailableError('its key index is not ready');
    return transfer.read(range);
  }

  /** Whether the keys that no peer supplied, if any, have arrived or are served now. */
  async hasSourceAgain(): Promise<boolean> {
    const range = this.#keys.unservedRange;
    return range === undefined || this.transfer?.isMissing === false || 'rows' in (await this.fetchPage(range));
  }

  /** Whether a peer has all keys up to this offset. Every gap includes the highest id. */
  async isAvailableThrough(through: number): Promise<boolean> {
    return through === 0 || 'rows' in (await this.fetchPage({ after: 0, through, first: HIGHEST_ID, last: HIGHEST_ID }));
  }

  /** The first page of the range, from any peer. */
  async fetchPage(range: KeyRange): Promise<KeyPage | { readonly why: string }> {
    const failures: string[] = [];
    for (const peer of this.#sources.inOrder('keys')) {
      if (this.#context.closableTimers.isClosed) break;
      try {
        return await this.#sources.ask('keys', peer, () => this.#request(peer, range));
      } catch (error) {
        failures.push(messageOf(error));
      }
    }
    return { why: failures.sort().join('; ') || 'the node has no peers' };
  }

  async #request(peer: NodeId, range: KeyRange): Promise<KeyPage> {
    const { partition, peerRequests } = this.#context;
    const page = await peerRequests.keys(peer, { partition, ...range });
    const why = whyInvalidPage(range, page);
    if (why !== undefined) throw new Error(`${peer} sent an invalid page: ${why}`);
    return page;
  }
}
