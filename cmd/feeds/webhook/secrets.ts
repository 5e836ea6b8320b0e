// The symmetric secrets of Standard Webhooks: creates them, reads their file, and signs with them. No message quotes
// the content of the file.

import { createHmac, randomBytes } from 'node:crypto';
import { messageOf } from '../../../consensus/vocabulary/message-of.ts';
import { readTextFile } from '../../../log/disk/text-file.ts';
import { usageError } from '../../shared/exit.ts';
import { pathOf } from '../../shared/paths.ts';

const PREFIX = 'whsec_';
const KEY_BYTES = 32;
/** The sizes that the specification allows. */
const KEY_BYTES_MIN = 24;
const KEY_BYTES_MAX = 64;
/** The old and the new one, during a rotation. */
const SECRETS_MAX = 2;
const HINT = 'create the file with `ledgerline webhook secret > FILE`, and give its path to --secret-file';

export interface WebhookMessage {
  readonly id: string;
  readonly body: string;
}

export function newSecret(): string {
  return `${PREFIX}${randomBytes(KEY_BYTES).toString('base64')}`;
}

/** Returns the keys of the one or two secrets in a file. Throws a usage error. */
export async function readSecrets(file: string): Promise<readonly Buffer[]> {
  const path = pathOf(file);
  const text = await readTextFile(path).catch((cause: unknown) => {
    throw usageError(`cannot read the secret file (${messageOf(cause)})`, HINT);
  });
  const lines = text.split(/\r\n|\r|\n/);
  // A secret that was appended to a file without a final newline follows the first one directly.
  const wordsOf = (line: string): string[] => line.split(/\s+|(?=whsec_)/).filter((word) => word !== '');
  const keys = lines.flatMap((line, at) => wordsOf(line).map((word) => keyOf(word, `line ${at + 1} of ${path}`)));
  if (keys.length === 0) throw usageError(`${path} has no secret`, HINT);
  if (keys.length > SECRETS_MAX)
    throw usageError(
      `${path} has ${keys.length} secrets, and the maximum is ${SECRETS_MAX}`,
      'delete those that the receiver no longer uses',
    );
  return keys;
}

function keyOf(secret: string, where: string): Buffer {
  const key = Buffer.from(secret.slice(PREFIX.length), 'base64');
  // The decoder skips invalid characters, so a damaged secret would silently become another key.
  if (secret !== `${PREFIX}${key.toString('base64')}`) throw usageError(`${where} is not ${PREFIX} followed by padded base64`, HINT);
  if (key.length < KEY_BYTES_MIN || key.length > KEY_BYTES_MAX)
    throw usageError(`${where} has a key of ${key.length} bytes, not ${KEY_BYTES_MIN} to ${KEY_BYTES_MAX}`, HINT);
  return key;
}

/** The three headers of one attempt, which is signed at the present time. */
export function signedHeaders(keys: readonly Buffer[], { id, body }: WebhookMessage): Record<string, string> {
  const timestamp = String(Math.floor(Date.now() / 1000));
  const signatures = keys.map((key) => `v1,${createHmac('sha256', key).update(`${id}.${timestamp}.`).update(body).digest('base64')}`);
  return { 'webhook-id': id, 'webhook-timestamp': timestamp, 'webhook-signature': signatures.join(' ') };
}
