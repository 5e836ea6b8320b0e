// The interface of the cluster under test, for faults and workloads. A target offers only the controls that it
// supports, which determines the faults that can run on it.
import type { ConnectOptions } from '@ledgerline/client';
import type { Impairment } from '../../testkit/agent-protocol.ts';
import type { RecordEvent } from '../record/run-record.ts';

export interface Target {
  /** The URL for clients. On a local cluster, all of its addresses belong to the proxy. */
  readonly url: string;
  /** The TLS options of an operator, if the cluster requires them. */
  readonly connectOptions: Pick<ConnectOptions, 'tls'>;
  /** `LEDGERLINE_URL` and the TLS variables, for the user's commands. */
  readonly clientEnvironment: Readonly<Record<string, string>>;
  readonly controls: Controls;
  /** The ids of the current members, running or not. */
  nodes(): readonly string[];
  /** A URL that reaches only this node. On a local cluster it bypasses the proxy, so only the monitor may use it. */
  directUrl(node: string): string;
  /** Undoes every fault that is still in effect, and starts all nodes. Idempotent. */
  heal(): Promise<void>;
  /** Stops the nodes if the target started them. Idempotent. */
  close(): Promise<void>;
}

export interface Controls {
  readonly processes?: {
    /** Kills the process without letting it clean up, and resolves once it has exited. */
    kill(node: string): Promise<void>;
    /** Shuts the node down gracefully, if the target can. */
    stop(node: string): Promise<void>;
    /** Does not wait until the node responds. */
    start(node: string): Promise<void>;
  };
  readonly pauses?: { pause(node: string): Promise<void>; resume(node: string): Promise<void> };
  /** Cuts a node off from its peers, in both directions. Targets with a `network` offer it too. */
  readonly isolation?: { isolate(node: string): Promise<void>; rejoin(node: string): Promise<void> };
  readonly network?: Network;
  readonly clocks?: { setSkew(node: string, skewMs: number): Promise<void> };
  readonly impairments?: {
    /** A node has at most one impairment. `undefined` removes it. */
    set(node: string, impairment: Impairment | undefined): void;
    /** Whether it has affected an operation of the node. */
    hasEffect(node: string): boolean;
  };
  readonly disks?: {
    dataDirectory(node: string): string;
    /** The file to which the node's process logs. */
    logFile(node: string): string;
    /**
     * Starts a new, empty node that waits to join the cluster. It is listed by `nodes()` at once. It takes over the
     * client address of the stopped node `replaced`, so that `url` stays valid even if all nodes are replaced.
     */
    startReplacement(replaced?: string): Promise<{ readonly id: string; readonly peer: string; readonly client: string }>;
    /** Stops listing a node that was killed and removed from the cluster. */
    forget(node: string): void;
  };
  /** Present if every node has a file system of its own, which needs root. */
  readonly volumes?: { fill(node: string): Promise<void>; free(node: string): Promise<void> };
  readonly archive?: ArchiveControl;
  readonly site?: SiteControl;
}

/** The operator's commands, which reject with their output. Their source is the archive, or else the backup. */
export interface SiteControl {
  saveBackup(): Promise<void>;
  /** Restores a paused cluster into new directories. With an archive, that fences any old node that still runs. */
  restore(): Promise<void>;
  /** Gives those directories, and a new archive, to the nodes, which must be stopped. */
  replaceDisks(): Promise<void>;
  /** Runs `reconcile --apply`. Resolves if that prints a summary, whatever its exit code. */
  reconcile(request: ReconcileRequest): Promise<Reconciliation>;
  resume(options: { readonly force: boolean }): Promise<void>;
}

export interface ReconcileRequest {
  /** The nodes whose old disks are replayed, instead of comparing the source of the restore. */
  readonly disks: readonly string[];
  readonly isConfirmed?: boolean;
  /** Keys of partition 1. */
  readonly exclude?: readonly string[];
}

export interface Reconciliation {
  readonly exit: number;
  readonly nextStep: string;
  /** The transactions of partition 1 that the source does not prove to be committed, in log order. */
  readonly unproven: readonly { readonly offset: number; readonly key: string; readonly isGenerated: boolean }[];
}

export type StoreState = 'healthy' | 'down' | 'slow' | 'unmounted';

export interface ArchiveControl {
  /** The directory with the objects, whatever the state of the store. */
  readonly volume: string;
  /** The directory that the nodes see instead while the store is `unmounted`. */
  readonly mountPoint: string;
  /** Records the final checks of the archive. */
  readonly record: RecordEvent;
  setState(state: StoreState): void;
  /** Restores a drill of one node, and starts it. The node stops when the target closes. */
  restore(signal: AbortSignal): Promise<{ readonly id: string; readonly url: string }>;
}

export type ControlName = keyof Controls;

/** The endpoint that stands for all clients, including the gateways. The endpoint of a node is its id. */
export const CLIENTS = '*clients';
/** The endpoints of the gateways. With two, a retry can reach another gateway than the first attempt did. */
export const GATEWAYS: readonly string[] = ['gateway-1', 'gateway-2'];

/** One direction of the traffic between two endpoints, whichever of them opened the connection. */
export interface Link {
  readonly from: string;
  readonly to: string;
}

/** The links from each of `senders` to each of `receivers`. */
export function linksFrom(senders: readonly string[], receivers: readonly string[]): Link[] {
  return senders.flatMap((from) => receivers.filter((to) => to !== from).map((to) => ({ from, to })));
}

/** The links between two groups of endpoints, in both directions. */
export function linksBetween(left: readonly string[], right: readonly string[]): Link[] {
  return [...linksFrom(left, right), ...linksFrom(right, left)];
}

export type LinkEffect =
  /** Nothing is delivered until the rule is removed, as when packets are dropped and TCP retransmits them. */
  | { readonly kind: 'block' }
  /** A connection is blocked from its first packet above this size, because TCP delivers in order. */
  | { readonly kind: 'mtu'; readonly bytes: number }
  | { readonly kind: 'delay'; readonly ms: number; readonly jitterMs: number }
  | { readonly kind: 'throttle'; readonly bytesPerSecond: number }
  /** Connections that are open now deliver nothing until the rule is removed, which resets them. New ones work. */
  | { readonly kind: 'half-open' }
  /** Data is discarded, and each connection that lost data is reset when the rule is removed. */
  | { readonly kind: 'discard' };

export interface Network {
  apply(links: readonly Link[], effect: LinkEffect): LinkRule;
  /** Resets the open connections of these links, and returns their number. */
  reset(links: readonly Link[]): number;
}

export interface LinkRule {
  /** The traffic that the rule has affected so far. */
  affected(): { readonly bytes: number; readonly connections: number };
  remove(): void;
}
