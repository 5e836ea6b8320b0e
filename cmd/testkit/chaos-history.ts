// Implements `chaosHistory`: appends a service's writes to a history file (docs/reference/chaos.md).
import { randomUUID } from 'node:crypto';
import { appendFileSync } from 'node:fs';
import { basename } from 'node:path';
import { LedgerlineError } from '@ledgerline/client';
import type * as api from '@ledgerline/client/testing';
import { jsonLine } from '../../rpc/formats/printable.ts';

export const chaosHistory: typeof api.chaosHistory = (path = process.env.CHAOS_HISTORY) => {
  if (path === undefined || path === '') return { record: (_, call) => call() };
  // A synchronous append survives SIGKILL, and worker processes can share the file.
  const append = (line: object): void =>
    appendFileSync(path, `${jsonLine(JSON.stringify(line, (_, value) => (typeof value === 'bigint' ? `${value}` : value)))}\n`);
  // The checker compares times exactly only within one client, because each process has its own clock.
  const client = `${basename(path, '.ndjson')}:${process.pid}`;
  return {
    async record(write, call) {
      const line = { id: randomUUID(), client, ...write, start: now() };
      append({ ...line, outcome: 'unknown' });
      // The wrapper turns a synchronous exception into a rejection.
      const receipt = await (async () => call())().catch((error: unknown) => {
        append({ ...line, ...partitionOf(LedgerlineError.is(error) ? error.key : undefined), end: now(), ...outcomeOf(error) });
        throw error;
      });
      append({ ...line, ...partitionOf(receipt), end: now(), outcome: 'ok', offset: receipt.offset, duplicate: receipt.duplicate });
      return receipt;
    },
  };
};

/** An error from outside the SDK may have been thrown after the commit, so its outcome is unknown. */
function outcomeOf(error: unknown): object {
  if (!LedgerlineError.is(error)) return { outcome: 'unknown', error: error instanceof Error ? error.name : 'Error' };
  const { code, offset, reason, duplicate } = error;
  if (error.outcome === 'unknown') return { outcome: 'unknown', error: code };
  return code === 'DECLINED' ? { outcome: 'declined', error: code, offset, reason, duplicate } : { outcome: 'refused', error: code };
}

/** The partition in which the call really ran, from its receipt or the key of its error. */
function partitionOf(source: object | undefined): object {
  return source !== undefined && 'partition' in source && source.partition !== undefined ? { partition: source.partition } : {};
}

/** The current time for a history record. Fake timers do not affect it. */
function now(): number {
  return performance.timeOrigin + performance.now();
}
