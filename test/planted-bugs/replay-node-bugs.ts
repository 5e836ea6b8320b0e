// Bugs in the node's side of a replay (docs/internals/restores.md), and in what a replay restores.
import type { Bug } from './bug.ts';

const CALL = 'unit/rpc/clients/replay-call';
const RESUME = `${CALL}: no replay follows the resume key, whether it is pending or applied`;
const EFFECTS = `${CALL}: an item with other effects, or one that would be declined, keeps its key`;
const PROPERTY = 'unit/cmd/restore/replay-property: a replay of cluster format 5 in format 5 restores every kind of transaction';
const CHECKS = 'consensus/ledger/replay-checks.js';
const RULES = 'consensus/accounts/replay-rules.js';
const PAUSE = 'consensus/node/state/pause.js';

export const REPLAY_NODE_BUGS = {
  'replay-without-admin': {
    story: 'A client without the role admin posts forced legs under any caller and content hash.',
    file: 'rpc/clients/client-roles.js',
    find: 'replay: ADMIN',
    replace: 'replay: READER',
    unit: `${CALL}: only an admin replays, and every call is audited`,
  },
  'replay-after-resume': {
    story: 'A replay races the retries of the services.',
    file: PAUSE,
    find: "this.#state !== 'paused' || ",
    replace: '',
    unit: RESUME,
  },
  'replay-after-pending-resume': {
    story: 'A replay commits behind a resume key that is not applied yet.',
    file: PAUSE,
    find: ' || this.#replica.ledger.isPending(this.#keyId)',
    replace: '',
    unit: RESUME,
  },
  'replay-ends-pause': {
    story: 'A replayed void ends the pause.',
    file: PAUSE,
    find: 'submission.isVoid && replay === undefined',
    replace: 'submission.isVoid',
    unit: `${CALL}: a replay cannot end the pause`,
  },
  'replay-at-any-offset': {
    story: 'A payment that a service has resubmitted under another key is replayed too.',
    file: CHECKS,
    find: 'offset !== lastOffset + 1',
    replace: 'false',
    unit: [`${CALL}: a batch commits only at its offset`, `${CALL}: a foreign write between two items ends the batch`],
  },
  'replay-continues-after-refusal': {
    story: 'A foreign write takes the offset of one item, and the next item commits without it.',
    file: 'consensus/node/clients/admission.js',
    find: "submission.replay !== undefined && admission.kind !== 'decided'",
    replace: 'false',
    unit: `${CALL}: after a refusal, no later item commits, even at its own offset`,
  },
  'replay-under-used-key': {
    story: 'A payment commits twice under one key.',
    file: CHECKS,
    find: 'return holder && ',
    replace: 'return undefined && ',
    unit: `${CALL}: a used key is refused, even with the same content`,
  },
  'replay-below-creation-offset': {
    story: 'A generated key counts as unused after its eviction, so its retry pays again.',
    file: CHECKS,
    find: 'key.creationOffset > lastOffset',
    replace: 'false',
    unit: `${CALL}: a generated key commits only above its creation offset, so its retry never pays again`,
  },
  'replay-ignores-effects': {
    story: 'A replay moves other amounts than its caller was told.',
    file: RULES,
    find: 'hasSameEffects(draftOutcome(draft), outcome)',
    replace: 'true',
    unit: EFFECTS,
  },
  'replay-ignores-links': {
    story: 'A refund is replayed against another payment with the same legs.',
    file: RULES,
    find: '!hasLinks || ',
    replace: 'true || ',
    unit: EFFECTS,
  },
  'replay-drops-content-hash': {
    story: 'The retry of a replayed payment fails with KEY_REUSED.',
    file: 'rpc/protocol/envelope.js',
    find: 'envelopeOf(fields, bytes, bytes, content)',
    replace: 'envelopeOf(fields, bytes, bytes, content.map(() => 0))',
    unit: `${CALL}: a retry has the content hash of its replay, and another request does not`,
  },
  'replay-redates-payments': {
    story: 'A replayed payment is booked on the day of the restore.',
    file: CHECKS,
    find: 'outcome.legs.length > 0',
    replace: 'false',
    unit: `${CALL}: a payment keeps its value date, which defaults to its old timestamp`,
  },
  'replay-forgets-shares': {
    story: 'Refunds after a replayed one are rounded differently.',
    file: RULES,
    find: 'sharedRefunds.has(position)',
    replace: 'false',
    unit: `${CALL}: refunds after a replayed one are rounded as in the source`,
  },
  'replay-derives-no-shares': {
    story: 'The command does not mark a refund by `amount`.',
    file: 'cmd/restore/reconcile/replay-items.js',
    find: 'shares.length > 0',
    replace: 'false',
    unit: PROPERTY,
  },
} as const satisfies Readonly<Record<string, Bug>>;
