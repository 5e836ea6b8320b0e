// The appends to one follower: what is sent, where appends are split, and what is never sent.

import { deepStrictEqual, ok, strictEqual } from 'node:assert/strict';
import { test } from 'node:test';
import { CachePool } from '../../../../../consensus/node/background/cache-pool.ts';
import { WorkMeter } from '../../../../../consensus/node/fitness/work-meter.ts';
import { EntryCache } from '../../../../../consensus/node/log/entry-cache.ts';
import { EntryReader } from '../../../../../consensus/node/log/entry-reader.ts';
import type { LogBases } from '../../../../../consensus/node/log/log-bases.ts';
import { AppendSender, COALESCE_BYTES } from '../../../../../consensus/node/peers/append-sender.ts';
import {
  CATCH_UP_BYTES_MAX,
  CATCH_UP_ENTRIES_MAX,
  COMMIT_NOTICE_MS_MAX,
  COMMIT_NOTICE_MS_MIN,
  ENTRY_OVERHEAD_BYTES,
  ENTRY_PAYLOAD_BYTES_MAX,
} from '../../../../../consensus/vocabulary/limits.ts';
import type { Append, PeerMessage } from '../../../../../consensus/vocabulary/messages.ts';
import type { Entry, NodeId } from '../../../../../consensus/vocabulary/types.ts';
import { entry } from '../../../../support/entries.ts';
import { MemoryLog } from '../../../../support/memory-log.ts';
import { partitionContext } from '../../../../support/partition-context.ts';
import { VirtualTime } from '../../../../support/virtual-time.ts';

type Sent = Extract<PeerMessage, { readonly entries: unknown }>;

const N1 = 'n1' as NodeId;
const N2 = 'n2' as NodeId;

/** A sender over a log with these payloads from index 1 on. All entries have term 1, and none is cached. */
class Sending {
  readonly log = new MemoryLog();
  readonly sent: Sent[] = [];
  /** The number of entries in each read. */
  readonly reads: number[] = [];
  readonly sender: AppendSender;
  readonly time = new VirtualTime();

  constructor(payloads: readonly number[]) {
    this.log.entries = payloads.map((bytes, at) => entry({ index: at + 1, bytes }));
    const read = this.log.read.bind(this.log);
    this.log.read = async (options) => {
      const entries = await read(options);
      this.reads.push(entries.length);
      return entries;
    };
    const { log, sent } = this;
    const send = (_: NodeId, message: PeerMessage) => void ('entries' in message && sent.push(message));
    const bases = {
      get core() {
        return log.base;
      },
    };
    this.sender = new AppendSender(partitionContext({ transport: { send }, timers: this.time }), {
      to: N2,
      reader: new EntryReader(new EntryCache(new CachePool(1000)), log, () => undefined, new WorkMeter(() => 0)),
      bases: bases as LogBases,
    });
  }

  /** Pushes an append of entries `from`..`to`. Returns the last index sent, or `undefined` if nothing was sent. */
  async push(from: number, to: number, fields: Partial<Append> = {}): Promise<number | undefined> {
    const count = this.sent.length;
    this.sender.push(appendOf(from, to, fields));
    await settled();
    strictEqual(this.sent.length <= count + 1, true);
    const message = this.sent[count]?.message;
    return message === undefined ? undefined : message.previousIndex + message.terms.length;
  }
}

/** An append as the core builds it, without knowing the sizes. */
function appendOf(from: number, to: number, fields: Partial<Append> = {}): Append {
  const terms = Array.from({ length: to - from + 1 }, () => 1);
  const previous = { previousIndex: from - 1, previousTerm: from === 1 ? 0 : 1 };
  return {
    kind: 'append',
    from: N1,
    to: N2,
    term: 3,
    ...previous,
    terms,
    sizes: terms.map(() => ENTRY_OVERHEAD_BYTES),
    commit: 0,
    ...fields,
  };
}

async function settled(): Promise<void> {
  for (let turn = 0; turn < 200; turn++) await Promise.resolve();
}

function bytesOf({ entries }: Sent): number {
  return entries.reduce((sum, { payload }) => sum + payload.length + ENTRY_OVERHEAD_BYTES, 0);
}

/** Checks that each append continues the real log and describes its entries correctly. */
function checkSent({ sent, log }: Sending): void {
  for (const { message, entries, digestBefore } of sent) {
    const { previousIndex, previousTerm, terms, sizes } = message;
    const previous = previousIndex === log.base.index ? log.base : log.at(previousIndex);
    strictEqual(previousTerm, previous.term);
    deepStrictEqual(digestBefore, previous.digest);
    deepStrictEqual(
      entries,
      terms.map((_, at) => log.at(previousIndex + 1 + at)),
    );
    deepStrictEqual(
      terms,
      entries.map(({ term }) => term),
    );
    deepStrictEqual(
      sizes,
      entries.map(({ payload }) => payload.length + ENTRY_OVERHEAD_BYTES),
    );
  }
}

/** Catches a follower up as the core does, continuing from the last acknowledged index. */
async function catchUp(sending: Sending): Promise<void> {
  for (let from = 1; from <= sending.log.lastIndex; ) {
    const to = await sending.push(from, Math.min(sending.log.lastIndex, from + CATCH_UP_ENTRIES_MAX - 1));
    strictEqual(to !== undefined && to >= from, true, 'every append brings the follower on');
    from = (to ?? 0) + 1;
  }
}

test('all requested small entries are sent, with their real sizes', async () => {
  const sending = new Sending(Array.from({ length: 5000 }, () => 10));
  await catchUp(sending);
  deepStrictEqual(
    sending.sent.map(({ entries }) => entries.length),
    [CATCH_UP_ENTRIES_MAX, CATCH_UP_ENTRIES_MAX, 5000 - 2 * CATCH_UP_ENTRIES_MAX],
  );
  checkSent(sending);
  // No entry is sent twice: each append starts where the previous one ended.
  strictEqual(
    sending.reads.reduce((sum, count) => sum + count, 0),
    5000,
  );
});

test('entries that exactly fill a message are sent in one, and one more byte makes two', async () => {
  const half = CATCH_UP_BYTES_MAX / 2 - ENTRY_OVERHEAD_BYTES;
  strictEqual(await new Sending([half, half]).push(1, 2), 2);
  strictEqual(await new Sending([half, half + 1]).push(1, 2), 1);
});

test('a message never exceeds the limit, unless it holds a single larger entry', async () => {
  const large = ENTRY_PAYLOAD_BYTES_MAX;
  const sending = new Sending([large, 10, 10, large, large, 10, 300_000, 300_000, 300_000, 300_000, 10]);
  await catchUp(sending);
  checkSent(sending);
  for (const message of sending.sent) strictEqual(message.entries.length === 1 || bytesOf(message) <= CATCH_UP_BYTES_MAX, true);
  deepStrictEqual(
    sending.sent.map(({ entries }) => entries.length),
    [1, 2, 1, 1, 4, 2],
  );
});

test('no append or probe is sent for entries whose terms differ from those that the core named', async () => {
  const sending = new Sending([10, 10, 10]);
  strictEqual(await sending.push(1, 3, { terms: [1, 1, 2] }), undefined);
  strictEqual(await sending.push(2, 3, { previousTerm: 2, terms: [2, 2] }), undefined);
  strictEqual(await sending.push(2, 3, { previousTerm: 2, terms: [] }), undefined);
  strictEqual(await sending.push(2, 3), 3);
});

test('an entry that replaced the last one sent is read again', async () => {
  const sending = new Sending([10, 10, 10]);
  strictEqual(await sending.push(1, 2), 2);
  const [first] = sending.log.entries;
  sending.log.entries = [first as Entry, entry({ index: 2, term: 2 }), entry({ index: 3, term: 2 })];
  strictEqual(await sending.push(3, 3, { previousTerm: 2, terms: [2] }), 3);
  checkSent({ ...sending, log: sending.log, sent: sending.sent.slice(1) } as Sending);
});

test('an append stops before damage, and nothing is sent at damage', async () => {
  const sending = new Sending([10, 10, 10, 10]);
  sending.log.corrupt(3, 3, { noticed: true });
  strictEqual(await sending.push(1, 4), 2);
  strictEqual(await sending.push(3, 4), undefined);
  strictEqual(await sending.push(3, 2), 2);
});

test('an empty append probes a position, and reads only the entry there', async () => {
  const sending = new Sending(Array.from({ length: 100 }, () => 10));
  strictEqual(await sending.push(51, 50), 50);
  deepStrictEqual(sending.reads, [1]);
  strictEqual(await sending.push(51, 60), 60);
  deepStrictEqual(sending.reads, [1, 51]);
  strictEqual(await sending.push(51, 50), 50);
  strictEqual(await sending.push(61, 60), 60);
  deepStrictEqual(sending.reads, [1, 51], 'where the last append began and ended is known');
});

test('concurrent appends are sent in order', async () => {
  const sending = new Sending(Array.from({ length: 100 }, () => 10));
  for (let from = 1; from <= 91; from += 10) sending.sender.push(appendOf(from, from + 9));
  await settled();
  deepStrictEqual(
    sending.sent.map(({ message }) => message.previousIndex),
    [0, 10, 20, 30, 40, 50, 60, 70, 80, 90],
  );
  checkSent(sending);
  deepStrictEqual(sending.reads, [100]);
});

test('entries before the start of the log are not sent', async () => {
  const sending = new Sending([10, 10, 10]);
  sending.log.base = { index: 2, term: 1, nextOffset: 3, digest: sending.log.at(2).digest };
  sending.log.entries = sending.log.entries.slice(2);
  strictEqual(await sending.push(2, 3), undefined);
  strictEqual(await sending.push(3, 3), 3);
  checkSent(sending);
});

test('a commit-only append waits for the next entries, which carry the commit index too', async () => {
  const sending = new Sending(Array.from({ length: 9 }, () => 10));
  strictEqual(await sending.push(1, 3), 3);
  strictEqual(await sending.push(4, 3, { commit: 2 }), undefined);
  strictEqual(await sending.push(4, 3, { commit: 3 }), undefined);
  strictEqual(await sending.push(4, 5, { commit: 3 }), 5);
  await sending.time.pass(3 * COMMIT_NOTICE_MS_MIN);
  strictEqual(sending.sent.length, 2);
  strictEqual(sending.time.running, 0);
});

test('if no entries follow, the newest commit index is sent once after a short delay', async () => {
  const sending = new Sending([10, 10, 10]);
  await sending.push(1, 3);
  await sending.push(4, 3, { commit: 2 });
  await sending.push(4, 3, { commit: 3 });
  await sending.time.pass(2 * COMMIT_NOTICE_MS_MIN);
  deepStrictEqual(
    sending.sent.map(({ message, entries }) => [entries.length, message.commit]),
    [
      [3, 0],
      [0, 3],
    ],
  );
});

/** The delay until a commit is announced, if it happened `tookMs` after its entries were sent. */
async function newsMs(tookMs: number): Promise<number> {
  const sending = new Sending([10]);
  await sending.push(1, 1);
  await sending.time.pass(tookMs);
  await sending.push(2, 1, { commit: 1 });
  const since = sending.time.now;
  await sending.time.until(() => sending.sent.length === 2);
  return sending.time.now - since;
}

test('the delay of a commit notification grows with the commit latency, within limits', async () => {
  for (const [tookMs, from] of [
    [0, COMMIT_NOTICE_MS_MIN],
    [11, 11],
    [500, COMMIT_NOTICE_MS_MAX],
  ] as const) {
    const ms = await newsMs(tookMs);
    // `until` polls every 5 ms.
    ok(ms >= from && ms <= from + COMMIT_NOTICE_MS_MIN + 5, `${ms}, not ${from}`);
  }
});

test('a deferred commit index is sent immediately on request, and dropped once another message carries it', async () => {
  const sending = new Sending([10, 10, 10]);
  await sending.push(1, 3);
  await sending.push(4, 3, { commit: 2 });
  sending.sender.flush();
  sending.sender.flush();
  await sending.push(4, 3, { commit: 3 });
  sending.sender.discard();
  await sending.time.pass(3 * COMMIT_NOTICE_MS_MIN);
  deepStrictEqual(
    sending.sent.map(({ message }) => message.commit),
    [0, 2],
  );
});

for (const [name, next, expected] of [
  ['fills the size limit', appendOf(4, 4, { sizes: [COALESCE_BYTES - 1] }), [1, 3]],
  ['is large', appendOf(4, 4, { sizes: [COALESCE_BYTES] }), [1, 2, 1]],
  ['has committed entries', appendOf(4, 4, { commit: 4 }), [1, 2, 1]],
  ['has another term', appendOf(4, 4, { term: 4 }), [1, 2, 1]],
  ['does not continue them', appendOf(1, 4), [1, 2, 4]],
] as const) {
  test(`coalesced appends are sent when the next one ${name}`, async () => {
    const sending = new Sending([10, 10, 10, 10]);
    for (const append of [appendOf(1, 1), appendOf(2, 2), appendOf(3, 3), next]) sending.sender.push(append, { canWait: true });
    await settled();
    deepStrictEqual(
      sending.sent.map(({ entries }) => entries.length),
      expected,
    );
    checkSent(sending);
  });
}
