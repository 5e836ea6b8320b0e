// `ledgerline publish run`: parses the broker's flags, checks its files, and runs the publisher.
import { PUBLISHER } from '../../feeds/delivery/delivery-kind.ts';
import { readSecurity } from '../../feeds/publish/broker-link.ts';
import { checkRuntime, parseTarget } from '../../feeds/publish/broker-target.ts';
import { startPublisher } from '../../feeds/publish/publisher.ts';
import { type ExitCode, usageError } from '../../shared/exit.ts';
import { disablePretenuring } from '../../shared/gc-tuning.ts';
import type { Context } from '../common/context.ts';
import { parseSelection, runDelivery } from '../delivery/run-delivery.ts';
import type { RunArguments } from './publish-commands.ts';

export async function runPublisher(args: RunArguments, context: Context): Promise<ExitCode> {
  const selected = parseSelection(args);
  const { oversize, credentialsFile, brokerCa: caFile, brokerCertificate: certificate, brokerKey: key } = args;
  if (oversize !== 'stop' && oversize !== 'reference')
    throw usageError(`--oversize '${oversize}' is neither stop nor reference`, 'omit it to stop at an event that is too large');
  const identityFiles = certificate === undefined || key === undefined ? undefined : { certificate, key };
  const settings = { target: parseTarget(args), credentialsFile, caFile, identityFiles, oversize } as const;
  checkRuntime(settings.target);
  await readSecurity(settings);
  disablePretenuring();
  return runDelivery(
    { kind: PUBLISHER, options: selected, start: (publisher, options, log) => startPublisher(publisher, { ...settings, options }, log) },
    args,
    context,
  );
}
