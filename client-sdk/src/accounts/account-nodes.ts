// Chooses the node for each attempt of one account read. Any node can serve it, and the leader needs the fewest round
// trips. Nodes retain different parts of the log and learn of a finalization at different times, so COMPACTED and
// NOT_FINALIZED fail a read only after every other reachable node has been tried.

import type { WireRefusal } from '../../protocol/codec-parts.ts';
import { LedgerlineError } from '../api/errors.ts';
import type { Cluster } from '../cluster/cluster.ts';
import type { NodeConnection } from '../cluster/connection.ts';
import { NodeChoice } from '../cluster/node-choice.ts';

/** The response that is assumed for a node whose release does not support accounts. */
export const EARLIER_RELEASE: WireRefusal = { kind: 'refused', code: 'NOT_FINALIZED', outcome: 'none' };

const NOT_FINALIZED = 'accounts are not enabled on this cluster: upgrade every node, then run `ledgerline upgrade finalize`';
const COMPACTED_HINT =
  'the retained log begins at `offset`: pass a later `since` or `asOf`, or restore a backup to read the earlier history';

export class AccountNodes {
  /** The node of the latest attempt. */
  latest: NodeConnection | undefined;
  readonly #cluster: Cluster;
  readonly #anyNode: NodeChoice;
  #first: NodeConnection | undefined;
  #attempts = 0;
  /** The most informative permanent rejection that a node has returned so far. */
  #refusal: WireRefusal | undefined;
  /** The nodes that remain to be tried after that rejection. */
  #others: NodeConnection[] | undefined;

  /** `preferred` is the node that served the previous page. */
  constructor(cluster: Cluster, partition: number, preferred?: NodeConnection) {
    this.#cluster = cluster;
    this.#anyNode = new NodeChoice(cluster, undefined);
    this.#first = preferred ?? cluster.leader(partition);
  }

  /**
   * Returns `undefined` while no node is reachable. Rejects with COMPACTED or NOT_FINALIZED once every node has been
   * tried.
   */
  async next(): Promise<NodeConnection | undefined> {
    const first = this.#first;
    this.#first = undefined;
    if (this.#refusal !== undefined) this.latest = await this.#nextOther(this.#refusal);
    else this.latest = first?.isFailing === false ? first : await this.#anyNode.next();
    this.#attempts++;
    return this.latest;
  }

  /** Records a rejection by the latest node. Returns whether another node might accept the read. */
  maybeTryOthers(refusal: WireRefusal): boolean {
    if (refusal.code !== 'COMPACTED' && refusal.code !== 'NOT_FINALIZED') return false;
    const firstOffset = ({ offset }: WireRefusal): number => offset ?? Number.POSITIVE_INFINITY;
    if (this.#refusal === undefined || firstOffset(refusal) < firstOffset(this.#refusal)) this.#refusal = refusal;
    return true;
  }

  /** Records that the latest node has started to respond. If it fails later, all nodes are candidates again. */
  answered(): void {
    this.#refusal = undefined;
    this.#others = undefined;
  }

  async #nextOther({ code, detail, offset }: WireRefusal): Promise<NodeConnection> {
    if (this.#others === undefined) {
      await this.#cluster.describeAll();
      this.#others = this.#cluster.nodes().filter((node) => !node.isFailing && node !== this.latest);
    }
    const other = this.#others.shift();
    if (other !== undefined) return other;
    const attempts = this.#attempts;
    if (code === 'NOT_FINALIZED') throw new LedgerlineError(code, NOT_FINALIZED, { attempts });
    throw new LedgerlineError('COMPACTED', detail ?? `the log begins at offset ${offset}`, { offset, attempts, hint: COMPACTED_HINT });
  }
}
