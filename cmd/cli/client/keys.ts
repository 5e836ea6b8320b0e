// `ledgerline lookup` and `ledgerline resolve`: report whether a key is committed, in one partition or in any.

import type { KeyCommit } from '@ledgerline/client';
import { keyJson } from '../../../rpc/formats/transaction-json.ts';
import { EXIT, type ExitCode } from '../../shared/exit.ts';
import { type Context, withClient } from '../common/context.ts';
import { parsePartition } from '../common/flags.ts';
import type { KeyArguments } from './client-commands.ts';
import { parseKey } from './key-arguments.ts';
import { resolveHint } from './submit.ts';

/** Read-only. After `not-yet`, the transaction may still commit. */
export async function runLookup(args: KeyArguments, context: Context): Promise<ExitCode> {
  const key = parseKey(args.key, args);
  const requested = args.partition === undefined ? undefined : parsePartition(args.partition);
  return withClient(context, args, async ({ ledger, render, signal }) => {
    const answer = await ledger.lookup(key, { partition: requested, signal });
    const committed = answer.kind === 'committed';
    const isVoid = committed && answer.isVoid;
    const offset = committed ? answer.offset : null;
    const partition = requested ?? ('partition' in answer ? answer.partition : 1);
    const where = requested === undefined ? '' : ` in partition ${requested}`;
    render.document({ key: keyJson(key), partition, state: answer.kind, offset, void: isVoid }, () => {
      if (!committed)
        return `not-yet: no committed transaction has this key so far${where} (it may still commit; \`ledgerline resolve\` returns the final outcome)`;
      return isVoid ? `void at offset ${answer.offset}: nothing can ever commit under this key${where}` : committedText(answer);
    });
    return EXIT.ok;
  });
}

/** Resolves an in-doubt key. If its transaction is not in the log, commits a void (tombstone) under the key. */
export async function runResolve(args: KeyArguments, context: Context): Promise<ExitCode> {
  const key = parseKey(args.key, args);
  const requested = args.partition === undefined ? undefined : parsePartition(args.partition);
  return withClient(context, args, async ({ ledger, render, signal, writes }) => {
    const answer = await writes.send(
      (sent) => resolveHint(sent ?? { ...key, partition: requested }, args, context.env),
      () => ledger.resolve(key, { partition: requested, signal }),
    );
    const offset = answer.kind === 'committed' ? answer.offset : null;
    const partition = requested ?? ('partition' in answer ? answer.partition : 1);
    render.document({ key: keyJson(key), partition, state: answer.kind, offset }, () =>
      answer.kind === 'committed' ? committedText(answer) : voidText(requested),
    );
    return EXIT.ok;
  });
}

/** The key may be committed in another partition than the requested one. */
function voidText(partition: number | undefined): string {
  if (partition === undefined) return 'void: it did not commit and never will';
  return `void: it did not commit in partition ${partition}, and never will there`;
}

function committedText({ offset, partition }: KeyCommit): string {
  return `committed at offset ${offset}${partition === undefined ? '' : ` of partition ${partition}`}`;
}
