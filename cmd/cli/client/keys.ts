// `ledgerline lookup` and `ledgerline resolve`: report whether the write with a key has taken effect.

import type { KeyCommit, KeyVoid } from '@ledgerline/client';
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
    const answer = await ledger.lookup(key, { partition: requested, signal, linearizable: true });
    const offset = answer.kind === 'not-yet' ? null : answer.offset;
    const partition = requested ?? ('partition' in answer ? answer.partition : 1);
    const where = requested === undefined ? '' : ` in partition ${requested}`;
    render.document({ key: keyJson(key), partition, state: answer.kind, offset, void: answer.kind === 'void' }, () => {
      if (answer.kind === 'not-yet')
        return `not-yet: no committed transaction has this key so far${where} (it may still commit; \`ledgerline resolve\` returns the final outcome)`;
      if (answer.kind === 'committed') return committedText(answer);
      return `void at offset ${answer.offset}${causeText(answer)}: nothing can ever commit under this key${where}`;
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
      answer.kind === 'committed' ? committedText(answer) : voidText(answer, requested),
    );
    return EXIT.ok;
  });
}

/** The key may be committed in another partition than the requested one. */
function voidText(answer: KeyVoid, partition: number | undefined): string {
  if (partition === undefined) return `void${causeText(answer)}: it did not commit and never will`;
  return `void${causeText(answer)}: it did not commit in partition ${partition}, and never will there`;
}

function causeText({ declined, isRefused }: KeyVoid): string {
  if (declined !== undefined) return ` (declined, ${declined.reason})`;
  return isRefused ? ' (refused by its transaction function)' : '';
}

function committedText({ offset, partition }: KeyCommit): string {
  return `committed at offset ${offset}${partition === undefined ? '' : ` of partition ${partition}`}`;
}
