// Prepares a chaos run on an existing cluster: reads the commands file, identifies the cluster, and has the user
// confirm its id. Nothing is written or stopped before that.
import { randomBytes } from 'node:crypto';
import { type ChaosSettings, selectFaults } from '../../chaos/plan.ts';
import type { ChaosOptions } from '../../chaos/run.ts';
import { readCommandsFile } from '../../chaos/targets/commands-file.ts';
import { connectExternalTarget, externalControls } from '../../chaos/targets/external-target.ts';
import { usageError } from '../../shared/exit.ts';
import { pathOf } from '../../shared/paths.ts';
import type { ClientFlags } from '../common/client-settings.ts';
import { type Context, withClient } from '../common/context.ts';

export interface StagingFlags extends ClientFlags {
  readonly url: string;
  readonly commands?: string | undefined;
  readonly confirm?: string | undefined;
}

/** Returns the settings for the cluster at `flags.url`, with a new random prefix for the run's keys and accounts. */
export async function prepareStaging(
  settings: ChaosSettings,
  flags: StagingFlags,
  context: Context,
): Promise<ChaosSettings & Pick<ChaosOptions, 'openTarget'>> {
  const { url } = flags;
  if (flags.commands === undefined) throw usageError('--url needs --commands', 'write the file as docs/chaos.md describes');
  const commandsFile = pathOf(flags.commands);
  const commands = await readCommandsFile(commandsFile);
  selectFaults(settings, externalControls(commands));
  const { cluster, tls } = await withClient(context, flags, async (client) => ({
    cluster: (await client.ledger.status()).cluster,
    tls: client.settings.tls,
  }));
  await confirm(cluster, flags, context);
  const files = { CA: tls?.ca, CERTIFICATE: tls?.certificate, KEY: tls?.key, PASSPHRASE_FILE: tls?.passphraseFile };
  const variables = Object.entries(files).flatMap(([name, path]) => (typeof path === 'string' ? [[`LEDGERLINE_TLS_${name}`, path]] : []));
  const clientEnvironment = { LEDGERLINE_URL: url, ...Object.fromEntries(variables) };
  return {
    ...settings,
    isTls: tls !== undefined,
    prefix: `chaos-${randomBytes(4).toString('hex')}/`,
    external: { url, cluster, commandsFile },
    openTarget: (record) =>
      connectExternalTarget({ url, cluster, connectOptions: tls === undefined ? {} : { tls }, clientEnvironment, commands, record }),
  };
}

async function confirm(cluster: string, flags: StagingFlags, context: Context): Promise<void> {
  const warning = `this run stops and isolates the nodes of cluster ${cluster} at ${flags.url}, and writes to its log`;
  const answer = flags.confirm ?? (await context.ask?.(`Warning: ${warning}.\nType the id of the cluster to continue: `));
  if (answer === undefined) throw usageError(warning, 'if it is a staging cluster, pass its id with --confirm');
  if (answer.trim() !== cluster)
    throw usageError(`'${answer}' is not the id of the cluster at ${flags.url}`, 'check the URL; `ledgerline status` prints the id');
}
