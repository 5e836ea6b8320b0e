// Lists every CLI command by parsing the help output, so that a test over all commands also covers new ones.
import { HIDDEN_COMMANDS } from '../../cmd/cli/commands.ts';
import { commandInProcess } from './processes.ts';

export interface ListedCommand {
  /** Such as `backup save`. */
  readonly name: string;
  /** The names of its required positional arguments. */
  readonly positionals: readonly string[];
  /** Its flags that take a value, without dashes. */
  readonly flags: readonly string[];
  readonly requiredFlags: readonly string[];
  /** Its flags that take no value. */
  readonly switches: readonly string[];
}

export async function allCommands(path: readonly string[] = []): Promise<ListedCommand[]> {
  const { out } = await commandInProcess([...path, '--help']);
  const section = /^(?:Commands|First steps):\n([\s\S]*?)\n\n(?:Positionals|Options):/m.exec(out)?.[1];
  const found: ListedCommand[] = [];
  if (section !== undefined) {
    const children = [...section.matchAll(/^ {2}ledgerline((?: [a-z-]+)+)/gm)].map(([, words = '']) => words.trim().split(' '));
    if (path.length === 0) children.push(...HIDDEN_COMMANDS.map((name) => [name]));
    for (const child of children) found.push(...(await allCommands(child)));
  }
  const options = out
    .split('\n\n')
    .filter((paragraph) => /^(?:Options|Connection options):\n/.test(paragraph))
    .flatMap((paragraph) => paragraph.split(/^ {2}(?:-\w, | {4})?--/m).slice(1));
  const namesOf = (texts: readonly string[]): string[] => texts.map((text) => /^[\w-]+/.exec(text)?.[0] ?? '');
  const withValue = options.filter((text) => !text.includes('[boolean]'));
  // A group of commands is itself a command if it has flags, as `gateway` does.
  if (section !== undefined && withValue.length === 0) return found;
  return [
    ...found,
    {
      name: path.join(' '),
      positionals: [...(out.split('\n')[0] ?? '').matchAll(/<(\w+)/g)].map(([, name = '']) => name),
      flags: namesOf(withValue),
      switches: namesOf(options.filter((text) => !withValue.includes(text))),
      requiredFlags: namesOf(withValue.filter((text) => text.includes('[required]'))),
    },
  ];
}
