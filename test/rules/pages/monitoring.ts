// Generates the references of the metrics, the log events and the audit log.
import type { Registry } from 'prom-client';
import { LOG_LINES, type LogEvent } from '../../../cmd/server/log-lines.ts';
import { LOG_MEANINGS } from '../../../cmd/server/log-meanings.ts';
import { AUDIT_EVENTS, AUDIT_FIELDS, AUDIT_OUTCOMES } from '../../../cmd/shared/audit/audit-meanings.ts';
import { type EventMeanings, FEED_EVENTS, GATEWAY_EVENTS } from '../../../cmd/shared/process-log-meanings.ts';
import { metricRegistries } from '../../support/metric-registries.ts';
import { blocks, definition, item } from './markdown.ts';

type Entry = readonly [name: string, about: readonly string[], meaning: string | undefined];

export function metricReference(): string {
  const { node, gateway, feed } = metricRegistries();
  const entries = (registry: Registry): Entry[] =>
    registry.getMetricsAsArray().map((metric) => {
      const labels: unknown = Reflect.get(metric, 'labelNames');
      return [metric.name, [String(metric.type), ...(Array.isArray(labels) ? labels : []).map((label) => `\`${label}\``)], metric.help];
    });
  return blocks(section('Nodes', entries(node)), section('Gateways', entries(gateway)), section('Feeds', entries(feed)));
}

export function logEventReference(meanings: Partial<typeof LOG_MEANINGS> = LOG_MEANINGS): string {
  const ofNodes = Object.entries(LOG_LINES).map(([event, [level]]): Entry => [event, [level], meanings[event as LogEvent]]);
  const entries = (events: EventMeanings): Entry[] => Object.entries(events).map(([event, [level, meaning]]) => [event, [level], meaning]);
  return blocks(section('Nodes', ofNodes), section('Gateways', entries(GATEWAY_EVENTS)), section('Feeds', entries(FEED_EVENTS)));
}

export function auditReference(): string {
  const entries = (meanings: Readonly<Record<string, string>>): Entry[] => Object.entries(meanings).map(([name, text]) => [name, [], text]);
  return blocks(
    section('Events', entries(AUDIT_EVENTS)),
    section('Outcomes', entries(AUDIT_OUTCOMES)),
    section('Fields', entries(AUDIT_FIELDS)),
  );
}

function section(heading: string, entries: readonly Entry[]): string {
  const sorted = [...entries].sort(([left], [right]) => (left < right ? -1 : 1));
  const items = sorted.map(([name, about, meaning]) => {
    if (!meaning) throw new Error(`add the meaning of ${name}`);
    return item(definition(name, about, meaning));
  });
  return blocks(`## ${heading}`, items.join('\n'));
}
