// `ledgerline gateway token create`, `list` and `revoke`. They edit the tokens file, and do not contact a gateway.
import { timeText } from '../../../rpc/formats/time-zone.ts';
import { createToken, revokeToken } from '../../gateway/token-edits.ts';
import { readTokenFile } from '../../gateway/token-file.ts';
import { EXIT, type ExitCode, usageError } from '../../shared/exit.ts';
import { outputPathOf } from '../../shared/output-paths.ts';
import { pathOf } from '../../shared/paths.ts';
import { tableText } from '../../shared/table.ts';
import { type Context, rendererOf } from '../common/context.ts';
import type { ArgumentsOf } from '../common/declaration.ts';
import type { CREATE_TOKEN, LIST_TOKENS, REVOKE_TOKEN } from './gateway-commands.ts';

/** Prints only the token to stdout, so that a script can capture it. */
export async function runCreate(args: ArgumentsOf<typeof CREATE_TOKEN>, context: Context): Promise<ExitCode> {
  const { file, render } = prepare(args, context);
  const { name, role } = args;
  const token = await createToken(outputPathOf(file), { name, role });
  render.document({ name, role, token }, () => token);
  if (render.format === 'table') render.note(`added '${name}' with the role ${role} to ${file}; the token cannot be shown again`);
  if (render.format === 'table' && role === 'scoped') render.note(`give it rights with \`ledgerline grants set ${name}\``);
  return EXIT.ok;
}

export async function runList(args: ArgumentsOf<typeof LIST_TOKENS>, context: Context): Promise<ExitCode> {
  const { file, render } = prepare(args, context);
  const tokens = (await readTokenFile(file)).entries.map(({ name, role, created }) => ({ name, role, created }));
  const { timeZone } = context;
  const shown = (time: string): string =>
    timeZone === undefined || Number.isNaN(Date.parse(time)) ? time : timeText(Date.parse(time), timeZone);
  const rows = tokens.map(({ name, role, created = '' }) => [name, role, shown(created)]);
  render.document({ tokens }, () =>
    rows.length === 0 ? `${file} has no tokens` : tableText({ columns: ['name', 'role', 'created'], rows }),
  );
  return EXIT.ok;
}

export async function runRevoke(args: ArgumentsOf<typeof REVOKE_TOKEN>, context: Context): Promise<ExitCode> {
  const { file, render } = prepare(args, context);
  await revokeToken(file, args.name);
  render.document({ revoked: args.name }, () => `revoked '${args.name}'; update every copy of ${file}`);
  return EXIT.ok;
}

function prepare(args: ArgumentsOf<typeof LIST_TOKENS>, context: Context) {
  const file = args.tokens ?? context.env.LEDGERLINE_GATEWAY_TOKENS ?? '';
  if (file === '') throw usageError('no tokens file is named', 'add --tokens FILE, or set LEDGERLINE_GATEWAY_TOKENS');
  return { file: pathOf(file), render: rendererOf(args, context) };
}
