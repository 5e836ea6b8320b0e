// Declares the `ledgerline mirror` commands and their flags.
import { command } from '../common/declaration.ts';
import { FEED_LISTEN, SHARED, text, toggle } from '../common/flags.ts';

export const DATABASE_FLAGS = {
  database: text('URL of the PostgreSQL database (LEDGERLINE_DATABASE)'),
  schema: { ...text('Schema of the tables'), default: 'ledger' },
} as const;

export const RUN = command('run', 'Copy all partitions into PostgreSQL tables, exactly once, and follow the log', {
  ...DATABASE_FLAGS,
  once: toggle('Exit when the tables have what was committed at the start'),
  rewind: toggle('After a restore, move the lost rows to lost_transactions and lost_postings, and continue'),
  listen: FEED_LISTEN,
  ...SHARED,
})
  .example('$0 mirror run --database postgres://finance@db/books', 'until it is stopped')
  .example('$0 mirror run --once', 'before a report, with LEDGERLINE_DATABASE');

export const VERIFY = command('verify', 'Compare the tables with the ledger; exit 6 if they differ', {
  ...DATABASE_FLAGS,
  full: toggle('Also read the whole log, and compare every column'),
  ...SHARED,
}).example('$0 mirror verify --database postgres://finance@db/books', 'also while the mirror runs');
