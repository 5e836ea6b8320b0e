// Planted bugs in the definitions of account operations: a trait, a format or a right is wrong.
import type { Bug } from './bug.ts';

const TRAITS = '../client-sdk/dist/model/account-operations.gen.js';
const LEGS = 'consensus/accounts/leg-rules.js';
const HOLDS = 'consensus/accounts/hold-rules.js';
const TABLE = 'unit/consensus/accounts/operation-table';
const EACH_RIGHT = `${TABLE}: every operation that posts or holds needs each of its rights, and no other`;

export const OPERATION_BUGS = {
  'refund-ignores-closed-period': {
    story: 'An operation posts, but its description denies it.',
    file: TRAITS,
    find: 'reverse: {\n        format: 2,\n        posts: true',
    replace: 'reverse: { format: 2, posts: false',
    unit: `${TABLE}: every operation that posts is declined in a closed period`,
  },
  'refund-ignores-the-format': {
    story: 'A new field is admitted before the upgrade is finalized.',
    file: TRAITS,
    find: "{ property: 'amount', when: 'set', format: 5 },",
    replace: '',
    unit: `${TABLE}: every operation and field is refused below its cluster format, and leaves its key unused`,
  },
  'refund-ignores-the-grant': {
    story: 'An operation omits the movements that its request does not name.',
    file: 'consensus/accounts/reversal-rules.js',
    find: "{ subject: 'the reversal', movements }",
    replace: 'null',
    unit: EACH_RIGHT,
  },
  'leg-needs-no-debit': {
    story: 'A leg is posted without the right `debit`.',
    file: LEGS,
    find: "checkRight(grant, 'debit', from)",
    replace: 'undefined',
    unit: EACH_RIGHT,
  },
  'leg-needs-no-credit': {
    story: 'A leg is posted without the right `credit`.',
    file: LEGS,
    find: "checkRight(grant, 'credit', to)",
    replace: 'undefined',
    unit: EACH_RIGHT,
  },
  'leg-needs-no-force': {
    story: 'A leg is posted without the right `force`.',
    file: LEGS,
    find: "checkRight(grant, 'force', from)",
    replace: 'undefined',
    unit: EACH_RIGHT,
  },
  'source-needs-no-debit': {
    story: 'A leg draws from a source without the right `debit`.',
    file: LEGS,
    find: "checkSources(grant, 'debit', sources)",
    replace: 'undefined',
    unit: EACH_RIGHT,
  },
  'source-needs-no-read': {
    story: 'A leg draws from a source without the right `read`.',
    file: LEGS,
    find: "checkSources(grant, 'read', sources)",
    replace: 'undefined',
    unit: EACH_RIGHT,
  },
  'new-hold-needs-no-credit': {
    story: 'A hold uses up the headroom of any account.',
    file: HOLDS,
    find: "checkRight(grant, 'credit', to)",
    replace: 'undefined',
    unit: EACH_RIGHT,
  },
  'partial-hold-reveals-the-balance': {
    story: 'A hold with `upTo` reveals the balance of an unreadable payer.',
    file: HOLDS,
    find: "checkRight(grant, 'read', from)",
    replace: 'undefined',
    unit: EACH_RIGHT,
  },
} as const satisfies Readonly<Record<string, Bug>>;
