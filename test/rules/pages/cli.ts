// Generates the CLI reference. The commands declare themselves to a recorder that has the methods of yargs, so the
// page shows the same definitions as `--help`.
import type { Argv, Options } from 'yargs';
import { addCommands, SECTIONS, type Section } from '../../../cmd/cli/commands.ts';
import type { CommandHost } from '../../../cmd/cli/common/declaration.ts';
import { SHARED } from '../../../cmd/cli/common/flags.ts';
import type { ExitCode } from '../../../cmd/shared/exit.ts';
import { blocks, codeBlock, definition, item, link, wrapped } from './markdown.ts';

/** The descriptions of the exit codes. */
const EXIT_MEANINGS: Readonly<Record<ExitCode, string>> = {
  0: 'Success.',
  1: 'Failure. The message has the next step.',
  2: 'Invalid arguments or configuration. Nothing was written.',
  3: 'No node is reachable.',
  4: 'No quorum.',
  5: 'The transaction was rejected because of a conflict, or an idempotency key that is already used.',
  6: 'Corruption was found.',
  7: 'The outcome is unknown. Resubmit with the same key, or run `ledgerline resolve KEY`.',
  8: 'An account operation was declined. No money moved, and the key is used.',
  9: 'Inconclusive: a `chaos` run proved nothing or could not be carried out, or the source of `reconcile` may lack commits.',
  70: 'Only from a mirror, a webhook or a publisher: it has crashed, and should be restarted.',
  75: 'Only from `serve --supervised`: restart the node.',
  78: 'Only from `serve --supervised`: an operator must intervene.',
  130: 'Interrupted by a signal.',
};

export class Command {
  readonly name: string;
  readonly usage: string;
  readonly summary: string;
  readonly commands: Command[] = [];
  readonly positionals: Record<string, Options> = {};
  readonly flags: Record<string, Options> = {};
  readonly examples: string[] = [];

  constructor(usage: string, summary: string) {
    this.name = usage.replace(/ [<[].*/, '');
    this.usage = usage;
    this.summary = summary;
  }

  command(usage: string, summary: string, declare: (command: Command) => unknown): this {
    const command = new Command(`${this.name} ${usage}`, summary);
    declare(command);
    this.commands.push(command);
    return this;
  }

  positional(name: string, options: Options): this {
    this.positionals[name] = options;
    return this;
  }

  option(name: string, options: Options): this {
    return this.options({ [name]: options });
  }

  options(flags: Record<string, Options>): this {
    Object.assign(this.flags, flags);
    return this;
  }

  example(line: string, remark: string): this {
    this.examples.push(...(remark === '' ? [] : [`# ${remark}`]), line.replace('$0', 'ledgerline'));
    return this;
  }

  group(): this {
    return this;
  }

  demandCommand(): this {
    return this;
  }
}

const CONNECTION: Readonly<Record<string, Options>> = SHARED;

/** The root of all commands, as the CLI declares them. */
export function commandTree(): Command {
  const root = new Command('ledgerline', '');
  // Only the handlers use the host, and none runs.
  addCommands(root as unknown as Argv, {} as CommandHost);
  return root;
}

export function cliReference(): string {
  const groups = commandTree().commands.toSorted((left, right) => (left.name < right.name ? -1 : 1));
  const commands = groups.flatMap(runnable);
  return blocks(
    ...SECTIONS.map(sectionIndex),
    '## Connection options',
    flagsText(Object.entries(CONNECTION)),
    '## Exit codes',
    Object.entries(EXIT_MEANINGS)
      .map(([code, meaning]) => item(definition(code, [], meaning)))
      .join('\n'),
    '## Commands',
    ...commands.map(commandText),
  );
}

function sectionIndex({ title, commands }: Section): string {
  const root = new Command('ledgerline', '');
  for (const add of commands) add(root as unknown as Argv, {} as CommandHost);
  const entries = root.commands
    .flatMap(runnable)
    .map(({ name, summary }) => item(`${link(`\`${name.replace('ledgerline ', '')}\``, name)}: ${summary.split(';')[0]}.`));
  return blocks(`## ${title}`, entries.join('\n'));
}

/** A group of commands is itself a command if it has flags, as `gateway` does. */
function runnable(command: Command): Command[] {
  const isCommand = command.commands.length === 0 || Object.keys(command.flags).length > 0;
  return [...(isCommand ? [command] : []), ...command.commands.flatMap(runnable)];
}

function commandText({ name, usage, summary, positionals, flags, examples }: Command): string {
  const isShared = (flag: string): boolean => flag in CONNECTION && flags[flag]?.describe === CONNECTION[flag]?.describe;
  const connects = isShared('url');
  const own = Object.entries(flags).filter(([flag, options]) => options.hidden !== true && !(connects && isShared(flag)));
  const required = own.filter(([, { demandOption }]) => demandOption === true).map(([flag]) => `--${flag} <value>`);
  const positionalItems = Object.entries(positionals).map(([key, options]) => item(definition(key, [], meaningOf(key, options))));
  return blocks(
    `### \`${name}\``,
    wrapped(prose(summary)),
    codeBlock('text', [[usage, ...required, '[options]'].join(' ')]),
    [...positionalItems, flagsText(own), connects ? item(`The ${link('connection options', 'Connection options')}.`) : '']
      .filter((text) => text !== '')
      .join('\n'),
    examples.length === 0 ? '' : codeBlock('sh', examples),
  );
}

function flagsText(flags: readonly (readonly [string, Options])[]): string {
  const texts = flags.map(([flag, options]) => {
    const value = options.type === 'boolean' ? '' : ` <${options.choices?.join('|') ?? 'value'}>`;
    const name = `${options.alias === undefined ? '' : `-${options.alias}, `}--${flag}${value}`;
    const about = [
      ...(options.demandOption === true ? ['required'] : []),
      ...(options.array === true || /repeatable$/.test(options.describe ?? '') ? ['repeatable'] : []),
    ];
    return item(definition(name, about, meaningOf(flag, options)));
  });
  return texts.join('\n');
}

/** A description may end with `(VARIABLE)`, `(default: …)` or `(VARIABLE; default …)`. */
function meaningOf(name: string, { describe, default: value, defaultDescription }: Options): string {
  if (describe === undefined) throw new Error(`describe the argument ${name}`);
  const [, meaning = describe, variable, described] =
    /^(.*) \((?=LEDGERLINE_|default)(LEDGERLINE_\w+)?(?:; )?(?:default:? (.*))?\)$/.exec(describe) ?? [];
  const applied = value === undefined || value === false || String(value) === '' ? undefined : String(value);
  const fallback = defaultDescription ?? applied ?? described;
  const isLiteral = fallback === applied || /^(?!all$|never$|detected$|unchecked$)\S+$/.test(fallback ?? '');
  return [
    prose(meaning.replace(/[;,] repeatable$/, '')),
    ...(fallback === undefined ? [] : [`Default: ${isLiteral ? `\`${fallback}\`.` : prose(fallback)}`]),
    ...(variable === undefined ? [] : [`Variable: \`${variable}\`.`]),
  ].join(' ');
}

/** Help texts are plain text. This formats their flags, JSON and patterns as code. */
function prose(text: string): string {
  return `${text.replace(/(?<![\w-])(-o json|--?[a-z][\w-]*|-(?= ))|\{"[^}]*\}|[\w.]+\*[\w.]+/g, '`$&`')}.`;
}
