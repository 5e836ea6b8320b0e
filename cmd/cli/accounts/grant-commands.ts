// Declares the `ledgerline grants` commands and their flags.
import { command } from '../common/declaration.ts';
import { text, texts } from '../common/flags.ts';
import { CONNECTION, KEYED_WRITE } from './account-commands.ts';

const NAME = {
  type: 'string',
  demandOption: true,
  describe: "The name in the scoped caller's certificate or token, or LABEL:NAME for a JWT",
} as const;
const WRITE = { ...KEYED_WRITE, key: text('Idempotency key of this change, at most 64 bytes (default: a new one)'), ...CONNECTION };

const rightFlags = (accounts: string) => ({
  debit: texts(`${accounts} that the caller may debit; repeatable`),
  credit: texts(`${accounts} that it may credit; repeatable`),
  read: texts(`${accounts} that it may read; repeatable`),
  manage: texts(`${accounts} that it may open and update; repeatable`),
  force: texts(`${accounts} whose limits and status it may override or, with --manage, change; repeatable`),
});

export const SET = command(
  'set <name>',
  'Replace all rights of a caller in one partition; a pattern is an account id, or a prefix followed by *',
  {
    name: NAME,
    'key-prefix': text('Required beginning of its idempotency keys and hold ids (default: none, so it cannot write)'),
    ...rightFlags('Pattern of accounts'),
    'read-tag': texts('Name of a tag that it may read on all transactions of its readable accounts; repeatable'),
    'read-key': texts('Key prefix whose transactions and holds it may read like its own; repeatable'),
    'reverse-keys': texts('Key prefix whose transactions it may look up and refund without --debit or --credit; repeatable'),
    'holds-max': text('Refuse a new hold while this many open holds have its key prefix (default: no limit)'),
    ...WRITE,
  },
).example("$0 grants set cards --key-prefix card: --debit 'wallets:*' --credit network", '');

export const LIST = command('list', 'Print the grants of a partition, ordered by name', CONNECTION);

export const REVOKE = command('revoke <name>', 'Remove all rights of a caller in all partitions, or in --partition', {
  name: NAME,
  ...WRITE,
});

export const CHECK = command('check <name>', 'Explain whether a grant gives these rights; exit 1 if one is missing', {
  name: NAME,
  ...rightFlags('Id of an account'),
  key: texts('Idempotency key or hold id that it may use; repeatable'),
  'read-tag': texts('Name of a tag that it may read on the transactions of others; repeatable'),
  'read-key': texts('Idempotency key or hold id that it may read; repeatable'),
  'reverse-keys': texts('Idempotency key of a payment that it may refund without debit or credit; repeatable'),
  ...CONNECTION,
}).example('$0 grants check cards --debit wallets:7 --key card:17', '');
