// What the client tells whoever subscribes to its channels (node:diagnostics_channel): for metrics and traces. Without
// a subscriber nothing is made.
import { type Channel, channel } from 'node:diagnostics_channel';
import type { ErrorCode, KeyInput } from './api.ts';

/** By channel, the message of its events. */
export interface LedgerlineEvents {
  /** A submit has settled. Told in the asynchronous context of the call, so a tracer finds its span. */
  readonly 'ledgerline:submit': {
    readonly partition: number;
    readonly type: string;
    readonly key: KeyInput;
    /** `none` and `unknown` are those of the error. */
    readonly outcome: 'committed' | 'none' | 'unknown';
    /** Of the error. */
    readonly code: ErrorCode | undefined;
    /** Of the committed transaction. */
    readonly offset: number | undefined;
    /** How often it was sent. */
    readonly attempts: number;
    readonly durationMs: number;
  };
  /** A rival came first: `transact` makes its decision again. */
  readonly 'ledgerline:rerun': {
    readonly partition: number;
    readonly type: string;
    /** How often the decision was made, from 1 on. */
    readonly attempts: number;
    /** `CONFLICT`, `STALE` or `TOO_LATE`. */
    readonly code: ErrorCode;
    /** The name of the lock that was lost, if one was. */
    readonly lock: Uint8Array | undefined;
  };
  /** A tail has lost its node, or found none, and tries again. */
  readonly 'ledgerline:reconnect': {
    readonly partition: number;
    /** How often in a row, from 1 on. */
    readonly attempt: number;
    readonly cause: unknown;
  };
  /** The client has learnt of another leader. */
  readonly 'ledgerline:leader': {
    readonly partition: number;
    /** Id of the node. */
    readonly leader: string;
    /** `undefined`: the first that this client knows. */
    readonly previous: string | undefined;
  };
}

const CHANNELS: { readonly [Name in keyof LedgerlineEvents]: Channel } = {
  'ledgerline:submit': channel('ledgerline:submit'),
  'ledgerline:rerun': channel('ledgerline:rerun'),
  'ledgerline:reconnect': channel('ledgerline:reconnect'),
  'ledgerline:leader': channel('ledgerline:leader'),
};

/** Somebody wants to know. */
export function isWatched(name: keyof LedgerlineEvents): boolean {
  return CHANNELS[name].hasSubscribers;
}

/** Tells an event, which is made only if somebody wants to know. What a subscriber throws does not get here. */
export function tell<Name extends keyof LedgerlineEvents>(name: Name, event: () => LedgerlineEvents[Name]): void {
  if (isWatched(name)) CHANNELS[name].publish(event());
}
