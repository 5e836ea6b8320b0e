// The writes of `--apply`: first the voids of named keys, and then the replay. Every key follows from the source, so a
// run that is killed, or that races, repeats nothing.
import type { Ledgerline } from '@ledgerline/client';
import { Comparison } from './comparison.ts';
import type { ReconcileContext } from './context.ts';
import type { Plan } from './plan.ts';
import { replay } from './replay.ts';
import type { Applied } from './replay-sender.ts';
import { isPaused, notPausedError, RUN_AGAIN } from './restored-log.ts';

/** Concurrent voids share a commit. Each is a call of its own, and a node limits the calls of a connection. */
const VOIDS_IN_FLIGHT = 64;

/** `admin` may write during the pause. Leaves the index of the restored log up to date. */
export async function applyPlan(plan: Plan, admin: Ledgerline, client: ReconcileContext): Promise<Applied> {
  const applied = { voided: plan.lastVoid > 0 ? await voidKeys(plan, admin, client) : 0, replayed: 0 };
  await plan.partition.restored.catchUp();
  if (plan.lastReplay > 0) await replay(plan, applied, client);
  return applied;
}

/** Returns how many are void. */
async function voidKeys(plan: Plan, admin: Ledgerline, client: ReconcileContext): Promise<number> {
  const { ledger, signal, writes } = client;
  const options = { partition: plan.partition.old.partition, signal };
  let voided = 0;
  let expectedOffset = -1;
  for await (const keys of keysToVoid(plan, client)) {
    // `resume` is a write, so the pause needs another check only if the log has grown unexpectedly.
    const offset = await ledger.committedOffset(options);
    if (offset !== expectedOffset && !(await isPaused(client, options.partition))) throw notPausedError(options.partition);
    const answers = await writes.send(
      () => RUN_AGAIN,
      () => Promise.all(keys.map((named) => admin.resolve({ named }, options))),
    );
    writes.markPartial();
    expectedOffset = offset + keys.length;
    voided += answers.filter(({ kind }) => kind === 'void').length;
  }
  return voided;
}

async function* keysToVoid({ partition, lastVoid }: Plan, client: ReconcileContext): AsyncGenerator<Uint8Array[], void, undefined> {
  const keys: Uint8Array[] = [];
  for await (const findings of new Comparison(partition, { isWriting: true }).findings(client, 'voiding keys')) {
    for (const { transaction, verdict } of findings) {
      if (verdict.action === 'void' && !verdict.isInOrder) keys.push(transaction.fields.key.bytes);
      const isLast = transaction.offset === lastVoid;
      if (isLast || keys.length === VOIDS_IN_FLIGHT) yield keys.splice(0);
      if (isLast) return;
    }
  }
}
