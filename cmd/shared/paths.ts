// Resolves paths that no shell has expanded: in configuration files, in the environment of a service, and after the `=`
// of a flag.
import { existsSync } from 'node:fs';
import { homedir } from 'node:os';
import { join, resolve } from 'node:path';
import { usageError } from './exit.ts';
import { redacted } from './redact.ts';

/** Prefixes that only a shell can expand: another user's home directory, and other variables. */
const SHELL_PREFIX = /^(?:~[\w.-]+|\$\w+|\$\{\w+\}|%\w+%)(?=[/\\])/;

/** A URL, or a remote path as scp and rsync write it. One letter before the colon is a Windows drive. */
const REMOTE = /^(?:[a-z][\w+.-]+:\/|[\w.-]+@[\w.-]+:)/i;

/** Throws a usage error for text that would be accepted as a relative path, but was not meant as one. */
export function checkLocal(text: string): void {
  if (text.trim() === '') throw usageError('the path is empty', 'give the path of a local file or directory');
  if (text === '-') {
    throw usageError(
      "'-' is not a path: standard input and output cannot be used here",
      'give a local file or directory; ./- is one named -',
    );
  }
  if (!REMOTE.test(text)) return;
  throw usageError(
    `'${redacted(text)}' is a URL or a remote location, not a local file or directory`,
    'give a local path, and mount or copy remote storage yourself; begin with ./ if this is the local name',
  );
}

/**
 * Returns the absolute path, resolved against `base` or the working directory. `~/x` and `$HOME/x` are expanded, unless
 * a file with that literal name exists: versions before 0.1.0 created such directories, and their data must still be
 * found. Throws a usage error.
 */
export function pathOf(text: string, base = '.'): string {
  const literal = resolve(base, text);
  try {
    checkLocal(text);
  } catch (error) {
    // An ordinary path is not looked up, because its volume may hang.
    if (text === '' || !existsSync(literal)) throw error;
  }
  const home = /^(?:~|\$HOME|\$\{HOME\})(?=[/\\]|$)/.exec(text)?.[0];
  const shell = SHELL_PREFIX.exec(text)?.[0];
  if ((home === undefined && shell === undefined) || existsSync(literal)) return literal;
  if (home !== undefined) return resolve(join(homedir(), text.slice(home.length)));
  throw usageError(
    `'${text}' begins with ${shell}, which is not expanded here`,
    'write the path itself; only ~/ and $HOME/ are the home directory',
  );
}
