// Implements `startDevCluster`: validates the options, starts the process that runs the nodes, and connects a client.
import { setTimeout as sleep } from 'node:timers/promises';
import { Ledgerline, LedgerlineError, type PayloadTypes } from '@ledgerline/client';
import type * as api from '@ledgerline/client/testing';
import { MEMBERS_MAX, PARTITIONS_MAX } from '../../consensus/vocabulary/limits.ts';
import { DevProcess } from './dev-process.ts';
import { checkInteger } from './options.ts';

/** The interval for polling whether a node responds. */
const POLL_MS = 50;
/** Long enough for a node to start, even on a busy machine. */
const RESTART_MS = 60_000;

export const startDevCluster: typeof api.startDevCluster = async <Types extends PayloadTypes>(
  options: api.DevClusterOptions<Types> = {},
) => {
  const nodes = checkInteger(options.nodes ?? 3, { what: 'nodes', min: 1, max: MEMBERS_MAX });
  const partitions = checkInteger(options.partitions ?? 1, { what: 'partitions', min: 1, max: PARTITIONS_MAX });
  const [process, described] = await DevProcess.start({ nodes, partitions });
  try {
    const ledger = await Ledgerline.connect(described.url, { name: 'testing', types: options.types });
    return new RunningDevCluster({ url: described.url, http: described.http, nodes: described.nodes.map(({ id }) => id), process, ledger });
  } catch (error) {
    await process.close();
    throw error;
  }
};

class RunningDevCluster<Types extends PayloadTypes> implements api.DevCluster<Types> {
  readonly url: string;
  readonly http: string;
  readonly nodes: readonly string[];
  readonly ledger: Ledgerline<Types>;
  readonly #process: DevProcess;

  constructor(parts: Pick<api.DevCluster<Types>, 'url' | 'http' | 'nodes' | 'ledger'> & { readonly process: DevProcess }) {
    this.url = parts.url;
    this.http = parts.http;
    this.nodes = parts.nodes;
    this.ledger = parts.ledger;
    this.#process = parts.process;
  }

  kill(node: string): Promise<void> {
    return this.#process.request('kill', node);
  }

  async restart(node: string): Promise<void> {
    await this.#process.request('start', node);
    const end = performance.now() + RESTART_MS;
    while (!(await this.#isReachable(node))) {
      const why = this.#process.exitReasonOf(node) ?? (performance.now() < end ? undefined : `not within ${RESTART_MS} ms`);
      if (why !== undefined) throw new LedgerlineError('UNREACHABLE', `${node} did not come back after the restart: ${why}`);
      await sleep(POLL_MS);
    }
  }

  async #isReachable(node: string): Promise<boolean> {
    const { partitions } = await this.ledger.status();
    return partitions.every(({ nodes }) => nodes.some(({ id, role }) => id === node && role !== 'unreachable'));
  }

  async close(): Promise<void> {
    await this.ledger.close();
    await this.#process.close();
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }
}
