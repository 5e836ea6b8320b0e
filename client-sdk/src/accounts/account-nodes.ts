// Chooses the node for each attempt of one account read. Any node can serve it, and the leader needs the fewest round
// trips. A past report goes to a follower first, so that it does not slow down writes. Nodes retain different parts of
// the log and learn of a finalization at different times, so COMPACTED and NOT_FINALIZED fail a read only after every
// other reachable node has been tried. A fit node that retains more history is retried until it responds.

import type { WireAccountQuery, WireAccountScan } from '../../protocol/codec-account-reads.ts';
import type { WireRefusal } from '../../protocol/codec-parts.ts';
import { LedgerlineError } from '../api/errors.ts';
import type { Cluster } from '../cluster/cluster.ts';
import type { NodeConnection } from '../cluster/connection.ts';
import { fittestNodes, isCurrent, NodeChoice } from '../cluster/node-choice.ts';

/** Assumed for a node without statements with data. It is recognized by identity, and reported as VERSION_SKEW. */
export const NO_STATEMENT_DATA: WireRefusal = { kind: 'refused', code: 'NOT_FINALIZED', outcome: 'none' };

type ReadKind = (WireAccountQuery | WireAccountScan)['kind'];

interface Read {
  readonly partition: number;
  readonly kind: ReadKind;
  /** The node that served the previous page. */
  readonly preferred?: NodeConnection | undefined;
}

const NOT_FINALIZED = 'this read is not enabled on this cluster: upgrade every node, then run `ledgerline upgrade finalize`';
const NO_DATA = 'a statement with data needs a node of version 0.9.0 or later';
const NO_DATA_HINT = 'upgrade the nodes, or read the statement without data';
const COMPACTED_HINT =
  'the retained log begins at `offset`: pass a later `since` or `asOf`, or restore a backup to read the earlier history';

export class AccountNodes {
  /** The node of the latest attempt. */
  latest: NodeConnection | undefined;
  readonly #cluster: Cluster;
  readonly #read: Read;
  readonly #anyNode: NodeChoice;
  #first: NodeConnection | undefined;
  #attempts = 0;
  /** The most informative permanent rejection that a node has returned so far. */
  #refusal: WireRefusal | undefined;
  /** The nodes that remain to be tried after that rejection. */
  #others: NodeConnection[] | undefined;
  /** Those that have been tried, and have neither served nor permanently rejected the read. */
  readonly #undecided = new Set<NodeConnection>();

  constructor(cluster: Cluster, read: Read) {
    this.#cluster = cluster;
    this.#read = read;
    this.#anyNode = new NodeChoice(cluster, read.partition, undefined);
    this.#first = read.preferred ?? cluster.leader(read.partition);
  }

  /**
   * Returns `undefined` while no node is reachable. Rejects with COMPACTED, NOT_FINALIZED or VERSION_SKEW once every
   * node has been tried.
   */
  async next(): Promise<NodeConnection | undefined> {
    const first = this.#attempts === 0 && this.#read.kind === 'past' ? await this.#follower() : this.#first;
    this.#first = undefined;
    if (this.#refusal !== undefined) this.latest = await this.#nextOther(this.#refusal);
    else this.latest = first?.isFailing === false ? first : await this.#anyNode.next();
    this.#attempts++;
    return this.latest;
  }

  /** Records a rejection by the latest node. Returns whether another node might accept the read. */
  maybeTryOthers(refusal: WireRefusal): boolean {
    if (refusal.code !== 'COMPACTED' && refusal.code !== 'NOT_FINALIZED') return false;
    if (this.latest !== undefined) this.#undecided.delete(this.latest);
    const firstOffset = ({ offset }: WireRefusal): number => offset ?? Number.POSITIVE_INFINITY;
    if (this.#refusal === undefined || firstOffset(refusal) < firstOffset(this.#refusal)) this.#refusal = refusal;
    return true;
  }

  /** Records that the latest node has started to respond. If it fails later, all nodes are candidates again. */
  answered(): void {
    this.#refusal = undefined;
    this.#others = undefined;
    this.#undecided.clear();
  }

  /** Always the same fit follower, because a node keeps the sums of its latest report for the next one. */
  async #follower(): Promise<NodeConnection | undefined> {
    const cluster = this.#cluster;
    const leader = await cluster.findLeader(this.#read.partition);
    const find = () => fittestNodes(cluster, this.#read.partition).find((node) => node !== leader);
    // A new client has reached only the first node that responded.
    if (find() === undefined && cluster.nodes().length < cluster.members.length) await cluster.describeAll();
    return find();
  }

  /** Those whose history begins before `offset`. A dead or unfit node is omitted, because it may never respond. */
  async #undecidedHolders(offset: number): Promise<NodeConnection[]> {
    if (this.#undecided.size > 0) await this.#cluster.describeAll();
    return [...this.#undecided].filter((node) => {
      const replica = this.#cluster.replicaAt(node, this.#read.partition);
      return !node.isUnresponsive && replica !== undefined && isCurrent(replica) && replica.firstOffset < offset;
    });
  }

  async #nextOther(refusal: WireRefusal): Promise<NodeConnection> {
    const { code, detail, offset } = refusal;
    if (this.#others === undefined) {
      await this.#cluster.describeAll();
      this.#others = this.#cluster.nodes().filter((node) => !node.isFailing && node !== this.latest);
    }
    if (this.#others.length === 0 && offset !== undefined) this.#others = await this.#undecidedHolders(offset);
    const other = this.#others.shift();
    if (other !== undefined) {
      this.#undecided.add(other);
      return other;
    }
    const attempts = this.#attempts;
    if (refusal === NO_STATEMENT_DATA) throw new LedgerlineError('VERSION_SKEW', NO_DATA, { attempts, hint: NO_DATA_HINT });
    if (code === 'NOT_FINALIZED') throw new LedgerlineError(code, NOT_FINALIZED, { attempts });
    throw new LedgerlineError('COMPACTED', detail ?? `the log begins at offset ${offset}`, { offset, attempts, hint: COMPACTED_HINT });
  }
}
