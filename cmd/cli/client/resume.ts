// `ledgerline resume`: ends the pause of a restored cluster, by voiding the resume key in every partition.
import { type CallOptions, type Ledgerline, LedgerlineError } from '@ledgerline/client';
import { resumeKeyOf, wasRestoredPaused } from '@ledgerline/client/internal';
import { CommandError, EXIT, type ExitCode } from '../../shared/exit.ts';
import { type Context, withClient } from '../common/context.ts';
import type { ResumeArguments } from './client-commands.ts';

const REPEAT = 'some partitions may still be paused: check `ledgerline status`, and run `ledgerline resume` again';

export async function runResume(args: ResumeArguments, context: Context): Promise<ExitCode> {
  return withClient(context, { ...args, reconcile: true }, async ({ ledger, render, signal, writes }) => {
    const resumed = await writes.send(
      () => REPEAT,
      () => resumeCluster(ledger, { signal }),
    );
    const text = resumed.length === 0 ? 'the cluster is not paused' : 'resumed: all partitions accept writes, and overdue holds expire';
    render.document({ resumed }, () => text);
    return EXIT.ok;
  });
}

/**
 * Resolves once no partition is paused, with the numbers of those that were. It writes nothing to the others, so it can
 * be repeated. `ledger` must be connected with `reconcile: true`.
 */
export async function resumeCluster(ledger: Ledgerline, options: CallOptions = {}): Promise<number[]> {
  const status = await ledger.status(options);
  const hadPause = wasRestoredPaused(status);
  if (hadPause === undefined) throw new LedgerlineError('UNREACHABLE', 'no node responds');
  if (!hadPause) return [];
  const key = resumeKeyOf(ledger.cluster);
  const paused: number[] = [];
  // The status lacks the pause of a partition that is starting. These reads also fail early if one has no quorum.
  for (const { partition } of status.partitions)
    if ((await ledger.lookup(key, { ...options, partition, linearizable: true })).kind !== 'committed') paused.push(partition);
  for (const partition of paused) {
    await ledger.resolve(key, { ...options, partition }).catch((cause: unknown) => {
      if (!LedgerlineError.is(cause)) throw cause;
      const message = `cannot resume partition ${partition}: ${cause.message}`;
      throw new CommandError(message, { exit: EXIT.outcomeUnknown, code: cause.code, hint: REPEAT, cause });
    });
  }
  return paused;
}
