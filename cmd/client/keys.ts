// `ledgerline lookup` and `ledgerline resolve`: whether a key is committed, in one partition or in any.

import type { KeyCommit } from '@ledgerline/client';
import type { ClientFlags } from '../shared/client-settings.ts';
import { type Context, withClient } from '../shared/context.ts';
import { EXIT, type ExitCode } from '../shared/exit.ts';
import { parsePartition } from '../shared/flags.ts';
import { keyJson, parseKey } from '../shared/transaction-json.ts';
import { nameKey } from './submit.ts';

export interface KeyArguments extends ClientFlags {
  readonly key: string;
  /** The key is the hexadecimal one of a receipt. */
  readonly generated: boolean;
  /** Default: all partitions. */
  readonly partition?: string | undefined;
}

/** Asks, and writes nothing. `not-yet` promises nothing. */
export async function runLookup(args: KeyArguments, context: Context): Promise<ExitCode> {
  const key = parseKey(args.key, args);
  const asked = args.partition === undefined ? undefined : parsePartition(args.partition);
  return withClient(context, args, async ({ ledger, render, signal }) => {
    const answer = await ledger.lookup(key, { partition: asked, signal });
    const committed = answer.kind === 'committed';
    const isVoid = committed && answer.isVoid;
    const offset = committed ? answer.offset : null;
    const partition = asked ?? ('partition' in answer ? answer.partition : 1);
    render.document({ key: keyJson(key), partition, state: answer.kind, offset, void: isVoid }, () => {
      if (!committed) return 'not-yet: no committed transaction has this key so far (this is no promise; `ledgerline resolve` settles it)';
      return isVoid ? `void at offset ${answer.offset}: nothing can ever commit under this key` : committedText(answer);
    });
    return EXIT.ok;
  });
}

/** Settles the key. If its transaction is not in the log yet, a void takes the key. */
export async function runResolve(args: KeyArguments, context: Context): Promise<ExitCode> {
  const key = parseKey(args.key, args);
  const asked = args.partition === undefined ? undefined : parsePartition(args.partition);
  return withClient(context, args, async ({ ledger, render, signal }) => {
    const answer = await ledger.resolve(key, { partition: asked, signal }).catch((error: unknown) => {
      throw nameKey(error, args, context.env);
    });
    const offset = answer.kind === 'committed' ? answer.offset : null;
    const partition = asked ?? ('partition' in answer ? answer.partition : 1);
    render.document({ key: keyJson(key), partition, state: answer.kind, offset }, () =>
      answer.kind === 'committed' ? committedText(answer) : 'void: it did not commit and never will',
    );
    return EXIT.ok;
  });
}

function committedText({ offset, partition }: KeyCommit): string {
  return `committed at offset ${offset}${partition === undefined ? '' : ` of partition ${partition}`}`;
}
