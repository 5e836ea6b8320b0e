// `ledgerline reconcile`: its flags, its connections and its output.
import { Ledgerline } from '@ledgerline/client';
import type { ReconcileContext } from '../../restore/reconcile/context.ts';
import { reconcile } from '../../restore/reconcile/reconcile.ts';
import type { ExitCode } from '../../shared/exit.ts';
import { disablePretenuring } from '../../shared/gc-tuning.ts';
import { shellLine } from '../../shared/shell.ts';
import { archiveOptionsOf } from '../backup/backup-commands.ts';
import { type Context, withClient, workContextOf } from '../common/context.ts';
import { connectionFlags } from '../common/printed-commands.ts';
import { Listing } from './listing.ts';
import type { ReconcileArguments } from './reconcile-commands.ts';

export function runReconcile(args: ReconcileArguments, context: Context): Promise<ExitCode> {
  disablePretenuring();
  return withClient(context, args, async (client) => {
    const { ledger, writes, ask, signal, render } = client;
    const { url, tls, timeoutMs } = client.settings;
    const connect: ReconcileContext['connect'] = () =>
      Ledgerline.connect(url, { signal, deadlineMs: timeoutMs, defaultDeadlineMs: timeoutMs, tls, reconcile: true });
    const request = {
      sources: args.source,
      options: archiveOptionsOf(args),
      apply: args.apply,
      exclude: args.exclude ?? [],
      isConfirmed: args.yes,
      resumeCommand: shellLine(['ledgerline', 'resume', ...connectionFlags(args)]),
    };
    const listing = new Listing(client);
    const work = { ...workContextOf(context, render), ledger, timeoutMs, connect, writes, ask };
    const { json, lines, exit } = await reconcile(request, work, (old, findings) => listing.add(old, findings));
    await listing.end(json, lines);
    return exit;
  });
}
