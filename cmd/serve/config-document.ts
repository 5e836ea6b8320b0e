// Parses the text of a configuration, and words the errors of the parser and the schema. server-config.ts has the
// schema, and config-causes.ts finds causes that neither of them names.
import { parse, YAMLParseError } from 'yaml';
import type * as z from 'zod';
import { messageOf } from '../../consensus/vocabulary/message-of.ts';
import { CommandError, EXIT } from '../shared/exit.ts';
import { redacted, redactedUrl } from '../shared/redact.ts';
import { adviceForKey } from './config-causes.ts';

/** Characters of a wrong value that an error quotes. */
const FOUND_LENGTH_MAX = 64;

export function configError(message: string, cause?: unknown): CommandError {
  return new CommandError(message, {
    exit: EXIT.usage,
    code: 'CONFIG',
    hint: 'correct the key that is named; deploy/node.yaml shows and explains every key',
    cause,
  });
}

/** Throws a `CommandError` unless the text is a YAML or JSON mapping. */
export function parseDocument(text: string, file: string): Record<string, unknown> {
  let document: unknown;
  try {
    // The parser's warnings would quote lines of the file on standard error, secrets included.
    document = parse(text, { logLevel: 'error' });
  } catch (cause) {
    const place = cause instanceof YAMLParseError ? `:${cause.linePos?.[0].line ?? 1}` : '';
    throw configError(`${file}${place}: not YAML or JSON: ${syntaxErrorText(cause, text)}`, cause);
  }
  if (typeof document !== 'object' || document === null || Array.isArray(document)) {
    throw configError(`${file}: expected the keys node and cluster, found ${document === null ? 'nothing' : typeof document}`);
  }
  return document as Record<string, unknown>;
}

function syntaxErrorText(error: unknown, text: string): string {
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
  /** The variable from which a key came, if it is not from the file. */
  readonly origins: ReadonlyMap<string, string>;
}

export function issueText(issue: z.core.$ZodIssue, context: IssueContext): string {
  // If a value may have several forms, the error of the intended form is more specific.
  const branches = issue.code === 'invalid_union' ? issue.errors : [];
  const meant = branches.find((issues) => issues.length === 1 && issues[0]?.code === 'custom')?.[0];
  if (meant !== undefined) return issueText({ ...meant, path: [...issue.path, ...meant.path] }, context);
  const key = issue.path.join('.');
  const place = context.origins.get(key) ?? context.file;
  if (issue.code === 'unrecognized_keys') {
    const known =
      key === ''
        ? 'node, listen, cluster, storage, tls, log, audit, limits, metrics, tracing'
        : 'the keys of the documented example deploy/node.yaml';
    const names = issue.keys.map((name) => (key === '' ? name : `${key}.${name}`)).join(', ');
    const advice = issue.keys.flatMap((name) => adviceForKey(context.schema, issue.path, name) ?? []);
    return [`${place}: ${names}: unknown key; expected ${known}`, ...advice].join('; ');
  }
  const value = valueAt(context.document, issue.path);
  const type = issue.code === 'invalid_type' ? issue.expected : undefined;
  if (type === 'object' && value === null) return `${place}: ${key}: the section is empty: its keys are commented out or not indented`;
  const advice =
    type === 'string' && (typeof value === 'number' || typeof value === 'boolean') && key.endsWith('.id') ? ': put it in quotes' : '';
  return `${place}: ${key}: ${type === 'object' ? 'expected a section with keys' : issue.message}, found ${shown(value, key)}${advice}`;
}

function valueAt(document: unknown, path: readonly PropertyKey[]): unknown {
  let value = document;
  for (const step of path) value = typeof value === 'object' && value !== null ? Reflect.get(value, step) : undefined;
  return value;
}

/** Redacts before it truncates: half a URL is no longer recognized. */
function shown(value: unknown, key: string): string {
  if (value === undefined) return 'nothing';
  if (value === null) return 'no value';
  const isUrl = key.startsWith('tracing');
  const text = redacted(JSON.stringify(value, (_, inner: unknown) => (isUrl && typeof inner === 'string' ? redactedUrl(inner) : inner)));
  return text.length > FOUND_LENGTH_MAX ? `${text.slice(0, FOUND_LENGTH_MAX)}…` : text;
}
