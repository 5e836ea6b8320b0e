// Declares the offline `log` commands and their flags.
import { DEFAULT_TIMEOUT } from '../common/client-settings.ts';
import { type ArgumentsOf, command } from '../common/declaration.ts';
import { SHARED as CLIENT, OUTPUT, TIME_ZONE, text, toggle } from '../common/flags.ts';

const SHARED = {
  output: OUTPUT,
  partition: text('Only this partition (default: all)'),
  live: toggle('Read the directory even if a node has it open; a write in progress then appears torn'),
} as const;

/** The connection flags of `log repair`, which takes its URL from `--from`. */
const { url: _url, timeout: _timeout, output: _output, ...CREDENTIALS } = CLIENT;

const DIR = { type: 'string', demandOption: true, describe: 'The data directory of a stopped node, or a copy of one' } as const;

export const LS = command('ls <dir>', 'List partitions, segments, snapshots and hard state', { dir: DIR, ...SHARED }).example(
  '$0 log ls /var/lib/ledgerline',
  'what is in a data directory',
);
export type LogArguments = ArgumentsOf<typeof LS>;

export const DUMP = command('dump <dir>', 'Print every write and frame with its position and checksums, and any corruption', {
  dir: DIR,
  ...SHARED,
  from: text('First Raft index'),
  to: text('Last Raft index'),
  since: text('Only entries at or after this time, e.g. 14:03 or 2h (ago)'),
  payload: toggle('Decode the transactions'),
  void: toggle('Include superseded (void) segments'),
  ...TIME_ZONE,
})
  .example('$0 log dump /var/lib/ledgerline -o ndjson', 'one line of JSON per frame')
  .example('$0 log dump DIR --from 731 --to 731 --payload', 'one entry with its transactions');
export type DumpArguments = ArgumentsOf<typeof DUMP>;

export const VERIFY = command(
  'verify <dir>',
  'Check every checksum, digest and file of a data directory; exit 6 and print the location of any corruption',
  { dir: DIR, ...SHARED },
)
  .example('$0 log verify /var/lib/ledgerline', 'prints "sound" if it is valid, or the location of any corruption')
  .example('$0 log verify DIR -o ndjson', 'one line of JSON per finding, then the summary');

export const STATS = command('stats <dir>', 'Count entries, transactions, bytes, batch sizes, terms and times', {
  dir: DIR,
  ...SHARED,
  ...TIME_ZONE,
}).example('$0 log stats /var/lib/ledgerline --partition 1', 'one partition');

export const REPAIR = command(
  'repair <dir>',
  'Restore the corrupt entries of a stopped node from a running one; the only log command that writes',
  {
    dir: { ...DIR, describe: 'The data directory of a stopped node' },
    output: SHARED.output,
    partition: SHARED.partition,
    from: { ...text('URL of a live node of the same cluster'), demandOption: true },
    node: text('Read only from the node with this id'),
    timeout: text(`Deadline of each call, e.g. 500ms or 10s (default ${DEFAULT_TIMEOUT})`),
    ...CREDENTIALS,
    'dry-run': toggle('Report what can be repaired, and write nothing'),
  },
).example('$0 log repair DIR --from ledgerline://n2:7401', 'repairs the log, then verifies it');
export type RepairArguments = ArgumentsOf<typeof REPAIR>;
