// The keys of a reconciliation: their printed form, the values of `--exclude`, and the substitute keys under which
// earlier releases have repeated a transaction.
import type { KeyInput } from '@ledgerline/client';
import { isResumeKey } from '@ledgerline/client/internal';
import { latin1 } from '#protocol';
import { maybeText } from '../../../rpc/formats/bytes-text.ts';
import { escapedLine } from '../../../rpc/formats/printable.ts';
import { usageError } from '../../shared/exit.ts';
import { parseInteger } from '../../shared/parse-integer.ts';
import type { LoggedTransaction } from '../source/logged-changes.ts';

/** The value of `--exclude` that states that no transaction must stay undone. */
export const NO_EXCLUSIONS = 'none';
const SUBSTITUTE_PREFIX = 'ledgerline:reconcile:';

export function keyOf({ fields: { key } }: LoggedTransaction): KeyInput {
  return key.kind === 'named' ? { named: key.bytes } : { generated: key.bytes };
}

/** As `--exclude` takes it: printable text, `0x` and the digits of other bytes, or the digits of a generated key. */
export function keyText({ fields: { key } }: LoggedTransaction): string {
  const text = key.kind === 'named' ? maybeText(key.bytes) : undefined;
  if (text !== undefined && escapedLine(text) === text) return text;
  return `${key.kind === 'named' ? '0x' : ''}${Buffer.from(key.bytes).toString('hex')}`;
}

/** It depends only on the original key, so a run finds it even after another restore. */
export function substituteKeyOf({ row }: LoggedTransaction): string {
  return `${SUBSTITUTE_PREFIX}${Buffer.from(row.keyId).toString('hex')}`;
}

export function hasSubstituteKey({ fields: { key } }: LoggedTransaction): boolean {
  return key.kind === 'named' && latin1(key.bytes).startsWith(SUBSTITUTE_PREFIX);
}

/** Includes the voids of a reconciliation record. */
export function isResume({ kind, fields: { key } }: LoggedTransaction): boolean {
  return kind === 'void' && key.kind === 'named' && isResumeKey(latin1(key.bytes));
}

/** The `keyText` of the excluded transactions of each partition, in order. Throws a usage error. */
export function parseExclusions(values: readonly string[], partitions: number): ReadonlySet<string>[] {
  const keys = Array.from({ length: partitions }, () => new Set<string>());
  const named = values.filter((value) => value !== NO_EXCLUSIONS);
  if (named.length > 0 && named.length < values.length)
    throw usageError(`--exclude ${NO_EXCLUSIONS} contradicts --exclude '${named[0]}'`, 'omit one of them');
  for (const value of named) {
    const [, partition, key] = /^(\d+):(.+)$/s.exec(value) ?? [];
    if (partition === undefined || key === undefined)
      throw usageError(`--exclude '${value}' is not PARTITION:KEY`, 'copy it from the list, e.g. --exclude 1:payout-17');
    if (isResumeKey(key)) throw usageError(`--exclude '${value}' would end the pause`, 'omit it; ledgerline resume ends the pause');
    keys[parseInteger(partition, { name: `--exclude ${value}: the partition`, min: 1, max: partitions }) - 1]?.add(key);
  }
  return keys;
}
