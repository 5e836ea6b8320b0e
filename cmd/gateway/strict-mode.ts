// Decides what happens to a valid request with an ambiguous value: its strict level refuses it, and lower ones log it.

import type { ConnectOptions } from '@ledgerline/client';
import { EARLIER_ATTEMPT, ON_WARNING, type WarningListener } from '@ledgerline/client/internal';
import type { Logger } from 'pino';
import type { ApiContext } from '../../rpc/http/api-context.ts';
import { Problem } from '../../rpc/http/problem.ts';
import { RepeatSuppressor } from '../shared/repeat-suppressor.ts';
import type { GatewaySettings } from './settings.ts';

const EVENT = 'ambiguous-request';

export function ambiguityHandler({ strictLevel }: GatewaySettings, log: Logger): ApiContext['handleAmbiguity'] {
  const repeats = new RepeatSuppressor({ [EVENT]: ['cause'] }, () => performance.now());
  return ({ detail, hint, level = 1 }, { name: who }, request) => {
    // A gateway with a lower level may have accepted an earlier attempt.
    if (strictLevel >= level) throw new Problem('INVALID', detail, { hint: request.method === 'GET' ? hint : hint + EARLIER_ATTEMPT });
    const admitted = repeats.take(EVENT, { cause: `${who} ${request.ip} ${detail}` });
    if (admitted === undefined) return;
    const call = `${request.method} ${request.routeOptions.url}`;
    const fields = { event: EVENT, who, remote: request.ip, call, detail, hint, repeated: admitted.repeated };
    log.warn(fields, `accepted a request that --strict-level ${level} would refuse`);
  };
}

/** The options of a caller's client. Levels 2 and 3 include the guards of the SDK, which report each finding once. */
export function clientGuards({ strictLevel }: GatewaySettings, log: Logger): (who: string | undefined) => ConnectOptions {
  return (who) => {
    const onWarning: WarningListener = ({ code, subject }) =>
      log.warn({ event: EVENT, who, code, detail: subject }, 'accepted a request that is probably a mistake');
    return { strict: strictLevel >= 2 ? strictLevel : 0, [ON_WARNING]: onWarning };
  };
}
