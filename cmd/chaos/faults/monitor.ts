// Polls each node for its own status, records changes of role and term, and waits for the cluster to recover.
import { setTimeout as sleep } from 'node:timers/promises';
import { dialCredentials, NodeConnection, parseUrl, TlsIdentity, TransportError } from '@ledgerline/client/internal';
import { decodeDescribeResponse, encodeDescribeRequest, type PartitionDescription, PROTOCOL_MAX, PROTOCOL_MIN } from '#protocol';
import { defined } from '../../../consensus/vocabulary/assert.ts';
import { now } from '../record/calls.ts';
import type { RecordEvent } from '../record/run-record.ts';
import type { Target } from '../targets/target.ts';
import { type ClusterView, type NodeView, RecoveryError } from './fault.ts';
import { RecoveryProgress } from './recovery.ts';

const POLL_MS = 100;
/** The interval between two checks while a caller waits. */
const WAIT_MS = 40;
/** A node that takes longer to respond to a poll is unreachable. The SDK uses the same timeout. */
const RESPONSE_MS = 1_000;
/** Far more than a restart and a catch-up take, even on an overloaded machine. */
const RECOVERY_MS = 60_000;
/** With an archive, a node may first need a complete snapshot, whose size grows with the run. */
const ARCHIVE_RECOVERY_MS = 180_000;

type MonitoredTarget = Pick<Target, 'nodes' | 'directUrl' | 'connectOptions'> & Partial<Pick<Target, 'controls'>>;

interface Watched {
  readonly id: string;
  readonly address: string;
  connection: NodeConnection | undefined;
  view: NodeView | undefined;
  /** When the request that produced `view` was sent. The result of an earlier request does not replace it. */
  sentAt: number;
  isPolling: boolean;
}

export class Monitor implements ClusterView {
  readonly #target: MonitoredTarget;
  readonly #record: RecordEvent;
  readonly #recoveryMs: number;
  readonly #tls: Promise<TlsIdentity | undefined>;
  readonly #watched = new Map<string, Watched>();
  readonly #timer: NodeJS.Timeout;
  #isClosed = false;

  /** Starts polling. `recoveryMs` limits the waits of `leader` and `recovered`. */
  constructor(target: MonitoredTarget, record: RecordEvent, { recoveryMs }: { readonly recoveryMs?: number } = {}) {
    this.#target = target;
    this.#record = record;
    this.#recoveryMs = recoveryMs ?? (target.controls?.archive === undefined ? RECOVERY_MS : ARCHIVE_RECOVERY_MS);
    const { tls } = target.connectOptions;
    this.#tls = tls === undefined ? Promise.resolve(undefined) : TlsIdentity.open(tls);
    // `leader` and `recovered` report invalid TLS options.
    this.#tls.catch(() => undefined);
    this.#pollAll();
    this.#timer = setInterval(() => this.#pollAll(), POLL_MS);
  }

  nodes(): readonly NodeView[] {
    return this.#target.nodes().map((id) => this.#watched.get(id)?.view ?? unreachable(id));
  }

  async probe(node: string, timeoutMs: number): Promise<NodeView> {
    const watched = this.#watch(node);
    return viewOf(watched, await this.#describe(watched, timeoutMs));
  }

  async leader(signal: AbortSignal): Promise<string> {
    await this.#tls;
    const deadline = now() + this.#recoveryMs;
    for (;;) {
      signal.throwIfAborted();
      const reachable = this.nodes().filter(({ role }) => role !== 'unreachable');
      const leader = reachable.find(({ role, term }) => role === 'leader' && reachable.every((other) => other.term <= term));
      if (leader !== undefined) return leader.id;
      if (now() > deadline) throw new RecoveryError(`no leader was elected within ${this.#recoveryMs / 1000} s`);
      await sleep(WAIT_MS, undefined, { signal });
    }
  }

  async recovered(signal: AbortSignal): Promise<void> {
    await this.#tls;
    const deadline = now() + this.#recoveryMs;
    const progress = new RecoveryProgress();
    for (;;) {
      signal.throwIfAborted();
      const reports = this.#target.nodes().map(async (id) => [id, await this.#describe(this.#watch(id), RESPONSE_MS)] as const);
      const problems = progress.problems(new Map(await Promise.all(reports)), now());
      if (problems.length === 0) return;
      if (now() > deadline)
        throw new RecoveryError(`the cluster did not recover within ${this.#recoveryMs / 1000} s: ${problems.join('; ')}`);
      await sleep(WAIT_MS, undefined, { signal });
    }
  }

  /** Records no further events. Idempotent. */
  close(): void {
    this.#isClosed = true;
    clearInterval(this.#timer);
    for (const { connection } of this.#watched.values()) connection?.close();
    this.#watched.clear();
    this.#tls.then(
      (identity) => identity?.close(),
      () => undefined,
    );
  }

  #pollAll(): void {
    const members = this.#target.nodes();
    for (const { id, connection, view } of this.#watched.values()) {
      if (members.includes(id)) continue;
      this.#watched.delete(id);
      connection?.close();
      this.#record({ kind: 'node', time: now(), node: id, role: 'removed', term: view?.term ?? 0 });
    }
    for (const watched of members.map((id) => this.#watch(id))) {
      if (watched.isPolling) continue;
      watched.isPolling = true;
      // Not awaited, so that a node that does not respond delays only its own polls.
      void this.#describe(watched, RESPONSE_MS).then(() => {
        watched.isPolling = false;
      });
    }
  }

  #watch(id: string): Watched {
    const known = this.#watched.get(id);
    if (known !== undefined) return known;
    const address = defined(parseUrl(this.#target.directUrl(id))[0], `address of ${id}`);
    const watched = { id, address, connection: undefined, view: undefined, sentAt: 0, isPolling: false };
    this.#watched.set(id, watched);
    return watched;
  }

  #isWatched(watched: Watched): boolean {
    return !this.#isClosed && this.#watched.get(watched.id) === watched;
  }

  /** Polls the node and updates its view. Returns `undefined` if it does not respond. Never rejects. */
  async #describe(watched: Watched, timeoutMs: number): Promise<readonly PartitionDescription[] | undefined> {
    const sentAt = now();
    const partitions = await this.#request(watched, timeoutMs).catch(() => undefined);
    if (!this.#isWatched(watched) || sentAt < watched.sentAt) return partitions;
    const view = viewOf(watched, partitions);
    const { id: node, role, term } = view;
    if (role !== watched.view?.role || term !== watched.view.term) this.#record({ kind: 'node', time: now(), node, role, term });
    watched.view = view;
    watched.sentAt = sentAt;
    return partitions;
  }

  async #request(watched: Watched, timeoutMs: number): Promise<readonly PartitionDescription[] | undefined> {
    const identity = await this.#tls;
    if (!this.#isWatched(watched)) return undefined;
    watched.connection ??= new NodeConnection(watched.address, identity === undefined ? undefined : dialCredentials(identity));
    const { connection } = watched;
    const hello = { cluster: undefined, protocolMin: PROTOCOL_MIN, protocolMax: PROTOCOL_MAX, client: 'ledgerline-chaos' };
    try {
      const description = decodeDescribeResponse(await connection.unary('describe', encodeDescribeRequest({ hello }), { timeoutMs }));
      return description.hello?.node === watched.id ? description.partitions : undefined;
    } catch (error) {
      // A new connection has no reconnect backoff, which would hide a restart for up to a second.
      if (error instanceof TransportError && error.isUnavailable && watched.connection === connection) {
        watched.connection = undefined;
        connection.close();
      }
      throw error;
    }
  }
}

function unreachable(id: string, last?: NodeView): NodeView {
  return { id, role: 'unreachable', term: last?.term ?? 0, applied: last?.applied ?? 0 };
}

/** An unreachable node keeps the term and applied index that it last reported. */
function viewOf({ id, view }: Watched, partitions: readonly PartitionDescription[] | undefined): NodeView {
  const first = partitions?.find(({ partition }) => partition === 1);
  if (first === undefined) return unreachable(id, view);
  const { role, term, appliedIndex: applied, storage, membership } = first;
  const isLearner = role === 'follower' && !membership.voters.includes(id) && !membership.outgoing.includes(id);
  return { id, role: isLearner ? 'learner' : role === 'pre-candidate' ? 'candidate' : role, term, applied, storage };
}
