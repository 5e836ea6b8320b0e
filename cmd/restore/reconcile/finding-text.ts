// Describes the findings of a comparison, as JSON and as lines of text.
import { textOf } from '#model/bytes.js';
import { keyJson } from '../../../rpc/formats/transaction-json.ts';
import { changeText, type LoggedTransaction } from '../source/logged-changes.ts';
import type { Finding } from './finding.ts';
import { keyOf, keyText } from './keys.ts';
import type { OldLog } from './old-log.ts';

/** A line shows this many legs. A transaction can have tens of thousands. */
const SHOWN_LEGS_MAX = 4;

export function findingJson({ partition, provenOffset }: OldLog, { transaction, verdict, warning }: Finding): object {
  const { offset, timestamp, kind, fields, outcome } = transaction;
  return {
    partition,
    offset,
    timestamp,
    key: keyJson(keyOf(transaction)),
    result: verdict.result,
    action: verdict.action,
    kind,
    type: fields.type,
    caller: outcome.caller ? textOf(outcome.caller) : undefined,
    description: descriptionOf(transaction),
    newOffset: verdict.newOffset,
    difference: verdict.result === 'differs' ? verdict.difference : undefined,
    dependsOn: verdict.action === 'resubmit' ? verdict.dependsOn : undefined,
    wouldDecline: verdict.action === 'resubmit' ? verdict.wouldDecline : undefined,
    unproven: offset > provenOffset || undefined,
    warning,
  };
}

export function findingText({ partition }: OldLog, { transaction, verdict }: Finding): string {
  const difference = verdict.result === 'differs' ? `; ${verdict.difference} (new offset ${verdict.newOffset})` : '';
  return `${verdict.result.padEnd(8)} ${(verdict.action ?? '').padEnd(8)} ${transactionText(partition, transaction)}${difference}`;
}

/** Begins with the value that `--exclude` takes. */
export function transactionText(partition: number, transaction: LoggedTransaction): string {
  const { offset, outcome } = transaction;
  return `${partition}:${keyText(transaction)}  offset ${offset}${outcome.caller ? ` by ${textOf(outcome.caller)}` : ''}: ${descriptionOf(transaction)}`;
}

function descriptionOf({ kind, fields, outcome: { accounts, legs, holds, decline }, changes }: LoggedTransaction): string {
  if (decline !== undefined) return `declined with ${decline.reason}`;
  if (kind === 'void') return 'void';
  if (kind === 'answer') return 'an answer of transact without writes';
  const idAt = (position: number): string => textOf(accounts[position]?.id ?? '');
  const parts = legs.slice(0, SHOWN_LEGS_MAX).map(({ from, to, amount }) => `${amount} from '${idAt(from)}' to '${idAt(to)}'`);
  if (legs.length > SHOWN_LEGS_MAX) parts.push(`${legs.length} legs in all`);
  for (const { id, state, amount } of holds) parts.push(`hold '${textOf(id)}' ${state === 'open' ? `reserves ${amount}` : state}`);
  for (const change of changes) parts.push(changeText(change));
  return parts.length === 0 ? fields.type : parts.join(', ');
}
