// Reads the `--commands` file: the shell commands that stop, start, isolate and pause each node of an existing
// cluster. docs/reference/chaos.md specifies its format.

import { dirname, resolve } from 'node:path';
import { parse, YAMLParseError } from 'yaml';
import * as z from 'zod';
import { defined } from '../../../consensus/vocabulary/assert.ts';
import { messageOf } from '../../../consensus/vocabulary/message-of.ts';
import { isNodeId } from '../../../consensus/vocabulary/node-id.ts';
import { readTextFile } from '../../../log/disk/text-file.ts';
import { adviceForKey, lookalikesIn } from '../../server/config-causes.ts';
import { syntaxErrorText } from '../../server/config-document.ts';
import { type CommandError, usageError } from '../../shared/exit.ts';
import { shellLine } from '../../shared/shell.ts';
import { parseMilliseconds } from '../../shared/units.ts';
import { type CommandName, INVERSES, type NodeCommands } from './node-commands.ts';
import { runShellCommand } from './shell-command.ts';

const TIMEOUT_MS = { default: 60_000, max: 3_600_000 };
/** Matches `{name}`, but neither the shell's `${name}` nor a template's `{{name}}`. */
const PLACEHOLDER = /(?<![${])\{([A-Za-z][\w-]*)\}/g;

const command = z.string({ error: 'expected a shell command; put it in quotes if it starts with { or [' }).trim().min(1, 'is empty');
const commandsSchema = z.strictObject(
  {
    kill: command.optional(),
    stop: command.optional(),
    start: command.optional(),
    pause: command.optional(),
    resume: command.optional(),
    isolate: command.optional(),
    rejoin: command.optional(),
  },
  { error: 'expected a section with one indented command per line, such as `stop: COMMAND`' },
);
const NAMES = commandsSchema.keyof().options;

const variablesSchema = z.record(z.string(), z.string({ error: 'expected text' }).min(1, 'is empty'), {
  error: 'expected a section such as `{ host: NAME }`',
});
const nodeSchema = z.strictObject(
  { variables: variablesSchema.optional(), commands: commandsSchema.optional() },
  { error: 'expected a section with the keys variables and commands' },
);
const fileSchema = z.strictObject(
  {
    nodes: z.record(z.string(), nodeSchema, { error: 'expected the ids of all members, such as `nodes: [n1, n2, n3]`' }),
    commands: commandsSchema.optional(),
    variables: variablesSchema.optional(),
    timeout: z.string({ error: 'expected a duration such as 30s' }).optional(),
  },
  { error: 'expected the keys nodes and commands' },
);

type CommandsDocument = z.infer<typeof fileSchema>;
/** The commands of one node, with their placeholders replaced. */
type Lines = ReadonlyMap<CommandName, string>;

/** Reads and validates the file without running anything. Throws a usage error that names the key. */
export async function readCommandsFile(path: string): Promise<NodeCommands> {
  const file = resolve(path);
  let text: string;
  try {
    text = await readTextFile(file);
  } catch (cause) {
    throw fileError(`${file}: cannot be read: ${messageOf(cause)}`);
  }
  // A typographic quote or dash is valid YAML, and would only fail once the command runs, possibly during healing.
  const lookalikes = lookalikesIn(text, file);
  if (lookalikes.length > 0) throw fileError(lookalikes.join('\n'));
  const document = parseDocument(text.replace(/\r\n?/g, '\n'), file);
  const timeoutMs = timeoutOf(document, file);
  const lines = new Map(Object.keys(document.nodes).map((node) => [node, linesOf(node, document, file)]));
  checkNodes(lines, file);
  const directory = dirname(file);
  const lineOf = (node: string, name: CommandName): string => defined(lines.get(node)?.get(name), `the ${name} command of ${node}`);
  return {
    source: file,
    nodes: [...lines.keys()],
    has: (name) => [...lines.values()].every((own) => own.has(name)),
    run: (node, name) => runShellCommand(lineOf(node, name), { directory, timeoutMs }),
    manual: (node, name) => inDirectory(lineOf(node, name), directory),
  };
}

/** Wraps the command in a subshell that changes directory. A comment or here-document must not swallow the `)`. */
function inDirectory(line: string, directory: string): string {
  const change = shellLine(['cd', directory]);
  return /[#\n]/.test(line) ? `(set -e; ${change}\n${line}\n)` : `(${change} && ${line})`;
}

function fileError(message: string): CommandError {
  return usageError(message, 'correct the file of --commands; docs/reference/chaos.md explains every key, and deploy/chaos has examples');
}

function parseDocument(text: string, file: string): CommandsDocument {
  let document: unknown;
  try {
    // The failsafe schema reads every value as text, so that the command `true` and the node id `01` stay as written.
    document = parse(text, { logLevel: 'error', schema: 'failsafe', merge: true });
  } catch (cause) {
    const line = cause instanceof YAMLParseError ? `:${cause.linePos?.[0].line ?? 1}` : '';
    const advice = 'indent with spaces, and quote a command that contains ": " or starts with a quote or a brace';
    throw fileError(`${file}${line}: not YAML or JSON: ${syntaxErrorText(cause, text)}; ${advice}`);
  }
  const result = fileSchema.safeParse(withNodeSections(document));
  if (result.success) return result.data;
  throw fileError(result.error.issues.map((issue) => `${file}: ${issueText(issue)}`).join('\n'));
}

/** Expands the short forms of `nodes`: a list of ids, and an id without a section. */
function withNodeSections(document: unknown): unknown {
  if (typeof document !== 'object' || document === null || !('nodes' in document)) return document;
  const { nodes } = document;
  if (typeof nodes !== 'object' || nodes === null) return document;
  if (Array.isArray(nodes) && nodes.some((id) => typeof id !== 'string')) return document;
  const entries = Array.isArray(nodes) ? nodes.map((id) => [id, {}]) : Object.entries(nodes);
  return { ...document, nodes: Object.fromEntries(entries.map(([id, section]) => [id, section || {}])) };
}

function issueText(issue: z.core.$ZodIssue): string {
  const { path } = issue;
  if (issue.code !== 'unrecognized_keys') return path.length === 0 ? issue.message : `${path.join('.')}: ${issue.message}`;
  const schema = path.length === 0 ? fileSchema : path.length === 2 ? nodeSchema : commandsSchema;
  const advice = issue.keys.flatMap((key) => adviceForKey(schema, [], key) ?? []);
  const keys = issue.keys.map((key) => [...path, key].join('.')).join(', ');
  return [`${keys}: unknown key; expected ${Object.keys(schema.shape).join(', ')}`, ...advice].join('; ');
}

function timeoutOf({ timeout }: CommandsDocument, file: string): number {
  const ms = timeout === undefined ? TIMEOUT_MS.default : parseMilliseconds(timeout);
  if (ms !== undefined && ms > 0 && ms <= TIMEOUT_MS.max) return ms;
  throw fileError(`${file}: timeout: expected a duration with a unit, such as 30s, of at most 1h; found ${timeout || 'nothing'}`);
}

function linesOf(node: string, document: CommandsDocument, file: string): Lines {
  if (!isNodeId(node)) throw fileError(`${file}: nodes: '${node}' is not a node id; \`ledgerline members list\` shows the ids`);
  const own = document.nodes[node];
  const variables = new Map(Object.entries({ node, ...document.variables, ...own?.variables }));
  const keyOf = (name: CommandName): string => `${own?.commands?.[name] === undefined ? '' : `nodes.${node}.`}commands.${name}`;
  const lines = new Map<CommandName, string>();
  for (const name of NAMES) {
    const line = (own?.commands?.[name] ?? document.commands?.[name])?.replace(PLACEHOLDER, (placeholder, variable: string) => {
      const value = variables.get(variable);
      if (value !== undefined) return value;
      const advice = `set nodes.${node}.variables.${variable}, or write { ${variable} } if it is not a placeholder`;
      throw fileError(`${file}: ${keyOf(name)}: ${placeholder} has no value for ${node}; ${advice}`);
    });
    if (line !== undefined) lines.set(name, line);
  }
  for (const name of lines.keys()) {
    const partners = NAMES.filter((other) => inverseOf(name) === other || inverseOf(other) === name);
    if (partners.some((partner) => lines.has(partner))) continue;
    const consequence = inverseOf(name) === undefined ? 'it would never run' : 'the run could not heal the fault';
    throw fileError(`${file}: ${keyOf(name)}: ${node} has no ${partners.join(' or ')} command, so ${consequence}; add one`);
  }
  return lines;
}

function inverseOf(name: CommandName): CommandName | undefined {
  const inverses: Partial<Record<CommandName, CommandName>> = INVERSES;
  return inverses[name];
}

/** A fault may pick any node, so all nodes need the same set of commands, and each command must address one node. */
function checkNodes(lines: ReadonlyMap<string, Lines>, file: string): void {
  if (lines.size === 0) throw fileError(`${file}: nodes: is empty; list the ids of all members`);
  if ([...lines.values()].every((own) => own.size === 0)) throw fileError(`${file}: commands: is missing; add at least stop and start`);
  for (const name of NAMES) {
    const owners = new Map<string | undefined, string>();
    for (const [node, own] of lines) {
      const line = own.get(name);
      const duplicateOf = owners.get(line);
      if (line !== undefined && duplicateOf !== undefined)
        throw fileError(`${file}: commands.${name}: is the same for ${duplicateOf} and ${node}; write {node} where the node's id belongs`);
      owners.set(line, node);
    }
    const lacking = owners.get(undefined);
    if (lacking !== undefined && owners.size > 1)
      throw fileError(`${file}: nodes.${lacking}.commands.${name}: is missing, although another node has it; add it for every node`);
  }
}
