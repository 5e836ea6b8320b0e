// Connects an account command to its partition, and names the command that retries a write whose outcome is unknown.
import type { Accounts, SubmitReceipt } from '@ledgerline/client';
import { Assets } from '../../shared/assets.ts';
import { EXIT, type ExitCode } from '../../shared/exit.ts';
import { type ClientContext, type CommandContext, withClient } from '../common/context.ts';
import { parsePartition } from '../common/flags.ts';
import { repeatedCommand } from '../common/printed-commands.ts';
import type { AccountFlags } from './account-commands.ts';

export interface AccountsContext extends ClientContext {
  readonly accounts: Accounts;
  readonly assets: Assets;
  /** Runs a write. An unknown outcome is reported with the command that retries it. */
  readonly send: (write: () => Promise<SubmitReceipt>) => Promise<SubmitReceipt>;
}

/** Connects and runs `body`. The command succeeds unless `body` throws or returns another exit code. */
export async function withAccounts(
  flags: AccountFlags,
  context: CommandContext,
  body: (client: AccountsContext) => Promise<ExitCode | undefined>,
): Promise<ExitCode> {
  const partition = parsePartition(flags.partition);
  return withClient(context, flags, async (client) => {
    const accounts = client.ledger.accounts({ partition });
    const retry = (): string =>
      `it may have committed, or may still commit; a retry applies it at most once: ${repeatedCommand(context.words, flags, client.env)}`;
    const send: AccountsContext['send'] = (write) => client.writes.send(retry, write);
    return (await body({ ...client, accounts, assets: new Assets(accounts, client.signal), send })) ?? EXIT.ok;
  });
}
