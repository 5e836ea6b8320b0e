// `ledgerline mirror verify`: prints the differences between the tables and the ledger.

import { compareMirror, type Verdict } from '../../feeds/mirror/compare-mirror.ts';
import { EXIT, type ExitCode } from '../../shared/exit.ts';
import type { Context } from '../common/context.ts';
import type { ArgumentsOf } from '../common/declaration.ts';
import { withConnections } from './connections.ts';
import type { VERIFY } from './mirror-commands.ts';

export function runVerify(flags: ArgumentsOf<typeof VERIFY>, context: Context): Promise<ExitCode> {
  const { schema } = flags;
  return withConnections(context, { ...flags, isReadOnly: true }, async (client, connections) => {
    const verdict = await compareMirror(connections, { isFull: flags.full });
    client.render.jsonDocument(JSON.stringify({ schema, ...verdict }), () => textOf(verdict));
    return verdict.differences.length === 0 ? EXIT.ok : EXIT.damage;
  });
}

function textOf({ partitions, differences, isTruncated, omitted, hint }: Verdict): string {
  const lines = differences.map(({ partition, accounts, message }) => {
    const names = accounts.map((id) => `, account ${JSON.stringify(id)}`).join('');
    return `partition ${partition}${names}: ${message}`;
  });
  const offsets = partitions.map(({ partition, offset }) => `offset ${offset} of partition ${partition}`).join(', ');
  const notes = omitted.map((what) => `not compared: ${what}`);
  if (lines.length === 0) return [`the mirror matches the ledger at ${offsets}`, ...notes].join('\n');
  const count = `${isTruncated ? 'more than ' : ''}${lines.length} ${lines.length === 1 ? 'difference' : 'differences'}`;
  return [...lines, `the mirror has ${count} from the ledger at ${offsets}`, ...notes, `next step: ${hint}`].join('\n');
}
