// `ledgerline receipt`: saves a transaction with the entries that lead from it to a digest, and verifies such a file
// without a cluster.
import { readFile, writeFile } from 'node:fs/promises';
import { inspect } from 'node:util';
import { gunzipSync, gzipSync } from 'node:zlib';
import { type CommittedTransaction, LedgerlineError, verifyReceipt } from '@ledgerline/client';
import { type HistoryEnd, heldEnd, parseHeldDigest, readReceipt } from '@ledgerline/client/internal';
import { messageOf } from '../../consensus/vocabulary/message-of.ts';
import { type ClientFlags, outputFormat } from '../shared/client-settings.ts';
import { type Context, withClient } from '../shared/context.ts';
import { deltaText } from '../shared/delta-json.ts';
import { CommandError, EXIT, type ExitCode } from '../shared/exit.ts';
import { pathOf } from '../shared/paths.ts';
import { escapedLine } from '../shared/printable.ts';
import { Renderer } from '../shared/render.ts';
import { readStandardInput } from '../shared/standard-input.ts';
import { dataText, keyText, transactionJson } from '../shared/transaction-json.ts';
import { bytesAmount } from '../shared/units.ts';

/** A small file could be packed so that it fills the memory. No receipt has so much text. */
const TEXT_BYTES_MAX = 128 * 1024 * 1024;

export interface ReceiptSaveArguments extends ClientFlags {
  readonly place: string;
  readonly file: string;
  readonly digest?: string | undefined;
}

export async function runReceiptSave({ place, file, digest, ...flags }: ReceiptSaveArguments, context: Context): Promise<ExitCode> {
  const path = pathOf(file);
  return withClient(context, flags, async ({ ledger, render, signal }) => {
    const text = await ledger.receipt(place, { upTo: digest, signal });
    const bytes = file.endsWith('.gz') ? gzipSync(text) : Buffer.from(text);
    // A receipt that somebody keeps is not replaced.
    await writeFile(path, bytes, { flag: 'wx' });
    const { ends, discloses } = readReceipt(text);
    const { from, to } = rangeOf(ends);
    const json = { file, bytes: bytes.length, from: from.index, to: to.index, digest: to.digest, discloses };
    render.document(json, () => `${file}: ${bytesAmount(bytes.length)}, ${disclosureText(discloses)}\n${rangeText({ from, to })}`);
    return EXIT.ok;
  });
}

export interface ReceiptVerifyArguments {
  readonly file: string;
  readonly digest?: string | undefined;
  readonly output?: string | undefined;
}

/** Exit 0 only if the digest proves the transaction. */
export async function runReceiptVerify({ file, digest, output }: ReceiptVerifyArguments, context: Context): Promise<ExitCode> {
  const render = new Renderer(outputFormat(output, context.env), context.streams);
  const held = digest === undefined ? undefined : parseHeldDigest(digest);
  const limit = { what: 'receipt', bytesMax: TEXT_BYTES_MAX, hint: 'check what is piped in' };
  const bytes = file === '-' ? Buffer.from(await readStandardInput(context.signal, limit)) : await readFile(pathOf(file));
  const text = asDamage(() => unpacked(bytes).toString());
  const receipt = asDamage(() => readReceipt(text));
  if (digest === undefined || held === undefined) {
    const { from, to } = rangeOf(receipt.ends);
    render.document({ proven: false, from: from.index, to: to.index, digest: to.digest }, () => `not damaged: ${rangeText({ from, to })}`);
    render.note('This proves nothing yet: anybody can write such a file. Give a digest that you hold from elsewhere with --digest.');
    return EXIT.failed;
  }
  const { index } = asDamage(() => heldEnd(receipt, held));
  const transaction = verifyReceipt(text, digest);
  // The payload's own JSON keeps every digit of a bigint.
  const payload = transaction.payload === undefined ? '' : `,"payload":${payloadText(transaction)}`;
  const json = `{"proven":true,"index":${index},"transaction":${transactionJson(transaction)}${payload}}`;
  render.jsonDocument(json, () => provenText(transaction, index));
  return EXIT.ok;
}

function unpacked(bytes: Buffer): Buffer {
  if (bytes[0] !== 0x1f || bytes[1] !== 0x8b) return bytes;
  try {
    return gunzipSync(bytes, { maxOutputLength: TEXT_BYTES_MAX });
  } catch (cause) {
    throw new LedgerlineError('INVALID', `the receipt cannot be unpacked: ${messageOf(cause)}`, { cause });
  }
}

/** What is wrong with the file, as damage. */
function asDamage<T>(check: () => T): T {
  try {
    return check();
  } catch (cause) {
    if (!LedgerlineError.is(cause) || cause.code === 'VERSION_SKEW') throw cause;
    throw new CommandError(`NOT PROVEN: ${cause.message}`, { exit: EXIT.damage, code: cause.code, hint: cause.hint, cause });
  }
}

function rangeOf(ends: readonly [HistoryEnd, ...HistoryEnd[]]): { readonly from: HistoryEnd; readonly to: HistoryEnd } {
  return { from: ends[0], to: ends.at(-1) ?? ends[0] };
}

function rangeText({ from, to }: ReturnType<typeof rangeOf>): string {
  return `it leads from the transaction in entry ${from.index} to entry ${to.index}, which has the digest\n${to.digest}`;
}

function disclosureText({ fromOffset, toOffset, otherTransactions }: ReturnType<typeof readReceipt>['discloses']): string {
  const what = 'in full: type, idempotency key, locks, payload and state changes';
  if (otherTransactions === 0) return `discloses this transaction and no other, ${what}`;
  const others = otherTransactions === 1 ? '1 OTHER TRANSACTION' : `${otherTransactions} OTHER TRANSACTIONS`;
  return `DISCLOSES ${others} (offsets ${fromOffset} to ${toOffset}) ${what}.\nGive it only to a reader who may see all of them.`;
}

function payloadText({ deltas: [first], data }: CommittedTransaction): string {
  return Buffer.from(first?.kind === 'record' ? first.data : data).toString();
}

function provenText(transaction: ReturnType<typeof verifyReceipt>, index: number): string {
  const { offset, type, key, timestamp, data, deltas, isVoid, payload } = transaction;
  const whole = { depth: null, maxArrayLength: null, maxStringLength: null, breakLength: Number.POSITIVE_INFINITY, compact: true };
  const content = deltas.length > 0 ? deltas.map(deltaText) : [`data ${dataText(data)}`];
  return [
    `PROVEN: the log that has your digest at entry ${index} holds this transaction:`,
    `  offset  ${offset}`,
    `  type    ${type}`,
    `  key     ${keyText(key)}`,
    `  time    ${new Date(timestamp).toISOString()}`,
    ...(payload === undefined ? [] : [`  payload ${inspect(payload, whole)}`]),
    ...(isVoid ? ['  It pays nothing: it settles that nothing was ever committed under this key.'] : content.map((line) => `  ${line}`)),
  ]
    .map(escapedLine) // No data can look like another line.
    .join('\n');
}
