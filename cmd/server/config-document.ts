// Parses a configuration file, and formats parser and schema errors. The schema is in config-schema.ts, and
// config-causes.ts diagnoses causes that neither of them reports.
import { parse, YAMLParseError } from 'yaml';
import type * as z from 'zod';
import { messageOf } from '../../consensus/vocabulary/message-of.ts';
import { CommandError, EXIT } from '../shared/exit.ts';
import { redacted, redactedUrl } from '../shared/redact.ts';
import { lineEndProblem } from '../shared/yaml-line-ends.ts';
import { adviceForKey } from './config-causes.ts';

/** An invalid value is truncated to this many characters in an error message. */
const FOUND_LENGTH_MAX = 64;

export function configError(message: string, cause?: unknown): CommandError {
  return new CommandError(message, {
    exit: EXIT.usage,
    code: 'CONFIG',
    hint: 'correct the key in the message; docs/reference/configuration.md explains every key, and deploy/node.yaml is an example',
    cause,
  });
}

/** Throws a `CommandError` unless the text is a YAML or JSON mapping. */
export function parseDocument(text: string, file: string, keys = 'node and cluster'): Record<string, unknown> {
  let document: unknown;
  try {
    // The parser's warnings would quote lines of the file on standard error, secrets included.
    document = parse(text, { logLevel: 'error' });
  } catch (cause) {
    const origin = cause instanceof YAMLParseError ? `:${cause.linePos?.[0].line ?? 1}` : '';
    throw configError(`${file}${origin}: not YAML or JSON: ${lineEndProblem(text) ?? syntaxErrorText(cause, text)}`, cause);
  }
  if (typeof document !== 'object' || document === null || Array.isArray(document)) {
    const found = document === null ? 'nothing' : typeof document;
    throw configError(`${file}: ${lineEndProblem(text) ?? `expected the keys ${keys}, found ${found}`}`);
  }
  return document as Record<string, unknown>;
}

/** Describes an error of the YAML parser without quoting the file. */
export function syntaxErrorText(error: unknown, text: string): string {
  const message = messageOf(error).split('\n')[0]?.replace(/:$/, '') ?? '';
  if (!(error instanceof YAMLParseError)) return message;
  if (error.code === 'DUPLICATE_KEY') return `the key ${/[\w.-]+/.exec(text.slice(error.pos[0]))?.[0]} appears twice: merge the two`;
  if (error.code === 'MULTIPLE_DOCS') return 'the file has more than one document: remove the line --- or split the file';
  const isIndentation = ['BAD_INDENT', 'BLOCK_AS_IMPLICIT_KEY', 'MULTILINE_IMPLICIT_KEY'].includes(error.code);
  return isIndentation ? `${message}; check the indentation and the colons of this line and the next` : message;
}

export interface IssueContext {
  readonly file: string;
  readonly schema: z.ZodType;
  readonly document: unknown;
  /** Maps each overridden key to the environment variable that set it. */
  readonly origins: ReadonlyMap<string, string>;
}

export function issueText(issue: z.core.$ZodIssue, context: IssueContext): string {
  // For a union, report the error of the variant that the user evidently meant, because it is more specific.
  const branches = issue.code === 'invalid_union' ? issue.errors : [];
  const meant = branches.find((issues) => issues.length === 1 && issues[0]?.code === 'custom')?.[0];
  if (meant !== undefined) return issueText({ ...meant, path: [...issue.path, ...meant.path] }, context);
  const key = issue.path.join('.');
  const origin = context.origins.get(key) ?? context.file;
  if (issue.code === 'unrecognized_keys') {
    const known =
      key === ''
        ? 'node, listen, cluster, storage, archive, tls, log, audit, limits, metrics, tracing, accounts'
        : 'the keys of the documented example deploy/node.yaml';
    const names = issue.keys.map((name) => (key === '' ? name : `${key}.${name}`)).join(', ');
    const advice = issue.keys.flatMap((name) => adviceForKey(context.schema, issue.path, name) ?? []);
    return [`${origin}: ${names}: unknown key; expected ${known}`, ...advice].join('; ');
  }
  const value = valueAt(context.document, issue.path);
  const type = issue.code === 'invalid_type' ? issue.expected : undefined;
  if (type === 'object' && value === null) return `${origin}: ${key}: the section is empty: its keys are commented out or not indented`;
  const advice =
    type === 'string' && (typeof value === 'number' || typeof value === 'boolean') && key.endsWith('.id') ? ': put it in quotes' : '';
  return `${origin}: ${key}: ${type === 'object' ? 'expected a section with keys' : issue.message}, found ${displayValue(value, key)}${advice}`;
}

function valueAt(document: unknown, path: readonly PropertyKey[]): unknown {
  let value = document;
  for (const step of path) value = typeof value === 'object' && value !== null ? Reflect.get(value, step) : undefined;
  return value;
}

/** Redacts before truncating, because a truncated URL would no longer be recognized. */
function displayValue(value: unknown, key: string): string {
  if (value === undefined) return 'nothing';
  if (value === null) return 'no value';
  const isUrl = key.startsWith('tracing');
  const text = redacted(JSON.stringify(value, (_, inner: unknown) => (isUrl && typeof inner === 'string' ? redactedUrl(inner) : inner)));
  return text.length > FOUND_LENGTH_MAX ? `${text.slice(0, FOUND_LENGTH_MAX)}…` : text;
}
