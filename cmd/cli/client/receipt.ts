// `ledgerline receipt`: saves an inclusion proof (the entries from a transaction up to a chain digest), and verifies
// such a file offline.

import { readFile, writeFile } from 'node:fs/promises';
import { inspect } from 'node:util';
import { gunzipSync, gzipSync } from 'node:zlib';
import { type CommittedTransaction, LedgerlineError, verifyReceipt } from '@ledgerline/client';
import { type HistoryEnd, parseTrustedDigest, readReceipt, trustedEnd } from '@ledgerline/client/internal';
import { messageOf } from '../../../consensus/vocabulary/message-of.ts';
import { decodeText } from '../../../log/disk/text-file.ts';
import { deltaText } from '../../../rpc/formats/delta-json.ts';
import { escapedLine } from '../../../rpc/formats/printable.ts';
import { timeText } from '../../../rpc/formats/time-zone.ts';
import { dataText, keyText, transactionJson } from '../../../rpc/formats/transaction-json.ts';
import { CommandError, EXIT, type ExitCode } from '../../shared/exit.ts';
import { outputPathOf } from '../../shared/output-paths.ts';
import { pathOf } from '../../shared/paths.ts';
import { unfolded } from '../../shared/terminal-text.ts';
import { bytesAmount } from '../../shared/units.ts';
import { type Context, rendererOf, withClient } from '../common/context.ts';
import { readStandardInput } from '../common/standard-input.ts';
import { accountRows } from '../common/transaction-text.ts';
import type { ReceiptSaveArguments, ReceiptVerifyArguments } from './receipt-commands.ts';

/** Guards against decompression bombs. No valid receipt is this large. */
const TEXT_BYTES_MAX = 128 * 1024 * 1024;

export async function runReceiptSave({ place, file, digest, ...flags }: ReceiptSaveArguments, context: Context): Promise<ExitCode> {
  const path = outputPathOf(file);
  return withClient(context, flags, async ({ ledger, render, signal }) => {
    const text = await ledger.receipt(place, { upTo: digest, signal });
    const bytes = file.endsWith('.gz') ? gzipSync(text) : Buffer.from(text);
    // Never overwrite an existing receipt. It discloses whole transactions.
    await writeFile(path, bytes, { flag: 'wx', mode: 0o600 });
    const { ends, discloses } = readReceipt(text);
    const { from, to } = rangeOf(ends);
    const json = { file, bytes: bytes.length, from: from.index, to: to.index, digest: to.digest, discloses };
    render.document(json, () => `${file}: ${bytesAmount(bytes.length)}, ${disclosureText(discloses)}\n${rangeText({ from, to })}`);
    return EXIT.ok;
  });
}

/** Exits with 0 only if the digest proves the transaction. */
export async function runReceiptVerify({ file, digest, output }: ReceiptVerifyArguments, context: Context): Promise<ExitCode> {
  const render = rendererOf({ output }, context);
  const trusted = digest === undefined ? undefined : parseTrustedDigest(digest);
  const limit = { what: 'receipt', bytesMax: TEXT_BYTES_MAX, hint: 'check the standard input' };
  const bytes = file === '-' ? Buffer.from(await readStandardInput(context.signal, limit)) : await readFile(pathOf(file));
  const text = asCorruptionError(() => decodeText(decompressed(bytes)));
  const receipt = asCorruptionError(() => readReceipt(text));
  if (digest === undefined || trusted === undefined) {
    const { from, to } = rangeOf(receipt.ends);
    render.document({ proven: false, from: from.index, to: to.index, digest: to.digest }, () => `not damaged: ${rangeText({ from, to })}`);
    render.note('This proves nothing yet: anyone can create such a file. Give a digest from an independent source with --digest.');
    return EXIT.failed;
  }
  const { index } = asCorruptionError(() => trustedEnd(receipt, trusted));
  const transaction = verifyReceipt(text, digest);
  // Copy the payload's JSON verbatim, to keep every digit of a bigint.
  const payload = transaction.payload === undefined ? '' : `,"payload":${payloadText(transaction)}`;
  const json = `{"proven":true,"index":${index},"transaction":${transactionJson(transaction)}${payload}}`;
  render.jsonDocument(json, () => provenText(transaction, index, context));
  return EXIT.ok;
}

function decompressed(bytes: Buffer): Buffer {
  if (bytes[0] !== 0x1f || bytes[1] !== 0x8b) return bytes;
  try {
    return gunzipSync(bytes, { maxOutputLength: TEXT_BYTES_MAX });
  } catch (cause) {
    throw new LedgerlineError('INVALID', `the receipt cannot be decompressed: ${messageOf(cause)}`, { cause });
  }
}

/** Reports an invalid receipt with the exit code for corruption. */
function asCorruptionError<T>(check: () => T): T {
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
  const what = 'in full: type, idempotency key, locks, payload and state changes, with any account legs and balances';
  if (otherTransactions === 0) return `discloses this transaction and no other, ${what}`;
  const others = otherTransactions === 1 ? '1 OTHER TRANSACTION' : `${otherTransactions} OTHER TRANSACTIONS`;
  return `DISCLOSES ${others} (offsets ${fromOffset} to ${toOffset}) ${what}.\nGive it only to a reader who may see all of them.`;
}

function payloadText({ deltas: [first], data }: CommittedTransaction): string {
  return Buffer.from(first?.kind === 'record' ? first.data : data).toString();
}

function provenText(transaction: ReturnType<typeof verifyReceipt>, index: number, { timeZone }: Context): string {
  const { offset, type, key, timestamp, data, deltas, isVoid, payload } = transaction;
  const whole = { depth: null, maxArrayLength: null, maxStringLength: null, breakLength: Number.POSITIVE_INFINITY, compact: true };
  const effects = accountRows(transaction, timeZone).map(([label, text]) => `  ${label.padEnd(7)} ${unfolded([text])}`);
  const content = deltas.length > 0 ? deltas.map(deltaText) : [`data ${dataText(data)}`];
  if (effects.length > 0 && deltas.length === 0 && data.length === 0) content.pop();
  return [
    `PROVEN: the log that has your digest at entry ${index} holds this transaction:`,
    `  offset  ${offset}`,
    `  type    ${type}`,
    `  key     ${keyText(key)}`,
    `  time    ${timeText(timestamp, timeZone)}`,
    ...(payload === undefined ? [] : [`  payload ${inspect(payload, whole)}`]),
    ...effects,
    ...(isVoid
      ? ['  This is a void (tombstone): it moves no money, and no other transaction can commit under this key.']
      : content.map((line) => `  ${line}`)),
  ]
    .map(escapedLine) // Data must not be able to forge a line.
    .join('\n');
}
