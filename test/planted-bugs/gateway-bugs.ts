// Planted bugs of the HTTP gateway, which `ledgerline chaos run --gateway` must detect.
import type { Bug } from './bug.ts';

export const GATEWAY_BUGS = {
  'gateway-alters-the-key': {
    story: 'A gateway adds its process id to the Idempotency-Key, so a retry through another gateway pays again.',
    file: 'rpc/http/idempotency-key.js',
    find: 'return key;',
    replace: "return key + '@' + process.pid;",
    chaos: { anomalies: ['unrequested-write'], flags: { gateway: true, faults: 'kill-gateway' } },
  },
  'gateway-timeout-reported-as-refusal': {
    story: 'A write that times out gets a 409 with the outcome none, so the caller pays again under another key.',
    file: 'rpc/http/problem.js',
    find: 'return 504;',
    replace: 'return 409;',
    also: [
      { file: 'rpc/http/problem.js', find: 'outcome: isUnknown ?', replace: 'outcome: isUnknown && status !== 409 ?' },
      // In a short run, `lost-acks` ends before the usual timeout.
      { file: 'cmd/chaos/service/gateways.js', find: "const TIMEOUT = '2s';", replace: "const TIMEOUT = '300ms';" },
    ],
    chaos: { anomalies: ['refused-write'], flags: { gateway: true, faults: 'lost-acks' } },
  },
  'gateway-receipt-drops-the-sign': {
    story: 'A receipt shows an overdrawn balance as a credit.',
    file: 'rpc/http/response-json.js',
    find: 'balances[id]',
    replace: "String(balances[id]).replace('-', '')",
    chaos: { anomalies: ['wrong-receipt'], flags: { gateway: true, faults: 'kill-gateway' } },
  },
  'gateway-caches-accounts': {
    story: 'A gateway serves an account from a cache for up to a second.',
    file: 'rpc/http/account-routes.js',
    find: 'return jsonText(account);',
    replace: 'return ((globalThis.cache ??= {})[id + Math.floor(Date.now() / 1000)] ??= jsonText(account));',
    chaos: { anomalies: ['stale-read'], flags: { gateway: true, faults: 'kill-gateway' } },
  },
  'event-stream-resumes-one-late': {
    story: 'An event stream that resumes with Last-Event-ID skips the first transaction after it.',
    file: 'rpc/http/log-range.js',
    find: 'start: { partition, after }',
    replace: 'start: { partition, from: offset + 2 }',
    chaos: { anomalies: ['tail-gap'], flags: { gateway: true, faults: 'kill-gateway' } },
  },
} as const satisfies Readonly<Record<string, Bug>>;
