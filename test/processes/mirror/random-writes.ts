// Seeded random writes of every kind that changes a table of the mirror. The ids and keys come from small sets, so a
// restored history reuses those of the lost one with other contents.
import { type Accounts, LedgerlineError } from '@ledgerline/client';
import type { Random } from '../../../cmd/shared/random.ts';
import { until } from '../../support/processes.ts';

const FAR_FUTURE_MS = Date.UTC(2100, 0);
/** A write mostly refers to one of this many preceding ones. */
const RECENT = 25;

/** The accounts of `openAccounts` must exist. `first` is the next offset of the partition. */
export async function writeRandomly(accounts: Accounts, random: Random, { first, count }: { first: number; count: number }): Promise<void> {
  for (let at = first; at < first + count; at++) {
    const nearby = (): number => Math.max(0, at - random.integer(0, RECENT));
    const [id, hold] = [`é\0${nearby() >> 4}`, `[base64:${nearby() >> 3}`];
    const write = { key: `key-${at}`, tags: { draw: String(random.integer(0, 99)) } };
    const amount = random.pick([0n, 3n, 20n, 50n]);
    const leg = { from: random.pick(['a', 'b']), to: random.pick(['c', 'c', id]), amount };
    const expiresAt = new Date(FAR_FUTURE_MS + random.integer(0, 999));
    const expire = async (): Promise<void> => {
      await accounts.hold({ ...write, ...leg, id: hold, expiresInMs: 1 });
      await until('the hold expires', async () => (await accounts.getHold(hold))?.state === 'expired');
    };
    const writes: (() => Promise<unknown>)[] = [
      () => accounts.open({ id, asset: random.pick(['EUR/2', 'EUR/2', 'JPY']), metadata: { at } }, write),
      () => accounts.update({ ...write, id, status: random.pick(['open', 'frozen']), max: random.pick([null, 900n]) }),
      () => accounts.update({ ...write, id: leg.to, metadata: { [id]: at }, min: -amount }),
      ...Array(3).fill(() => accounts.transfer({ ...write, ...leg })),
      ...Array(4).fill(() => accounts.hold({ ...write, ...leg, id: hold, expiresAt })),
      expire,
      () => accounts.adjust({ ...write, hold, by: 2n, expiresAt }),
      () => accounts.capture({ ...write, hold, amount: 1n, keepRest: true }),
      () => accounts.capture({ ...write, hold, amount, excess: 'forced' }),
      () => accounts.release({ ...write, hold }),
      () => accounts.reverse({ ...write, of: `key-${nearby()}`, amount: 1n }),
      () => accounts.reverse({ ...write, of: `key-${nearby()}`, reinstate: random.pick([true, false]) }),
    ];
    await random
      .pick(writes)()
      .catch((error: unknown) => {
        if (!LedgerlineError.is(error) || error.code !== 'DECLINED') throw error;
      });
  }
}
