// Decides whether a statement without a response is still running, by asking the server on another connection.
import type { Connections, PostgresConnection } from './postgres-pool.ts';

/** The columns of `Backend`, for the statement that begins a transaction. */
export const BACKEND_COLUMNS =
  'pg_backend_pid()::text AS pid, pg_is_in_recovery()::text AS standby, extract(epoch FROM pg_postmaster_start_time())::text AS server';

/** The server process of a transaction. Values are text, because the service may have installed type parsers. */
export interface Backend {
  readonly pid: string;
  readonly standby: string;
  /** The start time of the server, which identifies it. */
  readonly server: string;
}

interface Activity extends Backend {
  /** Null if the backend is gone or idle. */
  readonly activity: 'executing' | 'transferring' | null;
  /** The bytes that its COPY has processed. PostgreSQL reports them from version 14. */
  readonly copied: string | null;
}

/** A connection is silent if no byte has moved between this many consecutive probes. */
const SILENT_PROBES = 3;

function activityQuery({ pid }: Backend, idleMs: number): string {
  return `SELECT ${BACKEND_COLUMNS},
    (SELECT CASE WHEN state = 'active' AND wait_event IN ('ClientRead', 'ClientWrite') THEN 'transferring' ELSE 'executing' END FROM pg_stat_activity
      WHERE pid = ${Number(pid)} AND (state NOT LIKE 'idle%' OR state_change > now() - interval '${idleMs} milliseconds')) AS activity,
    CASE WHEN current_setting('server_version_num')::int >= 140000
      THEN (SELECT param1::text FROM pg_stat_get_progress_info('COPY') WHERE pid = ${Number(pid)}) END AS copied`;
}

/** A client of `pg`. A wrapper may hide its socket. */
interface WithSocket {
  readonly connection?: { readonly stream?: { readonly bytesRead: number; readonly bytesWritten: number } };
}

/** Probes one statement. */
export class StatementProbe {
  readonly #connections: Connections;
  readonly #client: WithSocket;
  #transferred = '';
  #silentProbes = 0;

  constructor(connections: Connections, client: PostgresConnection) {
    this.#connections = connections;
    this.#client = client as WithSocket;
  }

  /** Whether the backend is gone or idle, or its connection is silent. False if that cannot be determined. */
  async isLost(backend: Backend): Promise<boolean> {
    const rows = await this.#connections.probe(activityQuery(backend, this.#connections.timeoutMs / 2)).catch(() => []);
    const [row] = (rows ?? []) as readonly Activity[];
    // Behind a load balancer with standbys, the probe may have reached another server.
    const isConclusive = row?.server === backend.server || (row?.standby === 'false' && backend.standby === 'false');
    if (isConclusive && row?.activity === null) return true;
    const socket = this.#client.connection?.stream;
    const transferred = [row?.copied, socket?.bytesRead, socket?.bytesWritten].join();
    if (transferred !== this.#transferred) this.#silentProbes = 0;
    this.#transferred = transferred;
    const isWaiting = rows === undefined || (isConclusive && row?.activity === 'transferring');
    this.#silentProbes = isWaiting ? this.#silentProbes + 1 : 0;
    return this.#silentProbes >= SILENT_PROBES;
  }
}
