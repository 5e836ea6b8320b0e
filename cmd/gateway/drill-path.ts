// Keeps the callers of production away from the gateway of a drill, which may have the same credentials. Its API is
// under a path of its own, because the HTTP clients of every release accept a path in the gateway's URL.
import type { IncomingMessage } from 'node:http';
import type { FastifyInstance } from 'fastify';
import { Problem } from '../../rpc/http/problem.ts';

const DRILL_PATH = '/drill';

export function withoutDrillPath({ url = '/' }: IncomingMessage): string {
  return url.startsWith(`${DRILL_PATH}/`) ? url.slice(DRILL_PATH.length) : url;
}

/** The refusal is a 503, so that a client tries its other gateways, and keeps its key. */
export function requireDrillPath(app: FastifyInstance): void {
  app.addHook('onRequest', async ({ is404, routeOptions, method, headers, originalUrl }) => {
    const isConsole = method === 'GET' && headers['sec-fetch-site'] === 'same-origin';
    if (is404 || routeOptions.config.permission === 'public' || isConsole || originalUrl.startsWith(`${DRILL_PATH}/`)) return;
    throw new Problem('UNAVAILABLE', `this gateway belongs to a drill, which serves only callers whose URL ends in ${DRILL_PATH}`, {
      hint: 'repeat the request at a gateway of the ledger, with the same Idempotency-Key, if it has one',
    });
  });
}
