// Decides what happens to a valid request with an ambiguous value: `--strict` refuses it, and otherwise it is logged.
import type { Logger } from 'pino';
import type { ApiContext } from '../../rpc/http/api-context.ts';
import { Problem } from '../../rpc/http/problem.ts';
import { RepeatSuppressor } from '../shared/repeat-suppressor.ts';
import type { GatewaySettings } from './settings.ts';

const EVENT = 'ambiguous-request';

export function ambiguityHandler({ strictLevel }: GatewaySettings, log: Logger): ApiContext['handleAmbiguity'] {
  const repeats = new RepeatSuppressor({ [EVENT]: ['cause'] }, () => performance.now());
  return ({ detail, hint }, { name: who }, request) => {
    if (strictLevel >= 1) throw new Problem('INVALID', detail, { hint });
    const admitted = repeats.take(EVENT, { cause: `${who} ${request.ip} ${detail}` });
    if (admitted === undefined) return;
    const call = `${request.method} ${request.routeOptions.url}`;
    const fields = { event: EVENT, who, remote: request.ip, call, detail, hint, repeated: admitted.repeated };
    log.warn(fields, 'accepted a request that --strict would refuse');
  };
}
