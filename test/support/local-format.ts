// A node's cluster format in memory, whose durable write the test can delay or fail.
import type { ClusterFormat, LocalFormat } from '../../consensus/ports/cluster-format.ts';

export class MemoryFormat implements LocalFormat {
  current: ClusterFormat;
  /** The cause of each call of `raise` for a higher format. */
  readonly causes: string[] = [];
  write: () => Promise<void> = () => Promise.resolve();

  constructor(current: ClusterFormat = 1) {
    this.current = current;
  }

  async raise(format: ClusterFormat, cause: string): Promise<void> {
    if (this.current >= format) return;
    this.causes.push(cause);
    await this.write();
    this.current = format;
  }
}
