// Selects the waiting messages that an overloaded leader refuses. In a long queue, it would otherwise serve only
// transactions whose callers have given up (docs/internals/overload.md).

import { ADMISSION_WAIT_MS_MAX, ITERATION_TRANSACTIONS_MAX, SHEDDING_MS, SHEDDING_WAIT_MS_MAX } from '../../vocabulary/limits.ts';
import { roundsAtPosition, type Stream, type WaitingMessage } from './waiting-messages.ts';

/**
 * The messages that have waited too long, in order, up to the budget of an event-loop iteration. With each come the
 * later parts of its request, which must not overtake it.
 */
export function overdueMessages(stream: Stream, now: number): WaitingMessage[] {
  const { messages } = stream;
  const earliest = now - (now - stream.shedAt < SHEDDING_MS ? SHEDDING_WAIT_MS_MAX : ADMISSION_WAIT_MS_MAX);
  const overdue: WaitingMessage[] = [];
  // Refusing a lone request that advances would let nothing else be served.
  if (stream.servedAt >= earliest && isSameRequest(messages[0], messages.at(-1))) return overdue;
  let transactions = 0;
  for (const message of messages) {
    if (!isSameRequest(message, overdue.at(-1))) {
      if (message.arrivedAt >= earliest || transactions >= ITERATION_TRANSACTIONS_MAX) break;
      // Its reads would be wasted.
      if (roundsAtPosition(message) > 0) continue;
    }
    overdue.push(message);
    transactions += message.submissions.length - message.next;
  }
  return overdue;
}

function isSameRequest(one: WaitingMessage | undefined, other: WaitingMessage | undefined): boolean {
  return one === other || (one?.requestId !== undefined && one.requestId === other?.requestId);
}
