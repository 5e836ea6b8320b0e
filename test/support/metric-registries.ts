// The metrics that each kind of process defines, without those of Node.js.
import { Registry } from 'prom-client';
import { FeedMetrics } from '../../cmd/feeds/feed-metrics.ts';
import { registerGatewayMetrics } from '../../cmd/gateway/gateway-metrics.ts';
import { NodeMetrics } from '../../cmd/server/metrics/node-metrics.ts';

export function metricRegistries(): Readonly<Record<'node' | 'gateway' | 'feed', Registry>> {
  const gateway = new Registry();
  registerGatewayMetrics(gateway);
  return { node: new NodeMetrics('n1').registry, gateway, feed: new FeedMetrics('mirror/ledger').registry };
}
