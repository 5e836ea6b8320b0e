// Declares the `ledgerline kubernetes` commands, which the Helm chart runs in its pods.
import { command } from '../common/declaration.ts';
import { text } from '../common/flags.ts';

const SPEC = { spec: { ...text('Settings in JSON, as the chart renders them'), demandOption: true } } as const;

export const CERTIFICATES = command('certificates', 'Issue, renew and revoke the certificates of a release', SPEC);

export const ROLLOUT = command('rollout', 'Replace the outdated pods of a release, one at a time', SPEC);
