// A fake cluster whose nodes have compacted their logs up to thin snapshots, and complete one only on request.
import type { NewestSnapshot, SnapshotCompletion } from '../../../../log/backup/starting-snapshot.ts';
import type { FakeCluster } from './fake-cluster.ts';

/** A completion finishes after this many requests. */
const COMPLETION_POLLS = 3;

export class ThinNodes implements SnapshotCompletion {
  /** The first index of the local logs. `FakeCluster.first` is that of the archive. */
  firstIndex: number;
  reachable = ['n1', 'n2', 'n3'];
  /** The node of each request. */
  readonly requests: string[] = [];
  /** Called at the start of each request. It throws to refuse the request. */
  onRequest: (node: string) => void = () => undefined;
  onCompleted: () => void = () => undefined;
  readonly #cluster: FakeCluster;
  readonly #polls = new Map<string, number>();

  /** Compacts the local logs up to the last entry of `cluster`. */
  constructor(cluster: FakeCluster) {
    this.#cluster = cluster;
    this.firstIndex = cluster.log().length + 1;
    Object.assign(cluster, { completion: this, localFirstIndex: async () => this.firstIndex });
  }

  async localLogs() {
    return { firstIndex: this.firstIndex, newest: this.reachable.map((node) => ({ node, index: this.#cluster.log().length })) };
  }

  async request(partition: number, { node }: NewestSnapshot): Promise<void> {
    this.requests.push(node);
    this.onRequest(node);
    const polls = (this.#polls.get(node) ?? 0) + 1;
    this.#polls.set(node, polls % COMPLETION_POLLS);
    if (polls < COMPLETION_POLLS) return;
    await this.#cluster.snapshot({ partition, node });
    this.onCompleted();
  }
}
