// The spans of a real in-process node, as a collector receives them.
import assert from 'node:assert/strict';
import { after, before, beforeEach, describe, test } from 'node:test';
import { Ledgerline } from '@ledgerline/client';
import type { Tracer } from '@opentelemetry/api';
import { BasicTracerProvider, InMemorySpanExporter, SimpleSpanProcessor } from '@opentelemetry/sdk-trace-base';
import { NodeTracing } from '../../../../../cmd/server/tracing/node-tracing.ts';
import { type MemoryNode, openMemoryNode } from '../../../../../cmd/testkit/memory-node.ts';
import { Collector } from '../../../../support/collector.ts';
import { entry } from '../../../../support/entries.ts';
import { failureOf } from '../../../../support/sdk-world.ts';
import { until } from '../../../../support/until.ts';

describe('the spans of a node', () => {
  const told: string[] = [];
  const own = new InMemorySpanExporter();
  const tracer: Tracer = new BasicTracerProvider({ spanProcessors: [new SimpleSpanProcessor(own)] }).getTracer('payments');
  let collector: Collector;
  let tracing: NodeTracing;
  let node: MemoryNode;
  let ledger: Ledgerline;

  before(async () => {
    collector = await Collector.open();
    tracing = new NodeTracing({
      node: 'n1',
      endpoint: collector.endpoint,
      failed: () => told.push('failed'),
      recovered: () => told.push('recovered'),
    });
    node = await openMemoryNode({ partitions: 1, seed: 1, wrap: (seen) => seen, tracing });
    ledger = await Ledgerline.connect(`ledgerline://${node.address}`, { tracer });
  });
  after(async () => {
    await ledger.close();
    await node.close();
    await tracing.close();
    collector.close();
  });
  beforeEach(() => {
    collector.spans.length = 0;
    own.reset();
  });

  test("each stage of a submit is a child of the node's span, which is a child of the client's span", async () => {
    await ledger.submit({ type: 'secret-type', deltas: [{ put: 'secret-account', value: 'secret-value' }], key: 'secret-key' });
    await until(() => collector.spans.length > 0);
    const client = own.getFinishedSpans()[0]?.spanContext() ?? assert.fail();
    const submit = collector.spans.find(({ name }) => name === 'submit') ?? assert.fail();
    assert.deepEqual([submit.traceId, submit.parentSpanId, submit.instance], [client.traceId, client.spanId, 'n1']);
    const steps = collector.spans.filter((span) => span !== submit);
    assert.deepEqual(
      steps.map(({ name }) => name),
      ['admit', 'append', 'sync', 'commit', 'apply'],
    );
    let from = submit.startTimeUnixNano;
    for (const step of steps) {
      assert.deepEqual([step.traceId, step.parentSpanId, step.startTimeUnixNano], [client.traceId, submit.spanId, from]);
      from = step.endTimeUnixNano;
    }
    assert.equal(from, submit.endTimeUnixNano);
    assert.doesNotMatch(JSON.stringify(collector.spans), /secret/);
  });

  test('a rejection records its code, and a duplicate has no stage spans', async () => {
    const input = { type: 't', data: 'd', key: 'twice' };
    await ledger.submit(input);
    await ledger.submit(input);
    await failureOf(ledger.submit({ ...input, data: 'other' }));
    await until(() => collector.spans.length === 8);
    const submits = collector.spans.filter(({ name }) => name === 'submit');
    assert.deepEqual(
      submits.map(({ spanId }) => collector.spans.filter(({ parentSpanId }) => parentSpanId === spanId).length),
      [5, 0, 0],
    );
    const refused = submits[2]?.attributes.find(({ key }) => key === 'error.type');
    assert.deepEqual([refused?.value, submits[2]?.status.code], [{ stringValue: 'KEY_REUSED' }, 2]);
  });

  test('an unsampled request or an invalid traceparent creates no span', async () => {
    for (const wrong of ['', 'nonsense', `00-${'0'.repeat(32)}-${'1'.repeat(16)}-01`, `00-${'1'.repeat(32)}-${'1'.repeat(16)}-00`])
      tracing.received(1, wrong)({ kind: 'committed', offset: 1, duplicate: false });
    await ledger.submit({ type: 't', data: 'd' });
    await until(() => collector.spans.length > 0);
    assert.equal(collector.spans.length, 6);
  });

  test('stages that are unfinished when the response is sent are omitted', async () => {
    const answer = tracing.received(2, `00-${'1'.repeat(32)}-${'1'.repeat(16)}-01`);
    tracing.steps.appended(2, [entry({ index: 1, firstOffset: 1, count: 1 })]);
    answer({ kind: 'accepted', offset: 1, duplicate: false });
    await until(() => collector.spans.length > 0);
    assert.deepEqual(
      collector.spans.map(({ name }) => name),
      ['admit', 'submit'],
    );
  });

  test('a collector outage is logged once, as is its recovery', async () => {
    collector.status = 400;
    for (let times = 0; times < 2; times++) await ledger.submit({ type: 't', data: 'd' });
    await until(() => told.length > 0);
    collector.status = 200;
    await ledger.submit({ type: 't', data: 'd' });
    await until(() => told.length > 1);
    assert.deepEqual(told, ['failed', 'recovered']);
  });
});
