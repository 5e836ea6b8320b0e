// Reads standard input into memory: all of it, or the answer to a prompt.
import { createInterface } from 'node:readline';
import { addAbortSignal } from 'node:stream';
import { escapedText } from '../../../rpc/formats/printable.ts';
import { usageError } from '../../shared/exit.ts';

/** No cluster accepts a transaction above 4 MiB, so larger input is a mistake. */
const TRANSACTION = { what: 'transaction', bytesMax: 4 * 1024 * 1024, hint: 'use import for many transactions' };

/** Reads to the end of the input. Rejects with an AbortError if the signal is aborted. */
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

/** Prints the question to stderr and reads one line. At the end of the input, the answer is empty. */
export async function prompt(question: string, signal: AbortSignal): Promise<string> {
  if (process.stdin.readableEnded) return '';
  process.stderr.write(escapedText(question));
  const lines = createInterface({ input: process.stdin, terminal: false, signal });
  try {
    for await (const line of lines) return line;
    signal.throwIfAborted();
    return '';
  } finally {
    lines.close();
  }
}
