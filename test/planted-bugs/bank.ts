// The bug bank: every planted bug, with the checkers that must detect it. Each suite selects its bugs from this list,
// so a bug's entry also shows which checkers do not cover it.

import { type Need, seedsWith } from '../simulation/traits.ts';
import { ACCOUNT_BUGS } from './account-bugs.ts';
import { ARCHIVE_LOSS_BUGS } from './archive-loss-bugs.ts';
import { ARCHIVER_BUGS } from './archiver-bugs.ts';
import { BOOKKEEPING_BUGS } from './bookkeeping-bugs.ts';
import { BROKER_LINK_BUGS } from './broker-link-bugs.ts';
import { BUDGET_BUGS } from './budget-bugs.ts';
import type { Bug } from './bug.ts';
import { CARD_BUGS } from './card-bugs.ts';
import { CLUSTER_BUGS } from './cluster-bugs.ts';
import { COMPACTION_BUGS } from './compaction-bugs.ts';
import { FAILOVER_BUGS } from './failover-bugs.ts';
import { FENCING_BUGS } from './fencing-bugs.ts';
import { FITNESS_BUGS } from './fitness-bugs.ts';
import { GATEWAY_BUGS } from './gateway-bugs.ts';
import { GRANT_BUGS } from './grant-bugs.ts';
import { GROUP_BUGS } from './group-bugs.ts';
import { KEY_INDEX_BUGS } from './key-index-bugs.ts';
import { KEY_TRANSFER_BUGS } from './key-transfer-bugs.ts';
import { LOG_BUGS } from './log-bugs.ts';
import { LOSE_SITE_BUGS } from './lose-site-bugs.ts';
import { NODE_BUGS } from './node-bugs.ts';
import { PACK_BUGS } from './pack-bugs.ts';
import { PAUSE_BUGS } from './pause-bugs.ts';
import { PUBLISHER_BUGS } from './publisher-bugs.ts';
import { RAFT_BUGS } from './raft-bugs.ts';
import { RECONCILE_BUGS } from './reconcile-bugs.ts';
import { RECOVERY_BUGS } from './recovery-bugs.ts';
import { REFUND_BUGS } from './refund-bugs.ts';
import { REFUSAL_BUGS } from './refusal-bugs.ts';
import { REGRESSION_BUGS } from './regression-bugs.ts';
import { REPLACES_BUGS } from './replaces-bugs.ts';
import { REPLAY_NODE_BUGS } from './replay-node-bugs.ts';
import { RETRY_BUGS } from './retry-bugs.ts';
import { SCOPED_READ_BUGS } from './scoped-read-bugs.ts';
import { SCOPED_TAIL_BUGS } from './scoped-tail-bugs.ts';
import { SDK_BUGS } from './sdk-bugs.ts';
import { SITE_LOSS_BUGS } from './site-loss-bugs.ts';
import { SLOW_DISK_BUGS } from './slow-disk-bugs.ts';
import { TABLE_BUGS } from './table-bugs.ts';

export type Catcher = 'simulator' | 'unit' | 'crashStates' | 'exhaustive' | 'model' | 'plays' | 'chaos' | 'siteLoss' | 'publisher';

export type PlantedBug<By extends Catcher = never> = Bug & Required<Pick<Bug, By>> & { readonly name: string };

export const BANK: readonly PlantedBug[] = [
  needing(['no-accounts'], RAFT_BUGS),
  needing(['no-accounts'], NODE_BUGS),
  needing(['no-accounts'], LOG_BUGS),
  needing(['accounts', 'no-grants'], ACCOUNT_BUGS),
  needing(['accounts', 'no-grants'], BOOKKEEPING_BUGS),
  KEY_INDEX_BUGS,
  CLUSTER_BUGS,
  SDK_BUGS,
  REFUSAL_BUGS,
  FAILOVER_BUGS,
  GATEWAY_BUGS,
  ARCHIVER_BUGS,
  SITE_LOSS_BUGS,
  LOSE_SITE_BUGS,
  needing(['archive', 'no-accounts'], COMPACTION_BUGS),
  needing(['archive-damage'], ARCHIVE_LOSS_BUGS),
  needing(['cards', 'no-grants', 'no-refunds', 'no-budgets'], CARD_BUGS),
  needing(['grants'], GRANT_BUGS),
  SCOPED_READ_BUGS,
  needing(['transfer-groups'], GROUP_BUGS),
  needing(['scoped-tails'], SCOPED_TAIL_BUGS),
  needing(['packs'], PACK_BUGS),
  needing(['permanent-faults', 'no-accounts'], FITNESS_BUGS),
  needing(['permanent-faults', 'equally-slow-disks'], SLOW_DISK_BUGS),
  FENCING_BUGS,
  RECONCILE_BUGS,
  needing(['refunds', 'no-budgets'], REFUND_BUGS),
  needing(['budgets', 'no-grants'], BUDGET_BUGS),
  needing(['key-transfers', 'no-accounts'], KEY_TRANSFER_BUGS),
  RECOVERY_BUGS,
  needing(['restore-recovery'], PAUSE_BUGS),
  REPLACES_BUGS,
  REPLAY_NODE_BUGS,
  REGRESSION_BUGS,
  PUBLISHER_BUGS,
  BROKER_LINK_BUGS,
  TABLE_BUGS,
  RETRY_BUGS,
].flatMap((bugs) => Object.entries<Bug>(bugs).map(([name, bug]) => ({ name, ...bug })));

/** Adds these traits to the needs of each bug. */
function needing(needs: readonly Need[], bugs: Readonly<Record<string, Bug>>): Readonly<Record<string, Bug>> {
  return Object.fromEntries(Object.entries(bugs).map(([name, bug]) => [name, { ...bug, needs: [...needs, ...(bug.needs ?? [])] }]));
}

/** The traits of the histories in which the simulator searches for a bug. It uses a new cluster wherever it can. */
export function needsOf({ needs = [] }: PlantedBug): readonly Need[] {
  const isOld = needs.some((need) => need === 'leveldb' || need === 'earlier-format' || need === 'upgrade');
  const defaults: Need[] = isOld ? [] : ['new-cluster'];
  // Histories with permanent faults have little traffic, and no other faults.
  if (!needs.includes('permanent-faults')) defaults.push('no-permanent-faults');
  return [...needs, ...defaults];
}

/** The seeds of those histories. They are odd, because bugs are planted with the usual limits. */
export function* seedsFor(bug: PlantedBug): Generator<number, never> {
  const seeds = seedsWith(needsOf(bug));
  for (;;) {
    const seed = seeds.next().value;
    if (seed % 2 === 1) yield seed;
  }
}

/** The bugs that this checker must detect. */
export function caughtBy<By extends Catcher>(catcher: By): readonly PlantedBug<By>[] {
  return BANK.filter((bug): bug is PlantedBug<By> => bug[catcher] !== undefined);
}
