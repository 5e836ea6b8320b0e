// Bugs that make `ledgerline reconcile` write in the wrong order or without need, or report success too early.
import type { Bug } from './bug.ts';

const FINDING = 'cmd/restore/reconcile/finding.js';
const SUMMARY = 'cmd/restore/reconcile/summary.js';
const TEST = 'processes/restore/reconcile';
const ORDER = `${TEST}: a revocation follows the payments before it, and a sweep the expiry before it`;
const SERVICE = 'processes/restore/replay-exclusions: a transaction that only its service can repeat stops the pass, and is the next step';
const DIFFERENCE = `${TEST}: a difference fails the command and stops later changes, until it is excluded`;

export const RECONCILE_BUGS = {
  'revocation-overtakes-a-payment': {
    story: '`--apply` replays a revocation before the lost payment that preceded it.',
    file: FINDING,
    find: "verdict.action === 'resubmit' || ",
    replace: '',
    unit: SERVICE,
  },
  'sweep-overtakes-an-expiry': {
    story: 'Services may resubmit past a hold that is not released yet, so a sweep moves less.',
    file: SUMMARY,
    find: "verdict.action !== 'resubmit'",
    replace: 'false',
    unit: SERVICE,
  },
  'freeze-overtakes-a-difference': {
    story: '`--apply` continues past a difference, and can block its correction.',
    file: FINDING,
    find: " || verdict.result === 'differs'",
    replace: '',
    unit: DIFFERENCE,
  },
  'missing-payment-exits-with-0': {
    story: 'The command succeeds although a transaction is missing.',
    file: SUMMARY,
    find: 'this.firstOpen === undefined && this.unexpected',
    replace: 'this.counts.differs === 0 && this.unexpected',
    unit: ORDER,
  },
  'difference-exits-with-0': {
    story: 'The command succeeds although a payment has moved another amount.',
    file: SUMMARY,
    find: 'this.firstOpen === undefined && this.unexpected',
    replace: 'this.counts.missing === 0 && this.unexpected',
    unit: DIFFERENCE,
  },
} as const satisfies Readonly<Record<string, Bug>>;
