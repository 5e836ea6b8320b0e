// Standard input as one piece of data.
import { addAbortSignal } from 'node:stream';
import { usageError } from './exit.ts';

/** A transaction is at most 4 MiB in any cluster: more than that on standard input is a mistake. */
const TRANSACTION = { what: 'transaction', bytesMax: 4 * 1024 * 1024, hint: 'use import for many transactions' };

/** All of it. Rejects with an AbortError when the signal is aborted. */
export async function readStandardInput(signal: AbortSignal, limit = TRANSACTION): Promise<Uint8Array> {
  addAbortSignal(signal, process.stdin);
  const chunks: Buffer[] = [];
  let bytes = 0;
  for await (const chunk of process.stdin) {
    const part = Buffer.from(chunk);
    bytes += part.length;
    if (bytes > limit.bytesMax) throw usageError(`standard input is larger than any ${limit.what} may be`, limit.hint);
    chunks.push(part);
  }
  return Buffer.concat(chunks);
}
