// The progress of a long read: when it appears on a terminal, and that nothing remains of it.
import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { maybeReadProgress } from '../../../../../cmd/cli/common/progress.ts';

type Client = Parameters<typeof maybeReadProgress>[0];

const SHOW_CURSOR = '\x1b[?25h';
const CLEAR_LINE = '\x1b[2K';

/** Makes stderr a terminal, and stops the clock. `take` returns what was written since its last call. */
async function open(t: TestContext, { isTerminal = true, format = 'table' } = {}) {
  const { isTTY } = process.stderr;
  t.after(() => Object.assign(process.stderr, { isTTY }));
  process.stderr.isTTY = true;
  const clock = { ms: 0 };
  const written: string[] = [];
  t.mock.method(performance, 'now', () => clock.ms);
  t.mock.method(process.stderr, 'write', (text: string) => written.push(text) > 0);
  const progress = await maybeReadProgress({ isTerminal, render: { format } as Client['render'] });
  return { progress, clock, take: () => written.splice(0).join('') };
}

test('a read shows a bar after half a second without output, and clears it', async (t) => {
  const { progress, clock, take } = await open(t);
  for (const done of [20, 60]) {
    clock.ms += 499;
    progress.onProgress({ done, total: 80 });
    assert.equal(take(), '');
    clock.ms += 1;
    progress.onProgress({ done, total: 80 });
    const bar = take();
    progress.clear();
    assert.match(bar, new RegExp(`reading \\S+ ${(100 * done) / 80}% \\| ${done}/80 transactions`));
    const cleared = take();
    assert.ok(cleared.includes(SHOW_CURSOR) && cleared.endsWith(CLEAR_LINE), JSON.stringify(cleared));
  }
});

for (const options of [{ isTerminal: false }, { format: 'json' }]) {
  test(`a read shows no progress with ${JSON.stringify(options)}`, async (t) => {
    const { progress, clock, take } = await open(t, options);
    clock.ms += 60_000;
    progress.onProgress({ done: 1, total: 2 });
    progress.showText(() => assert.fail('the text is not needed'));
    progress[Symbol.dispose]();
    assert.equal(take(), '');
  });
}
