// Implements `startDevCluster`: validates the options, starts the process that runs the nodes, and connects a client.

import { setTimeout as sleep } from 'node:timers/promises';
import { type ClusterStatus, Ledgerline, LedgerlineError, type PayloadTypes } from '@ledgerline/client';
import { namesOf } from '@ledgerline/client/internal';
import type * as api from '@ledgerline/client/testing';
import { MEMBERS_MAX, PARTITIONS_MAX } from '../../consensus/vocabulary/limits.ts';
import { DevProcess } from './dev-process.ts';
import { checkInteger, checkNames } from './options.ts';

/** The interval for polling whether a node responds. */
const POLL_MS = 50;
/** Long enough for a node to start, even on a busy machine. */
const RESTART_MS = 60_000;

export const startDevCluster: typeof api.startDevCluster = async <Types extends PayloadTypes>(
  options: api.DevClusterOptions<Types> = {},
) => {
  checkNames('startDevCluster', options, namesOf<api.DevClusterOptions>()('types', 'nodes', 'partitions'));
  const nodes = checkInteger(options.nodes ?? 3, { what: 'nodes', min: 1, max: MEMBERS_MAX });
  const partitions = checkInteger(options.partitions ?? 1, { what: 'partitions', min: 1, max: PARTITIONS_MAX });
  const [process, described] = await DevProcess.start({ nodes, partitions });
  const { url, http } = described;
  const ledger = await Ledgerline.connect(url, { name: 'testing', types: options.types }).catch(async (error: unknown) => {
    await process.close();
    throw error;
  });
  const close = async (): Promise<void> => {
    await ledger.close();
    await process.close();
  };
  return {
    url,
    http,
    nodes: described.nodes.map(({ id }) => id),
    ledger,
    kill: (node) => process.request('kill', node),
    restart: (node) => restart(node, process, () => ledger.status()),
    close,
    [Symbol.asyncDispose]: close,
  };
};

async function restart(node: string, process: DevProcess, status: () => Promise<ClusterStatus>): Promise<void> {
  await process.request('start', node);
  const end = performance.now() + RESTART_MS;
  while (!(await status()).partitions.every(({ nodes }) => nodes.some(({ id, role }) => id === node && role !== 'unreachable'))) {
    const why = process.exitReasonOf(node) ?? (performance.now() < end ? undefined : `not within ${RESTART_MS} ms`);
    if (why !== undefined) throw new LedgerlineError('UNREACHABLE', `${node} did not come back after the restart: ${why}`);
    await sleep(POLL_MS);
  }
}
