// Declares the `ledgerline chaos` commands and their flags.

import { type ArgumentsOf, command } from '../common/declaration.ts';
import { OUTPUT, SHARED, text, texts } from '../common/flags.ts';

const DIRECTORY = { type: 'string', demandOption: true, describe: 'Directory of an earlier run' } as const;

/** The flags that `run` and `replay` share. */
const COMMON = {
  out: text('Directory for the history and the report; must be new or empty (default chaos-SEED)'),
  output: OUTPUT,
  confirm: text('Id of the existing cluster, to confirm that its nodes may be stopped'),
  'tls-ca': SHARED['tls-ca'],
  'tls-certificate': SHARED['tls-certificate'],
  'tls-key': SHARED['tls-key'],
  'tls-passphrase-file': SHARED['tls-passphrase-file'],
} as const;

const RUN_FLAGS = {
  duration: { ...text('Minimum duration of the load, e.g. 90s or 1h'), default: '60s' },
  seed: text('Seed of the fault schedule and the workloads (default random)'),
  faults: text('Comma-separated faults, or none (default all that work without root, except lose-site)'),
  workload: { ...text('Comma-separated workloads: bank, list-append, log'), default: 'bank' },
  rate: { ...text('Operations per second, whether or not the cluster keeps up'), default: '200' },
  'max-unavailable': { ...text('Longest allowed time without an acknowledged write'), default: '5s' },
  nodes: text('Number of nodes of the local cluster: 3 or 5 (default 3)'),
  partitions: text('Number of partitions of the local cluster (default 1)'),
  tls: { type: 'boolean', describe: 'Run the local cluster with mutual TLS' },
  gateway: { type: 'boolean', describe: 'Start two HTTP gateways for your service and the bank workload, with faults' },
  archive: { type: 'boolean', describe: 'Retain little log, archive the rest, inject faults into the archive, and restore from it' },
  service: text('Shell command that runs one instance of your service'),
  instances: text('Number of instances of the service (default 2)'),
  grant: texts('Run the service as a scoped caller with this grant, as JSON; if repeated, the instances take them in turn'),
  load: text('Shell command that sends requests to your service'),
  check: text('Shell command that checks your invariant after the load; it passes if it exits with 0'),
  resubmit: text("Shell command that resubmits your service's records during the pause of the fault lose-site"),
  'unique-tag': text('Comma-separated tag names, such as order; fail if two payments have the same value'),
  url: text('URL of an existing staging cluster to test, instead of a local one'),
  commands: text('YAML file of the commands that stop, start and isolate the nodes of --url'),
  ...COMMON,
} as const;

export const RUN = command('run', 'Run a chaos test and write a report; exit 0 for PASS, 1 for FAIL, 9 for INCONCLUSIVE', RUN_FLAGS)
  .example('$0 chaos run', 'one minute, three local nodes')
  .example('$0 chaos run --faults kill-leader,partition --workload list-append', 'selected faults')
  .example('$0 chaos run --gateway --tls', 'payments over HTTPS')
  .example("$0 chaos run --service 'node service.js' --load 'node load.js' --check 'node check.js'", 'your own service');
export type RunFlags = ArgumentsOf<typeof RUN>;

export const CHECK = command('check <directory>', 'Check an earlier run again from its files, and rewrite its report', {
  directory: DIRECTORY,
  output: OUTPUT,
});

export const REPLAY = command('replay <directory>', 'Repeat an earlier run with the same settings, commands and fault schedule', {
  directory: DIRECTORY,
  ...COMMON,
});

export const FAULTS = command('faults', 'List the faults, and what proves that each took effect', { output: OUTPUT });
