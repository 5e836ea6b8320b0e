// The node:test reporter of each test process. It writes one line of JSON for each result, and a final `end`.
import type { TestEvent } from 'node:test/reporters';

/** Starts the name of the pseudo-test that precedes the tests of each file in a shared process. */
export const FILE_MARKER = 'Tests of test/';

export interface TestResult {
  readonly kind: 'passed' | 'failed' | 'skipped';
  readonly name: string;
  /** The reason for a skip, or the first line of a failure. */
  readonly detail: string;
}

export type ReportLine =
  | TestResult
  /** The following lines belong to this file. */
  | { readonly kind: 'file'; readonly source: string }
  /** A top-level test or suite has ended. */
  | { readonly kind: 'duration'; readonly ms: number }
  | { readonly kind: 'end' };

function* linesOf(event: TestEvent): Generator<ReportLine> {
  if (event.type !== 'test:pass' && event.type !== 'test:fail') return;
  const { name, nesting, details } = event.data;
  const skip = event.data.skip ?? event.data.todo ?? false;
  // Unlike in node:test, a failure also counts if the test is marked as skipped or as to-do.
  if (event.type === 'test:fail') {
    const { failureType, message } = event.data.details.error as Error & { readonly failureType?: string };
    if (failureType !== 'subtestsFailed') yield { kind: 'failed', name, detail: message.split('\n', 1)[0] ?? '' };
  } else if (name.startsWith(FILE_MARKER)) yield { kind: 'file', source: name.slice(FILE_MARKER.length) };
  else if (skip !== false) yield { kind: 'skipped', name, detail: skip === true ? 'no reason given' : skip };
  else if (details.type !== 'suite') yield { kind: 'passed', name, detail: '' };
  if (nesting === 0) yield { kind: 'duration', ms: details.duration_ms };
}

// biome-ignore lint/style/noDefaultExport: node:test loads the default export of a reporter.
export default async function* report(events: AsyncIterable<TestEvent>): AsyncGenerator<string> {
  for await (const event of events) for (const line of linesOf(event)) yield `${JSON.stringify(line)}\n`;
  yield `${JSON.stringify({ kind: 'end' } satisfies ReportLine)}\n`;
}
