// Every event that a process logs or audits has a meaning in the generated reference.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { LINE_TABLES, LOG_LINES } from '../../../cmd/server/log-lines.ts';
import { LOG_MEANINGS } from '../../../cmd/server/log-meanings.ts';
import { AUDIT_EVENTS } from '../../../cmd/shared/audit/audit-meanings.ts';
import { FEED_EVENTS, GATEWAY_EVENTS } from '../../../cmd/shared/process-log-meanings.ts';
import { files, read } from '../repository.ts';
import { logEventReference } from './monitoring.ts';

test('the event names of a node are unique', () => {
  assert.deepEqual(
    LINE_TABLES.flatMap((lines) => Object.keys(lines)),
    Object.keys(LOG_LINES),
  );
});

test('the reference rejects an event of a node that has no meaning', () => {
  const { outage: _, ...others } = LOG_MEANINGS;
  assert.throws(() => logEventReference(others), /add the meaning of outage/);
});

for (const [folder, meanings] of Object.entries({
  'cmd/gateway': GATEWAY_EVENTS,
  'cmd/feeds': FEED_EVENTS,
  'cmd/shared/audit': AUDIT_EVENTS,
})) {
  test(`every event that ${folder} names has a meaning`, () => {
    const eventsIn = (text: string): string[] => [...text.matchAll(/\sevent(?::| =) '([\w-]+)'/gi)].map(([, event = '']) => event);
    const unexplained = (text: string): string[] => eventsIn(text).filter((event) => !(event in meanings));
    const source = files(`${folder}/*.ts`).map(read).join('\n');
    assert.notDeepEqual(eventsIn(source), []);
    assert.deepEqual(unexplained(source), []);
    assert.deepEqual(unexplained("log.warn({ event: 'planted' });"), ['planted']);
  });
}
