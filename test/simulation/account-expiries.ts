// Checks that holds expire in time on a healthy cluster whose clients are idle.
import type { Hold } from '../support/account-books.ts';
import { show } from './account-checker.ts';
import { BOUND_MS } from './clocks.ts';
import { EPOCH_MS } from './timers.ts';
import type { World } from './world.ts';

/** The guarantee: the funds are released within this time after a hold is due. */
const EXPIRY_MS = 1_000;
/** Holds that are due later than this stay open. */
const WAIT_MS_MAX = 10_000;

/** Returns when no hold is left that could expire during the rest of the history. */
export async function awaitExpiries(world: World): Promise<void> {
  const { scheduler } = world;
  const awaitDue = (dueAt: (logTime: number) => number, deadline: number) => {
    const due = (): Hold[] =>
      world.partitions.flatMap(({ checker: { committed } }) => committed.accounts.model.dueAt(dueAt(committed.timestamp)));
    const fail = () => world.report('expiry', `${show(due()[0])} is still open at ${EPOCH_MS + scheduler.now}: ${world.describe()}`);
    return world.until(deadline, () => due().length === 0, fail);
  };
  // First the holds that are due by cluster time, then those that become due with no transaction to trigger the expiry.
  const now = EPOCH_MS + scheduler.now;
  await awaitDue((logTime) => Math.min(logTime, now), scheduler.now + EXPIRY_MS);
  const later = world.partitions.flatMap(({ checker }) => checker.committed.accounts.model.dueAt(now + WAIT_MS_MAX));
  const last = Math.max(now, ...later.map(({ expiresAt = 0 }) => expiresAt));
  await awaitDue(() => last, last - EPOCH_MS + BOUND_MS + EXPIRY_MS);
}
