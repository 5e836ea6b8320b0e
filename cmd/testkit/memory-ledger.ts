// Implements `memoryLedger`: validates the options, starts an in-memory node with fault injection, and connects a
// client.

import { Ledgerline, LedgerlineError, type PayloadTypes } from '@ledgerline/client';
import { namesOf, type RetiredOptions, reportRetiredOptions } from '@ledgerline/client/internal';
import type * as api from '@ledgerline/client/testing';
import { PARTITIONS_MAX } from '../../consensus/vocabulary/limits.ts';
import { Delays } from './delays.ts';
import { Faults } from './faults.ts';
import { openMemoryNode } from './memory-node.ts';
import { checkInteger, checkNames } from './options.ts';

/** A longer delay would make the node appear dead. */
const DELAY_MS_MAX = 1_000;
const SEED_MAX = 2 ** 32 - 1;
const OPTIONS = namesOf<Omit<api.MemoryLedgerOptions, keyof RetiredOptions>>()('types', 'partitions', 'seed', 'delayMs', 'startTime');

export const memoryLedger: typeof api.memoryLedger = async <Types extends PayloadTypes>(
  options: api.MemoryLedgerOptions<Types> = {},
): Promise<api.MemoryLedger<Types>> => {
  const { types } = options;
  checkNames('memoryLedger', options, OPTIONS);
  reportRetiredOptions(options);
  const partitions = checkInteger(options.partitions ?? 1, { what: 'partitions', min: 1, max: PARTITIONS_MAX });
  const seed = checkInteger(options.seed ?? 1, { what: 'seed', min: 0, max: SEED_MAX });
  const faults = new Faults(new Delays({ seed, ...checkDelay(options.delayMs ?? [0, 0]) }));
  const clock = new TestClock(options.startTime);
  const node = await openMemoryNode({ partitions, seed, wrap: (real) => faults.wrap(real), wallClock: () => clock.now() });
  const url = `ledgerline://${node.address}`;
  const ledger = await Ledgerline.connect(url, { name: 'testing', types }).catch(async (error: unknown) => {
    await node.close();
    throw error;
  });
  const advance = async (ms: number): Promise<void> => {
    clock.advance(ms, { clusterTime: node.clusterTime() });
    await node.expireDueHolds();
  };
  const close = async (): Promise<void> => {
    faults.close();
    await ledger.close();
    await node.close();
  };
  return {
    url,
    ledger,
    clock: { now: () => clock.now(), advance },
    dropNextResponse: () => faults.dropNextResponse(),
    dropResponses: (during) => faults.dropResponses(during),
    beforeNextCommit: (writer) => faults.addConcurrentWriter(() => writer(ledger)),
    close,
    [Symbol.asyncDispose]: close,
  };
};

function checkDelay(delayMs: readonly [number, number]): { readonly minMs: number; readonly maxMs: number } {
  const [minMs, maxMs] = Array.isArray(delayMs) ? delayMs : [Number.NaN, Number.NaN];
  if (minMs >= 0 && minMs <= maxMs && maxMs <= DELAY_MS_MAX) return { minMs, maxMs };
  throw new LedgerlineError('INVALID', `delayMs is [${delayMs}], not [min, max] between 0 and ${DELAY_MS_MAX}`);
}

/** The last millisecond that a `Date` can hold. */
const DATE_MS_MAX = 8.64e15;

/** The wall clock of an in-memory ledger. Tests advance it, while the node's timers keep running in real time. */
class TestClock {
  readonly #startTime: number | undefined;
  #advancedMs = 0;

  /** With `startTime` the clock moves only when it is advanced. Otherwise it follows `Date`. Throws `INVALID`. */
  constructor(startTime: Date | number | undefined) {
    this.#startTime = startTime === undefined ? undefined : millisecondsOf(startTime);
  }

  /** Unix time in milliseconds. */
  now(): number {
    return (this.#startTime ?? Date.now()) + this.#advancedMs;
  }

  /** Advances from the log's timestamp if that is later, as after a fake `Date` was set back. Throws `INVALID`. */
  advance(ms: number, { clusterTime }: { readonly clusterTime: number }): void {
    const now = this.now();
    const from = Math.max(now, clusterTime);
    checkInteger(ms, { what: 'the number of milliseconds to advance', min: 0, max: DATE_MS_MAX - from });
    this.#advancedMs += from + ms - now;
  }
}

function millisecondsOf(startTime: Date | number): number {
  // Not `instanceof Date`: fake timers replace the class.
  const ms = typeof startTime === 'object' && typeof startTime?.getTime === 'function' ? startTime.getTime() : startTime;
  if (typeof ms === 'number' && Number.isSafeInteger(ms) && ms >= 0 && ms <= DATE_MS_MAX) return ms;
  throw new LedgerlineError('INVALID', `startTime is ${String(startTime)}, not a Date or a whole number of milliseconds since 1970`);
}
