// Planted bugs of budgets, in the order of the invariants in docs/internals/accounts.md.
import type { Bug } from './bug.ts';

const RULES = 'consensus/accounts/budget-rules.js';
const DRAFT = 'consensus/accounts/draft.js';
const PENDING = 'consensus/accounts/pending-accounts.js';
const FAST_PATH =
  'unit/consensus/accounts/transfer-messages: transfers with budgets get the decisions, the counts and the replies of the general rules';
const MODEL = 'unit/consensus/ledger/budget-model: budgets behave as the model, and every node stores the same counts';

export const BUDGET_BUGS = {
  'hold-returns-to-later-period': {
    story: "Releasing Monday's hold on Tuesday makes room on Tuesday.",
    file: DRAFT,
    find: 'since <= placedAt;',
    replace: 'true;',
    simulator: ['accounts'],
    unit: MODEL,
  },
  'hold-returns-to-new-group': {
    story: 'A hold from before its payer joined a group makes room in that group.',
    file: DRAFT,
    find: 'joinedAt <= placedAt',
    replace: 'true',
    unit: MODEL,
  },
  'count-includes-earlier-hold-of-its-transaction': {
    story: 'A count that an update begins gets back a hold that the same transaction had placed before.',
    file: RULES,
    find: 'draft.hasPlacedHold ? draft.offset + 1 : draft.offset',
    replace: 'draft.offset',
    unit: MODEL,
  },
  'pending-group-not-counted': {
    story: 'Concurrent payments of two members each see the whole room of their group.',
    file: PENDING,
    find: 'this.#addCounts(draft.groups.values(), offset);',
    replace: ';',
    simulator: ['accounts'],
    chaos: { anomalies: ['limit-exceeded'], hasAssertions: false },
    unit: MODEL,
  },
  'sources-ignore-earlier-sources': {
    story: 'Each source of a leg spends the whole room of a shared group.',
    file: RULES,
    find: '(planned?.get(number) ?? 0n)',
    replace: '0n',
    unit: MODEL,
  },
  'budget-on-fast-path': {
    story: 'A plain transfer is admitted from its columns, where no budget is checked.',
    file: 'consensus/accounts/transfer-group.js',
    find: 'isBudgeted(payer.settings.budgets)',
    replace: 'false',
    unit: MODEL,
  },
  'fast-path-checks-the-last-payer': {
    story: 'A transfer counts against no budget if the payer of its last leg has none.',
    file: 'consensus/accounts/transfer-group.js',
    find: 'this.isBudgeted ||=',
    replace: 'this.isBudgeted =',
    unit: FAST_PATH,
  },
  'fast-path-forgets-pending-counts': {
    story: 'Concurrent plain transfers each see the whole room of their budgets.',
    file: PENDING,
    find: 'this.#addCounts(owners, offset);',
    replace: '',
    unit: FAST_PATH,
  },
  'fast-path-forgets-earlier-legs': {
    story: 'Each leg of a transfer spends the whole room of a shared group.',
    file: 'consensus/accounts/transfer-counts.js',
    find: 'this.#copies.push(copy);',
    replace: '',
    unit: FAST_PATH,
  },
  'pending-counts-hide-an-update': {
    story: 'While a payment is pending, a later change of its budget has no effect.',
    file: PENDING,
    find: 'isOutdated ? undefined :',
    replace: 'false ? undefined :',
    unit: FAST_PATH,
  },
  'exact-fit-declined': {
    story: 'A payment of exactly what a budget leaves is declined.',
    file: RULES,
    find: 'roomIn(one, amount, calendar, planned) < amount',
    replace: 'roomIn(one, amount + 1n, calendar, planned) <= amount',
    unit: MODEL,
  },
  'decline-is-counted': {
    story: 'The leader counts a payment that a budget has declined, so each new attempt uses up more of it.',
    file: RULES,
    find: 'return owner && declined(',
    replace: 'for (const count of owner?.settings.budgets.counts ?? []) count.used += amount; return owner && declined(',
    unit: MODEL,
  },
  'earlier-period-resets-count': {
    story: 'After a change of zone, or under a leader that lacks the zone, an earlier date is spent again.',
    file: RULES,
    find: 'start > count.start ?',
    replace: 'start !== count.start ?',
    simulator: ['accounts'],
    unit: MODEL,
  },
  'snapshot-loses-counts': {
    story: 'A node that has loaded a snapshot has an empty count.',
    file: 'consensus/accounts/snapshot-records.js',
    find: 'row.settings = group.settings;',
    replace:
      'row.settings = LazySettings.withCounts(decodeSettings(group.settings), decodeSettings(group.settings).budgets.counts.map((one) => ({ ...one, used: 0n }))).encoded;',
    also: [
      {
        file: 'consensus/accounts/snapshot-records.js',
        find: 'import { assetOf }',
        replace: 'import { assetOf, decodeSettings, LazySettings }',
      },
    ],
    simulator: ['accounts'],
    unit: MODEL,
  },
  'replay-counts-now': {
    story: "A replay counts yesterday's payments against today's budget.",
    file: 'consensus/ledger/ledger.js',
    find: 'replay?.countedAt ?? replay?.timestamp ?? now',
    replace: 'now',
    unit: 'unit/cmd/restore/replay-property: a replay of cluster format 6 in format 6 restores every kind of transaction',
  },
} as const satisfies Record<string, Bug>;
