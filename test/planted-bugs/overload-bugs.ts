// Bugs in the key reads of admission, and in load shedding.
import type { Bug } from './bug.ts';

const CLIENTS = 'consensus/node/clients';
const LOOKUPS = `unit/${CLIENTS}/message-lookups`;
const SHEDDING = `unit/${CLIENTS}/load-shedding`;

export const OVERLOAD_BUGS = {
  'shared-read-counts-as-new': {
    story: 'A resend takes a remembered read as if it had just started, so a key that was flushed since then pays again.',
    file: `${CLIENTS}/shared-key-reads.js`,
    find: 'this.#older.get(id);',
    replace: 'this.#older.get(id); if (read) read.appliedOffset = this.#ledger.appliedOffset;',
    unit: `${LOOKUPS}: a remembered read does not hide a key that has since been flushed`,
  },
  'resend-reads-again': {
    story: 'A resend repeats the key reads of its earlier attempt.',
    file: `${CLIENTS}/shared-key-reads.js`,
    find: 'key.mayShare ?',
    replace: 'false ?',
    unit: `${LOOKUPS}: a resend joins the reads of its earlier attempt, whether or not they have ended`,
  },
  'shedding-splits-a-request': {
    story: 'The leader refuses one part of a list and admits the next, so a payment overtakes the deposit that funds it.',
    file: `${CLIENTS}/load-shedding.js`,
    find: '!isSameRequest(message, overdue.at(-1))',
    replace: 'true',
    unit: `${SHEDDING}: after a refusal, no later part of the request is admitted`,
  },
  'shedding-keeps-a-long-queue': {
    story: 'An overloaded leader keeps every transaction waiting for as long as it would during a burst.',
    file: `${CLIENTS}/admission.js`,
    find: 'stream.shedAt = now;',
    replace: '',
    unit: `${SHEDDING}: at three times its capacity, a leader keeps its rate, answers in time, and wastes no read`,
  },
} as const satisfies Readonly<Record<string, Bug>>;
