// Asserts how a call that cannot succeed fails at its deadline.
import assert from 'node:assert/strict';

const FIRST_MS = 300;
const LAST_MS = 10_000;

/**
 * On a loaded machine, another step of the call may use up a short deadline, and the error then rightly names that
 * step. So the call is repeated with longer deadlines. A call that resolves fails the assertion at once.
 */
export async function assertTimesOut(
  call: (options: { readonly deadlineMs: number }) => Promise<unknown>,
  expected: object,
): Promise<void> {
  for (let deadlineMs = FIRST_MS; ; deadlineMs *= 3) {
    const calling = call({ deadlineMs });
    await assert.rejects(calling);
    try {
      return await assert.rejects(calling, expected);
    } catch (error) {
      if (deadlineMs * 3 > LAST_MS) throw error;
    }
  }
}
