// `ledgerline kubernetes prepare`: gives the chart's first hook its access to the cluster.
import { existsSync } from 'node:fs';
import { type HookValues, runHook } from '../../install/kubernetes/prepare.ts';
import { earlyRefusal } from '../common/early-refusal.ts';
import { handlerOf } from '../common/handler.ts';
import { filterRefusal } from '../delivery/filter-refusal.ts';

export const runPrepare = handlerOf((args: HookValues, context) =>
  runHook(args, {
    ...context,
    filterRefusal: (feed) => filterRefusal(feed, context),
    async earlyRefusal() {
      const { LEDGERLINE_URL: url, LEDGERLINE_TLS_CA: ca, LEDGERLINE_TLS_CERTIFICATE: certificate, LEDGERLINE_TLS_KEY: key } = context.env;
      // An earlier chart mounts no certificate, so only its rollout Job refuses.
      if (!(url && ca && certificate && key && existsSync(key))) return undefined;
      return earlyRefusal({ url, tls: { ca, certificate, key } }, context);
    },
  }),
);
