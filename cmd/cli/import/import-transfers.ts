// `ledgerline import --transfers` and `--postings`: validates a file, then commits each transaction once and in file
// order. Its id is its idempotency key.
import { EXIT, type ExitCode } from '../../shared/exit.ts';
import type { Context } from '../common/context.ts';
import { isScoped } from './grant-probe.ts';
import { checkPositions } from './hledger-positions.ts';
import { openAccounts, probeAccounts } from './import-accounts.ts';
import { checkFirstUses, missingAccounts } from './missing-accounts.ts';
import { surveyPostings } from './posting-groups.ts';
import { postedTransfers } from './posting-rows.ts';
import { PredictedDeclines } from './predicted-declines.ts';
import { ReversedRows } from './reversed-rows.ts';
import { checkedRows, checkRows, reportDryRun } from './row-check.ts';
import { type RowArguments, type RowFile, withRowFile } from './row-file.ts';
import { transfersOf } from './transfer-rows.ts';
import { noTotals, probeTransfers, TransferSender, withTotals } from './transfer-sending.ts';

export async function runTransferImport(args: RowArguments, context: Context): Promise<ExitCode> {
  return await withRowFile(args, context, async (file, client) => {
    const reversed = new ReversedRows();
    const surveyed = { ...file, records: () => reversed.survey(file.records()) };
    const groups = args.kind === 'postings' ? await surveyPostings(surveyed) : undefined;
    const pass = groups === undefined ? transfersOf : (view: RowFile) => postedTransfers(view, groups);
    const missing = args.openAccounts ? await missingAccounts(file) : [];
    const options = { client, type: args.type, force: args.force };
    const predicted = new PredictedDeclines(file, options);
    const check = await checkRows(file, (view) => predicted.check(pass(view)), client);
    if (await isScoped(file, client)) {
      await probeAccounts(missing, file, client.signal);
      await probeTransfers(checkedRows(file, pass), file, options);
    }
    if (file.origin === 'hledger' && file.keyFields[0]?.name === 'txnidx')
      await checkPositions(file, checkedRows(file, pass), client.signal);
    if (missing.length > 0 && !file.skipBad) await checkFirstUses(missing, checkedRows(file, pass), { file, signal: client.signal });
    const assets = [...new Set(missing.map(({ account }) => account.asset))].join(', ');
    if (missing.length > 0) client.render.note(`${args.dryRun ? 'would open' : 'opening'} ${missing.length} accounts in ${assets}`);
    if (args.dryRun) return reportDryRun(check, client, groups === undefined ? 'rows' : 'transactions');
    await reversed.findOriginals(file);
    const { declined } = await withTotals(file, { client, check }, async (view, totals) => {
      await openAccounts(missing, file, { client, totals: { ...noTotals(), declined: totals.declined }, type: undefined });
      if (totals.declined.length > 0) return;
      await new TransferSender(file, { predicted, reversed }, { ...options, totals }).run(checkedRows(view, pass));
    });
    return declined.length > 0 ? EXIT.declined : EXIT.ok;
  });
}
