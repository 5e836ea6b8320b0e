// Declares `ledgerline doctor` and `ledgerline debug bundle`, and their flags.

import { type ArgumentsOf, command } from '../common/declaration.ts';
import { SHARED, text } from '../common/flags.ts';

const NODE_CONFIG = { ...SHARED.config, describe: 'Configuration file of a node: checks this machine' } as const;

export const DOCTOR = command('doctor', 'Diagnose a cluster or the machine of a node, and suggest fixes; exit 1 if anything fails', {
  ...SHARED,
  config: NODE_CONFIG,
})
  .example('$0 doctor', 'the cluster of LEDGERLINE_URL')
  .example('$0 doctor --config /etc/ledgerline/node.yaml', 'this machine, before the first start or later');
export type DoctorArguments = ArgumentsOf<typeof DOCTOR>;

export const BUNDLE = command('bundle', 'Write diagnostics into one archive, without transactions, keys or passwords', {
  ...SHARED,
  config: { ...NODE_CONFIG, describe: 'Configuration file of a node: adds diagnostics from this machine' },
  out: text('File to write, .tar.gz (default: a new name in this directory)'),
}).example('$0 debug bundle --config /etc/ledgerline/node.yaml', 'on the machine of a node');
export type BundleArguments = ArgumentsOf<typeof BUNDLE>;
