// Declares the `ledgerline certs` commands and their flags.
import { ROLES } from '../../../rpc/roles.ts';
import { command } from '../common/declaration.ts';
import { SHARED, text } from '../common/flags.ts';

const DIRECTORY = { ...text('Directory of the CA and its certificates'), default: 'certs' } as const;
const DAYS = { ...text('Validity of the certificates, in days'), default: '90' } as const;
const SAN = {
  ...text('Host name or IP address for the subjectAltName, or NAME=HOST for one certificate; repeatable'),
  isRepeatable: true,
} as const;
const NAMES = { type: 'string', array: true, demandOption: true, describe: 'Ids of nodes, or names of clients' } as const;

export const INIT = command(
  'init [nodes..]',
  'Create a CA, certificates for these nodes, and an admin certificate named operator; keeps existing files',
  {
    nodes: { type: 'string', array: true, describe: 'Ids of nodes' },
    days: DAYS,
    san: SAN,
    gateway: {
      ...text('Also create the admin certificate named gateway, to serve this host name or IP address; repeatable'),
      isRepeatable: true,
    },
    dir: DIRECTORY,
    output: SHARED.output,
  },
).example('$0 certs init n1 n2 n3', 'everything that three nodes need');

export const ISSUE = command('issue <names..>', 'Issue certificates of one role', {
  names: NAMES,
  role: {
    choices: ROLES,
    requiresArg: true,
    demandOption: true,
    describe: 'The role; scoped has only the rights of its grant',
  },
  days: DAYS,
  san: SAN,
  dir: DIRECTORY,
  output: SHARED.output,
}).example('$0 certs issue n1 n2 n3 --role node', 'for three nodes');

export const RENEW = command('renew <names..>', 'Reissue certificates with the same role and a new key', {
  names: NAMES,
  days: DAYS,
  san: SAN,
  dir: DIRECTORY,
  output: SHARED.output,
});

export const REVOKE = command('revoke <names..>', 'Revoke all certificates of these names, including renewed ones', {
  names: NAMES,
  dir: DIRECTORY,
  output: SHARED.output,
});

export const SHOW = command('show <files..>', 'Print the subject and remaining validity of certificates; exit 1 if one has expired', {
  files: { type: 'string', array: true, demandOption: true, describe: 'PEM or DER files' },
  output: SHARED.output,
});
