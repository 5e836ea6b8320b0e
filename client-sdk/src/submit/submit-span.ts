// The span of one submit, from the call to its result with all attempts. Nothing of the payload, the key, the header or
// the locks gets into it, so no message of an error does either. The tracer is the caller's: whatever it throws, the
// payment is made and answered, and only its span is missing.
import type { LedgerlineEvents } from '../api/api-events.ts';
import type { Tracer, TracerSpan } from '../api/api-tracing.ts';
import { catchRejection } from '../input/callbacks.ts';

/** Numbers of `@opentelemetry/api`. */
const SPAN_KIND_PRODUCER = 3;
const STATUS_ERROR = 2;
const FLAG_SAMPLED = 1;
const TRACEPARENT = /^00-[0-9a-f]{32}-[0-9a-f]{16}-01$/i;

export class SubmitSpan {
  /** Where the spans of the nodes belong. `undefined`: this one is not recorded, so nor are theirs. */
  readonly traceparent: string | undefined;
  readonly #span: TracerSpan | undefined;

  /** The active span of the caller becomes the parent. */
  constructor(tracer: Tracer, { partition, type }: { readonly partition: number; readonly type: string }) {
    const span = attempted(() =>
      tracer.startSpan(`submit ${type}`, {
        kind: SPAN_KIND_PRODUCER,
        attributes: {
          'messaging.system': 'ledgerline',
          'messaging.operation.name': 'submit',
          'messaging.operation.type': 'send',
          'messaging.destination.name': type,
          'messaging.destination.partition.id': String(partition),
        },
      }),
    );
    this.#span = span;
    this.traceparent = attempted(() => {
      const { traceId, spanId, traceFlags = 0 } = attempted(() => span?.spanContext()) ?? {};
      const traceparent = (traceFlags & FLAG_SAMPLED) === 0 ? '' : `00-${traceId}-${spanId}-01`;
      return TRACEPARENT.test(traceparent) ? traceparent : undefined;
    });
  }

  end({ outcome, code, offset, attempts }: Pick<LedgerlineEvents['ledgerline:submit'], 'outcome' | 'code' | 'offset' | 'attempts'>): void {
    attempted(() =>
      this.#span?.setAttributes({
        'ledgerline.outcome': outcome,
        'ledgerline.attempts': attempts,
        ...(offset === undefined ? {} : { 'ledgerline.offset': offset }),
        ...(code === undefined ? {} : { 'error.type': code }),
      }),
    );
    if (code !== undefined) attempted(() => this.#span?.setStatus({ code: STATUS_ERROR }));
    attempted(() => this.#span?.end());
  }
}

function attempted<T>(work: () => T): T | undefined {
  try {
    const result = work();
    catchRejection(result);
    return result;
  } catch {
    return undefined;
  }
}
