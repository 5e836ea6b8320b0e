// The node:test reporter of each test process. It writes one line of JSON for each result, and a final `end`.
import type { TestEvent } from 'node:test/reporters';

export interface TestResult {
  readonly kind: 'passed' | 'failed' | 'skipped';
  /** The compiled file that declares the test. This can be a shared helper. */
  readonly declaredIn: string;
  readonly name: string;
  /** The reason for a skip, or the first line of a failure. */
  readonly detail: string;
}

export type ReportLine =
  | TestResult
  /** A top-level test or suite has ended. */
  | { readonly kind: 'duration'; readonly declaredIn: string; readonly ms: number }
  | { readonly kind: 'end' };

function* linesOf(event: TestEvent): Generator<ReportLine> {
  if (event.type !== 'test:pass' && event.type !== 'test:fail') return;
  const { file: declaredIn = '', name, nesting, details } = event.data;
  const skip = event.data.skip ?? event.data.todo ?? false;
  // Unlike in node:test, a failure also counts if the test is marked as skipped or as to-do.
  if (event.type === 'test:fail') {
    const { failureType, message } = event.data.details.error as Error & { readonly failureType?: string };
    if (failureType !== 'subtestsFailed') yield { kind: 'failed', declaredIn, name, detail: message.split('\n', 1)[0] ?? '' };
  } else if (skip !== false) yield { kind: 'skipped', declaredIn, name, detail: skip === true ? 'no reason given' : skip };
  else if (details.type !== 'suite') yield { kind: 'passed', declaredIn, name, detail: '' };
  if (nesting === 0) yield { kind: 'duration', declaredIn, ms: details.duration_ms };
}

// biome-ignore lint/style/noDefaultExport: node:test loads the default export of a reporter.
export default async function* report(events: AsyncIterable<TestEvent>): AsyncGenerator<string> {
  for await (const event of events) for (const line of linesOf(event)) yield `${JSON.stringify(line)}\n`;
  yield `${JSON.stringify({ kind: 'end' } satisfies ReportLine)}\n`;
}
