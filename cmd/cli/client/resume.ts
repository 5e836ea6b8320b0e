// `ledgerline resume`: its flags and its output.
import { LedgerlineError } from '@ledgerline/client';
import { RESUME_AGAIN, resumeCluster } from '../../restore/resume.ts';
import { CommandError, EXIT, type ExitCode } from '../../shared/exit.ts';
import { type Context, withClient } from '../common/context.ts';
import { connectionFlags } from '../common/printed-commands.ts';
import type { ResumeArguments } from './client-commands.ts';

export async function runResume(args: ResumeArguments, context: Context): Promise<ExitCode> {
  return withClient(context, { ...args, reconcile: true }, async ({ ledger, render, settings, signal, writes }) => {
    const { force } = args;
    const client = { ledger, signal, timeoutMs: settings.timeoutMs, note: (text: string) => render.note(text) };
    const { resumed, overridden } = await writes.send(
      () => RESUME_AGAIN,
      () => resumeCluster(client, { force, flags: connectionFlags(args) }),
    );
    const text = resumed.length === 0 ? 'the cluster is not paused' : 'resumed: all partitions accept writes, and overdue holds expire';
    render.document({ resumed, ...(force && { overridden }) }, () => text);
    return EXIT.ok;
  }).catch(requireAdmin);
}

/** The SDK's hint lists every role, but only an admin can resume. */
function requireAdmin(error: unknown): never {
  if (!LedgerlineError.is(error) || (error.denial !== 'role' && error.denial !== 'scope')) throw error;
  const hint = 'give the command the certificate of an admin, with --tls-certificate and --tls-key';
  throw new CommandError(error.message, { code: error.code, hint, cause: error });
}
