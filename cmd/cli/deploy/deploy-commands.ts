// Declares the `ledgerline deploy` commands. Operators run `init`, and the scripts of a bundle run the others.
import { ABANDON_RESTORE as ABANDON_ON_NODE, RESTORE as RESTORE_NODE } from '../backup/backup-commands.ts';
import { command } from '../common/declaration.ts';
import { OUTPUT, text, texts } from '../common/flags.ts';

const BUNDLE = { type: 'string', demandOption: true, describe: 'The directory of the bundle' } as const;

export const INIT = command(
  'init <file>',
  'Create or update a bundle for each machine of a site, and renew the certificates that are due',
  {
    file: { type: 'string', demandOption: true, describe: 'The YAML file that describes the site' },
    out: { ...text('Directory of the bundles, the CA and the secrets'), demandOption: true },
    output: OUTPUT,
  },
).example('$0 deploy init site.yaml --out site', 'then run install.sh of each bundle on its machine');

export const INSTALL = command('install <bundle>', 'Run by install.sh: install a bundle, and restart the services that changed', {
  bundle: BUNDLE,
});

export const SALVAGE = command('salvage <bundle> <backup> <directories..>', 'Run by salvage.sh: combine surviving data with restore.from', {
  bundle: BUNDLE,
  backup: { type: 'string', demandOption: true, describe: 'The directory of the new backup' },
  directories: { type: 'string', array: true, demandOption: true, describe: 'Data directories of stopped nodes' },
});

export const RESTORE = command('restore <bundle> [backup]', 'Run by restore.sh: install a bundle, restore its node, and start it', {
  bundle: BUNDLE,
  backup: text('The backup to restore (default: restore.from)'),
  to: RESTORE_NODE.flags.to,
  until: RESTORE_NODE.flags.until,
  discard: { ...texts('An archive whose later transactions may be lost; repeatable'), nargs: 1 },
});

export const ABANDON_RESTORE = command('abandon-restore <bundle>', 'Run by abandon-restore.sh: start the replaced cluster again', {
  bundle: BUNDLE,
  force: ABANDON_ON_NODE.flags.force,
});
