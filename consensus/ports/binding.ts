// The binding of a derived store (the key index or the state) to the history from which it was built. Checksums cannot
// detect a store that was copied from another cluster, or from the time before a restore. See log/FORMAT.md.

import { equalBytes } from '#model/bytes.js';

/** The store was built from the history that contains the committed entry `index`, which has the chain `digest`. */
export interface Binding {
  readonly cluster: string;
  readonly index: number;
  readonly digest: Uint8Array;
  /** The applied offset of the store when it was bound. Versions before 0.3.0 advance a store without its binding. */
  readonly offset: number;
}

/** What the node knows about its own history. A value is `undefined` if it cannot be read. */
export interface OwnHistory {
  readonly cluster: string | undefined;
  /** The chain digest at the index of the binding. */
  readonly digest?: Uint8Array | undefined;
}

/** Returns the reason why the store belongs to another history, or `undefined` if nothing contradicts its binding. */
export function whyForeign(binding: Binding | undefined, { cluster, digest }: OwnHistory): string | undefined {
  if (binding === undefined) return undefined;
  if (cluster !== undefined && binding.cluster !== cluster) return `it was written in cluster ${binding.cluster}`;
  if (digest !== undefined && !equalBytes(binding.digest, digest))
    return `its chain digest at entry ${binding.index} differs from that of the log`;
  return undefined;
}
