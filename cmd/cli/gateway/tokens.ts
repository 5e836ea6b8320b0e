// `ledgerline gateway token create`, `list` and `revoke`. They edit the tokens file, and do not contact a gateway.
import type { CallerRole } from '../../../rpc/http/api-context.ts';
import { createToken, revokeToken } from '../../gateway/token-edits.ts';
import { readTokenFile } from '../../gateway/token-file.ts';
import { EXIT, type ExitCode, usageError } from '../../shared/exit.ts';
import { pathOf } from '../../shared/paths.ts';
import { outputFormat } from '../common/client-settings.ts';
import type { Context } from '../common/context.ts';
import { Renderer } from '../common/render.ts';
import { tableText } from '../common/table.ts';

interface TokenArguments {
  readonly tokens?: string | undefined;
  readonly output?: string | undefined;
}

/** Prints only the token to stdout, so that a script can capture it. */
export async function runCreate(
  args: TokenArguments & { readonly name: string; readonly role: CallerRole },
  context: Context,
): Promise<ExitCode> {
  const { file, render } = prepare(args, context);
  const { name, role } = args;
  const token = await createToken(file, { name, role });
  render.document({ name, role, token }, () => token);
  if (render.format === 'table') render.note(`added '${name}' with the role ${role} to ${file}; the token cannot be shown again`);
  if (render.format === 'table' && role === 'scoped')
    render.note(`give it rights with \`ledgerline grants set ${name}\`; a gateway before version 0.3.0 cannot use this file`);
  return EXIT.ok;
}

export async function runList(args: TokenArguments, context: Context): Promise<ExitCode> {
  const { file, render } = prepare(args, context);
  const tokens = (await readTokenFile(file)).entries.map(({ name, role, created }) => ({ name, role, created }));
  const rows = tokens.map(({ name, role, created = '' }) => [name, role, created]);
  render.document({ tokens }, () =>
    rows.length === 0 ? `${file} has no tokens` : tableText({ columns: ['name', 'role', 'created'], rows }),
  );
  return EXIT.ok;
}

export async function runRevoke(args: TokenArguments & { readonly name: string }, context: Context): Promise<ExitCode> {
  const { file, render } = prepare(args, context);
  await revokeToken(file, args.name);
  render.document({ revoked: args.name }, () => `revoked '${args.name}'; update every copy of ${file}`);
  return EXIT.ok;
}

function prepare({ tokens, output }: TokenArguments, { env, streams }: Context): { readonly file: string; readonly render: Renderer } {
  const file = tokens ?? env.LEDGERLINE_GATEWAY_TOKENS ?? '';
  if (file === '') throw usageError('no tokens file is named', 'add --tokens FILE, or set LEDGERLINE_GATEWAY_TOKENS');
  return { file: pathOf(file), render: new Renderer(outputFormat(output, env), streams) };
}
