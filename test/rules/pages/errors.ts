// Generates the error reference from the doc comments of the codes, and from the errors that the SDK creates.
import { type AccountDeclineReason, type ErrorCode, LedgerlineError } from '@ledgerline/client';
import { declinedError } from '#client-sdk/dist/src/submit/account-errors.js';
import { describeError } from '../../../cmd/shared/exit.ts';
import { DeclarationFile, variantsOf } from './declarations.ts';
import { blocks, item, link, sentence, wrapped } from './markdown.ts';

export function errorReference(): string {
  const exports = new DeclarationFile('client-sdk/dist/src/index.d.ts').exports();
  const section = (title: string, type: string, textOf: (value: string, comment: string) => string): string => {
    const union = exports.get(type);
    if (union === undefined) throw new Error(`the SDK does not export ${type}`);
    const values = variantsOf(union).map((node) => [union.file.code(node).slice(1, -1), union.file.comment(node)] as const);
    // Decline reasons keep their order, which is that of the checks.
    if (type === 'ErrorCode') values.sort(([left], [right]) => (left < right ? -1 : 1));
    const index = wrapped(values.map(([value]) => link(`\`${value}\``, value)).join(', '));
    return blocks(`## ${title}`, index, ...values.flatMap(([value, comment]) => [`### \`${value}\``, textOf(value, comment)]));
  };
  return blocks(section('Error codes', 'ErrorCode', codeText), section('Decline reasons', 'AccountDeclineReason', reasonText));
}

/** The tag `@outcome` marks the codes that have another outcome than the usual one. */
function codeText(code: string, comment: string): string {
  const error = new LedgerlineError(code as ErrorCode, '');
  const [meaning = '', outcome = 'usually `none`'] = comment.split(' @outcome ');
  const facts = [
    `**Outcome:** ${outcome}`,
    `**Retryable:** ${error.retryable ? 'yes' : 'no'}`,
    `**Exit code:** ${describeError(error).exit}`,
  ];
  return blocks(wrapped(meaning), [item(`${facts.join('. ')}.`), item(`**Next step:** ${sentence(error.hint)}`)].join('\n'));
}

function reasonText(reason: string, comment: string): string {
  const { hint } = declinedError({ reason: reason as AccountDeclineReason, leg: 0, account: '' }, { partition: 1, duplicate: false });
  const advice = hint.replace(/\. No money moved.*/, '').replace('partition 1', 'the partition');
  return blocks(wrapped(comment), item(`**Next step:** ${sentence(advice)}`));
}
