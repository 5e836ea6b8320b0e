// Declares a command as data. Its parser, its help and the type of its handler's arguments all follow from that.

import type { Argv, Options, PositionalOptions } from 'yargs';
import { type ExitCode, usageError } from '../../shared/exit.ts';
import { noticesOf, RETIRED_FLAGS, RETIRED_VARIABLES, type RetiredVariable } from '../../shared/retired-names.ts';
import { checkNotNegated, checkSingle } from './argument-checks.ts';
import type { CommandContext, Context } from './context.ts';
import { isConnectionFlag, PARTITION, parseTimeZone } from './flags.ts';
import { commandWithoutPartition, describeDefaultPartition } from './omitted-partitions.ts';

/** The arguments and the context that are passed to every command declaration. */
export interface CommandHost {
  /** The unparsed arguments. */
  readonly args: readonly string[];
  readonly context: Context;
  /** The names of the enclosing commands, each followed by a space. */
  readonly parents?: string;
}

/**
 * A command with valid arguments, ready to run. It is thrown out of the parser, because yargs renders and caches the
 * whole help whenever a handler returns, and has no option to prevent that.
 */
export class ParsedCommand {
  readonly run: () => Promise<ExitCode>;

  constructor(run: () => Promise<ExitCode>) {
    this.run = run;
  }
}

/** A flag with `isRepeatable` yields a string if it is given once, and otherwise a list. */
type Flags = Readonly<Record<string, Options & { readonly isRepeatable?: true }>>;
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
    : Flag extends { readonly choices: readonly (infer Choice)[] }
      ? Choice
      : string | (Flag extends { readonly isRepeatable: true } ? readonly string[] : never);
type AlwaysSet = { readonly default: string | boolean | readonly string[] } | { readonly demandOption: true };

/** The parsed arguments of a command. */
export type ArgumentsOf<D extends Declaration> = ValuesOf<D['flags']>;
/** The parsed values of some flags. */
export type ValuesOf<F> = {
  readonly [Name in keyof F as F[Name] extends AlwaysSet ? CamelCase<Name> : never]: ValueOf<F[Name]>;
} & { readonly [Name in keyof F as F[Name] extends AlwaysSet ? never : CamelCase<Name>]?: ValueOf<F[Name]> | undefined };

/** Adds one or more commands to a parser. */
type AddCommand = (parser: Argv, host: CommandHost) => Argv;
/** A command or a group, with the names that suggestions and the help need. */
export type NamedCommand = AddCommand & { readonly commandName: string; readonly subcommands: readonly NamedCommand[] };
type Handler<D extends Declaration> = (args: ArgumentsOf<D>, context: CommandContext) => ExitCode | Promise<ExitCode>;

/** Connects a command to its handler, which `load` imports on demand. Its flags do not apply to `subgroup`. */
export function route<D extends Declaration>(
  { usage, summary, flags, examples }: D,
  load: () => Promise<Handler<D>>,
  subgroup?: NamedCommand,
): NamedCommand {
  const positionals = usage.match(/(?<=[<[])[\w-]+/g) ?? ([] as string[]);
  // The parser sets each flag under its own name, and in camel case.
  const camelCase = (name: string): string => name.replace(/-(\w)/g, (_, letter: string) => letter.toUpperCase());
  const lists = Object.keys(flags).flatMap((name) => (flags[name]?.array || flags[name]?.isRepeatable ? [name, camelCase(name)] : []));
  const declare = (parser: Argv, host: CommandHost): Argv => {
    subgroup?.(parser, below(host, usage));
    for (const { name, type } of retiredOf(RETIRED_FLAGS, host, usage)) parser.option(name, { type, hidden: true, global: false });
    for (const [name, flag] of Object.entries(flags)) {
      if (positionals.includes(name)) parser.positional(name, flag as PositionalOptions);
      else if (flag === PARTITION) parser.option(name, { ...flag, ...describeDefaultPartition(fullName(host, usage)) });
      else parser.option(name, subgroup ? { ...flag, global: false } : flag);
    }
    // The help prints its headings in the order of their declaration.
    const connection = Object.keys(flags).filter((name) => isConnectionFlag(name, flags[name]));
    parser.group([], 'Options:').group(connection, 'Connection options:');
    for (const [line, remark] of examples) parser.example(line, remark);
    return parser;
  };
  const add: AddCommand = (parser, host) =>
    parser.command(
      usage,
      summary,
      (inner) => declare(inner, host),
      (argv) => {
        checkSingle(argv, lists);
        checkNotNegated(argv, flags);
        reportRetired(argv, host, usage);
        const timeZone = 'time-zone' in flags ? parseTimeZone(argv.timeZone as string | undefined, host.context.env) : undefined;
        const context = { ...host.context, timeZone, words: host.args, withoutPartition: commandWithoutPartition(argv, host.args) };
        throw new ParsedCommand(async () => (await load())(argv as ArgumentsOf<D>, context));
      },
    );
  return Object.assign(add, { commandName: nameIn(usage), subcommands: subgroup ? [subgroup] : [] });
}

/** A command that only has subcommands. `message` replaces the error for a missing one, which lists them all. */
export function group(usage: string, summary: string, routes: readonly NamedCommand[], message?: string): NamedCommand {
  const names = routes.map(({ commandName }) => commandName).join(', ');
  const request = message ?? `name a command: ${names.replace(/, (\S+)$/, ' or $1')}`;
  // With `<command>` in its usage, an unknown word is an argument of the group, and so reaches its handler.
  const refuse = (): never => {
    throw usageError(request, `ledgerline ${nameIn(usage)} --help lists them`);
  };
  const addGroup: AddCommand = (parser, host) =>
    parser.command(
      usage,
      summary,
      (inner) => routes.reduce((all, add) => add(all, below(host, usage)), inner).demandCommand(1, request),
      refuse,
    );
  return Object.assign(addGroup, { commandName: nameIn(usage), subcommands: routes });
}

function below(host: CommandHost, usage: string): CommandHost {
  return { ...host, parents: `${fullName(host, usage)} ` };
}

function retiredOf<Name extends RetiredVariable>(names: readonly Name[], host: CommandHost, usage: string): Name[] {
  return names.filter(({ commands }) => commands.includes(fullName(host, usage)));
}

function reportRetired(argv: Readonly<Record<string, unknown>>, host: CommandHost, usage: string): void {
  const { env, streams } = host.context;
  const notices = [
    ...retiredOf(RETIRED_FLAGS, host, usage).flatMap((flag) => noticesOf(flag, argv[flag.name], `--${flag.name}`)),
    ...retiredOf(RETIRED_VARIABLES, host, usage).flatMap((variable) => noticesOf(variable, env[variable.name])),
  ];
  for (const notice of notices) streams.err(`ledgerline: ${notice}\n`);
}

function fullName({ parents = '' }: CommandHost, usage: string): string {
  return parents + nameIn(usage);
}

function nameIn(usage: string): string {
  return usage.replace(/ .*/, '');
}
