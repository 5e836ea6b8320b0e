// The steps that faults share in a run with an archive: growing the log, and waiting for a failure or a recovery.
import { now } from '../record/calls.ts';
import { type FaultContext, RecoveryError } from './fault.ts';
import { holdFor, observe } from './node-steps.ts';

/** The limit of each wait. It covers several audits, and the longest backoff of a node, on an overloaded machine. */
export const ARCHIVE_MS = 240_000;
/** Padding fills a segment in about two seconds. */
const PADDING = { data: JSON.stringify('.'.repeat(48 * 1024)), intervalMs: 75 };

/** Commits one large transaction, which brings the next compaction closer. */
export async function padLog(context: FaultContext): Promise<void> {
  const since = now();
  await context.ledger.submit({ type: 'chaos.padding.v1', data: PADDING.data }, { signal: context.signal });
  await holdFor(context, { ms: PADDING.intervalMs, since });
}

/** Waits until one of the nodes reports a failure of the archive, and describes that. */
export function reportedFailure(context: FaultContext, nodes = context.target.nodes()): Promise<string | undefined> {
  return observe(context, ARCHIVE_MS, () => failures(context, nodes)[0]);
}

/** Waits until every node uses the archive, and none reports a failure. */
export async function archiveHealthy(context: FaultContext): Promise<void> {
  const problems = (): string[] => {
    const unaware = context.monitor.nodes().filter(({ storage }) => (storage?.archive?.offset ?? 0) === 0);
    return [...failures(context, context.target.nodes()), ...unaware.map(({ id }) => `${id} reported no archived offset`)];
  };
  if (await observe(context, ARCHIVE_MS, () => problems().length === 0 || undefined)) return;
  throw new RecoveryError(`the archive did not recover within ${ARCHIVE_MS / 1000} s: ${problems().join('; ')}`);
}

function failures({ monitor }: FaultContext, nodes: readonly string[]): string[] {
  return monitor.nodes().flatMap(({ id, storage }) => {
    const code = storage?.archive?.failure?.code;
    return code !== undefined && nodes.includes(id) ? [`${id} reported the archive failure ${code}`] : [];
  });
}
