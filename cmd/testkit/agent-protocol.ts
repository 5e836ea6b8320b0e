// The interface of the node agent (node-agent.ts): its settings, and the preamble that it sends on each connection.

/** The environment variable with the initial `AgentSettings`, as JSON. Updates arrive over the IPC channel. */
export const AGENT_VARIABLE = 'LEDGERLINE_AGENT';

export interface AgentSettings {
  /** Added to the wall clock. */
  readonly skewMs: number;
  /** If set, every outgoing TCP connection starts with `preambleOf(source)`. */
  readonly source?: string | undefined;
  /** Delays each `stat` of this directory, which a file store makes in every request. */
  readonly slowStore?: { readonly path: string; readonly delayMs: number } | undefined;
  readonly impairment?: Impairment | undefined;
}

/** A fault inside the process of a node, which otherwise keeps running. */
export type Impairment =
  /** Delays the writes or the reads of each file whose path contains `path`. Without `delayMs`, they hang. */
  | { readonly kind: 'writes' | 'reads'; readonly path: string; readonly delayMs?: number }
  /** The node sends nothing on one lane, to the peer at `port` or to all. TLS hides the lanes from a proxy. */
  | { readonly kind: 'lane'; readonly lane: 'bulk' | 'control'; readonly port?: number };

/** The agent sends this over the IPC channel when an impairment first affects an operation. */
export const IMPAIRED_MESSAGE = 'impaired';

export const PREAMBLE_PREFIX = 'LEDGERLINE-SOURCE ';

export function preambleOf(source: string): string {
  return `${PREAMBLE_PREFIX}${source}\n`;
}
