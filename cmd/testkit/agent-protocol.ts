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
}

export const PREAMBLE_PREFIX = 'LEDGERLINE-SOURCE ';

export function preambleOf(source: string): string {
  return `${PREAMBLE_PREFIX}${source}\n`;
}
