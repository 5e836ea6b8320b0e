// The public types of `@ledgerline/client/testing`, for tests of services. The code is in cmd/testing, and is bundled
// beside this: it runs the real node, which the client does not depend on.
import type { NoTypes, PayloadTypes } from '../api/api-payload.ts';
import type { Ledgerline } from '../ledgerline.ts';

/** How `memoryLedger` is to be. */
export interface MemoryLedgerOptions<Types extends PayloadTypes = NoTypes> {
  /** Payload schemas of `ledger`, as for `Ledgerline.connect`. */
  readonly types?: Types | undefined;
  /** 1 to 64; 1 by default. */
  readonly partitions?: number | undefined;
  /** An integer that chooses everything random, such as the delays; 1 by default. */
  readonly seed?: number | undefined;
  /**
   * How long each call waits before the node sees it: at least and at most, in milliseconds. Transactions that arrive
   * later are read later, too. By default nothing waits.
   */
  readonly delayMs?: readonly [least: number, most: number] | undefined;
}

/** A whole ledger in the memory of this process. */
export interface MemoryLedger<Types extends PayloadTypes = NoTypes> extends AsyncDisposable {
  /** Any number of clients may connect here, from this process or another one on this machine. */
  readonly url: string;
  /** A client that is connected. It closes with this. */
  readonly ledger: Ledgerline<Types>;
  /**
   * The next transaction commits, and its answer is lost. The client submits it again under the same key, as it does
   * when a leader dies, and gets the offset of the first time.
   */
  loseNextAnswer(): void;
  /**
   * While `during` runs, transactions commit, and all their answers are lost. A submit then ends with its deadline, and
   * `outcome: 'unknown'`. Resolves or rejects as `during` does.
   */
  loseAnswers<T>(during: () => Promise<T>): Promise<T>;
  /**
   * The next transaction that arrives waits until `rival` is done. So what `rival` submits commits first, by this
   * `ledger` or by any other client. Resolves after that, or rejects with what `rival` throws. Called twice, the second
   * rival comes before the next transaction after the first one, such as the second attempt of a `transact`.
   */
  beforeNextCommit(rival: (ledger: Ledgerline<Types>) => Promise<unknown>): Promise<void>;
  /** Ends the ledger and everything in it. Idempotent. */
  close(): Promise<void>;
}

/**
 * Starts a ledger that decides as a cluster does, within some tens of milliseconds. It is one real node that keeps
 * everything in memory. Rejects with `INVALID` if an option is wrong.
 */
export declare function memoryLedger<const Types extends PayloadTypes = NoTypes>(
  options?: MemoryLedgerOptions<Types>,
): Promise<MemoryLedger<Types>>;

/** How `startDevCluster` is to be. */
export interface DevClusterOptions<Types extends PayloadTypes = NoTypes> {
  /** Payload schemas of `ledger`, as for `Ledgerline.connect`. */
  readonly types?: Types | undefined;
  /** 1 to 7; 3 by default. */
  readonly nodes?: number | undefined;
  /** 1 to 64; 1 by default. */
  readonly partitions?: number | undefined;
}

/** A cluster of real processes on this machine. */
export interface DevCluster<Types extends PayloadTypes = NoTypes> extends AsyncDisposable {
  readonly url: string;
  /** A client that is connected. It closes with this. */
  readonly ledger: Ledgerline<Types>;
  /** The ids of the nodes. `ledger.status()` says which of them leads. */
  readonly nodes: readonly string[];
  /** Ends the process of a node as a crash does. Resolves when it is gone. */
  kill(node: string): Promise<void>;
  /** Starts a node that was killed. Resolves when it answers again; rejects with `UNREACHABLE` if it does not. */
  restart(node: string): Promise<void>;
  /** Ends all nodes and removes their data. Idempotent. */
  close(): Promise<void>;
}

/**
 * Starts a cluster, for tests that kill nodes. It runs the command of the package `ledgerline`, which must be installed
 * too. Resolves when every partition has a leader, within some seconds. Rejects with `INVALID` if that package or an
 * option is missing or wrong, and with `UNREACHABLE` if the cluster does not start.
 */
export declare function startDevCluster<const Types extends PayloadTypes = NoTypes>(
  options?: DevClusterOptions<Types>,
): Promise<DevCluster<Types>>;
