// Adds and removes tokens. As in Git, FILE.lock is both the lock and the new content: creating it excludes other
// commands, and renaming it replaces the file atomically and releases the lock.
import { existsSync } from 'node:fs';
import { type FileHandle, open, realpath, rename, rm, stat } from 'node:fs/promises';
import { dirname } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { messageOf } from '../../consensus/vocabulary/message-of.ts';
import { hasCode } from '../../log/format/errors.ts';
import type { CallerRole } from '../../rpc/http/api-context.ts';
import { usageError } from '../shared/exit.ts';
import { FILE_HEADER, hashOf, newToken, readTokenFile, revocationIdOf, TOKEN_NAME, type TokenFile, tokensError } from './token-file.ts';

/** An edit takes milliseconds, so a lock of this age was left by a command that was killed. */
const STALE_LOCK_MS = 30_000;
const LOCK_POLL_MS = 20;

/** Returns the token, which cannot be recovered from the file. Creates the file if it is missing. */
export async function createToken(file: string, { name, role }: { readonly name: string; readonly role: CallerRole }): Promise<string> {
  if (!TOKEN_NAME.test(name))
    throw usageError(`'${name}' is not a valid name`, 'use 1 to 64 letters, digits, or any of . _ @ -, starting with a letter or digit');
  const token = newToken();
  await edit(file, async (path) => {
    const { lines, entries }: TokenFile = existsSync(path) ? await readTokenFile(path) : { lines: [FILE_HEADER], entries: [] };
    if (entries.some((entry) => entry.name === name))
      throw tokensError(`${file} already has a token named '${name}'`, 'choose another name, or revoke that token first');
    return [...lines, `${name} ${role} sha256:${hashOf(token)} ${new Date().toISOString()}`];
  });
  return token;
}

export async function revokeToken(file: string, name: string): Promise<void> {
  await edit(file, async (path) => {
    const { lines, entries } = await readTokenFile(path);
    const revoked = entries.find((entry) => entry.name === name);
    if (revoked === undefined) throw tokensError(`${file} has no token named '${name}'`, '`ledgerline gateway token list` shows the names');
    return lines.map((line, at) => (at + 1 === revoked.line ? `# revoked ${revocationIdOf(revoked)}` : line));
  });
}

async function edit(file: string, change: (path: string) => Promise<readonly string[]>): Promise<void> {
  // Replaces the target of a symbolic link, which a gateway may read by another path.
  const path = existsSync(file) ? await realpath(file) : file;
  const lockPath = `${path}.lock`;
  const lock = await acquire(lockPath);
  try {
    await lock.writeFile((await change(path)).map((line) => `${line}\n`).join(''));
    if (existsSync(path)) await copyPermissions(path, lock);
    await lock.sync();
    await rename(lockPath, path);
  } catch (error) {
    await rm(lockPath, { force: true });
    throw error;
  } finally {
    await lock.close();
  }
  // Otherwise a power failure could undo a revocation.
  const directory = await open(dirname(path), 'r');
  await directory.sync().finally(() => directory.close());
}

/** Keeps the file readable for the gateway when another user, such as root, edits it. */
async function copyPermissions(path: string, to: FileHandle): Promise<void> {
  const { uid, gid, mode } = await stat(path);
  await to.chown(uid, gid).catch((cause: unknown) => {
    throw tokensError(`${path} would lose its owner or group: ${messageOf(cause)}`, 'run the command as its owner, or as root', cause);
  });
  await to.chmod(mode & 0o777);
}

async function acquire(lockPath: string): Promise<FileHandle> {
  for (;;) {
    try {
      return await open(lockPath, 'wx', 0o600);
    } catch (cause) {
      if (!hasCode(cause, 'EEXIST'))
        throw tokensError(`the tokens cannot be written: ${messageOf(cause)}`, 'give a file in an existing, writable directory', cause);
    }
    const lockedAt = (await stat(lockPath).catch(() => undefined))?.mtimeMs ?? Date.now();
    // Never removed automatically: two commands could each remove the other's lock, and lose a revocation.
    if (Math.abs(Date.now() - lockedAt) > STALE_LOCK_MS)
      throw tokensError(`${lockPath} was left by another command`, 'if no `ledgerline gateway token` command is running, delete it');
    await sleep(LOCK_POLL_MS);
  }
}
