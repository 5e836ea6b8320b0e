// The events that the client publishes on node:diagnostics_channel, for metrics and traces. An event is created only if
// its channel has a subscriber.
import { type Channel, channel } from 'node:diagnostics_channel';
import type { ErrorCode, KeyInput } from './api.ts';

/**
 * The message type of each diagnostics channel, by channel name.
 *
 * Each item that `transferMany` sends has its own event and span. Both also report a duplicate as `committed`, so they
 * count calls rather than payments. A span whose `isRecording()` returns false at its start is ended at once.
 */
export interface LedgerlineEvents {
  /** A submit has completed. Published in the asynchronous context of the call, so a tracer sees the caller's span. */
  readonly 'ledgerline:submit': {
    /** The number of the partition. */
    readonly partition: number;
    /** The type of the transaction. */
    readonly type: string;
    /** The idempotency key of the transaction. */
    readonly key: KeyInput;
    /** `committed`, or the `outcome` of the error. */
    readonly outcome: 'committed' | 'none' | 'unknown';
    /** The error code. `undefined` on success. */
    readonly code: ErrorCode | undefined;
    /** The offset of the committed transaction. `undefined` on failure. */
    readonly offset: number | undefined;
    /** The number of times that the transaction was sent. */
    readonly attempts: number;
    /** The duration of the call, in milliseconds. */
    readonly durationMs: number;
  };
  /** `transact` runs its function again, usually after a conflict with a concurrent transaction. */
  readonly 'ledgerline:rerun': {
    /** The number of the partition. */
    readonly partition: number;
    /** The type of the transaction. */
    readonly type: string;
    /** The number of runs so far, starting at 1. */
    readonly attempts: number;
    /** Why the last run failed: CONFLICT, STALE or TOO_LATE. */
    readonly code: ErrorCode;
    /** The name of the conflicting lock, if there is one. */
    readonly lock: Uint8Array | undefined;
  };
  /** A tail has lost its connection, or could not reach any node, and is reconnecting. */
  readonly 'ledgerline:reconnect': {
    /** The number of the partition. */
    readonly partition: number;
    /** The number of consecutive attempts, starting at 1. */
    readonly attempt: number;
    /** The error that ended the last attempt. */
    readonly cause: unknown;
  };
  /** The client has discovered a new leader. */
  readonly 'ledgerline:leader': {
    /** The number of the partition. */
    readonly partition: number;
    /** The id of the new leader. */
    readonly leader: string;
    /** The id of the previous leader. `undefined` for the first leader that this client discovers. */
    readonly previous: string | undefined;
  };
}

const CHANNELS: { readonly [Name in keyof LedgerlineEvents]: Channel } = {
  'ledgerline:submit': channel('ledgerline:submit'),
  'ledgerline:rerun': channel('ledgerline:rerun'),
  'ledgerline:reconnect': channel('ledgerline:reconnect'),
  'ledgerline:leader': channel('ledgerline:leader'),
};

/** Whether the channel has a subscriber. */
export function hasSubscribers(name: keyof LedgerlineEvents): boolean {
  return CHANNELS[name].hasSubscribers;
}

/**
 * Creates and publishes an event if the channel has a subscriber. A subscriber's exception does not reach the caller.
 */
export function publishEvent<Name extends keyof LedgerlineEvents>(name: Name, event: () => LedgerlineEvents[Name]): void {
  if (hasSubscribers(name)) CHANNELS[name].publish(event());
}
