// Declares a command as data. Its parser, its help and the type of its handler's arguments all follow from that.
import type { Argv, Options, PositionalOptions } from 'yargs';
import { type ExitCode, usageError } from '../../shared/exit.ts';
import type { Context } from './context.ts';
import { type CommandHost, handler } from './flags.ts';

type Flags = Readonly<Record<string, Options>>;
type Example = [line: string, remark: string];

export interface Declaration<F extends Flags = Flags> {
  /** The name of the command, followed by its positional arguments, as in `get <offset>`. */
  readonly usage: string;
  readonly summary: string;
  /** The flags and the positional arguments, in the order of the help. */
  readonly flags: F;
  readonly examples: readonly Example[];
  /** Returns the declaration with one more example. */
  example(...example: Example): Declaration<F>;
}

export function command<const F extends Flags>(usage: string, summary: string, flags: F, examples: Example[] = []): Declaration<F> {
  return { usage, summary, flags, examples, example: (...example) => command(usage, summary, flags, [...examples, example]) };
}

type CamelCase<Name> = Name extends `${infer Head}-${infer Rest}` ? `${Head}${Capitalize<CamelCase<Rest>>}` : Name & string;
type ValueOf<Flag> = Flag extends { readonly array: true }
  ? readonly string[]
  : Flag extends { readonly type: 'boolean' }
    ? boolean
    : string;
type AlwaysSet = { readonly default: string | boolean | readonly string[] } | { readonly demandOption: true };

/** The parsed arguments of a command. */
export type ArgumentsOf<D extends Declaration, F = D['flags']> = {
  readonly [Name in keyof F as F[Name] extends AlwaysSet ? CamelCase<Name> : never]: ValueOf<F[Name]>;
} & { readonly [Name in keyof F as F[Name] extends AlwaysSet ? never : CamelCase<Name>]?: ValueOf<F[Name]> | undefined };

/** Adds one or more commands to a parser. */
export type AddCommand = (parser: Argv, host: CommandHost) => Argv;
type Handler<D extends Declaration> = (args: ArgumentsOf<D>, context: Context, words: readonly string[]) => ExitCode | Promise<ExitCode>;

/** Connects a command to its handler, which `load` imports on demand. `words` are the unparsed arguments. */
export function route<D extends Declaration>({ usage, summary, flags, examples }: D, load: () => Promise<Handler<D>>) {
  const positionals = usage.match(/(?<=[<[])[\w-]+/g) ?? ([] as string[]);
  // The parser sets each flag under its own name, and in camel case.
  const camelCase = (name: string): string => name.replace(/-(\w)/g, (_, letter: string) => letter.toUpperCase());
  const lists = Object.keys(flags).flatMap((name) => (flags[name]?.array ? [name, camelCase(name)] : []));
  const declare = (parser: Argv): Argv => {
    for (const [name, flag] of Object.entries(flags)) {
      if (positionals.includes(name)) parser.positional(name, flag as PositionalOptions);
      else parser.option(name, flag);
    }
    for (const [line, remark] of examples) parser.example(line, remark);
    return parser;
  };
  const add: AddCommand = (parser, { args, context, done }) =>
    parser.command(
      usage,
      summary,
      declare,
      handler(done, lists, async (argv) => (await load())(argv as ArgumentsOf<D>, context, args)),
    );
  return Object.assign(add, { commandName: usage.replace(/ .*/, '') });
}

/** A command that only has subcommands. */
export function group(usage: string, summary: string, routes: readonly ReturnType<typeof route>[]): AddCommand {
  const names = routes.map(({ commandName }) => commandName).join(', ');
  const request = `name a command: ${names.replace(/, (\S+)$/, ' or $1')}`;
  // With `<command>` in its usage, an unknown word is an argument of the group, and so reaches its handler.
  const refuse = (): never => {
    throw usageError(request, `ledgerline ${usage.replace(/ .*/, '')} --help lists them`);
  };
  return (parser, host) =>
    parser.command(usage, summary, (inner) => routes.reduce((all, add) => add(all, host), inner).demandCommand(1, request), refuse);
}
