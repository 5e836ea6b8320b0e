// Whether the key index of a partition may be served or erased (docs/internals/recovery.md).
// The index itself records which keys it lacks.
import type { KeyRange } from '../../ports/key-transfer.ts';
import { assert } from '../../vocabulary/assert.ts';

/** `unservedRange` is the range that no peer supplied. */
type State =
  /** Not checked yet, of another history, older than the log, or partly rebuilt. */
  | { readonly kind: 'unverified'; readonly unservedRange?: KeyRange | undefined }
  /** The log can neither confirm nor contradict it. It must be replaced, but may be the last copy. */
  | { readonly kind: 'unverifiable' }
  /** It belongs to the history of the log. */
  | { readonly kind: 'verified' }
  /** Verified, but no peer supplies its missing keys, so it must be rebuilt. */
  | { readonly kind: 'unserved'; readonly unservedRange: KeyRange | undefined };

export type KeyStateKind = State['kind'];

export class KeyState {
  #state: State = { kind: 'unverified' };

  get kind(): KeyStateKind {
    return this.#state.kind;
  }

  /** Whether the index may serve peers, and fetch from them. */
  get isTrusted(): boolean {
    return this.kind === 'verified' || this.kind === 'unserved';
  }

  /** A peer must supply this range before the node relies on peers again. */
  get unservedRange(): KeyRange | undefined {
    return 'unservedRange' in this.#state ? this.#state.unservedRange : undefined;
  }

  /** The log has confirmed the history of the index. That supplies no missing key. */
  handleConfirmed(): void {
    if (this.kind !== 'unserved') this.#state = { kind: 'verified' };
  }

  handleDoubt(): void {
    assert(!this.isTrusted, 'a verified index stays verified');
    this.#state = { kind: 'unverifiable' };
  }

  /** The log contradicts the index, or it is about to be erased. */
  handleRejected(): void {
    this.#state = { kind: 'unverified', unservedRange: this.unservedRange };
  }

  handleSourceLost(unservedRange: KeyRange | undefined): void {
    assert(this.isTrusted, 'only a verified index fetches keys');
    this.#state = { kind: 'unserved', unservedRange };
  }

  handleSourceFound(): void {
    assert(this.kind !== 'unverifiable', 'an unverifiable index is erased before it gets a gap');
    this.#state = { kind: this.isTrusted ? 'verified' : 'unverified' };
  }

  /** Startup has checked the index, or has replaced it from this history. */
  handleStarted(): void {
    this.#state = { kind: 'verified' };
  }
}
