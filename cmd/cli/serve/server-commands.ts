// Declares `serve`, `dev` and `demo`, and their flags.

import { type ArgumentsOf, command } from '../common/declaration.ts';
import { CONSOLE_TIME_ZONE, OUTPUT, text, toggle } from '../common/flags.ts';

export const SERVE = command('serve', 'Run one node from its configuration file', {
  config: { ...text('Configuration file of the node; docs/reference/configuration.md lists its keys'), demandOption: true },
  trace: text('Append every step of the Raft core to this file; consensus/core/TRACE.md explains the records'),
  'check-config': toggle('Only check that the configuration is valid and matches the data directory'),
  supervised: toggle('Exit with status 75 if a restart may help, and with 78 if an operator is needed'),
  output: OUTPUT,
  'exit-with-parent': { type: 'boolean', default: false, hidden: true },
});
export type ServeFlags = ArgumentsOf<typeof SERVE>;

export const DEV = command('dev', 'Run a cluster of real processes on this machine', {
  nodes: { ...text('Number of nodes, 1 to 7'), default: '3' },
  data: text('Directory for all nodes (default: a temporary one, removed on exit)'),
  'base-port': {
    ...text('Node N listens for clients at this port + N, and for peers at this port + 100 + N; 0 picks free ports'),
    default: '7400',
  },
  partitions: { ...text('Number of partitions'), default: '1' },
  keep: toggle('Keep the temporary directory'),
  restart: toggle('Restart a node that exits unexpectedly'),
  tls: toggle('Create certificates and require mutual TLS'),
  memory: toggle('For tests: run one node in memory, on free ports, until the parent exits or a piped input ends'),
  'take-orders': { type: 'boolean', default: false, hidden: true },
  output: OUTPUT,
  'time-zone': CONSOLE_TIME_ZONE,
});
export type DevArguments = ArgumentsOf<typeof DEV>;

export const DEMO = command('demo', 'Move money through three nodes while they are killed, and check that none was lost', {
  seconds: { ...text('Duration of the load, in seconds'), default: '15' },
  clients: { ...text('Number of payment clients'), default: '6' },
  accounts: { ...text('Number of accounts'), default: '200' },
  output: OUTPUT,
});
export type DemoArguments = ArgumentsOf<typeof DEMO>;
