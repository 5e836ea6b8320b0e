// `ledgerline gateway`: runs a gateway until it is interrupted. Its URL goes to stdout, and its log to stderr.

import { once } from 'node:events';
import { startGateway } from '../../gateway/gateway.ts';
import { openGatewayLog } from '../../gateway/gateway-log.ts';
import { EXIT, type ExitCode } from '../../shared/exit.ts';
import { watchExit } from '../../shared/exit-watchdog.ts';
import { tuneGc } from '../../shared/gc-tuning.ts';
import { shareLookups } from '../../shared/shared-lookups.ts';
import { clientSettings } from '../common/client-settings.ts';
import type { Context } from '../common/context.ts';
import type { ArgumentsOf } from '../common/declaration.ts';
import { Renderer } from '../common/render.ts';
import type { GATEWAY } from './gateway-commands.ts';
import { gatewaySettings } from './gateway-flags.ts';

export async function runGateway(flags: ArgumentsOf<typeof GATEWAY>, { env, streams, signal, timeZone }: Context): Promise<ExitCode> {
  const { url, tls, timeoutMs, output } = await clientSettings(flags, env);
  const settings = gatewaySettings(flags, env, { url, tls, deadlineMs: timeoutMs });
  const gateway = await startGateway({ ...settings, timeZone: timeZone?.name }, openGatewayLog(process.stderr.fd));
  tuneGc();
  shareLookups();
  watchExit();
  // Log rotation sends SIGHUP, which would otherwise interrupt the command.
  if (settings.auditFile !== undefined) process.removeAllListeners('SIGHUP').on('SIGHUP', gateway.reopenAudit);
  try {
    new Renderer(output, streams).document(
      { http: gateway.url },
      () => `ledgerline gateway: the API and the console are at ${gateway.url}`,
    );
    if (!signal.aborted) await once(signal, 'abort');
  } finally {
    await gateway.close();
  }
  return EXIT.ok;
}
