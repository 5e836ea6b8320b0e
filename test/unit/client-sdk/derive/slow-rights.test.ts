// The view or consumer of a scoped caller makes progress although every query for its rights is slow.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { sleep } from '#client-sdk/dist/src/cluster/backoff.js';
import { CallerCheck } from '#client-sdk/dist/src/derive/caller-check.js';
import { useMockTime } from '../../../support/mock-time.ts';

test('a query for the rights that takes four seconds succeeds at its second attempt', async (t) => {
  const pass = useMockTime(t);
  const { signal: open } = new AbortController();
  const committedOffset = async ({ signal = open }: { readonly signal?: AbortSignal | undefined } = {}): Promise<number> => {
    await sleep(4_000, signal);
    signal.throwIfAborted();
    return 0;
  };
  const check = new CallerCheck({
    ledger: { committedOffset, tail: () => assert.fail('the log is empty') },
    caller: () => ({ name: 'new', isScoped: true }),
    ...{ label: 'the view', filter: {}, acceptHint: () => '', signal: open },
  });
  const attempt = async (): Promise<string> => {
    const outcome = check.admit(new Map([[1, { name: 'old', filter: {} }]])).then(
      () => 'admitted',
      ({ code }) => code,
    );
    await pass(5_000);
    return outcome;
  };
  assert.deepEqual([await attempt(), await attempt()], ['UNREACHABLE', 'admitted']);
});
