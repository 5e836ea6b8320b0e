// Declares the `ledgerline kubernetes` commands, which the Helm chart runs in its pods.
import { command } from '../common/declaration.ts';
import { text } from '../common/flags.ts';

const SPEC = { spec: { ...text('Settings in JSON, as the chart renders them'), demandOption: true } } as const;

export const CERTIFICATES = command('certificates', 'Issue, renew and revoke the certificates of a release', SPEC);

export const ROLLOUT = command('rollout', 'Replace the outdated pods of a release, one at a time', SPEC);

export const PREPARE = command('prepare', 'Create the bootstrap record of a release, and check its values', {
  'config-text': { ...text("The nodes' configuration"), demandOption: true },
  replicas: { ...text('The value replicas'), demandOption: true },
  issuer: text('The value tls.issuerRef.name'),
  restore: text('The value restore, in JSON'),
  'needs-image': { ...text('The oldest image that is safe with the chart. An earlier one refuses it'), choices: ['0.9.0'] },
});

const CONFIG = { config: { ...text('Configuration of the node, as for serve'), demandOption: true } } as const;

export const RESTORE = command('restore', "Fill this pod's volume, if its release is being restored", CONFIG);

export const EXPORT = command('export', 'Serve a surviving volume to the pods of a restore', CONFIG);

export const DOWNLOAD = command('download', 'Copy an exported volume into this pod, for ledgerline reconcile', {
  ...CONFIG,
  claim: { ...text('A claim of restore.fromClaims or restore.laterClaims'), demandOption: true },
  out: { ...text('The directory to create'), demandOption: true },
});
