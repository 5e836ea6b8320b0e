// Checks the PromQL expressions of the alerts and the dashboard against the metrics of nodes, gateways and feeds.
import { metricRegistries } from '../../support/metric-registries.ts';

/** Returns the metrics that do not exist or have the wrong type. Only counters have a rate. */
export function mistakesIn(expr: string): string[] {
  const metrics = Object.values(metricRegistries()).flatMap((registry) => registry.getMetricsAsArray());
  const kinds = new Map(metrics.map(({ name, type }) => [name, String(type)]));
  return [...expr.matchAll(/(\w*)\(?(?<!\w)(ledgerline_\w+)/g)].flatMap(([, around = '', name = '']) => {
    const isRate = around === 'rate' || around === 'increase';
    const histogram = kinds.get(name.replace(/_(bucket|sum|count)$/, '')) === 'histogram';
    const kind = kinds.get(name) ?? (histogram ? 'part of a histogram' : undefined);
    if (kind === undefined || kind === 'histogram') return [`there is no ${name}`];
    return isRate === (kind === 'gauge') ? [`${name} is a ${kind}`] : [];
  });
}
