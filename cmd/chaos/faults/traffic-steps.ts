// The steps that the faults in the traffic of the user's service share.
import { defined } from '../../../consensus/vocabulary/assert.ts';
import type { Action, Message, Traffic } from '../traffic/traffic.ts';
import type { FaultContext } from './fault.ts';
import { observe } from './node-steps.ts';

/** How long a fault waits for a message. It allows for a failover, and for a timeout of the service. */
export const MESSAGE_WAIT_MS = 30_000;
/** The time that the service has for its first message, and after that for its other types of messages and writes. */
const FIRST_MESSAGE_MS = 15_000;
const OTHER_TYPES_MS = 3_000;
/** For this long, a fault ignores the cursors and leases that a service may write beside its payments. */
const PAYMENT_WAIT_MS = 10_000;

export function trafficOf({ traffic }: FaultContext): Traffic {
  return defined(traffic, 'the traffic of a service');
}

/** Returns whether the condition became true within the limit. */
export async function waitFor(context: FaultContext, condition: () => boolean | Promise<boolean>, limitMs: number): Promise<boolean> {
  return (await observe(context, limitMs, async () => (await condition()) || undefined)) ?? false;
}

/** Whether the service has messages of this type at all. Early in a run, this first lets it complete some work. */
export function hasMessages(context: FaultContext, type: Message['type']): Promise<boolean> {
  const { firstTimes } = trafficOf(context);
  const launchedAt = defined(context.services?.launchedAt, 'the start of the service');
  const isTimeUp = (): boolean =>
    performance.now() > Math.min(launchedAt + FIRST_MESSAGE_MS, (firstTimes.get('response') ?? Number.POSITIVE_INFINITY) + OTHER_TYPES_MS);
  return waitFor(context, isTimeUp, FIRST_MESSAGE_MS).then(() => firstTimes.has(type));
}

/** Applies the action to the next message of this type, and returns that message at once, unless there is none. */
export async function nextMessage(context: FaultContext, type: Message['type'], action: Action): Promise<Message | undefined> {
  const traffic = trafficOf(context);
  const prefersPaymentsUntil = traffic.usesAccounts ? performance.now() + PAYMENT_WAIT_MS : 0;
  let found: Message | undefined;
  const caught = new Promise<void>((resolve) => {
    traffic.rule = (message) => {
      // A retry may have been committed already, so losing it would prove nothing.
      if (found !== undefined || message.type !== type || (message.type === 'write' && traffic.wasForwarded(message.write))) return 'pass';
      if (performance.now() < prefersPaymentsUntil && message.write?.hasOperations === false) return 'pass';
      found = message;
      resolve();
      return action;
    };
  });
  try {
    await Promise.race([caught, waitFor(context, () => found !== undefined, MESSAGE_WAIT_MS)]);
    return found;
  } finally {
    traffic.rule = undefined;
  }
}
