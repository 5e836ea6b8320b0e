// Collects the process warnings of one test.
import type { TestContext } from 'node:test';

/** Replaces `process.emitWarning` until the test ends. The returned list grows with each warning's message. */
export function collectWarnings(context: TestContext): readonly string[] {
  const messages: string[] = [];
  context.mock.method(process, 'emitWarning', (warning: string | Error) => messages.push(String(warning)));
  return messages;
}
