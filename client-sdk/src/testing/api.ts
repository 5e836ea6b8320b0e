// The public types of `@ledgerline/client/testing`, for testing services. The implementation is in cmd/testkit and is
// bundled separately, because it runs the real node, on which the client does not depend.
import type { AccountGrantInput } from '../api/api-account-inputs.gen.ts';
import type { RetiredOptions, TlsOptions } from '../api/api-connect.ts';
import type { NoTypes, PayloadTypes } from '../api/api-payload.ts';
import type { Ledgerline } from '../ledgerline.ts';

/** The options of `memoryLedger()`. */
export interface MemoryLedgerOptions<Types extends PayloadTypes = NoTypes> extends RetiredOptions {
  /** The payload schemas of `ledger`, as in `ConnectOptions.types`. */
  readonly types?: Types | undefined;
  /** The number of partitions, 1 to 64. Default: 1. */
  readonly partitions?: number | undefined;
  /** An integer that seeds all randomness, such as the delays. Default: 1. */
  readonly seed?: number | undefined;
  /**
   * The minimum and maximum delay before the node receives each call, in milliseconds. Delayed transactions also reach
   * readers later. Default: no delay.
   */
  readonly delayMs?: readonly [least: number, most: number] | undefined;
  /**
   * The clock starts at this time, and then moves only with `clock.advance`, so timestamps are the same in every run. A
   * number is milliseconds since 1970. Default: the clock follows `Date`, even a fake one.
   */
  readonly startTime?: Date | number | undefined;
}

/** The clock that gives transactions their `timestamp`, and by which holds expire. */
export interface MemoryLedgerClock {
  /** Returns the current time, in milliseconds since 1970. */
  now(): number;
  /**
   * Moves the clock forward by a whole number of milliseconds. Resolves when every hold that is due by then has expired
   * and its funds are free. After moving a fake `Date`, call `advance(0)` to wait for the same. It does not affect
   * `Date`, timers or the deadlines of calls. Rejects with `INVALID` if `ms` is negative or not an integer.
   */
  advance(ms: number): Promise<void>;
}

/** A ledger that runs in the memory of this process, with fault injection. */
export interface MemoryLedger<Types extends PayloadTypes = NoTypes> extends AsyncDisposable {
  /** The connect URL. Any number of clients on this machine can use it, including other processes. */
  readonly url: string;
  /** A connected client, which closes with the ledger. */
  readonly ledger: Ledgerline<Types>;
  /** The clock of the ledger, which a test can advance. */
  readonly clock: MemoryLedgerClock;
  /**
   * Commits the next transaction but drops its response. The client retries under the same key, as it does after a
   * leader failure, and receives the original offset.
   */
  dropNextResponse(): void;
  /**
   * Commits transactions but drops their responses while `during` runs. A submit then fails at its deadline with
   * `outcome: 'unknown'`. Resolves or rejects as `during` does.
   */
  dropResponses<T>(during: () => Promise<T>): Promise<T>;
  /**
   * Injects a concurrent writer: the next transaction to arrive waits until `write` has finished, so whatever `write`
   * submits, through any client, commits first. Resolves after that, or rejects with the error of `write`. A second
   * call applies to the transaction after that one, such as the second attempt of a `transact`.
   */
  beforeNextCommit(write: (ledger: Ledgerline<Types>) => Promise<unknown>): Promise<void>;
  /** Stops the ledger and discards its data. Idempotent. */
  close(): Promise<void>;
}

/**
 * Starts an in-memory ledger, which takes tens of milliseconds. It is one real node, so it applies the same rules as a
 * cluster. Rejects with INVALID if an option is invalid.
 */
export declare function memoryLedger<const Types extends PayloadTypes = NoTypes>(
  options?: MemoryLedgerOptions<Types>,
): Promise<MemoryLedger<Types>>;

/** The options of `startDevCluster()`. */
export interface DevClusterOptions<Types extends PayloadTypes = NoTypes> {
  /** The payload schemas of `ledger`, as in `ConnectOptions.types`. */
  readonly types?: Types | undefined;
  /** The number of nodes, 1 to 7. Default: 3. */
  readonly nodes?: number | undefined;
  /** The number of partitions, 1 to 64. Default: 1. */
  readonly partitions?: number | undefined;
}

/** A cluster of real processes on this machine. */
export interface DevCluster<Types extends PayloadTypes = NoTypes> extends AsyncDisposable {
  /** The connect URL of the cluster. */
  readonly url: string;
  /** The base URL of its HTTP gateway, which needs no credentials. */
  readonly http: string;
  /** A connected client, which closes with the cluster. */
  readonly ledger: Ledgerline<Types>;
  /** The ids of the nodes. `ledger.status()` reports the leader. */
  readonly nodes: readonly string[];
  /** Kills the process of a node, to simulate a crash. Resolves when it has exited. */
  kill(node: string): Promise<void>;
  /** Restarts a killed node. Resolves when it responds, and rejects with UNREACHABLE if it does not. */
  restart(node: string): Promise<void>;
  /** Stops all nodes and deletes their data. Idempotent. */
  close(): Promise<void>;
}

/**
 * Starts a local cluster, for tests that kill nodes. It runs the command of the `ledgerline` package, which must also
 * be installed. Resolves when every partition has a leader, which takes a few seconds. Rejects with INVALID if that
 * package is missing or an option is invalid, and with UNREACHABLE if the cluster does not start.
 */
export declare function startDevCluster<const Types extends PayloadTypes = NoTypes>(
  options?: DevClusterOptions<Types>,
): Promise<DevCluster<Types>>;

/** The options of `runChaos()`. They correspond to the flags of `ledgerline chaos run`. */
export interface ChaosOptions {
  /** The duration of the load, in milliseconds. Default: 60,000. */
  readonly durationMs?: number | undefined;
  /** The seed of the fault schedule and the built-in workloads. Default: random. */
  readonly seed?: number | undefined;
  /**
   * Names from `ledgerline chaos faults`. An empty list injects none. Default: all that work without root, except
   * `lose-site`.
   */
  readonly faults?: readonly string[] | undefined;
  /** The built-in workloads, which also run beside your service. Default: `['bank']`. */
  readonly workloads?: readonly ('bank' | 'list-append' | 'log')[] | undefined;
  /** Operations per second of the built-in workloads. Default: 200. */
  readonly rate?: number | undefined;
  /** The longest allowed time without an acknowledged write, in milliseconds. Default: 5,000. */
  readonly maxUnavailableMs?: number | undefined;
  /** The number of nodes of the local cluster, 3 or 5. Default: 3. */
  readonly nodes?: number | undefined;
  /** The number of partitions of the local cluster. Default: 1. */
  readonly partitions?: number | undefined;
  /** `true` runs the local cluster with mutual TLS. With `url`, give the paths of an operator's TLS files. */
  readonly tls?: boolean | Omit<TlsOptions, 'plain'> | undefined;
  /** Starts two HTTP gateways for your service and `bank`, and injects faults into them too. Default: false. */
  readonly gateway?: boolean | undefined;
  /** Retains little log, archives the rest, and injects faults into the archive. Default: false. */
  readonly archive?: boolean | undefined;
  /** A new or empty directory for the history and the report. Default: `chaos-SEED` in `cwd`. */
  readonly out?: string | undefined;
  /** The shell command that runs one instance of your service. */
  readonly service?: string | undefined;
  /** The number of instances of the service. Default: 2. */
  readonly instances?: number | undefined;
  /**
   * Runs the service as a scoped caller with this grant in every partition. The instances take several grants in turn.
   * It needs `tls: true`. Default: the service is an admin, as `load` and `check` always are.
   */
  readonly grants?: readonly AccountGrantInput[] | undefined;
  /**
   * A shell command or a function that drives your service until `context.signal` is aborted. If it finishes earlier,
   * it runs again. If it fails, the run is inconclusive.
   */
  readonly load?: string | ((context: ChaosContext) => Promise<unknown>) | undefined;
  /**
   * A shell command or a function that checks your invariant after the load, while the cluster and the service are
   * healthy. The verdict is FAIL if the command exits with a non-zero status, or the function throws or returns
   * `false`.
   */
  readonly check?: string | ((context: ChaosContext) => unknown) | undefined;
  /** A shell command that resubmits your service's records during the pause of the fault `lose-site`. */
  readonly resubmit?: string | undefined;
  /** Names of tags, such as `order`. The verdict is FAIL if two payments have the same value for one of them. */
  readonly uniqueTags?: readonly string[] | undefined;
  /** The URL of a staging cluster to test, instead of a local one. It needs `commands` and `confirm`. */
  readonly url?: string | undefined;
  /** The path of the file with the commands that stop, start and isolate the nodes of `url`. */
  readonly commands?: string | undefined;
  /** The id of the cluster at `url`, which confirms that its nodes may be stopped. */
  readonly confirm?: string | undefined;
  /** The working directory of the shell commands, and the base of relative paths. Default: that of this process. */
  readonly cwd?: string | undefined;
  /** Additional environment variables for the shell commands. */
  readonly env?: Readonly<Record<string, string | undefined>> | undefined;
  /** Interrupts the run, which heals the cluster, stops all processes, and rejects with ABORTED. */
  readonly signal?: AbortSignal | undefined;
}

/** The argument of a `load` or `check` function. */
export interface ChaosContext {
  /** The connect URL of the cluster. */
  readonly url: string;
  /** The second argument of `Ledgerline.connect()`. It has the TLS files if the cluster requires them. */
  readonly connectOptions: { readonly tls?: TlsOptions };
  /** The URL of the load balancer in front of your instances (`http://…`). It is empty without `service`. */
  readonly serviceUrl: string;
  /** The URL of each instance, which bypasses the load balancer. */
  readonly instanceUrls: readonly string[];
  /** With `gateway`: the URL of the gateways, and with `tls` also a bearer token. */
  readonly gateway?: { readonly url: string; readonly token: string | undefined };
  /** The URL of the webhook receiver. A GET returns the deliveries. */
  readonly webhookUrl?: string | undefined;
  /** The prefix for your accounts and idempotency keys. It is empty on a local cluster. */
  readonly prefix: string;
  /** The directory of the run. */
  readonly directory: string;
  /** Counts the calls of `load`, from 1. */
  readonly round: number;
  /** Records the writes that the function itself sends to the cluster. */
  readonly history: ChaosHistory;
  /** Aborted when the function must finish: after the last fault, at a time limit, or when the run is interrupted. */
  readonly signal: AbortSignal;
}

/** The result of `runChaos()`, and the output of `ledgerline chaos run -o json`. */
export interface ChaosResult {
  /** INCONCLUSIVE means that no violation was found, but the run had an error or did not test enough. */
  readonly verdict: 'PASS' | 'FAIL' | 'INCONCLUSIVE';
  /** The verdict in a few sentences. */
  readonly summary: string;
  /** The built-in checks, `service` and `gateway` for crashes of those processes, and `invariant` for your `check`. */
  readonly checks: readonly ChaosCheck[];
  /** The names of the faults that the run did not inject, and of the checks that had nothing to examine. */
  readonly omitted?: Readonly<Record<'faults' | 'checks', readonly string[]>>;
  /** The numbers of calls and faults, and of writes by outcome. */
  readonly counts: Readonly<Record<'calls' | 'acknowledged' | 'declined' | 'refused' | 'unknown' | 'unresolved' | 'faults', number>>;
  /** The longest time without an acknowledged write, excluding faults that removed the quorum. */
  readonly longestUnavailableMs: number;
  /** With `gateway`: the number of requests with each HTTP status. `0` counts those without a response. */
  readonly httpStatuses?: Readonly<Record<string, number>>;
  /** With `service`: the numbers of its writes by outcome, of its webhooks, and of kills. See docs/chaos-service.md. */
  readonly service?: Readonly<Record<string, number>>;
  /** The seed of the run. */
  readonly seed: number;
  /** The absolute path of the run's directory. */
  readonly directory: string;
  /** The absolute path of `report.html`. */
  readonly report: string;
  /** The shell command that repeats the run. It cannot repeat a `load` or `check` that is a function. */
  readonly command: string;
}

/** The result of one check of a chaos run. */
export interface ChaosCheck {
  /** A stable identifier, such as `durability`. */
  readonly name: string;
  /** A description of the guarantee. */
  readonly title: string;
  /** `skipped` means that the history has nothing to check. */
  readonly status: 'passed' | 'failed' | 'inconclusive' | 'skipped';
  /** What was examined, or why the check did not pass. */
  readonly detail: string;
  /** The number of violations. */
  readonly violationCount: number;
  /** The first few violations. */
  readonly violations: readonly {
    /** The class of the anomaly, such as `lost-write`. */
    readonly anomaly: string;
    /** A description of the anomaly. */
    readonly message: string;
    /** The lines of the history that prove it. */
    readonly calls: readonly unknown[];
    /** The transactions that prove it, with the node that served each. */
    readonly transactions: readonly { readonly node: string; readonly transaction: unknown }[];
  }[];
}

/**
 * Runs a chaos test, as `ledgerline chaos run` does. It runs the command of the `ledgerline` package, which must also
 * be installed. Resolves with any verdict, so assert that it is PASS. Rejects with INVALID if that package is missing
 * or an option is invalid, with UNREACHABLE if the run ends without a verdict, and with ABORTED.
 */
export declare function runChaos(options?: ChaosOptions): Promise<ChaosResult>;

/** A write, as the history of a chaos run describes it. Amounts are integers in the smallest unit of the asset. */
export type ChaosWrite = {
  /** The idempotency key. */
  readonly key: string;
  /** The business operation, such as an order id. It must take effect at most once, regardless of the key. */
  readonly intent?: string | undefined;
  /** The partition, numbered from 1. Default: 1. */
  readonly partition?: number | undefined;
} & (
  | {
      readonly op: 'transfer';
      readonly legs: readonly (
        | { readonly from: string; readonly to: string; readonly amount: bigint | string }
        | {
            readonly sources: readonly {
              readonly account: string;
              readonly atMost?: bigint | string | undefined;
              readonly keep?: bigint | string | undefined;
            }[];
            readonly to: string;
            readonly amount: bigint | string;
          }
      )[];
    }
  | { readonly op: 'hold'; readonly hold: string; readonly from: string; readonly to: string; readonly amount: bigint | string }
  | { readonly op: 'adjust'; readonly hold: string; readonly by: bigint | string }
  | { readonly op: 'capture'; readonly hold: string; readonly amount?: bigint | string | undefined }
  | { readonly op: 'release'; readonly hold: string }
  | {
      readonly op: 'reverse';
      readonly of: string;
      readonly amount?: bigint | string | undefined;
      readonly amounts?: readonly (bigint | string)[] | undefined;
      readonly reinstate?: boolean | undefined;
    }
  | { readonly op: 'submit'; readonly data?: string | undefined }
);

/** Adds the writes of a service to the history of a chaos run, so that the built-in checks cover them. */
export interface ChaosHistory {
  /**
   * Records `write` with an unknown outcome, runs `call`, and records the outcome of its receipt or error. The first
   * record remains if the process is killed during the call. Resolves or rejects as `call` does.
   */
  record<Receipt extends { readonly offset: number; readonly duplicate: boolean }>(
    write: ChaosWrite,
    call: () => Promise<Receipt>,
  ): Promise<Receipt>;
}

/**
 * Returns a history that appends to the file `path`, by default the one in `CHAOS_HISTORY`. Outside a chaos run that
 * variable is not set, and the history records nothing.
 */
export declare function chaosHistory(path?: string): ChaosHistory;
