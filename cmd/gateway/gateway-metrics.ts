// The Prometheus metrics of a gateway, at `/metrics`. No label holds a caller, an id or a key.
import type { FastifyInstance } from 'fastify';
import { Counter, collectDefaultMetrics, Gauge, Histogram, Registry } from 'prom-client';
import type { ApiUsage } from '../../rpc/http/api.ts';
import { addPlainRoute } from '../../rpc/http/route.ts';
import { READER } from '../../rpc/roles.ts';

/** In seconds, up to the default deadline of a call. */
const DURATION_BUCKETS = [0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10, 30];

export interface GatewayReading extends ApiUsage {
  readonly connections: number;
  readonly failingIssuers: number;
  readonly isReady: boolean;
}

const GAUGES: readonly (readonly [name: string, help: string, field: keyof GatewayReading])[] = [
  ['ledgerline_gateway_ready', '1 if /readyz succeeds, else 0.', 'isReady'],
  ['ledgerline_gateway_connections', 'Open connections of callers.', 'connections'],
  ['ledgerline_gateway_requests_in_flight', 'Requests to the API whose responses are not yet sent, including streams.', 'requests'],
  ['ledgerline_gateway_streams', 'Open event streams and exports.', 'streams'],
  ['ledgerline_gateway_body_bytes', 'Memory reserved for large or chunked request bodies.', 'bodyBytes'],
  ['ledgerline_gateway_issuers_failing', 'Issuers whose latest fetch of keys failed.', 'failingIssuers'],
];

export function registerGatewayMetrics(registry: Registry) {
  const registers = [registry];
  const gauges = GAUGES.map(([name, help, field]) => ({ field, gauge: new Gauge({ name, help, registers }) }));
  const responses = new Counter({
    name: 'ledgerline_gateway_responses_total',
    help: 'Responses that were sent completely.',
    labelNames: ['method', 'route', 'status'],
    registers,
  });
  const durations = new Histogram({
    name: 'ledgerline_gateway_request_duration_seconds',
    help: 'Time from the headers of a request to the end of its response.',
    labelNames: ['method', 'route'],
    buckets: DURATION_BUCKETS,
    registers,
  });
  return { gauges, responses, durations };
}

/** Must precede the routes whose responses it counts. */
export function addMetrics(app: FastifyInstance, read: () => Promise<GatewayReading>): void {
  const registry = new Registry();
  collectDefaultMetrics({ register: registry });
  // These are gauges, but Prometheus reserves `_total` for counters.
  for (const kind of ['handles', 'requests', 'resources']) registry.removeSingleMetric(`nodejs_active_${kind}_total`);
  const { gauges, responses, durations } = registerGatewayMetrics(registry);
  app.addHook('onResponse', ({ method, routeOptions: { url: route = 'unknown' } }, { statusCode, elapsedTime }, done) => {
    responses.inc({ method, route, status: statusCode });
    durations.observe({ method, route }, elapsedTime / 1000);
    done();
  });
  addPlainRoute(app, {
    path: '/metrics',
    permission: READER,
    handle: async (_request, reply) => {
      const reading = await read();
      for (const { field, gauge } of gauges) gauge.set(Number(reading[field]));
      return reply.type(registry.contentType).send(await registry.metrics());
    },
  });
}
