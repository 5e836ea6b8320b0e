// The bug bank: every planted bug, with the checkers that must detect it. Each suite selects its bugs from this list,
// so a bug's entry also shows which checkers do not cover it.

import {
  FIRST_ACCOUNTS_SEED,
  FIRST_ARCHIVE_SEED,
  FIRST_AVAILABILITY_SEED,
  FIRST_CARDS_SEED,
  FIRST_GRANTS_SEED,
  FIRST_KEY_LEVELS_SEED,
  FIRST_KEY_RUNS_SEED,
  FIRST_PACKS_SEED,
  FIRST_REFUNDS_SEED,
  FIRST_SCOPED_TAILS_SEED,
} from '../simulation/plan.ts';
import { ACCOUNT_BUGS } from './account-bugs.ts';
import { ARCHIVE_LOSS_BUGS } from './archive-loss-bugs.ts';
import { ARCHIVER_BUGS } from './archiver-bugs.ts';
import { BOOKKEEPING_BUGS } from './bookkeeping-bugs.ts';
import type { Bug } from './bug.ts';
import { BUNDLE_BUGS } from './bundle-bugs.ts';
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
import { NODE_BUGS } from './node-bugs.ts';
import { OPERATION_BUGS } from './operation-bugs.ts';
import { PACK_BUGS } from './pack-bugs.ts';
import { RAFT_BUGS } from './raft-bugs.ts';
import { REFUND_BUGS } from './refund-bugs.ts';
import { REGRESSION_BUGS } from './regression-bugs.ts';
import { SCOPED_READ_BUGS } from './scoped-read-bugs.ts';
import { SCOPED_TAIL_BUGS } from './scoped-tail-bugs.ts';
import { SDK_BUGS } from './sdk-bugs.ts';
import { SITE_LOSS_BUGS } from './site-loss-bugs.ts';

export type Catcher = 'simulator' | 'unit' | 'crashStates' | 'exhaustive' | 'model' | 'plays' | 'chaos' | 'siteLoss';

export type PlantedBug<By extends Catcher = never> = Bug & Required<Pick<Bug, By>> & { readonly name: string };

export const BANK: readonly PlantedBug[] = [
  RAFT_BUGS,
  NODE_BUGS,
  LOG_BUGS,
  ACCOUNT_BUGS,
  BOOKKEEPING_BUGS,
  KEY_INDEX_BUGS,
  CLUSTER_BUGS,
  SDK_BUGS,
  FAILOVER_BUGS,
  GATEWAY_BUGS,
  ARCHIVER_BUGS,
  SITE_LOSS_BUGS,
  COMPACTION_BUGS,
  ARCHIVE_LOSS_BUGS,
  CARD_BUGS,
  GRANT_BUGS,
  SCOPED_READ_BUGS,
  GROUP_BUGS,
  SCOPED_TAIL_BUGS,
  PACK_BUGS,
  FITNESS_BUGS,
  FENCING_BUGS,
  BUNDLE_BUGS,
  REFUND_BUGS,
  OPERATION_BUGS,
  KEY_TRANSFER_BUGS,
  REGRESSION_BUGS,
].flatMap((bugs) => Object.entries<Bug>(bugs).map(([name, bug]) => ({ name, ...bug })));

/** The seed from which the simulator searches for this bug. */
export function firstSeedOf({ name }: PlantedBug): number {
  if (name in KEY_TRANSFER_BUGS) return FIRST_KEY_LEVELS_SEED;
  if (name in REFUND_BUGS) return FIRST_REFUNDS_SEED;
  if (name in FITNESS_BUGS) return FIRST_AVAILABILITY_SEED;
  if (name in PACK_BUGS) return FIRST_PACKS_SEED;
  if (name in CARD_BUGS) return FIRST_CARDS_SEED;
  if (name in SCOPED_TAIL_BUGS) return FIRST_SCOPED_TAILS_SEED;
  if (name in GRANT_BUGS) return FIRST_GRANTS_SEED;
  // These seeds send the most groups, and have a key index that screens keys.
  if (name in GROUP_BUGS) return FIRST_KEY_RUNS_SEED;
  if (name in COMPACTION_BUGS || name in ARCHIVE_LOSS_BUGS) return FIRST_ARCHIVE_SEED;
  return name in ACCOUNT_BUGS || name in BOOKKEEPING_BUGS ? FIRST_ACCOUNTS_SEED : 1;
}

/** The bugs that this checker must detect. */
export function caughtBy<By extends Catcher>(catcher: By): readonly PlantedBug<By>[] {
  return BANK.filter((bug): bug is PlantedBug<By> => bug[catcher] !== undefined);
}
