// The NATS stream of a deployed publisher, and the check that it has each transaction once and in order, also across a
// restore. The broker requires TLS and a password, so the deployment must deliver both files to the publisher.
import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import type { Ledgerline } from '@ledgerline/client';
import { type CleanupScope, SETTLE_MS, until } from '../processes.ts';
import type { TestDestination } from './broker.ts';
import { startNats, type TestNats } from './nats.ts';

const STREAM = 'LEDGER';

interface Event {
  readonly offset: number;
  readonly type: string;
  readonly place?: string | undefined;
}

export class PublishedStream {
  /** The keys that select the stream, in the chart's values and in site.yaml. */
  readonly settings: { readonly to: string; readonly stream: string; readonly from: string };
  readonly #broker: TestNats;
  readonly #destination: TestDestination;
  /** Includes the transactions that a restore has lost, because the broker keeps them. */
  readonly #expected: string[] = [];
  #checkedOffset = 0;
  #isRewound = false;

  private constructor(broker: TestNats, destination: TestDestination) {
    this.settings = { to: broker.url, stream: STREAM, from: 'beginning' };
    this.#broker = broker;
    this.#destination = destination;
  }

  /** `host` is the address at which the machines of a rig reach this process. */
  static async start(scope: CleanupScope, host: string): Promise<PublishedStream> {
    const broker = await startNats(scope, { host, hasTls: true, password: randomUUID() });
    return new PublishedStream(broker, await broker.create(STREAM, { subjects: ['ledgerline.>'] }));
  }

  /** The flags of `publish run` that select the stream. */
  get flags(): readonly string[] {
    return ['--to', this.settings.to, '--stream', STREAM, ...this.#broker.accessFlags];
  }

  /** The content of the file that the publisher needs for a flag. */
  fileFor(flag: '--broker-ca' | '--credentials-file'): Promise<string> {
    const flags = this.#broker.accessFlags;
    return readFile(flags[flags.indexOf(flag) + 1] ?? assert.fail(flag), 'utf8');
  }

  /** Waits for the publisher, and compares the whole stream with partition 1. Nothing may write meanwhile. */
  async check(ledger: Ledgerline): Promise<void> {
    const [from, to] = [this.#checkedOffset + 1, await ledger.committedOffset()];
    assert.ok(from <= to, 'nothing has committed since the last check');
    for await (const transaction of ledger.tail({ from, to })) if (!transaction.isVoid) this.#expected.push(describe(transaction));
    this.#checkedOffset = to;
    const events = async () => (await this.#destination.read()).map(({ body }) => JSON.parse(body));
    const read = async () => (await events()).flatMap(({ type, data }) => (type === 'log.rewound' ? [] : describe(data)));
    await until(`the stream ends with ${this.#expected.at(-1)}`, async () => (await read()).at(-1) === this.#expected.at(-1), SETTLE_MS);
    assert.deepEqual(await read(), this.#expected);
    const isAnnounced = (await events()).some(({ type, data }) => type === 'log.rewound' && data.cluster === ledger.cluster);
    assert.ok(isAnnounced || !this.#isRewound, 'the stream lacks log.rewound');
  }

  /** Expects the stream to continue after this offset of a restored cluster. */
  rewindTo(offset: number): void {
    assert.ok(offset < this.#checkedOffset, 'the restore loses no published event');
    this.#checkedOffset = offset;
    this.#isRewound = true;
  }
}

/** `place` has a digest of the log, so a lost transaction differs from its resubmission at the same offset. */
function describe({ offset, type, place }: Event): string {
  return `${offset} ${type} ${place}`;
}
