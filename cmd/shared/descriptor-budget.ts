// Divides the open-file limit of the process between incoming connections, and its own files and outgoing connections.
import { readFileSync } from 'node:fs';
import { SEGMENT_FILES_OPEN_MAX } from '../../consensus/vocabulary/limits.ts';

/** Enough for the segments, both LevelDB stores, the key index, and the connections to peers and the archive. */
const RESERVED_MAX = 4_096;
/** Many times the three connections of each peer. */
const PEER_CONNECTIONS_MAX = 256;
/** Enough for a few Prometheus servers and probes. */
const METRICS_CONNECTIONS_MAX = 64;

/** The maximum number of descriptors for each use. */
export interface DescriptorBudget {
  /** All incoming connections. A node divides them among its three ports. */
  readonly incoming: number;
  readonly client: number;
  readonly peer: number;
  readonly metrics: number;
  /** The part of `client` that a single client may use. */
  readonly oneClient: number;
  readonly segmentFiles: number;
  /** The runs in the levels of the key index. */
  readonly keyFiles: number;
}

export function descriptorBudget(openFilesMax = openFileLimit()): DescriptorBudget {
  const reserved = Math.min(RESERVED_MAX, Math.ceil(openFilesMax / 2));
  const incoming = openFilesMax - reserved;
  const peer = Math.min(PEER_CONNECTIONS_MAX, Math.ceil(incoming / 8));
  const metrics = Math.min(METRICS_CONNECTIONS_MAX, peer);
  const client = incoming - peer - metrics;
  const segmentFiles = Math.min(SEGMENT_FILES_OPEN_MAX, Math.ceil(reserved / 2));
  return { incoming, client, peer, metrics, oneClient: Math.ceil((client * 3) / 4), segmentFiles, keyFiles: Math.ceil(segmentFiles / 2) };
}

/** The soft limit, which Node.js raises to the hard limit at startup. Infinite on a system without `/proc`. */
function openFileLimit(): number {
  try {
    return Number(/^Max open files +(\d+)/m.exec(readFileSync('/proc/self/limits', 'utf8'))?.[1] ?? Number.POSITIVE_INFINITY);
  } catch {
    return Number.POSITIVE_INFINITY;
  }
}
